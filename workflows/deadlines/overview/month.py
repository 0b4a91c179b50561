"""The due dates of a month, day by day, as far as somebody sees."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, replace
from typing import Any, Final

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from workflows.core.calendar import day_of, moment_of
from workflows.deadlines.due_dates.models import CAME_LATE, Clock
from workflows.deadlines.due_dates.states import ClockState
from workflows.deadlines.overview.visibility import Extent

MOST_NAMED: Final = 300
"""Due dates of a month that are named on its page; where there are more, a day is opened for them."""

_C: Final = Clock.__table__.c
_CAME_LATE: Final = CAME_LATE.label("came_late")


@dataclass(frozen=True, slots=True)
class DueDay:
    """How much is or was due on a day, how much of it is still open, and how much is late or was missed."""

    day: dt.date
    count: int = 0
    open: int = 0
    late: int = 0
    came_late: int = 0  # it came after the day: that is neither late nor open


@dataclass(frozen=True, slots=True)
class DueStep:
    """One due date, with what became of it."""

    clock_id: int
    business_key: str
    name: str
    unit: str
    due: dt.datetime
    state: ClockState
    is_late: bool
    came_late: bool = False  # it came after its date, and is not called late
    element_id: str = ""
    task_id: str = ""

    @property
    def is_open(self) -> bool:
        """Tell whether the step waits still."""
        return self.state in (ClockState.RUNNING, ClockState.PAUSED)


def month_after(month: dt.date, count: int = 1) -> dt.date:
    """Return the first day of the month so many months later (earlier, where negative)."""
    index = month.year * 12 + month.month - 1 + count
    return dt.date(index // 12, index % 12 + 1, 1)


def due_days(
    session: Session, extent: Extent, first: dt.date, end: dt.date, *, now: dt.datetime
) -> dict[dt.date, DueDay]:
    """Return the days from `first` until before `end` on which something is or was due; cancelled ones count not."""
    alike = (_C.due, _C.state, _CAME_LATE)
    sums = select(*alike, func.count()).where(*_between(session, extent, first, end)).group_by(*alike)
    days: dict[dt.date, DueDay] = {}
    for due, state, came_late, count in session.connection().execute(sums):
        day = day_of(due)
        known = days.get(day, DueDay(day))
        open_, late = (False, False) if came_late else _standing(ClockState(state), due, now)
        days[day] = replace(
            known,
            count=known.count + count,
            open=known.open + count * open_,
            late=known.late + count * late,
            came_late=known.came_late + count * came_late,
        )
    return days


def steps_due(
    session: Session, extent: Extent, first: dt.date, end: dt.date, *, now: dt.datetime, limit: int = MOST_NAMED
) -> tuple[DueStep, ...]:
    """Return what is due from `first` until before `end`, by date, at most `limit`."""
    wanted = select(_C.id, _C.business_key, _C.name, _C.unit, _C.due, _C.state, _CAME_LATE, _C.element_id, _C.task_id)
    found = wanted.where(*_between(session, extent, first, end)).order_by(_C.due, _C.unit, _C.id).limit(limit)
    return tuple(_step(row, now) for row in session.connection().execute(found))


def _between(session: Session, extent: Extent, first: dt.date, end: dt.date) -> tuple[ColumnElement[bool], ...]:
    midnight = dt.time()
    return (
        _C.due >= moment_of(first, midnight),
        _C.due < moment_of(end, midnight),
        _C.state != ClockState.CANCELLED,
        extent.counts(session, _C.unit),
    )


def _step(row: Any, now: dt.datetime) -> DueStep:
    state = ClockState(row.state)
    _open, late = _standing(state, row.due, now)
    key, came_late = row.business_key or "", row.came_late
    return DueStep(
        row.id,
        key,
        row.name,
        row.unit,
        row.due,
        state,
        late and not came_late,
        came_late,
        row.element_id,
        str(row.task_id),
    )


def _standing(state: ClockState, due: dt.datetime, now: dt.datetime) -> tuple[bool, bool]:
    """Tell whether a step is open, and whether it is late or was missed."""
    open_ = state in (ClockState.RUNNING, ClockState.PAUSED)
    return open_, state is ClockState.MISSED or (state is ClockState.RUNNING and due < now)
