"""Converts between UTC and Thailand's local days, office hours and Buddhist Era years."""

from __future__ import annotations

import datetime as dt
from typing import Final
from zoneinfo import ZoneInfo

from saanphaen.workflows.core.calendar.errors import YearUnknown
from saanphaen.workflows.core.fiscal_years import fiscal_year_end, fiscal_year_start, to_common_year

BANGKOK: Final = ZoneInfo("Asia/Bangkok")
END_OF_DAY: Final = dt.time(23, 59, 59)
NIGHT_BEGINS: Final = dt.time(20, 0)
OFFICE_OPENS: Final = dt.time(8, 30)
OFFICE_CLOSES: Final = dt.time(16, 30)
"""The office hours follow the announcement of the Prime Minister's Office on working hours and holidays."""


def day_of(moment: dt.datetime) -> dt.date:
    """Return the date in Thailand at a timezone-aware moment."""
    return moment.astimezone(BANGKOK).date()


def moment_of(day: dt.date, time: dt.time) -> dt.datetime:
    """Return a time of a day in Thailand as a moment in UTC."""
    return dt.datetime.combine(day, time, BANGKOK).astimezone(dt.UTC)


def end_of(day: dt.date) -> dt.datetime:
    """Return the end of a day in Thailand, in UTC. Work that is due on that day is on time until then."""
    return moment_of(day, END_OF_DAY)


def is_in_time(moment: dt.datetime, due: dt.datetime) -> bool:
    """Return whether work done at a moment is on time. The whole of the last second counts as on time."""
    return moment.replace(microsecond=0) <= due


def end_of_business(day: dt.date) -> dt.datetime:
    """Return the moment at which the offices close on a day, in UTC."""
    return moment_of(day, OFFICE_CLOSES)


def year_date_range(year: int, *, fiscal: bool = False) -> tuple[dt.date, dt.date]:
    """Return the first and last day of a Buddhist Era year. A fiscal year starts on the previous 1 October.

    Raises:
        YearUnknown: The year is outside the range of supported dates.
    """
    try:
        if fiscal:
            return fiscal_year_start(year), fiscal_year_end(year)
        return dt.date(to_common_year(year), 1, 1), dt.date(to_common_year(year), 12, 31)
    except ValueError as error:
        raise YearUnknown(f"Expected a year of the Buddhist era, such as 2570, but got {year}.", year=year) from error
