"""Resolves the due dates in diagrams, and measures delays, in the working days of a unit.

The process engine calls these classes for the dates in BPMN diagrams. A unit is a province, a cluster of provinces or
an office, except in `period.unit`, which is the unit of time.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar.area_calendar import Calendar
from saanphaen.workflows.core.calendar.counting import count
from saanphaen.workflows.core.calendar.errors import PeriodTooLong
from saanphaen.workflows.core.calendar.local_time import BANGKOK, day_of
from saanphaen.workflows.core.calendar.periods import CalendarPeriod, read_period
from saanphaen.workflows.core.calendar.reader import read_calendar, shipped_calendar
from saanphaen.workflows.core.calendar.working_days import DaysOff

if TYPE_CHECKING:
    from saanphaen.engine import Variables

AreasOf = Callable[[Session, str], Sequence[str]]
"""Returns the areas that contain a unit (`TH-52` → `TH`, `NORTH`, `TH-52`), or the nation for an unknown unit."""

_UNIT_VARIABLE: Final = "unit"
_ISO_DATE: Final = re.compile(r"\d{4}-\d{2}-\d{2}", re.ASCII)


class DueDates:
    """Resolves ISO 8601 values and periods such as `working-days:<n>` to due dates.

    A period is counted from now, by default in the calendar of the unit that the process variables name.
    """

    def __init__(self, areas_of: AreasOf) -> None:
        from saanphaen.engine import IsoCalendar  # This loads the interpreter, which counting alone does not need.

        self._areas_of = areas_of
        self._iso = IsoCalendar(BANGKOK)

    def resolve(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> dt.datetime:
        """Return the due moment in UTC. A period or date is due at the unit's due time on its last day.

        Raises:
            ValueError: The value is not a date, moment, duration or period.
        """
        period = read_period(value)
        day = _parse_date_only(value)
        if period is None and day is None:
            return self._iso.resolve(session, value, now=now, variables=variables)
        unit_code = (period.calendar_unit if period is not None else "") or str(variables.get(_UNIT_VARIABLE) or "")
        calendar = read_calendar(session, self._areas_of(session, unit_code))
        if period is None:
            assert day is not None
            return calendar.due_moment(day)
        try:
            return period_due_moment(period, day_of(now), calendar)
        except PeriodTooLong as error:
            raise ValueError(error.message) from error

    def spell(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> object:  # noqa: ARG002
        """Return a period's text with the code of the unit whose calendar applies, as in `working-days:5@TH-52`.

        The code allows the due date to be recalculated later. Any other value is returned unchanged.
        """
        period = read_period(value)
        if period is None:
            return value
        return str(replace(period, calendar_unit=period.calendar_unit or str(variables.get(_UNIT_VARIABLE) or "")))


def _parse_date_only(value: object) -> dt.date | None:
    """Return the value as a date, or None if it includes a time or is not a date."""
    if isinstance(value, str) and _ISO_DATE.fullmatch(value.strip()):
        return dt.date.fromisoformat(value.strip())
    return value if isinstance(value, dt.date) and not isinstance(value, dt.datetime) else None


def period_due_moment(period: CalendarPeriod, start: dt.date, calendar: Calendar) -> dt.datetime:
    """Return the moment, in UTC, at which a period that is counted from `start` ends.

    Raises:
        PeriodTooLong: The period exceeds a hundred years.
    """
    return calendar.due_moment(count(start, period.number, period.unit, calendar.non_working_days).due)


class WorkingDaysBetween:
    """Counts a unit's working days between two moments, excluding the first day and including the last."""

    def __init__(self, areas_of: AreasOf) -> None:
        self._areas_of = areas_of

    def __call__(self, session: Session, start: dt.datetime, end: dt.datetime, unit: str) -> int:
        """Return the number of working days, or 0 if `end` is not on a later day than `start`."""
        first = day_of(start)
        last = day_of(end)
        if last <= first:
            return 0
        return read_calendar(session, self._areas_of(session, unit)).non_working_days.between(first, last)


class UnitCalendar:
    """Counts the working days of units for expressions. Without a session, it uses the shipped calendar."""

    def __init__(self, areas_of: Callable[[str], Sequence[str]]) -> None:
        self._areas_of = areas_of

    def add(self, session: Session | None, day: dt.date, count: int, unit: str) -> dt.date:
        """Return the date `count` working days after a day, or before it if `count` is negative."""
        return self._non_working_days(session, unit).shift(day, count)

    def between(self, session: Session | None, start: dt.date, end: dt.date, unit: str) -> int:
        """Count a unit's working days after `start`, up to and including `end`. Backwards counts are negative."""
        return self._non_working_days(session, unit).between(start, end)

    def _non_working_days(self, session: Session | None, unit: str) -> DaysOff:
        areas = tuple(self._areas_of(unit))
        return (shipped_calendar(areas) if session is None else read_calendar(session, areas)).non_working_days
