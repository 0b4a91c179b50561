"""Removes an overlooked name from a published answer, and from the earlier answers that corrections keep.

An answer belongs to a group of opinions. Its effects are the changes that it promised in the plan, and their proofs
quote the changed lines. The history records a redaction as "struck".
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.engine import mended
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.participation.opinions.answers.changed_lines import ChangedLine
from saanphaen.workflows.participation.opinions.answers.effects import effects_of
from saanphaen.workflows.participation.opinions.answers.groups import get_group
from saanphaen.workflows.participation.opinions.answers.lost_effects import list_lost_effects
from saanphaen.workflows.participation.opinions.answers.public_book_recall import recall_public_books
from saanphaen.workflows.participation.opinions.answers.report import REDACTED, serialise_proof, stored_proof
from saanphaen.workflows.participation.opinions.models import AnswerCorrection, LossReason
from saanphaen.workflows.participation.opinions.rounds import Round, check_drafter, lock_round, record_action
from saanphaen.workflows.plans.models import Observation, Opinion, OpinionGroup

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_ALLOWED_LENGTHS: Final = range(2, 101)


class NothingStruck(DomainError):
    """Expected 2 to 100 characters from this answer, but got other text; copy them from the answer."""

    code = "nothing_struck"
    user_message = N_("Copy 2 to 100 characters from this topic, but not its whole reason.")


def redact_phrase(uow: UnitOfWork, round_: Round, group_id: int, phrase: str) -> None:
    """Replace a phrase with a placeholder in a group's topic, answer, effects and released opinion texts.

    The group's history keeps the phrase.

    Raises:
        NotAuthorized: The actor is not a drafter.
        NothingStruck: The phrase is too short or too long, does not occur, or is a whole reason.
    """
    check_drafter(uow, round_)
    lock_round(uow.session, round_)
    strike_phrase(uow, round_, group_id, phrase)


def strike_phrase(uow: UnitOfWork, round_: Round, group_id: int, phrase: str) -> None:
    """Redact a phrase in a locked round, or raise `NothingStruck`. The caller checks the permission."""
    group = get_group(uow.session, round_, group_id)
    # `mended` normalises Thai spelling, so that the phrase matches however it was typed.
    target = mended(phrase).strip()
    matching_texts = []

    def redact(text: str) -> str:
        if len(target) not in _ALLOWED_LENGTHS or target not in mended(text).replace(REDACTED, ""):
            return text
        matching_texts.append(text)
        return mended(text).replace(target, REDACTED)

    if target == mended(group.reason).strip():
        raise NothingStruck("Expected a name within the reason, but got all of it; choose fewer words.", field="words")
    earlier_answers = select(AnswerCorrection).filter_by(consultation_id=round_.id, earlier_group_id=group.id)
    for answer in (group, *uow.session.scalars(earlier_answers)):
        for name in ("topic", "reason", "passed_to", "reply"):
            setattr(answer, name, redact(getattr(answer, name)))
    _redact_effects(uow, round_, group, redact)
    for opinion in uow.session.scalars(select(Opinion).filter_by(group_id=group.id)):
        opinion.reason = group.reason
        opinion.on_what = redact(opinion.on_what)
        if opinion.public_text:
            opinion.public_text = redact(opinion.public_text)
        elif redact(opinion.text) != opinion.text:
            opinion.public_text = ""  # An empty public text keeps the opinion's text out of exports.
    if not matching_texts:
        raise NothingStruck(field="words")
    group.revision += 1
    recall_public_books(uow.session, round_.document.id)
    record_action(uow, round_, "struck", count=0, text=target, group_id=group.id)


def _redact_effects(uow: UnitOfWork, round_: Round, group: OpinionGroup, redact: Callable[[str], str]) -> None:
    for loss in list_lost_effects(uow.session, round_, OpinionGroup.id == group.id):
        for line in loss.status.lines:
            # This only records a match. The report redacts the phrase when it reads the edition.
            redact(line.now)
    for effect in effects_of(uow.session, round_, OpinionGroup.id == group.id):
        effect.text = redact(effect.text)
        for reason in uow.session.scalars(select(LossReason).filter_by(effect_id=effect.id)):
            reason.text = redact(reason.text)
            if reason.text == REDACTED:
                raise NothingStruck(field="words")
        if effect.observation_id:
            remark = uow.session.get_one(Observation, effect.observation_id)
            remark.text = redact(remark.text)
        if proof := stored_proof(effect):
            lines = [ChangedLine(line.label, redact(line.was), redact(line.now)) for line in proof.lines]
            effect.proof = serialise_proof(replace(proof, name=redact(proof.name), lines=lines))
