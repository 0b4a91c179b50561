"""Reads the milestone dates of a plan and its cycle, which limit the dates allowed in a task's form."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from enum import StrEnum
from typing import Final

from sqlalchemy import ColumnElement, exists, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.workflows.core.form_values import as_day, mapping, rows, text
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.models import Adoption
from saanphaen.workflows.plans.editions.lifecycle import find_document, find_edition
from saanphaen.workflows.plans.editions.required_files import SIGN_SUBMISSION_STEP
from saanphaen.workflows.plans.models import (
    IS_CURRENT_DECISION,
    Consultation,
    Cycle,
    Decision,
    Document,
    Invitation,
    PaperRecord,
    PaperRecordKind,
    PlanStep,
)
from saanphaen.workflows.plans.schedule.cycles import find_cycle, find_cycle_due
from saanphaen.workflows.plans.states import DecisionSubject

PLAN_DAY: Final = "plan:"
"""The prefix of the names that refer to a plan's milestone dates."""


class PlanDay(StrEnum):
    """The milestones of a plan that have a date. For several plans, the latest date counts."""

    # The official letter that announced the cycle.
    CIRCULAR = "circular"
    NOTICE = "notice"  # the first day for which a consultative meeting can be called today
    INVITED = "invited"
    CONSULTED = "consulted"
    EDITION = "edition"  # when the files of the task's edition were last changed
    COMMITTEE = "committee"
    SUBMITTED = "submitted"
    REGIONAL = "regional"
    # The national policy committee's resolution.
    NATIONAL = "national"
    CABINET = "cabinet"


_BODIES: Final[Mapping[PlanDay, tuple[DecisionBody, ...]]] = {
    PlanDay.COMMITTEE: (DecisionBody.PROVINCE_COMMITTEE, DecisionBody.CLUSTER_COMMITTEE),
    PlanDay.REGIONAL: (DecisionBody.REGIONAL_SUBCOMMITTEE,),
    PlanDay.NATIONAL: (DecisionBody.POLICY_COMMITTEE,),
    PlanDay.CABINET: (DecisionBody.CABINET,),
}
PRECEDING_MILESTONES: Final[Mapping[str, tuple[PlanDay, ...]]] = {
    DecisionBody.PROVINCE_COMMITTEE: (PlanDay.CONSULTED,),
    DecisionBody.CLUSTER_COMMITTEE: (PlanDay.CONSULTED,),
    DecisionBody.REGIONAL_SUBCOMMITTEE: (PlanDay.SUBMITTED,),
    DecisionBody.POLICY_COMMITTEE: (PlanDay.SUBMITTED, PlanDay.REGIONAL),
    DecisionBody.CABINET: (PlanDay.SUBMITTED, PlanDay.REGIONAL, PlanDay.NATIONAL),
}
"""The milestones that must precede each body's resolution."""
MAX_DAYS_BEFORE_EDITION: Final = 60
"""How many days before its edition reached the system a committee may have resolved."""


def first_meeting_day(cycle: Cycle, today: dt.date) -> dt.date:
    """Return the first day for which a consultative meeting can be called."""
    return today + dt.timedelta(days=cycle.notice_days)


