"""The round of an address as a request finds it, with what the signed-in person may read and do in it."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from flask import render_template, url_for
from flask_login import current_user
from sqlalchemy import ColumnElement, select

from engine import NotAuthorized, UnitOfWork
from web.core.composition import Reading
from web.participation.opinions import labels
from web.plans.plan_page.page import may_draft, visible
from web.plans.working_copy import place_of
from workflows.participation.opinions.errors import AnswersFinal
from workflows.participation.opinions.intake.manual_entry import ensure_open
from workflows.participation.opinions.listing import progress
from workflows.participation.opinions.masking import read_as
from workflows.participation.opinions.rounds import Round, get_round, round_of
from workflows.plans.access.edition_access import Reader, reader_of, reads_held_opinions
from workflows.plans.models import OpinionGroup
from workflows.plans.schedule.cycles import plan_key


@dataclass(frozen=True, slots=True)
class Opened:
    """A round before somebody; each command asks the policy again."""

    round: Round
    is_drafter: bool
    reads_held: bool  # and all else that is not in: the plan's unit, and auditors
    owner: str  # the position of a partner, who reads the groups given to it and no others; else empty

    @property
    def may_work(self) -> bool:
        """Whether they sort and answer, and the round has not ended."""
        return self.is_drafter and not self.round.is_final

    @property
    def may_answer(self) -> bool:
        """Whether they answer the groups that they read: an owner until the answers are closed."""
        return self.round.takes_opinions if self.owner else self.may_work

    @property
    def own_groups(self) -> list[ColumnElement[bool]]:
        """Which groups they read."""
        return [OpinionGroup.owner == self.owner] if self.owner else []

    @property
    def place(self) -> dict[str, Any]:
        """The `cycle`, `unit` and `number` of its addresses."""
        return {**place_of(self.round.document.plan_key), "number": self.round.consultation.round}

    def within(self, uow: UnitOfWork) -> Round:
        """Return the round as a transaction has it."""
        return replace(round_of(uow.session, self.round.id), profile=self.round.profile)

    def progress(self, read: Reading) -> tuple[int, int]:
        """Return how many of the opinions that they read are answered, and how many there are."""
        return progress(read.session, [self.round.id], [self.owner] if self.owner else [])[self.round.id]

    def url(self, page: str, /, **more: Any) -> str:
        """Return the address of a page of this room for the round."""
        return url_for(f"opinions.{page}", **self.place, **more)

    def render(self, template: str, **context: Any) -> str:
        """Return a page that extends `opinions/_frame.html`."""
        return render_template(f"opinions/{template}", opened=self, words=labels, **context)


def open_round(read: Reading, cycle: str, unit: str, number: int, *, or_owner: bool = False) -> Opened:
    """Return a round to its unit, reviewers and auditors; with `or_owner`, also to an office that has groups of it.

    Raises:
        PlanNotFound: There is none, or the person does not see its plan.
        NotAuthorized: They are a partner of the plan.
    """
    round_ = get_round(read.session, f"{plan_key(cycle, unit)}/{number}")
    document, actor = round_.document, current_user.actor
    reader, owner = reader_of(actor.capacity, document), ""
    if reader is Reader.PARTNER and or_owner:
        given = select(OpinionGroup.owner).filter_by(consultation_id=round_.id)
        owner = read.session.scalar(given.where(OpinionGroup.owner.in_(actor.groups)).limit(1)) or ""
    if not owner:
        visible(read, current_user, document)
        if reader is Reader.PARTNER:
            raise NotAuthorized
    round_ = read_as(read.session, round_, actor.groups, is_partner=bool(owner))
    return Opened(round_, may_draft(current_user, document), reads_held_opinions(actor.capacity, document), owner)


def open_to_work(read: Reading, cycle: str, unit: str, number: int, *, or_ended: bool = False) -> Opened:
    """Return a round to one of its drafters; raises also what `open_round` raises.

    Raises:
        NotAuthorized: The person is none of them.
        AnswersFinal: It has ended, unless `or_ended`.
    """
    opened = open_round(read, cycle, unit, number)
    if not opened.is_drafter:
        raise NotAuthorized
    if opened.round.is_final and not or_ended:
        raise AnswersFinal
    return opened


def open_to_bring(read: Reading, cycle: str, unit: str, number: int) -> Opened:
    """Return a round that takes opinions to one of its drafters; raises as `open_to_work` and `ensure_open` do."""
    opened = open_to_work(read, cycle, unit, number)
    ensure_open(opened.round)
    return opened
