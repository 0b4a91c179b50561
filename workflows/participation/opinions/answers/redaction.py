"""Striking words out of an answer that is final: a name that slipped through can go, and nothing can be added."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from engine import mended
from workflows.core.errors import DomainError
from workflows.participation.opinions.answers.changed_lines import Line
from workflows.participation.opinions.answers.effects import effects_of
from workflows.participation.opinions.answers.groups import get_group
from workflows.participation.opinions.answers.lost_effects import losses_in
from workflows.participation.opinions.answers.report import STRUCK, kept_proof, written
from workflows.participation.opinions.models import LossReason
from workflows.participation.opinions.rounds import Round, check_drafter, lock, note
from workflows.plans.documents.public_book_recall import recall_public_books
from workflows.plans.models import Observation, Opinion, OpinionGroup

if TYPE_CHECKING:
    from engine import UnitOfWork

_LENGTHS: Final = range(2, 101)


class NothingStruck(DomainError):
    """Expected 2 to 100 signs that stand in this answer, but they do not; copy them from it."""

    code = "nothing_struck"


def strike(uow: UnitOfWork, round_: Round, group_id: int, words: str) -> None:
    """Put a mark in the place of some words in a topic, its answer, effects and released texts; its history keeps them.

    Raises:
        NotAuthorized: The actor is no drafter.
        NothingStruck: They are too short, too long or not there.
    """
    check_drafter(uow, round_)
    lock(uow.session, round_)
    group, sought, found = get_group(uow.session, round_, group_id), mended(words).strip(), []

    def without(text: str) -> str:
        if len(sought) not in _LENGTHS or sought not in mended(text).replace(STRUCK, ""):
            return text
        found.append(text)
        return mended(text).replace(sought, STRUCK)

    if sought == mended(group.reason).strip():
        raise NothingStruck("Expected a name within the reason, but got all of it; choose fewer words.", field="words")
    for name in ("topic", "reason", "passed_to", "reply"):
        setattr(group, name, without(getattr(group, name)))
    _from_effects(uow, round_, group, without)
    for one in uow.session.scalars(select(Opinion).filter_by(group_id=group.id)):
        one.reason, one.on_what = group.reason, without(one.on_what)
        if one.public_text:
            one.public_text = without(one.public_text)
        elif without(one.text) != one.text:
            one.public_text = ""  # nor shall an export have it
    if not found:
        raise NothingStruck(field="words")
    group.revision += 1
    recall_public_books(uow.session, round_.document.id)
    note(uow, round_, "struck", count=0, text=sought, group_id=group.id)


def _from_effects(uow: UnitOfWork, round_: Round, group: OpinionGroup, without: Callable[[str], str]) -> None:
    for loss in losses_in(uow.session, round_, OpinionGroup.id == group.id):
        for line in loss.status.lines:
            without(line.now)  # Only finds the words. The report redacts them when it reads the edition.
    for effect in effects_of(uow.session, round_, OpinionGroup.id == group.id):
        effect.text = without(effect.text)
        for reason in uow.session.scalars(select(LossReason).filter_by(effect_id=effect.id)):
            reason.text = without(reason.text)
            if reason.text == STRUCK:
                raise NothingStruck(field="words")
        if effect.observation_id:
            remark = uow.session.get_one(Observation, effect.observation_id)
            remark.text = without(remark.text)
        if proof := kept_proof(effect):
            lines = [Line(one.label, without(one.was), without(one.now)) for one in proof.lines]
            effect.proof = written(replace(proof, name=without(proof.name), lines=lines))