class TaskMilestones:
    """The milestone dates of a task's plan, of the plans on its agenda, or else of its cycle's criteria."""

    def __init__(self, session: Session, task: Task, *, today: dt.date, plans: Collection[str] = ()) -> None:
        """Find the task's plans and cycle. Pass `plans` if the task's variables no longer list them."""
        self._session = session
        self._today = today
        key = task.business_key or ""
        self._edition = text(task.variables, "edition")
        self._document = find_document(session, key)
        self.cycle = session.get(Cycle, self._document.cycle_id) if self._document else find_cycle(session, key)
        listed = [*rows(task.variables.get("plans")), mapping(task.variables.get("plan"))]
        self._plans = {key} if self._document else {*plans, *(text(row, "plan_key") for row in listed)} - {""}

    def due(self, step: str) -> dt.date | None:
        """Return the due date of a step in the cycle's calendar."""
        row = (
            find_cycle_due(self._session, self.cycle, step, self._document.unit if self._document else "")
            if self.cycle
            else None
        )
        return as_day(row.due) if row is not None else None

    def of(self, milestone: PlanDay) -> dt.date | None:
        """Return a milestone's date. A recorded date in the future is a mistake, and yields None."""
        if self.cycle is None:
            return None
        if milestone is PlanDay.NOTICE:
            return first_meeting_day(self.cycle, self._today)
        day = self._recorded_date(self.cycle, milestone)
        return day if day is not None and day <= self._today else None

    def may_be_from_paper(self, milestone: PlanDay, day: dt.date) -> bool:
        """Return whether a day can precede a milestone that is only the day on which earlier paper work was entered.

        That takes a day before the unit's adoption, and plans that began on paper. An action plan can always have,
        because its earlier steps are entered task by task.
        """
        is_entry_day = milestone in {PlanDay.INVITED, PlanDay.EDITION} or (
            milestone is PlanDay.SUBMITTED and not any(on_paper for on_paper, _entered in self._submission_days())
        )
        if not is_entry_day:
            return False
        has_earlier_work = exists().where(
            PaperRecord.document_id == Document.id, PaperRecord.kind == PaperRecordKind.BEFORE_ADOPTION
        )
        plans = self._session.execute(
            select(Document, has_earlier_work, func.coalesce(Adoption.adopted_on, self._today))
            .outerjoin(Adoption, Adoption.unit == Document.unit)
            .where(Document.plan_key.in_(self._plans))
        ).all()
        return bool(plans) and all(
            (plan.is_action_plan or began_on_paper) and day < adopted_on for plan, began_on_paper, adopted_on in plans
        )

    def _submission_days(self) -> list[tuple[dt.date | None, dt.date]]:
        """Return the date of each submitted plan's letter if it was signed on paper, and the day of its entry."""
        last_signing = (
            select(PlanStep.paper_id)
            .where(PlanStep.document_id == Document.id, PlanStep.element_id == SIGN_SUBMISSION_STEP)
            .order_by(PlanStep.id.desc())
            .limit(1)
            .correlate(Document)
        )
        submissions = self._session.execute(
            select(PaperRecord.dated, Document.submitted_at)
            .select_from(Document)
            .outerjoin(PaperRecord, PaperRecord.id == last_signing.scalar_subquery())
            .where(Document.plan_key.in_(self._plans))
        )
        return [(on_paper, as_day(entered_at)) for on_paper, entered_at in submissions if entered_at]

    def _recorded_date(self, cycle: Cycle, milestone: PlanDay) -> dt.date | None:
        if milestone is PlanDay.CIRCULAR:
            return cycle.circular_date
        is_task_plan = Document.plan_key.in_(self._plans)
        if milestone is PlanDay.SUBMITTED:
            return max((on_paper or entered for on_paper, entered in self._submission_days()), default=None)
        if milestone in {PlanDay.INVITED, PlanDay.EDITION}:
            moment = self._entered_at(milestone, is_task_plan)
            return as_day(moment) if moment is not None else None
        documents = select(Document.id).where(is_task_plan)
        if milestone is PlanDay.CONSULTED:
            last_meeting = select(func.max(Consultation.held_on)).where(Consultation.document_id.in_(documents))
            return self._session.scalar(last_meeting)
        same_subject: ColumnElement[bool] = Decision.document_id.in_(documents)
        if not self._plans:
            same_subject = (Decision.cycle_id == cycle.id) & (Decision.subject == DecisionSubject.CRITERIA)
        conditions = (
            IS_CURRENT_DECISION,
            Decision.body.in_(_BODIES[milestone]),
            Decision.outcome != DecisionOutcome.RECALLED,
        )
        latest_per_plan = select(func.max(Decision.id)).where(same_subject, *conditions).group_by(Decision.document_id)
        return self._session.scalar(select(func.max(Decision.meeting_date)).where(Decision.id.in_(latest_per_plan)))

    def _entered_at(self, milestone: PlanDay, is_task_plan: ColumnElement[bool]) -> dt.datetime | None:
        """Return when a milestone was entered in the system. On paper, it may have happened earlier."""
        if milestone is PlanDay.INVITED:
            rounds = select(Consultation.id).where(
                Consultation.document_id.in_(select(Document.id).where(is_task_plan))
            )
            invited = select(func.max(Invitation.invited_at)).where(Invitation.consultation_id.in_(rounds))
            return self._session.scalar(invited)
        if self._document is None:
            return None
        if not self._edition.isdecimal():  # An action plan gets its first edition only from the resolution.
            return self._document.opened_at if self._document.is_action_plan else None
        edition = find_edition(self._session, self._document, int(self._edition))
        return (edition.changed_at or edition.created_at) if edition is not None else None
