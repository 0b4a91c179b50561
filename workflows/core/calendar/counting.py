"""Counts periods as Thai law does: one pure function over a set of days off.

The first day is not counted. A period in working days counts working days only; one in calendar days, months or years
that would end on a day off runs to the next working day. A period in months or years ends on the day before the one
that corresponds to its beginning, or on the last day of a month that has no such day. Backwards (a negative number)
everything is mirrored, so that "at least n days before" is never shortened. Source: Civil and Commercial Code ss.
193/3, 193/5 and 193/8, Administrative Procedure Act B.E. 2539 s. 64.
"""

from __future__ import annotations

import calendar
import datetime as dt
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from workflows.core.calendar.errors import PeriodTooLong
from workflows.core.calendar.working_days import DayOff, DaysOff

LONGEST: Final = 36_525
"""Days of the longest period that is counted: a hundred years."""

_ONE: Final = dt.timedelta(days=1)
_MONTHS_A_YEAR: Final = 12
_LONGER_BY: Final = dt.timedelta(days=3)  # one month than another, at most


class Unit(StrEnum):
    """What a period is counted in."""

    WORKING = "working"  # days on which the offices are open
    CALENDAR = "calendar"  # days
    MONTHS = "months"
    YEARS = "years"


_LONGEST_IN: Final = {
    Unit.WORKING: LONGEST,
    Unit.CALENDAR: LONGEST,
    Unit.MONTHS: 100 * _MONTHS_A_YEAR,
    Unit.YEARS: 100,
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Count:
    """A counted period: when it ends, and what it is the sum of."""

    start: dt.date
    days: int
    """How many of the unit; negative backwards."""
    unit: Unit
    due: dt.date
    counted: int
    """How many days were counted towards the period, without sign."""
    skipped: tuple[DayOff, ...]
    """The days off between start and due that were not counted or that the end ran across, in the order of counting."""


def count(start: dt.date, days: int, unit: Unit, days_off: DaysOff) -> Count:
    """Count a period from a day and tell its sum.

    Args:
        start: The day of the event that starts the period; it is not counted.
        days: How many days, months or years; negative counts backwards, 0 is the start itself, or the next working day.
        unit: What is counted. Days off within a period that is not in working days count; only those across which its
            end runs are skipped.
        days_off: The days off of the area.

    Raises:
        PeriodTooLong: It reaches further than a hundred years, or out of the calendar.
    """
    if abs(days) > _LONGEST_IN[unit]:
        raise PeriodTooLong(
            "Expected a period of at most a hundred years, but it is longer.", days=days, unit=str(unit)
        )
    step = -1 if days < 0 else 1
    try:
        if unit is Unit.WORKING:
            due = days_off.shift(start, days) if days else days_off.next_working(start)
            counted = abs(days)
            first = start.toordinal() + step if days else start.toordinal()
        else:
            end = end_of_period(start, days, unit)
            due = days_off.last_working(end) if days < 0 else days_off.next_working(end)
            counted = abs((end - start).days)
            first = end.toordinal()
    except (OverflowError, ValueError) as error:
        raise PeriodTooLong(
            f"Expected a period within the calendar, but {days} {unit} from {start} leave it.",
            days=days,
            unit=str(unit),
        ) from error
    passed = (days_off.find(dt.date.fromordinal(day)) for day in range(first, due.toordinal() + step, step))
    return Count(
        start=start,
        days=days,
        unit=unit,
        due=due,
        counted=counted,
        skipped=tuple(day for day in passed if day is not None),
    )


def end_of_period(start: dt.date, number: int, unit: Unit) -> dt.date:
    """Return the last day of a period that is not in working days, whether offices are open then or not."""
    if unit is Unit.CALENDAR:
        return start + number * _ONE
    months = number * _MONTHS_A_YEAR if unit is Unit.YEARS else number
    return _months_after(start, months) if months >= 0 else _months_before(start, -months)


def _months_after(start: dt.date, months: int) -> dt.date:
    begins = start + _ONE  # the day after the event is the first that counts
    year, month = _month(begins, months)
    last = calendar.monthrange(year, month)[1]
    return dt.date(year, month, begins.day) - _ONE if begins.day <= last else dt.date(year, month, last)


def _months_before(end: dt.date, months: int) -> dt.date:
    """Return the latest day from which a period of so many months is over by a day."""
    year, month = _month(end, -months)
    day = dt.date(year, month, min(end.day, calendar.monthrange(year, month)[1])) + _LONGER_BY
    while _months_after(day, months) > end:
        day -= _ONE
    return day


def _month(day: dt.date, later: int) -> tuple[int, int]:
    years, month = divmod(day.month - 1 + later, _MONTHS_A_YEAR)
    return day.year + years, month + 1
