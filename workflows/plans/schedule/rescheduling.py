"""Which open tasks follow a date of the calendar, and what giving it another date would do to them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import Select, or_, select
from sqlalchemy.orm import Session

from workflows.core.calendar import Period, due_of, end_of, read_calendar
from workflows.core.hooks import Hook
from workflows.organization.structure.calendar_areas import areas_of
from workflows.plans.errors import CalendarRefused
from workflows.plans.models import Cycle, CycleDue, CycleReissue, CycleUnit, Document, Step
from workflows.plans.rules.steps import steps_of
from workflows.plans.schedule.cycles import due_row
from workflows.plans.states import CycleState, StepState
from workflows.processes.calendar_steps import CALENDAR_NAMES
from workflows.processes.cycle_dates import CYCLE_DUE, read_cycle_date


@dataclass(frozen=True, slots=True)
class FollowingTask:
    """An open task whose date goes with a step of the calendar; `unit` is empty for a task of the nation."""

    task_id: str
    name: str
    unit: str
    unit_name: str
    level: str
    groups: tuple[str, ...]
    due: dt.datetime | None
    distance: Period | None = None  # from the date of that step


@dataclass(frozen=True, slots=True)
class Preview:
    """What a re-issue would do, told before it is done."""

    step: str
    name: str
    old_due: dt.datetime
    new_due: dt.datetime
    moved: tuple[FollowingTask, ...]
    own_dates: tuple[str, ...]  # names of the units that keep a date of their own
    expired: bool  # the old date has passed
    in_the_past: bool  # so has the new one
    late_before: int  # of the moved tasks
    late_after: int
    stay_closed: tuple[str, ...]  # titles of the plans whose collection is over: no date opens it again
    overtaken: tuple[tuple[str, dt.datetime], ...]  # later steps that would be due before it: name and date
    undercut: tuple[tuple[str, dt.datetime], ...]  # earlier steps that would be due after it


@dataclass(frozen=True, slots=True)
class ReissuedDate:
    """The new date that an order has given to a step, and the open tasks that it concerns."""

    order: CycleReissue
    day: dt.date
    following: Sequence[FollowingTask]
    moved: Sequence[FollowingTask]  # Each has the due date that it had before the order.


DATE_REISSUED: Final = Hook[Callable[[Session, ReissuedDate, dt.datetime], None]]("date reissued")
"""Runs after the tasks have their new due dates, in the same transaction."""


def following(session: Session, cycle: Cycle, step: str, unit: str = "") -> list[FollowingTask]:
    """Return the open tasks that follow a step's date: those of a unit, or of all without a date of their own."""
    found = (
        select(
            Step.task_id,
            Step.name,
            Document.unit,
            CycleUnit.name,
            CycleUnit.level,
            Step.groups,
            Step.due,
            Step.due_step,
        )
        .outerjoin(Document, Document.id == Step.document_id)
        .outerjoin(CycleUnit, (CycleUnit.cycle_id == Step.cycle_id) & (CycleUnit.unit == Document.unit))
        .where(Step.cycle_id == cycle.id, Step.state == StepState.OPEN)
        .where(or_(Step.due_step == step, Step.due_step.startswith(f"{step}:", autoescape=True)))
        .order_by(Step.id)
    )
    if unit:
        found = found.where(Document.unit == unit)
    else:
        found = found.where(or_(Document.unit.is_(None), Document.unit.not_in(_with_own_date(cycle, step))))
    return [
        FollowingTask(
            task_id, name, owner or "", title or "", level or "", tuple(filter(None, groups.split(","))), due,
            _distance(due_step, owner or ""),
        )
        for task_id, name, owner, title, level, groups, due, due_step in session.execute(found)
    ]  # fmt: skip


def moves(
    session: Session, cycle: Cycle, step: str, due: dt.date, unit: str = ""
) -> list[tuple[FollowingTask, dt.datetime]]:
    """Return the open tasks that another date of a step moves, each with when that day is over in its unit."""
    found = [(task, _moment(session, task, due)) for task in following(session, cycle, step, unit)]
    return [(task, moment) for task, moment in found if task.due != moment]


def _distance(due_step: str, unit: str) -> Period | None:
    """Return how far a due date lies from that of a step, with the unit whose days off count."""
    named = read_cycle_date(f"{CYCLE_DUE}{due_step}")
    if named is None or named.distance is None:
        return None
    return replace(named.distance, whose=named.distance.whose or unit)


