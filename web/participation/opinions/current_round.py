"""Loads the consultation round that a URL refers to, with the current user's permissions for it.

Drafters write the plan and answer its opinions in groups. A partner is another office with limited access to the plan,
to which the drafters can assign groups.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from flask import render_template, url_for
from flask_login import current_user
from sqlalchemy import ColumnElement, select

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.participation.opinions import labels
from saanphaen.web.participation.opinions.inputs import UndoQuery
from saanphaen.web.plans.plan_page.page import may_draft, require_visible_plan
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.participation.opinions.errors import AnswersFinal
from saanphaen.workflows.participation.opinions.intake.manual_entry import ensure_open
from saanphaen.workflows.participation.opinions.listing import answer_progress
from saanphaen.workflows.participation.opinions.masking import round_for_reader
from saanphaen.workflows.participation.opinions.rounds import Round, get_round, round_of
from saanphaen.workflows.plans.access.edition_access import (
    SPEAKER_NAME_READERS,
    Reader,
    classify_reader,
    reads_held_opinions,
)
from saanphaen.workflows.plans.models import OpinionGroup
from saanphaen.workflows.plans.schedule.cycles import plan_key


@dataclass(frozen=True, slots=True)
class RoundPage:
    """A round with the current user's permissions, for rendering its pages. Commands check permissions again."""

    round: Round
    is_drafter: bool
    reads_held: bool  # whether the user may read opinions that are not admitted, as the unit and auditors may
    owner: str  # the position of a partner who may read only the groups assigned to it, or else empty

    @property
    def may_edit_round(self) -> bool:
        """Whether the user is a drafter and the round has not ended."""
        return self.is_drafter and not self.round.is_final

    @property
    def may_answer(self) -> bool:
        """Whether the user may answer the groups that they can read. An office may until the answers are closed."""
        return self.round.takes_opinions if self.owner else self.may_edit_round

    @property
    def readable_group_conditions(self) -> list[ColumnElement[bool]]:
        """The SQL conditions for the groups that the user may read."""
        return [OpinionGroup.owner == self.owner] if self.owner else []

    @property
    def place(self) -> dict[str, Any]:
        """The URL parameters `cycle`, `unit` and `number` of the round."""
        return {**plan_url_arguments(self.round.document.plan_key), "number": self.round.consultation.round}

    @property
    def undoable_sorting(self) -> str:
        """The history entries of a sorting that the page offers to undo."""
        return UndoQuery().undo

    def round_in(self, uow: UnitOfWork) -> Round:
        """Return the round, loaded in this unit of work."""
        return replace(round_of(uow.session, self.round.id), profile=self.round.profile)

    def progress(self, read: Reading) -> tuple[int, int]:
        """Return the answered and the total number of the opinions that the user may read."""
        return answer_progress(read.session, [self.round.id], [self.owner] if self.owner else [])[self.round.id]

    def url(self, page: str, /, **parameters: Any) -> str:
        """Return the URL of one of the round's pages."""
        return url_for(f"opinions.{page}", **self.place, **parameters)

    def render(self, template: str, **context: Any) -> str:
        """Render a page that belongs to this round. The template gets this object as `opened`."""
        return render_template(f"opinions/{template}", opened=self, words=labels, **context)


def load_round_page(
    read: Reading, cycle: str, unit: str, number: int, *, allow_assigned_office: bool = False
) -> RoundPage:
    """Return a round to its unit, its reviewers and auditors, and optionally to an assigned office.

    Raises:
        PlanNotFound: The round does not exist, or the user may not see its plan.
        NotAuthorized: The user is a partner of the plan, or works at the Budget Bureau.
    """
    round_ = get_round(read.session, f"{plan_key(cycle, unit)}/{number}")
    document = round_.document
    actor = current_user.actor
    reader = classify_reader(actor.capacity, document)
    owner = ""
    if reader is Reader.PARTNER and allow_assigned_office:
        assigned_positions = select(OpinionGroup.owner).filter_by(consultation_id=round_.id)
        owner = read.session.scalar(assigned_positions.where(OpinionGroup.owner.in_(actor.groups)).limit(1)) or ""
    if not owner:
        require_visible_plan(read, current_user, document)
        if reader not in SPEAKER_NAME_READERS:
            raise NotAuthorized
    round_ = round_for_reader(read.session, round_, actor.groups, is_partner=bool(owner))
    return RoundPage(round_, may_draft(current_user, document), reads_held_opinions(actor.capacity, document), owner)


def load_round_for_editing(
    read: Reading, cycle: str, unit: str, number: int, *, allow_ended: bool = False
) -> RoundPage:
    """Return a round to one of its drafters. The errors of `load_round_page` can also be raised.

    Raises:
        NotAuthorized: The user is not a drafter.
        AnswersFinal: The round has ended, and `allow_ended` is false.
    """
    round_page = load_round_page(read, cycle, unit, number)
    if not round_page.is_drafter:
        raise NotAuthorized
    if round_page.round.is_final and not allow_ended:
        raise AnswersFinal
    return round_page


def load_round_for_entry(read: Reading, cycle: str, unit: str, number: int) -> RoundPage:
    """Return a round that still accepts opinions to one of its drafters.

    The errors of `load_round_for_editing` and `ensure_open` can be raised.
    """
    round_page = load_round_for_editing(read, cycle, unit, number)
    ensure_open(round_page.round)
    return round_page
