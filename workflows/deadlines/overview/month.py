"""Lists the due dates of a month by day, for the units that a user may see."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, replace
from typing import Any, Final

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of, moment_of
from saanphaen.workflows.deadlines.due_dates.models import ARRIVED_OVERDUE, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.states import DeadlineState
from saanphaen.workflows.deadlines.overview.visibility import VisibleUnits

MAX_LISTED_STEPS: Final = 300
"""The most due dates that a month's page lists. If there are more, the user opens a single day."""

_DEADLINE: Final = TaskDeadline.__table__.c
_ARRIVED_OVERDUE_COLUMN: Final = ARRIVED_OVERDUE.label("came_late")


@dataclass(frozen=True, slots=True)
class DueDay:
    """The number of steps due on a day, with how many are open and how many are late or were missed."""

    day: dt.date
    count: int = 0
    open: int = 0
    late: int = 0
    arrived_overdue: int = 0  # Steps that arrived after this day. They count as neither late nor open.


@dataclass(frozen=True, slots=True)
class DueStep:
    """One step's due date and its state."""

    deadline_id: int
    business_key: str
    name: str
    unit: str
    due: dt.datetime
    state: DeadlineState
    is_late: bool
    arrived_overdue: bool = False  # The task arrived after its due date, so it does not count as late.
    element_id: str = ""
    task_id: str = ""

    @property
    def is_open(self) -> bool:
        """Whether the step is still open."""
        return self.state in (DeadlineState.RUNNING, DeadlineState.PAUSED)


def month_after(month: dt.date, count: int = 1) -> dt.date:
    """Return the first day of the month that is `count` months later, or earlier if negative."""
    index = month.year * 12 + month.month - 1 + count
    return dt.date(index // 12, index % 12 + 1, 1)


def due_days(
    session: Session, extent: VisibleUnits, first: dt.date, end: dt.date, *, now: dt.datetime
) -> dict[dt.date, DueDay]:
    """Count the due dates on each day from `first` up to but excluding `end`, ignoring cancelled ones."""
    group_columns = (_DEADLINE.due, _DEADLINE.state, _ARRIVED_OVERDUE_COLUMN)
    sums = (
        select(*group_columns, func.count())
        .where(*_due_between(first, end), extent.unit_condition(session, _DEADLINE.unit))
        .group_by(*group_columns)
    )
    days: dict[dt.date, DueDay] = {}
    for due, state, came_late, count in session.connection().execute(sums):
        day = day_of(due)
        totals = days.get(day, DueDay(day))
        is_open, is_late = (False, False) if came_late else _open_and_late(DeadlineState(state), due, now)
        days[day] = replace(
            totals,
            count=totals.count + count,
            open=totals.open + (count if is_open else 0),
            late=totals.late + (count if is_late else 0),
            arrived_overdue=totals.arrived_overdue + (count if came_late else 0),
        )
    return days


def steps_due(
    session: Session,
    extent: VisibleUnits,
    first: dt.date,
    end: dt.date,
    *,
    now: dt.datetime,
    limit: int = MAX_LISTED_STEPS,
) -> tuple[DueStep, ...]:
    """Return at most `limit` steps that are due from `first` up to but excluding `end`, by date."""
    columns = select(
        _DEADLINE.id,
        _DEADLINE.business_key,
        _DEADLINE.name,
        _DEADLINE.unit,
        _DEADLINE.due,
        _DEADLINE.state,
        _ARRIVED_OVERDUE_COLUMN,
        _DEADLINE.element_id,
        _DEADLINE.task_id,
    )
    query = (
        columns.where(*_due_between(first, end), extent.listed_deadlines(session))
        .order_by(_DEADLINE.due, _DEADLINE.unit, _DEADLINE.id)
        .limit(limit)
    )
    return tuple(_step(row, now) for row in session.connection().execute(query))


def _due_between(first: dt.date, end: dt.date) -> tuple[ColumnElement[bool], ...]:
    midnight = dt.time()
    return (
        _DEADLINE.due >= moment_of(first, midnight),
        _DEADLINE.due < moment_of(end, midnight),
        _DEADLINE.state != DeadlineState.CANCELLED,
    )


def _step(row: Any, now: dt.datetime) -> DueStep:
    state = DeadlineState(row.state)
    _open, late = _open_and_late(state, row.due, now)
    return DueStep(
        deadline_id=row.id,
        business_key=row.business_key or "",
        name=row.name,
        unit=row.unit,
        due=row.due,
        state=state,
        is_late=late and not row.came_late,
        arrived_overdue=row.came_late,
        element_id=row.element_id,
        task_id=str(row.task_id),
    )


def _open_and_late(state: DeadlineState, due: dt.datetime, now: dt.datetime) -> tuple[bool, bool]:
    """Return whether a step is open, and whether it is late or was missed."""
    is_open = state in (DeadlineState.RUNNING, DeadlineState.PAUSED)
    return is_open, state is DeadlineState.MISSED or (state is DeadlineState.RUNNING and due < now)
