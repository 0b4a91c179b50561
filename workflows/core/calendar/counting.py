"""Counts periods as Thai law prescribes, with pure functions over a set of days off.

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

from saanphaen.workflows.core.calendar.errors import PeriodTooLong
from saanphaen.workflows.core.calendar.working_days import DaysOff, NonWorkingDay

MAX_PERIOD_DAYS: Final = 36_525
"""The number of days in the longest supported period, which is a hundred years."""

_ONE_DAY: Final = dt.timedelta(days=1)
_MONTHS_A_YEAR: Final = 12
_MAX_MONTH_LENGTH_DIFFERENCE: Final = dt.timedelta(days=3)


class Unit(StrEnum):
    """The unit in which a period is counted."""

    WORKING = "working"  # days on which the offices are open
    CALENDAR = "calendar"  # calendar days
    MONTHS = "months"
    YEARS = "years"


_MAX_PERIOD_BY_UNIT: Final = {
    Unit.WORKING: MAX_PERIOD_DAYS,
    Unit.CALENDAR: MAX_PERIOD_DAYS,
    Unit.MONTHS: 100 * _MONTHS_A_YEAR,
    Unit.YEARS: 100,
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Count:
    """The result of counting a period: its due date, and the days that were counted and skipped."""

    start: dt.date
    days: int
    """The length of the period in `unit`. A negative length counts backwards."""
    unit: Unit
    due: dt.date
    counted: int
    """The number of days that counted towards the period. It is never negative."""
    skipped: tuple[NonWorkingDay, ...]
    """The days off that were not counted or that moved the due date, in counting order."""


def count(start: dt.date, days: int, unit: Unit, days_off: DaysOff) -> Count:
    """Count a period from a day, and return the due date with the details of the calculation.

    Args:
        start: The day of the event that starts the period; it is not counted.
        days: The number of days, months or years. A negative number counts backwards. Zero gives the start itself, or
            the next working day if the start is a day off.
        unit: The unit of `days`. Unless it is working days, days off within the period count, and only those at its end
            are skipped.
        days_off: The days off of the area.

    Raises:
        PeriodTooLong: The period exceeds a hundred years or the range of supported dates.
    """
    if abs(days) > _MAX_PERIOD_BY_UNIT[unit]:
        raise PeriodTooLong(
            "Expected a period of at most a hundred years, but it is longer.", days=days, unit=str(unit)
        )
    step = -1 if days < 0 else 1
    try:
        if unit is Unit.WORKING:
            due = days_off.shift(start, days) if days else days_off.next_working(start)
            counted = abs(days)
            first_ordinal = start.toordinal() + step if days else start.toordinal()
        else:
            end = end_of_period(start, days, unit)
            due = days_off.last_working(end) if days < 0 else days_off.next_working(end)
            counted = abs((end - start).days)
            first_ordinal = end.toordinal()
    except (OverflowError, ValueError) as error:
        raise PeriodTooLong(
            f"Expected a period within the calendar, but {days} {unit} from {start} fall outside it.",
            days=days,
            unit=str(unit),
        ) from error
    days_off_passed = (
        days_off.find(dt.date.fromordinal(day)) for day in range(first_ordinal, due.toordinal() + step, step)
    )
    return Count(
        start=start,
        days=days,
        unit=unit,
        due=due,
        counted=counted,
        skipped=tuple(day for day in days_off_passed if day is not None),
    )


def end_of_period(start: dt.date, number: int, unit: Unit) -> dt.date:
    """Return the last day of a period that is not in working days, whether offices are open then or not."""
    if unit is Unit.CALENDAR:
        return start + number * _ONE_DAY
    months = number * _MONTHS_A_YEAR if unit is Unit.YEARS else number
    return _months_after(start, months) if months >= 0 else _months_before(start, -months)


def _months_after(start: dt.date, months: int) -> dt.date:
    first_day = start + _ONE_DAY  # the day after the event is the first that counts
    year, month = _shift_month(first_day, months)
    month_length = calendar.monthrange(year, month)[1]
    return (
        dt.date(year, month, first_day.day) - _ONE_DAY
        if first_day.day <= month_length
        else dt.date(year, month, month_length)
    )


def _months_before(end: dt.date, months: int) -> dt.date:
    """Return the latest start date from which a period of `months` ends on or before `end`."""
    year, month = _shift_month(end, -months)
    day = dt.date(year, month, min(end.day, calendar.monthrange(year, month)[1])) + _MAX_MONTH_LENGTH_DIFFERENCE
    while _months_after(day, months) > end:
        day -= _ONE_DAY
    return day


def _shift_month(day: dt.date, months: int) -> tuple[int, int]:
    """Return the year and month that are `months` after a day's month."""
    years, month = divmod(day.month - 1 + months, _MONTHS_A_YEAR)
    return day.year + years, month + 1
