"""Finds the open deadlines that a calendar change may move, and calculates their new due dates.

A deadline may move if it was calculated from a period, or if its fixed date has become a holiday. Such a date moves to
the next working day (Administrative Procedure Act B.E. 2539 s. 64).

A fixed date that has moved is then treated as a period of zero days, so it moves back if that holiday is withdrawn. A
change of working hours does not affect the other fixed dates.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import ColumnElement, Row, and_, func, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import (
    SAME_DAY,
    AreasOf,
    Calendar,
    day_of,
    end_of,
    period_due_moment,
    read_period,
)
from saanphaen.workflows.core.calendar.models import Holiday
from saanphaen.workflows.core.calendar.reader import in_force
from saanphaen.workflows.deadlines.due_dates.models import IS_OPEN_WITH_PERIOD, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.states import DeadlineState

CalendarOf = Callable[[Sequence[str]], Calendar]
"""Returns the calendar for the areas in which a unit lies."""

_DEADLINE: Final = TaskDeadline.__table__.c
_RUNNING: Final = _DEADLINE.state == str(DeadlineState.RUNNING)  # A paused deadline is recalculated when it resumes.
_SATURDAY: Final = 5  # As numbered by `date.weekday`.


@dataclass(frozen=True, slots=True, kw_only=True)
class MovedDeadline:
    """A deadline whose due date changes under a new calendar."""

    deadline_id: int
    task_id: str
    name: str
    unit: str
    business_key: str | None
    period: str
    period_from: dt.date
    old_due: dt.datetime
    due: dt.datetime


@dataclass(frozen=True, slots=True)
class NewHolidays:
    """Days that were newly announced as holidays, and the time of the announcement.

    A due date that is set to one of these days after that time is deliberate, and does not move.
    """

    days: Collection[dt.date]
    at: dt.datetime
    existing_holidays: Collection[tuple[dt.date, str]] = ()
    """The day and area of the holidays that already existed in the same period."""


def find_new_holidays(
    session: Session, added: Iterable[tuple[dt.date, str]], at: dt.datetime, *, revision: int | None = None
) -> NewHolidays:
    """Return the days that become holidays in an area. A new name or source does not make a holiday new.

    Args:
        session: The database session.
        added: The days that the change adds, each with its area.
        at: The time of the announcement.
        revision: The calendar revision of the change, or None before it is saved.
    """
    days = set(added)
    if not days:
        return NewHolidays((), at)
    within = Holiday.date.between(min(days)[0], max(days)[0])
    before = in_force(Holiday, revision - 1) if revision is not None else (Holiday.withdrawn_in.is_(None),)
    # A row with `until` is a placeholder for a holiday whose date has not been announced.
    rows = session.execute(select(Holiday.date, Holiday.area).where(within, Holiday.until.is_(None), *before))
    existing = {(row.date, row.area) for row in rows}
    return NewHolidays({day for day, _area in days - existing}, at, existing)


def count_affected_deadlines(session: Session, new_holidays: NewHolidays) -> int:
    """Return the number of running deadlines that have to be checked after a calendar change."""
    return (
        session.scalar(select(func.count()).select_from(TaskDeadline).where(_RUNNING, _may_be_affected(new_holidays)))
        or 0
    )


def read_affected_deadlines(
    session: Session, new_holidays: NewHolidays, *, after: int, limit: int, since: dt.datetime | None = None
) -> Sequence[Row[Any]]:
    """Return the next batch of deadlines to check, by ID. `since` excludes those that started earlier."""
    query = (
        select(TaskDeadline.__table__)
        .where(_RUNNING, _may_be_affected(new_holidays), _DEADLINE.id > after)
        .order_by(_DEADLINE.id)
        .limit(limit)
    )
    return session.execute(query if since is None else query.where(_DEADLINE.started_at >= since)).all()


def _may_be_affected(new_holidays: NewHolidays) -> ColumnElement[bool]:
    if not new_holidays.days:
        return and_(IS_OPEN_WITH_PERIOD)
    first = end_of(min(new_holidays.days) - dt.timedelta(days=1))
    last = end_of(max(new_holidays.days))
    # `laddered_since` is when the current due date took effect, if that was not at the start.
    set_before_announcement = func.coalesce(_DEADLINE.laddered_since, _DEADLINE.started_at) <= new_holidays.at
    return or_(
        IS_OPEN_WITH_PERIOD,
        and_(
            _DEADLINE.period.is_(None),
            _DEADLINE.ended_at.is_(None),
            _DEADLINE.due > first,
            _DEADLINE.due <= last,
            set_before_announcement,
        ),
    )


class DueDateCalculator:
    """Recalculates due dates under a calendar. Each unit's calendar is looked up once."""

    def __init__(self, session: Session, areas_of: AreasOf, calendar_of: CalendarOf, new_holidays: NewHolidays) -> None:
        self._session = session
        self._areas_of = areas_of
        self._calendar_of = calendar_of
        # Offices were already closed on weekends.
        self._new_weekday_holidays = {day for day in new_holidays.days if day.weekday() < _SATURDAY}
        self._existing_holidays = new_holidays.existing_holidays
        self._calendars: dict[str, Calendar] = {}
        self._dues: dict[tuple[str, str, dt.date], dt.datetime] = {}

    def moved(self, deadlines: Sequence[Row[Any]]) -> Iterator[MovedDeadline]:
        """Yield the deadlines whose recalculated due date differs from the stored one."""
        for deadline in deadlines:
            period = deadline.period or str(SAME_DAY)
            start = deadline.period_from or day_of(deadline.due)
            if deadline.period is None and not self._is_newly_closed(deadline.unit, start):
                continue
            due = self._due(deadline.unit, period, start)
            if due != deadline.due:
                yield MovedDeadline(
                    deadline_id=deadline.id,
                    task_id=str(deadline.task_id),
                    name=deadline.name,
                    unit=deadline.unit,
                    business_key=deadline.business_key,
                    period=period,
                    period_from=start,
                    old_due=deadline.due,
                    due=due,
                )

    def _is_newly_closed(self, unit: str, day: dt.date) -> bool:
        """Return whether a day was a working day for a unit and no longer is."""
        if day not in self._new_weekday_holidays or self._calendar(unit).non_working_days.is_working(day):
            return False
        return all((day, area) not in self._existing_holidays for area in self._areas_of(self._session, unit))

    def _due(self, unit: str, text: str, start: dt.date) -> dt.datetime:
        key = (unit, text, start)  # Cached because thousands of deadlines share their step and start date.
        if key not in self._dues:
            period = read_period(text)
            assert period is not None, "only what was counted from a period has one"
            self._dues[key] = period_due_moment(period, start, self._calendar(period.calendar_unit or unit))
        return self._dues[key]

    def _calendar(self, unit: str) -> Calendar:
        if unit not in self._calendars:
            self._calendars[unit] = self._calendar_of(self._areas_of(self._session, unit))
        return self._calendars[unit]


def count_moved_by_unit(moved: Sequence[MovedDeadline]) -> Mapping[str, int]:
    """Return the number of moved deadlines in each unit, the highest first."""
    counts: dict[str, int] = {}
    for deadline in moved:
        counts[deadline.unit] = counts.get(deadline.unit, 0) + 1
    return dict(sorted(counts.items(), key=lambda unit_count: (-unit_count[1], unit_count[0])))
