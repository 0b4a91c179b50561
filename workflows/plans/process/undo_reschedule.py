"""Taking back a re-issue of a date, while nothing has come of it: the date before holds again, and both are kept."""

from __future__ import annotations

import datetime as dt
from contextlib import suppress
from dataclasses import dataclass
from enum import StrEnum

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from engine import TaskNotActive, UnitOfWork
from workflows.core.calendar import day_of
from workflows.core.errors import DomainError
from workflows.plans import commands
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Cycle, CycleDue, CycleReissue, Document, Step
from workflows.plans.schedule.cycles import due_row, get_cycle
from workflows.plans.schedule.rescheduling import following
from workflows.plans.states import StepState

CUT_OFF = "cluster_inputs"


class Came(StrEnum):
    """What has come of a date."""

    ANOTHER_DATE = "another_date"
    DONE = "done"  # somebody has finished a step that was due then
    CLOSED = "closed"  # a cluster waits for no more inputs


@dataclass(frozen=True, slots=True)
class Followed:
    """Something that has come of a re-issue."""

    what: Came
    name: str  # of the step, or the plan
    at: dt.datetime
    by: str | None = None


class DateFollowed(DomainError):
    """Expected a date of which nothing has come yet, but something has; re-issue it instead."""

    code = "date_followed"

    def __init__(self, followed: Followed) -> None:
        super().__init__(what=str(followed.what), name=followed.name)
        self.followed = followed


def latest_reissues(session: Session, cycle: Cycle) -> list[tuple[CycleReissue, CycleDue]]:
    """Return the re-issue by which each date holds that was not given anew by taking one back."""
    found: dict[int, tuple[CycleReissue, CycleDue]] = {}
    made = select(CycleReissue, CycleDue).join(CycleDue, CycleDue.id == CycleReissue.due_id)
    for row, date in session.execute(made.where(CycleDue.cycle_id == cycle.id).order_by(CycleReissue.id)):
        found[date.id] = (row, date)
    return [(row, date) for row, date in found.values() if row.withdraws is None]


def withdraw_reissue(uow: UnitOfWork, code: str, reissue_id: int, *, reason: str) -> CycleReissue:
    """Let the date hold again that a re-issue has replaced; open tasks follow, their owners are told.

    Raises:
        PlanNotFound: The cycle has no such re-issue.
        ReasonRequired: There is no reason.
        DateFollowed: Something has come of it.
    """
    session, cycle = uow.session, get_cycle(uow.session, code)
    row = session.get(CycleReissue, reissue_id)
    date = session.get(CycleDue, row.due_id, with_for_update=True) if row is not None else None
    if row is None or date is None or date.cycle_id != cycle.id:
        raise PlanNotFound(f"Expected a re-issue {reissue_id} of {code}, but there is none.")
    for task in following(session, cycle, date.step, date.unit):
        with suppress(TaskNotActive):  # whoever is just finishing one is waited for, and then counts
            uow.tasks.hold(task.task_id)
    if (followed := followed_by(session, row, date)) is not None:
        raise DateFollowed(followed)
    first = session.scalar(select(CycleReissue.id).where(CycleReissue.due_id == date.id).order_by(CycleReissue.id))
    kept = commands.reissue_due(
        uow,
        code,
        step=date.step,
        due=day_of(row.old_due),
        reason=reason,
        order_ref=row.order_ref,
        unit=date.unit,
        withdraws=row.id,
    )
    of_all = due_row(session, cycle, date.step, "")
    went_with_all = of_all is not None and of_all.original_due == date.original_due  # else it has joined with its own
    date.follows = bool(date.unit) and first == row.id and went_with_all
    session.flush()
    return kept


def followed_by(session: Session, row: CycleReissue, date: CycleDue) -> Followed | None:
    """Return what has come of a re-issue, None where nothing has."""
    later = select(CycleReissue).where(CycleReissue.due_id == date.id, CycleReissue.id > row.id)
    if (another := session.scalar(later.order_by(CycleReissue.id).limit(1))) is not None:
        return Followed(Came.ANOTHER_DATE, date.step, another.at, another.actor)
    of_step = or_(Step.due_step == date.step, Step.due_step.startswith(f"{date.step}:", autoescape=True))
    done = select(Step).outerjoin(Document, Document.id == Step.document_id)
    done = done.where(Step.cycle_id == date.cycle_id, Step.state == StepState.DONE, of_step, Step.done_at > row.at)
    done = done.where(Document.unit == date.unit) if date.unit else done
    if (step := session.scalar(done.order_by(Step.id).limit(1))) is not None and step.done_at is not None:
        return Followed(Came.DONE, step.name, step.done_at, step.actor)
    if date.step == CUT_OFF:
        closed = select(Document).where(Document.cycle_id == date.cycle_id, Document.inputs_closed_at >= row.at)
        if (cluster := session.scalar(closed.limit(1))) is not None and cluster.inputs_closed_at is not None:
            return Followed(Came.CLOSED, cluster.title, cluster.inputs_closed_at)
    return None
