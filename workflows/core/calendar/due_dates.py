"""Due dates as diagrams write them, in working days of the unit; and how late something is in those days."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from workflows.core.calendar.area_calendar import Calendar
from workflows.core.calendar.counting import count
from workflows.core.calendar.errors import PeriodTooLong
from workflows.core.calendar.local_time import BANGKOK, day_of
from workflows.core.calendar.periods import Period, read_period
from workflows.core.calendar.reader import read_calendar, shipped_calendar
from workflows.core.calendar.working_days import DaysOff

if TYPE_CHECKING:
    from engine import Variables

AreasOf = Callable[[Session, str], Sequence[str]]
"""Names the areas that a unit lies in (`TH-52` → `TH`, `NORTH`, `TH-52`); the nation for a unit it does not know."""

_UNIT: Final = "unit"
_A_DAY: Final = re.compile(r"\d{4}-\d{2}-\d{2}", re.ASCII)


class DueDates:
    """Answers periods such as `working-days:<n>` from now in the unit of the variables, and ISO 8601."""

    def __init__(self, areas_of: AreasOf) -> None:
        from engine import IsoCalendar  # brings the interpreter, which counting does not need

        self._areas_of = areas_of
        self._iso = IsoCalendar(BANGKOK)

    def resolve(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> dt.datetime:
        """Return the due moment in UTC: of a period when its last day is over in the unit, of a date when it is.

        Raises:
            ValueError: The value is no date, moment, duration or period.
        """
        period, day = read_period(value), _whole_day(value)
        if period is None and day is None:
            return self._iso.resolve(session, value, now=now, variables=variables)
        whose = (period.whose if period is not None else "") or str(variables.get(_UNIT) or "")
        calendar = read_calendar(session, self._areas_of(session, whose))
        if period is None:
            assert day is not None
            return calendar.due_moment(day)
        try:
            return due_of(period, day_of(now), calendar)
        except PeriodTooLong as error:
            raise ValueError(error.message) from error

    def spell(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> object:  # noqa: ARG002
        """Return a period with the unit whose days off count, so that it can be counted again."""
        period = read_period(value)
        if period is None:
            return value
        return str(replace(period, whose=period.whose or str(variables.get(_UNIT) or "")))


def _whole_day(value: object) -> dt.date | None:
    """Return the day that a due date names, None where it says a moment or another thing."""
    if isinstance(value, str) and _A_DAY.fullmatch(value.strip()):
        return dt.date.fromisoformat(value.strip())
    return value if isinstance(value, dt.date) and not isinstance(value, dt.datetime) else None


def due_of(period: Period, start: dt.date, calendar: Calendar) -> dt.datetime:
    """Return the moment at which a period from a day is over, in UTC.

    Raises:
        PeriodTooLong: It reaches further than a hundred years.
    """
    return calendar.due_moment(count(start, period.number, period.unit, calendar.days_off).due)


class WorkingDaysBetween:
    """Counts the working days of a unit after the day of one moment up to and with that of a later one."""

    def __init__(self, areas_of: AreasOf) -> None:
        self._areas_of = areas_of

    def __call__(self, session: Session, start: dt.datetime, end: dt.datetime, unit: str) -> int:
        """Return how many; 0 when the second moment is not on a later day."""
        first, last = day_of(start), day_of(end)
        if last <= first:
            return 0
        return read_calendar(session, self._areas_of(session, unit)).days_off.between(first, last)


class UnitCalendar:
    """The working days of units, as expressions count them; without a session by the shipped calendar."""

    def __init__(self, areas_of: Callable[[str], Sequence[str]]) -> None:
        self._areas_of = areas_of

    def add(self, session: Session | None, day: dt.date, count: int, unit: str) -> dt.date:
        """Return the day so many working days of a unit after a day; before it, where negative."""
        return self._days_off(session, unit).shift(day, count)

    def between(self, session: Session | None, start: dt.date, end: dt.date, unit: str) -> int:
        """Return how many working days of a unit lie after a day up to and with another; negative backwards."""
        return self._days_off(session, unit).between(start, end)

    def _days_off(self, session: Session | None, unit: str) -> DaysOff:
        areas = tuple(self._areas_of(unit))
        return (shipped_calendar(areas) if session is None else read_calendar(session, areas)).days_off
