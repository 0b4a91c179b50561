"""Finds the open tasks that depend on a calendar date, and previews the effect of rescheduling it.

A planning cycle's calendar has a due date for each step. An official order can reschedule ("reissue") it for all
provinces and clusters (units), or give one unit its own date.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import Select, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import CalendarPeriod, end_of, period_due_moment, read_calendar
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.plans.errors import (
    CalendarNotBinding,
    CalendarRefused,
    CancelledPlanRescheduled,
    DateUnchanged,
)
from saanphaen.workflows.plans.models import Cycle, CycleDue, CycleRescheduling, CycleUnit, Document, PlanStep
from saanphaen.workflows.plans.rules.steps import calendar_steps_for
from saanphaen.workflows.plans.schedule.cycles import find_cycle_due
from saanphaen.workflows.plans.states import CycleState, DocumentState, StepState
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES
from saanphaen.workflows.processes.cycle_dates import CYCLE_DUE, read_cycle_date


@dataclass(frozen=True, slots=True)
class FollowingTask:
    """An open task whose due date depends on a calendar step. `unit` is empty for a national task."""

    task_id: str
    name: str
    unit: str
    unit_name: str
    level: str
    groups: tuple[str, ...]
    due: dt.datetime | None
    offset: CalendarPeriod | None = None  # the offset from that step's date


@dataclass(frozen=True, slots=True)
class ReschedulingPreview:
    """The effects that rescheduling a step would have."""

    step: str
    name: str
    old_due: dt.datetime
    new_due: dt.datetime
    moved: tuple[FollowingTask, ...]
    units_with_own_date: tuple[str, ...]  # names of the units that keep a date of their own
    expired: bool  # the old date has passed
    in_the_past: bool  # the new date has passed
    late_before: int  # how many of the moved tasks are overdue now
    late_after: int
    closed_plan_titles: tuple[str, ...]  # titles of the plans whose collection has closed and will not reopen
    # name and date of later steps that would be due before this one
    conflicting_later_steps: tuple[tuple[str, dt.datetime], ...]
    conflicting_earlier_steps: tuple[tuple[str, dt.datetime], ...]  # earlier steps that would be due after this one


@dataclass(frozen=True, slots=True)
class RescheduledDate:
    """The new date that an order has given to a step, and the open tasks that it concerns."""

    order: CycleRescheduling
    day: dt.date
    following: Sequence[FollowingTask]
    moved: Sequence[FollowingTask]  # Each has the due date that it had before the order.


DATE_RESCHEDULED: Final = Hook[Callable[[Session, RescheduledDate, dt.datetime], None]]("date reissued")
"""Runs after the tasks have their new due dates, in the same transaction."""


def why_not_reschedule(cycle: Cycle) -> CalendarNotBinding | None:
    """Return why the dates of a cycle cannot be rescheduled now, or None if they can. It does not check permission."""
    return None if cycle.state == CycleState.ISSUED else CalendarNotBinding(cycle=cycle.code)


def why_not_reschedule_plan(plan_state: str | None) -> CancelledPlanRescheduled | None:
    """Return why a unit whose plan has this state cannot get a date of its own, or None if it can.

    It does not check permission.
    """
    return CancelledPlanRescheduled() if plan_state == DocumentState.CANCELLED else None


def find_following_tasks(session: Session, cycle: Cycle, step: str, unit: str = "") -> list[FollowingTask]:
    """Return the open tasks that follow a step's date, in one unit or in all units without their own date."""
    query = (
        select(
            PlanStep.task_id,
            PlanStep.name,
            Document.unit,
            CycleUnit.name,
            CycleUnit.level,
            PlanStep.groups,
            PlanStep.due,
            PlanStep.due_step,
        )
        .outerjoin(Document, Document.id == PlanStep.document_id)
        .outerjoin(CycleUnit, (CycleUnit.cycle_id == PlanStep.cycle_id) & (CycleUnit.unit == Document.unit))
        .where(PlanStep.cycle_id == cycle.id, PlanStep.state == StepState.OPEN)
        .where(or_(PlanStep.due_step == step, PlanStep.due_step.startswith(f"{step}:", autoescape=True)))
        .order_by(PlanStep.id)
    )
    if unit:
        query = query.where(Document.unit == unit)
    else:
        query = query.where(or_(Document.unit.is_(None), Document.unit.not_in(_with_own_date(cycle, step))))
    return [
        FollowingTask(
            task_id=task_id,
            name=name,
            unit=owner or "",
            unit_name=title or "",
            level=level or "",
            groups=tuple(filter(None, groups.split(","))),
            due=due,
            offset=_offset_from_step(due_step, owner or ""),
        )
        for task_id, name, owner, title, level, groups, due, due_step in session.execute(query)
    ]


def find_moved_tasks(
    session: Session, cycle: Cycle, step: str, due: dt.date, unit: str = ""
) -> list[tuple[FollowingTask, dt.datetime]]:
    """Return the open tasks whose due time a step's new date would change, each with its new due time."""
    new_due_times = [
        (task, _new_due_time(session, task, due)) for task in find_following_tasks(session, cycle, step, unit)
    ]
    return [(task, moment) for task, moment in new_due_times if task.due != moment]


def _offset_from_step(due_step: str, unit: str) -> CalendarPeriod | None:
    """Return a due date's offset from its calendar step, with the unit whose holidays apply."""
    cycle_date = read_cycle_date(f"{CYCLE_DUE}{due_step}")
    if cycle_date is None or cycle_date.distance is None:
        return None
    return replace(cycle_date.distance, calendar_unit=cycle_date.distance.calendar_unit or unit)