def _moment(session: Session, task: FollowingTask, day: dt.date) -> dt.datetime:
    """Return until when a task is due that follows this day of the calendar."""
    whose = task.unit if task.distance is None else task.distance.whose
    calendar = read_calendar(session, areas_of(session, whose))
    return calendar.due_moment(day) if task.distance is None else due_of(task.distance, day, calendar)


def dates_on(session: Session, days: Collection[dt.date], *, limit: int = 50) -> list[tuple[str, str, dt.datetime]]:
    """Return the dates of cycles under way that fall on these days: code of the cycle, name of the step, the date.

    What is due then runs to the next working day; somebody may want to re-issue them.
    """
    found = (
        select(Cycle.code, CycleDue.step, CycleDue.due)
        .join(Cycle, Cycle.id == CycleDue.cycle_id)
        .where(Cycle.state == CycleState.ISSUED, CycleDue.due.in_([end_of(day) for day in days]))
        .order_by(CycleDue.due, Cycle.code, CycleDue.step)
        .distinct()
        .limit(limit)
    )
    return [(row.code, CALENDAR_NAMES.get(row.step, row.step), row.due) for row in session.execute(found)]


def preview(session: Session, cycle: Cycle, *, step: str, due: dt.date, now: dt.datetime, unit: str = "") -> Preview:
    """Return what a re-issue would do.

    Raises:
        CalendarRefused: The cycle has no such step.
    """
    row = due_row(session, cycle, step, unit)
    if row is None:
        raise CalendarRefused(f"Expected a step of the calendar, but {step!r} is none.", steps=step)
    new = end_of(due)
    moved = moves(session, cycle, step, due, unit)
    earlier, later = _other_dates(session, cycle, step, unit)
    return Preview(
        step=step,
        name=CALENDAR_NAMES.get(step, step),
        old_due=row.due,
        new_due=new,
        moved=tuple(task for task, _moment in moved),
        own_dates=() if unit else tuple(_names_with_own_date(session, cycle, step)),
        expired=row.due < now,
        in_the_past=new < now,
        late_before=sum(task.due is not None and task.due < now for task, _moment in moved),
        late_after=sum(moment < now for _task, moment in moved),
        stay_closed=tuple(_closed_collections(session, cycle, step, unit)),
        overtaken=tuple((name, date) for name, date in later if date < new),
        undercut=tuple((name, date) for name, date in earlier if date > new),
    )


def _other_dates(
    session: Session, cycle: Cycle, step: str, unit: str
) -> tuple[list[tuple[str, dt.datetime]], list[tuple[str, dt.datetime]]]:
    """Return the steps above and below one in the calendar, by name, with their dates for a unit or for all."""
    rows = select(CycleDue).where(CycleDue.cycle_id == cycle.id, CycleDue.unit.in_(["", unit]))
    dates = {row.step: row.due for row in session.scalars(rows.order_by(CycleDue.unit))}  # its own comes last
    codes = [one.code for one in steps_of(cycle.kind) if one.code in dates]
    if step not in codes:
        return [], []
    named, place = [(CALENDAR_NAMES[code], dates[code]) for code in codes], codes.index(step)
    return named[:place], named[place + 1 :]


def _closed_collections(session: Session, cycle: Cycle, step: str, unit: str) -> Sequence[str]:
    """Return the plans that have stopped collecting what is due at a step, of those whom its new date concerns."""
    concerned = select(CycleUnit).where(CycleUnit.cycle_id == cycle.id)
    concerned = concerned.where(CycleUnit.unit == unit if unit else CycleUnit.unit.not_in(_with_own_date(cycle, step)))
    plans = select(Document.title).where(Document.cycle_id == cycle.id).order_by(Document.unit)
    own = Document.unit.in_(concerned.with_only_columns(CycleUnit.unit))
    if step == "cluster_inputs":
        fed = Document.unit.in_(concerned.with_only_columns(CycleUnit.cluster))
        return session.scalars(plans.where(own | fed, Document.inputs_closed_at.is_not(None))).all()
    if step == "data_returns":
        collecting = select(Step.id).where(Step.document_id == Document.id, Step.stage == step)
        over = collecting.exists() & ~collecting.where(Step.state == StepState.OPEN).exists()
        return session.scalars(plans.where(own, over)).all()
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
