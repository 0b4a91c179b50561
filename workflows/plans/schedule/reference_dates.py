"""The days of a plan's path and of its cycle, from which the dates of a task's form take their limits."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from enum import StrEnum
from typing import Final

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from engine import Task
from workflows.core.form_values import as_day, mapping, rows, text
from workflows.organization.bodies import Body, Outcome
from workflows.plans.editions.lifecycle import find_document, find_edition
from workflows.plans.editions.required_files import SIGNING
from workflows.plans.models import STANDS, Consultation, Cycle, Decision, Document, Invitation
from workflows.plans.rules.paper_source import paper_of_latest
from workflows.plans.schedule.cycles import due_row, find_cycle
from workflows.plans.states import Subject

PLAN_DAY: Final = "plan:"
"""Start of the name of a day on a plan's path."""


class PlanDay(StrEnum):
    """What has a day on the path; of several plans the latest counts."""

    CIRCULAR = "circular"
    NOTICE = "notice"  # the first day for which a consultative meeting can be called today
    INVITED = "invited"
    CONSULTED = "consulted"
    EDITION = "edition"  # when the files of the edition that the task is about became what they are
    COMMITTEE = "committee"
    SUBMITTED = "submitted"
    REGIONAL = "regional"
    NATIONAL = "national"
    CABINET = "cabinet"


_BODIES: Final[Mapping[PlanDay, tuple[Body, ...]]] = {
    PlanDay.COMMITTEE: (Body.PROVINCE_COMMITTEE, Body.CLUSTER_COMMITTEE),
    PlanDay.REGIONAL: (Body.REGIONAL_SUBCOMMITTEE,),
    PlanDay.NATIONAL: (Body.POLICY_COMMITTEE,),
    PlanDay.CABINET: (Body.CABINET,),
}
DAYS_BEFORE: Final[Mapping[str, tuple[PlanDay, ...]]] = {
    Body.PROVINCE_COMMITTEE: (PlanDay.CONSULTED,),
    Body.CLUSTER_COMMITTEE: (PlanDay.CONSULTED,),
    Body.REGIONAL_SUBCOMMITTEE: (PlanDay.SUBMITTED,),
    Body.POLICY_COMMITTEE: (PlanDay.SUBMITTED, PlanDay.REGIONAL),
    Body.CABINET: (PlanDay.SUBMITTED, PlanDay.REGIONAL, PlanDay.NATIONAL),
}
"""What has happened by the day on which a body resolves."""
ON_PAPER: Final = 60
"""How many days before its edition reached the system a committee may have resolved."""


def first_meeting_day(cycle: Cycle, today: dt.date) -> dt.date:
    """Return the first day for which a consultative meeting can be called."""
    return today + dt.timedelta(days=cycle.notice_days)


class TaskDays:
    """The days of what a task is about: its plan, the plans before a body, or else the criteria of its cycle."""

    def __init__(self, session: Session, task: Task, *, today: dt.date, plans: Collection[str] = ()) -> None:
        """`plans` are named where the task does not know them any more."""
        self._session, self._today = session, today
        key = task.business_key or ""
        self._edition = text(task.variables, "edition")
        self._own = find_document(session, key)
        self.cycle = session.get(Cycle, self._own.cycle_id) if self._own else find_cycle(session, key)
        listed = [*rows(task.variables.get("plans")), mapping(task.variables.get("plan"))]
        self._plans = {key} if self._own else {*plans, *(text(row, "plan_key") for row in listed)} - {""}

    def due(self, step: str) -> dt.date | None:
        """Return until when a step of the cycle's calendar is due."""
        row = due_row(self._session, self.cycle, step, self._own.unit if self._own else "") if self.cycle else None
        return as_day(row.due) if row is not None else None

    def of(self, what: PlanDay) -> dt.date | None:
        """Return the day of something; one that is on record as still to come is a slip, and counts as none."""
        if self.cycle is None:
            return None
        if what is PlanDay.NOTICE:
            return first_meeting_day(self.cycle, self._today)
        day = self._recorded(self.cycle, what)
        return day if day is not None and day <= self._today else None

    def _recorded(self, cycle: Cycle, what: PlanDay) -> dt.date | None:
        if what is PlanDay.CIRCULAR:
            return cycle.circular_date
        named = Document.plan_key.in_(self._plans)
        if what is PlanDay.SUBMITTED and self._own and (paper := paper_of_latest(self._session, self._own, [SIGNING])):
            return paper.dated
        if what in {PlanDay.SUBMITTED, PlanDay.INVITED, PlanDay.EDITION}:
            moment = self._moment(what, named)
            return as_day(moment) if moment is not None else None
        documents = select(Document.id).where(named)
        if what is PlanDay.CONSULTED:
            held = select(func.max(Consultation.held_on)).where(Consultation.document_id.in_(documents))
            return self._session.scalar(held)
        about: ColumnElement[bool] = Decision.document_id.in_(documents)
        if not self._plans:
            about = (Decision.cycle_id == cycle.id) & (Decision.subject == Subject.CRITERIA)
        counts = (STANDS, Decision.body.in_(_BODIES[what]), Decision.outcome != Outcome.RECALLED)
        last_of_each = select(func.max(Decision.id)).where(about, *counts).group_by(Decision.document_id)
        return self._session.scalar(select(func.max(Decision.meeting_date)).where(Decision.id.in_(last_of_each)))

    def _moment(self, what: PlanDay, named: ColumnElement[bool]) -> dt.datetime | None:
        """Return when something was done here; on paper it may have been earlier."""
        if what is PlanDay.SUBMITTED:
            return self._session.scalar(select(func.max(Document.submitted_at)).where(named))
        if what is PlanDay.INVITED:
            rounds = select(Consultation.id).where(Consultation.document_id.in_(select(Document.id).where(named)))
            invited = select(func.max(Invitation.invited_at)).where(Invitation.consultation_id.in_(rounds))
            return self._session.scalar(invited)
        if self._own is None or not self._edition.isdecimal():
            return None
        edition = find_edition(self._session, self._own, int(self._edition))
        return (edition.changed_at or edition.created_at) if edition is not None else None
