"""Undoes the rescheduling of a due date, as long as it has had no consequences.

The previous date applies again, and both changes stay in the history.
"""

from __future__ import annotations

import datetime as dt
from contextlib import suppress
from dataclasses import dataclass
from enum import StrEnum

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import TaskNotActive, UnitOfWork
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Cycle, CycleDue, CycleRescheduling, CycleUnit, Document, PlanStep
from saanphaen.workflows.plans.schedule.cycles import find_cycle_due, get_cycle
from saanphaen.workflows.plans.schedule.rescheduling import affected_units, find_following_tasks
from saanphaen.workflows.plans.states import StepState

# The calendar step at which a cluster stops waiting for its provinces' input.
CUT_OFF_STEP = "cluster_inputs"


class ConsequenceKind(StrEnum):
    """The kinds of event that prevent a rescheduling from being undone."""

    ANOTHER_DATE = "another_date"
    DONE = "done"  # someone has completed a step with that due date
    CLOSED = "closed"  # a cluster has closed its intake


@dataclass(frozen=True, slots=True)
class ReschedulingConsequence:
    """An event after a rescheduling that prevents it from being undone."""

    event_kind: ConsequenceKind
    name: str  # the name of the step or plan
    at: dt.datetime
    by: str | None = None


class DateFollowed(DomainError):
    """Expected a date change that has had no effect yet, but it has had one; re-issue the date instead."""

    code = "date_followed"
    user_message = N_("This date change has already been acted on and cannot be withdrawn. Reschedule it instead.")

    def __init__(self, followed: ReschedulingConsequence) -> None:
        super().__init__(what=str(followed.event_kind), name=followed.name)
        self.followed = followed


def latest_reschedulings(session: Session, cycle: Cycle) -> list[tuple[CycleRescheduling, CycleDue]]:
    """Return the latest rescheduling of each due date, unless it is itself an undo."""
    latest: dict[int, tuple[CycleRescheduling, CycleDue]] = {}
    query = select(CycleRescheduling, CycleDue).join(CycleDue, CycleDue.id == CycleRescheduling.due_id)
    for rescheduling, deadline in session.execute(
        query.where(CycleDue.cycle_id == cycle.id).order_by(CycleRescheduling.id)
    ):
        latest[deadline.id] = (rescheduling, deadline)
    return [(rescheduling, deadline) for rescheduling, deadline in latest.values() if rescheduling.withdraws is None]


def undo_rescheduling(uow: UnitOfWork, code: str, rescheduling_id: int, *, reason: str) -> CycleRescheduling:
    """Restore the due date that a rescheduling replaced. Open tasks are updated and their assignees notified.

    Raises:
        PlanNotFound: The cycle has no such rescheduling.
        ReasonRequired: There is no reason.
        DateFollowed: The rescheduling has already had consequences.
    """
    session = uow.session
    cycle = get_cycle(uow.session, code)
    rescheduling = session.get(CycleRescheduling, rescheduling_id)
    deadline = session.get(CycleDue, rescheduling.due_id, with_for_update=True) if rescheduling is not None else None
    if rescheduling is None or deadline is None or deadline.cycle_id != cycle.id:
        raise PlanNotFound(f"Expected a re-issue {rescheduling_id} of {code}, but there is none.")
    for task in find_following_tasks(session, cycle, deadline.step, deadline.unit):
        with suppress(TaskNotActive):  # waits for a completion in progress, which then counts as a consequence
            uow.tasks.hold(task.task_id)
    if (consequence := find_consequence(session, rescheduling, deadline)) is not None:
        raise DateFollowed(consequence)
    first_rescheduling_id = session.scalar(
        select(CycleRescheduling.id).where(CycleRescheduling.due_id == deadline.id).order_by(CycleRescheduling.id)
    )
    reversal = commands.reschedule_due_date(
        uow,
        code,
        step=deadline.step,
        due=day_of(rescheduling.old_due),
        reason=reason,
        order_ref=rescheduling.order_ref,
        unit=deadline.unit,
        withdraws=rescheduling.id,
    )
    cycle_deadline = find_cycle_due(session, cycle, deadline.step, "")
    # If the original dates differ, the unit joined the cycle with a date of its own.
    followed_cycle = cycle_deadline is not None and cycle_deadline.original_due == deadline.original_due
    # Undoing a unit's first own date makes it follow the cycle's date again.
    deadline.follows = bool(deadline.unit) and first_rescheduling_id == rescheduling.id and followed_cycle
    session.flush()
    return reversal


def find_consequence(
    session: Session, rescheduling: CycleRescheduling, deadline: CycleDue
) -> ReschedulingConsequence | None:
    """Return an event that prevents a rescheduling from being undone, or None.

    Such an event is a later rescheduling, the completion of a task that is due at this step, or the closing of a
    cluster's collection if the date is its cut-off.
    """
    later = select(CycleRescheduling).where(
        CycleRescheduling.due_id == deadline.id, CycleRescheduling.id > rescheduling.id
    )
    if (successor := session.scalar(later.order_by(CycleRescheduling.id).limit(1))) is not None:
        return ReschedulingConsequence(ConsequenceKind.ANOTHER_DATE, deadline.step, successor.at, successor.actor)
    has_this_deadline = or_(
        PlanStep.due_step == deadline.step, PlanStep.due_step.startswith(f"{deadline.step}:", autoescape=True)
    )
    completed_steps = select(PlanStep).outerjoin(Document, Document.id == PlanStep.document_id)
    completed_steps = completed_steps.where(
        PlanStep.cycle_id == deadline.cycle_id,
        PlanStep.state == StepState.DONE,
        has_this_deadline,
        PlanStep.done_at > rescheduling.at,
    )
    completed_steps = completed_steps.where(Document.unit == deadline.unit) if deadline.unit else completed_steps
    step = session.scalar(completed_steps.order_by(PlanStep.id).limit(1))
    if step is not None and step.done_at is not None:
        return ReschedulingConsequence(ConsequenceKind.DONE, step.name, step.done_at, step.actor)
    if deadline.step == CUT_OFF_STEP:
        units = affected_units(session.get_one(Cycle, deadline.cycle_id), deadline.step, deadline.unit)
        closed = select(Document).where(
            Document.cycle_id == deadline.cycle_id,
            Document.inputs_closed_at >= rescheduling.at,
            Document.unit.in_(units) | Document.unit.in_(units.with_only_columns(CycleUnit.cluster)),
        )
        if (cluster := session.scalar(closed.limit(1))) is not None and cluster.inputs_closed_at is not None:
            return ReschedulingConsequence(ConsequenceKind.CLOSED, cluster.title, cluster.inputs_closed_at)
    return None