def _new_due_time(session: Session, task: FollowingTask, day: dt.date) -> dt.datetime:
    """Return a task's due time if its calendar step is due on `day`."""
    calendar_unit = task.unit if task.offset is None else task.offset.calendar_unit
    calendar = read_calendar(session, areas_of(session, calendar_unit))
    return calendar.due_moment(day) if task.offset is None else period_due_moment(task.offset, day, calendar)


def cycle_deadlines_on_days(
    session: Session, days: Collection[dt.date], *, limit: int = 50
) -> list[tuple[str, str, dt.datetime]]:
    """Return the cycle code, step name and due time of running cycles' dates that fall on these days.

    If the days become holidays, the tasks move to the next working day, so a user may want to reschedule the steps.
    """
    query = (
        select(Cycle.code, CycleDue.step, CycleDue.due)
        .join(Cycle, Cycle.id == CycleDue.cycle_id)
        .where(Cycle.state == CycleState.ISSUED, CycleDue.due.in_([end_of(day) for day in days]))
        .order_by(CycleDue.due, Cycle.code, CycleDue.step)
        .distinct()
        .limit(limit)
    )
    return [(row.code, CALENDAR_NAMES.get(row.step, row.step), row.due) for row in session.execute(query)]


def preview(
    session: Session, cycle: Cycle, *, step: str, due: dt.date, now: dt.datetime, unit: str = ""
) -> ReschedulingPreview:
    """Return the effects that rescheduling a step would have.

    Raises:
        CalendarRefused: The cycle has no such step.
        DateUnchanged: The step already has this date.
    """
    row = find_cycle_due(session, cycle, step, unit)
    if row is None:
        raise CalendarRefused(f"Expected a step of the calendar, but {step!r} is not one.", steps=step)
    new_due = end_of(due)
    if new_due == row.due:
        raise DateUnchanged(date=due)
    moved = find_moved_tasks(session, cycle, step, due, unit)
    earlier, later = _other_dates(session, cycle, step, unit)
    return ReschedulingPreview(
        step=step,
        name=CALENDAR_NAMES.get(step, step),
        old_due=row.due,
        new_due=new_due,
        moved=tuple(task for task, _moment in moved),
        units_with_own_date=() if unit else tuple(_names_with_own_date(session, cycle, step)),
        expired=row.due < now,
        in_the_past=new_due < now,
        late_before=sum(task.due is not None and task.due < now for task, _moment in moved),
        late_after=sum(moment < now for _task, moment in moved),
        closed_plan_titles=tuple(_closed_collections(session, cycle, step, unit)),
        conflicting_later_steps=tuple((name, date) for name, date in later if date < new_due),
        conflicting_earlier_steps=tuple((name, date) for name, date in earlier if date > new_due),
    )


def _other_dates(
    session: Session, cycle: Cycle, step: str, unit: str
) -> tuple[list[tuple[str, dt.datetime]], list[tuple[str, dt.datetime]]]:
    """Return the names and dates of the steps before and after a step, for one unit or for all."""
    rows = select(CycleDue).where(CycleDue.cycle_id == cycle.id, CycleDue.unit.in_(["", unit]))
    # The unit's own date sorts last and wins.
    dates = {row.step: row.due for row in session.scalars(rows.order_by(CycleDue.unit))}
    codes = [calendar_step.code for calendar_step in calendar_steps_for(cycle.kind) if calendar_step.code in dates]
    if step not in codes:
        return [], []
    named_dates = [(CALENDAR_NAMES[code], dates[code]) for code in codes]
    position = codes.index(step)
    return named_dates[:position], named_dates[position + 1 :]


def affected_units(cycle: Cycle, step: str, unit: str) -> Select[str]:
    """Select the units that a step's date applies to: the given one, or else all without their own date."""
    is_affected = CycleUnit.unit == unit if unit else CycleUnit.unit.not_in(_with_own_date(cycle, step))
    return select(CycleUnit.unit).where(CycleUnit.cycle_id == cycle.id, is_affected)


def _closed_collections(session: Session, cycle: Cycle, step: str, unit: str) -> Sequence[str]:
    """Return the titles of the affected plans that have stopped collecting the input due at a step."""
    affected = affected_units(cycle, step, unit)
    plans = select(Document.title).where(Document.cycle_id == cycle.id).order_by(Document.unit)
    is_affected = Document.unit.in_(affected)
    if step == "cluster_inputs":
        has_affected_member = Document.unit.in_(affected.with_only_columns(CycleUnit.cluster))
        return session.scalars(
            plans.where(is_affected | has_affected_member, Document.inputs_closed_at.is_not(None))
        ).all()
    if step == "data_returns":
        collecting = select(PlanStep.id).where(PlanStep.document_id == Document.id, PlanStep.stage == step)
        has_ended = collecting.exists() & ~collecting.where(PlanStep.state == StepState.OPEN).exists()
        return session.scalars(plans.where(is_affected, has_ended)).all()
    return ()


def _with_own_date(cycle: Cycle, step: str) -> Select[str]:
    return select(CycleDue.unit).where(
        CycleDue.cycle_id == cycle.id, CycleDue.step == step, CycleDue.unit != "", ~CycleDue.follows
    )


def _names_with_own_date(session: Session, cycle: Cycle, step: str) -> Sequence[str]:
    return session.scalars(
        select(CycleUnit.name)
        .where(CycleUnit.cycle_id == cycle.id, CycleUnit.unit.in_(_with_own_date(cycle, step)))
        .order_by(CycleUnit.unit)
    ).all()
