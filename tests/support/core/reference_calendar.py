"""A reference implementation that counts periods day by day and shares no code with the product.

The rules as the law has them. Civil and Commercial Code s. 193/3: the first day does not count. S. 193/5: months and
years are those of the calendar; the period ends on the day before the one that corresponds to its beginning, and on
the last day of a month that has no such day. S. 193/8: an end on a day off runs to the next working day.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection

DAY = dt.timedelta(days=1)
SATURDAY = 5
SUNDAY = 6


def slow_is_working(day: dt.date, closed: Collection[dt.date]) -> bool:
    """Return whether a day is neither on a weekend nor a holiday."""
    return day.weekday() not in (SATURDAY, SUNDAY) and day not in closed


def slow_count(start: dt.date, number: int, unit: str, closed: Collection[dt.date]) -> tuple[dt.date, list[dt.date]]:
    """Count a period day by day, and return its last day and the skipped non-working days."""
    step = DAY if number >= 0 else -DAY
    skipped: list[dt.date] = []
    if unit in {"months", "years"}:
        months = number * 12 if unit == "years" else number
        day = slow_months(start, months) if months >= 0 else slow_months_back(start, -months)
    else:
        left = abs(number)
        day = start
        while left > 0:
            day += step
            if unit == "calendar" or slow_is_working(day, closed):
                left -= 1
            else:
                skipped.append(day)
    while not slow_is_working(day, closed):
        skipped.append(day)
        day += step
    return day, skipped


def slow_months(start: dt.date, months: int) -> dt.date:
    """Return the last day of a period of months that begins the day after `start`."""
    begins = day = start + DAY
    turned = 0
    while True:
        if turned == months and day.day == begins.day:
            return day - DAY
        following = day + DAY
        if following.month != day.month:
            if turned == months:
                return day
            turned += 1
        day = following


def slow_months_back(end: dt.date, months: int) -> dt.date:
    """Find the latest day from which so many months are over by `end`."""
    day = end - 28 * months * DAY  # no month is shorter
    while slow_months(day, months) > end:
        day -= DAY
    return day
