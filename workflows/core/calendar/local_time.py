"""Days and moments of Thailand: its zone, when a day and a business day end, and the year as it is written."""

from __future__ import annotations

import datetime as dt
from typing import Final
from zoneinfo import ZoneInfo

from workflows.core.calendar.errors import YearUnknown
from workflows.core.fiscal_years import fiscal_year_end, fiscal_year_start, to_common_year

BANGKOK: Final = ZoneInfo("Asia/Bangkok")
END_OF_DAY: Final = dt.time(23, 59, 59)
NIGHT_BEGINS: Final = dt.time(20, 0)
OFFICE_OPENS: Final = dt.time(8, 30)
OFFICE_CLOSES: Final = dt.time(16, 30)
"""Office hours of the civil service; announcement of the Prime Minister's Office on working hours and holidays."""


def day_of(moment: dt.datetime) -> dt.date:
    """Return the day in Thailand that an aware moment lies in."""
    return moment.astimezone(BANGKOK).date()


def moment_of(day: dt.date, time: dt.time) -> dt.datetime:
    """Return a time of a day in Thailand as a moment in UTC."""
    return dt.datetime.combine(day, time, BANGKOK).astimezone(dt.UTC)


def end_of(day: dt.date) -> dt.datetime:
    """Return the moment at which a day in Thailand is over, in UTC: until then something due that day is on time."""
    return moment_of(day, END_OF_DAY)


def is_in_time(moment: dt.datetime, due: dt.datetime) -> bool:
    """Tell whether something done at a moment is on time: the last second of a day belongs to it as a whole."""
    return moment.replace(microsecond=0) <= due


def end_of_business(day: dt.date) -> dt.datetime:
    """Return the moment at which the offices close on a day, in UTC."""
    return moment_of(day, OFFICE_CLOSES)


def year_of(year: int, *, fiscal: bool = False) -> tuple[dt.date, dt.date]:
    """Return the first and last day of a year of the Buddhist era; a fiscal year begins on 1 October before.

    Raises:
        YearUnknown: No calendar has it.
    """
    try:
        if fiscal:
            return fiscal_year_start(year), fiscal_year_end(year)
        return dt.date(to_common_year(year), 1, 1), dt.date(to_common_year(year), 12, 31)
    except ValueError as error:
        raise YearUnknown(f"Expected a year of the Buddhist era, such as 2570, but got {year}.", year=year) from error
