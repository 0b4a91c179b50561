"""What orders do to a period: it is paused and goes on, or it is extended; both may come after it is over."""

from __future__ import annotations

import datetime as dt

from workflows.core.calendar.counting import Count, Unit, count
from workflows.core.calendar.working_days import DaysOff


def days_left(due: dt.date, paused_on: dt.date, unit: Unit, days_off: DaysOff, *, ends: dt.date | None = None) -> int:
    """Return how many days of a period are left after the day on which it is paused; negative when it is late.

    Working days where the period is in working days, else calendar days (months and years end on a day that is known).
    Days off across which the end of such a period ran are no part of it: `ends` is its own last day, where known.
    """
    if unit is Unit.WORKING:
        return days_off.between(paused_on, due)
    return max(0, ((ends or due) - paused_on).days) if paused_on <= due else (due - paused_on).days


def go_on(resumed_on: dt.date, left: int, unit: Unit, days_off: DaysOff, *, late: bool = False) -> Count:
    """Count what was left of a paused period from the day on which it goes on; that day is not counted.

    What was late by some days is late by as many again: a pause takes nothing away and gives nothing. `late` tells that
    its last day had passed when it was paused, which nought days left do not tell on a weekend.
    """
    if unit is not Unit.WORKING:
        return count(resumed_on, left, Unit.CALENDAR, days_off)
    return count(days_off.last_working(resumed_on) if late or left < 0 else resumed_on, left, unit, days_off)


def extend(due: dt.date, days: int, unit: Unit, days_off: DaysOff) -> Count:
    """Count an extension from the last day of a period, whether that has passed or not.

    Source: Civil and Commercial Code s. 193/7, where the order names no other first day.
    """
    return count(due, days, unit, days_off)
