"""Calculates due dates when an official order pauses, resumes or extends a period, even one that has expired."""

from __future__ import annotations

import datetime as dt

from saanphaen.workflows.core.calendar.counting import Count, Unit, count
from saanphaen.workflows.core.calendar.working_days import DaysOff


def days_left(
    due: dt.date, paused_on: dt.date, unit: Unit, days_off: DaysOff, *, original_end: dt.date | None = None
) -> int:
    """Return how many days of a period are left after the day on which it is paused; negative when it is late.

    The result is in working days if the period is, and otherwise in calendar days, even for months and years. Days off
    that only postponed the due date are not part of the period, so pass its last day as `original_end` if known.
    """
    if unit is Unit.WORKING:
        return days_off.between(paused_on, due)
    return max(0, ((original_end or due) - paused_on).days) if paused_on <= due else (due - paused_on).days


def resume_period(
    resumed_on: dt.date, remaining_days: int, unit: Unit, days_off: DaysOff, *, late: bool = False
) -> Count:
    """Count the rest of a paused period from the day on which it resumes. That day is not counted.

    A period that was overdue stays overdue by the same number of days. `late` means that the due date had passed when
    the period was paused. It is needed because an overdue period can have zero remaining days on a weekend.
    """
    if unit is not Unit.WORKING:
        return count(resumed_on, remaining_days, Unit.CALENDAR, days_off)
    start = days_off.last_working(resumed_on) if late or remaining_days < 0 else resumed_on
    return count(start, remaining_days, unit, days_off)


def extend(due: dt.date, days: int, unit: Unit, days_off: DaysOff) -> Count:
    """Count an extension from the last day of a period, whether that has passed or not.

    This follows Civil and Commercial Code s. 193/7, which applies if the order names no other first day.
    """
    return count(due, days, unit, days_off)
