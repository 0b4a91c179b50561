"""The open clocks that a change of the calendar may move, and what each comes to by a calendar.

Those are the ones whose due date is the sum of a period, and those due on a set day on which the offices now close: it
runs to the next working day (Administrative Procedure Act B.E. 2539 s. 64).
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import ColumnElement, Row, and_, func, or_, select
from sqlalchemy.orm import Session

from workflows.core.calendar import THAT_DAY, AreasOf, Calendar, day_of, due_of, end_of, read_period
from workflows.core.calendar.models import Holiday
from workflows.core.calendar.reader import in_force
from workflows.deadlines.due_dates.models import COUNTED, Clock
from workflows.deadlines.due_dates.states import ClockState

CalendarOf = Callable[[Sequence[str]], Calendar]
"""Gives the calendar of the areas that a unit lies in."""

_C: Final = Clock.__table__.c
_RUNNING: Final = _C.state == str(ClockState.RUNNING)  # a paused one is counted when it goes on
_SATURDAY: Final = 5  # as `date.weekday` counts


@dataclass(frozen=True, slots=True, kw_only=True)
class MovedClock:
    """A due date that a calendar puts on another moment."""

    clock_id: int
    task_id: str
    name: str
    unit: str
    business_key: str | None
    period: str
    period_from: dt.date
    old_due: dt.datetime
    due: dt.datetime


@dataclass(frozen=True, slots=True)
class Closing:
    """Days that were announced as days off, and when: what is set for one of them afterwards is meant so."""

    days: Collection[dt.date]
    at: dt.datetime
    before: Collection[tuple[dt.date, str]] = ()
    """Which of them were days off already, in some area: day and area."""


def closing_of(
    session: Session, added: Iterable[tuple[dt.date, str]], at: dt.datetime, *, revision: int | None = None
) -> Closing:
    """Return the days that become days off in an area; one that only gets another name or source was one before.

    Args:
        session: Where.
        added: Days with their areas, as a change adds them.
        at: When it is announced.
        revision: That of the change; None before it is made.
    """
    days = set(added)
    if not days:
        return Closing((), at)
    within = Holiday.date.between(min(days)[0], max(days)[0])
    before = in_force(Holiday, revision - 1) if revision is not None else (Holiday.withdrawn_in.is_(None),)
    found = session.execute(select(Holiday.date, Holiday.area).where(within, Holiday.until.is_(None), *before))
    known = {(row.date, row.area) for row in found}
    return Closing({day for day, _area in days - known}, at, known)


def count_clocks(session: Session, closing: Closing) -> int:
    """Return how many open clocks are to be looked at when offices close on some days."""
    return session.scalar(select(func.count()).select_from(Clock).where(_RUNNING, _which(closing))) or 0


def read_clocks(
    session: Session, closing: Closing, *, after: int, limit: int, since: dt.datetime | None = None
) -> Sequence[Row[Any]]:
    """Return the next open clocks to be looked at, by number; `since`: those started from then on."""
    found = select(Clock.__table__).where(_RUNNING, _which(closing), _C.id > after).order_by(_C.id).limit(limit)
    return session.execute(found if since is None else found.where(_C.started_at >= since)).all()


def _which(closing: Closing) -> ColumnElement[bool]:
    if not closing.days:
        return and_(COUNTED)
    first, last = end_of(min(closing.days) - dt.timedelta(days=1)), end_of(max(closing.days))
    was_set = func.coalesce(_C.laddered_since, _C.started_at) <= closing.at
    return or_(COUNTED, and_(_C.period.is_(None), _C.ended_at.is_(None), _C.due > first, _C.due <= last, was_set))


class Counter:
    """Counts clocks by a calendar; that of a unit is looked for once."""

    def __init__(self, session: Session, areas_of: AreasOf, calendar_of: CalendarOf, closing: Closing) -> None:
        self._session = session
        self._areas_of = areas_of
        self._calendar_of = calendar_of
        # On a weekend offices were closed before.
        self._closed = {day for day in closing.days if day.weekday() < _SATURDAY}
        self._before = closing.before
        self._calendars: dict[str, Calendar] = {}
        self._dues: dict[tuple[str, str, dt.date], dt.datetime] = {}

    def moved(self, clocks: Sequence[Row[Any]]) -> Iterator[MovedClock]:
        """Yield the clocks that are due at another moment than they say."""
        for clock in clocks:
            period, start = clock.period or str(THAT_DAY), clock.period_from or day_of(clock.due)
            if clock.period is None and not self._closes(clock.unit, start):
                continue
            due = self._due(clock.unit, period, start)
            if due != clock.due:
                yield MovedClock(
                    clock_id=clock.id,
                    task_id=str(clock.task_id),
                    name=clock.name,
                    unit=clock.unit,
                    business_key=clock.business_key,
                    period=period,
                    period_from=start,
                    old_due=clock.due,
                    due=due,
                )

    def _closes(self, unit: str, day: dt.date) -> bool:
        """Tell whether the offices of a unit were open on a day and now are not."""
        if day not in self._closed or self._calendar(unit).days_off.is_working(day):
            return False
        return all((day, area) not in self._before for area in self._areas_of(self._session, unit))

    def _due(self, unit: str, text: str, start: dt.date) -> dt.datetime:
        key = (unit, text, start)  # thousands of clocks begin on the same day with the same step
        if key not in self._dues:
            period = read_period(text)
            assert period is not None, "only what was counted from a period has one"
            self._dues[key] = due_of(period, start, self._calendar(period.whose or unit))
        return self._dues[key]

    def _calendar(self, unit: str) -> Calendar:
        if unit not in self._calendars:
            self._calendars[unit] = self._calendar_of(self._areas_of(self._session, unit))
        return self._calendars[unit]


def by_unit(moved: Sequence[MovedClock]) -> Mapping[str, int]:
    """Return how many clocks move in each unit, the most first."""
    found: dict[str, int] = {}
    for clock in moved:
        found[clock.unit] = found.get(clock.unit, 0) + 1
    return dict(sorted(found.items(), key=lambda each: (-each[1], each[0])))
