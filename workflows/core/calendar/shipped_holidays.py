"""Reads the civil service holidays that ship with the product from `shipped_holidays.csv`.

The file cites an announcement or a cabinet resolution only where one is known. docs/deadlines/README.md explains
where the dates come from.

The range of an awaited Eid runs from one day before its date in the Umm al-Qura calendar to two days after it. A range
that would end on a weekend includes the substitute Monday.

To add a day to a release, add its row to the file, and translate its name and source in
`workflows/organization/translations/holidays.csv`. When a year is complete, move `ANNOUNCED_UNTIL`.
"""

from __future__ import annotations

import csv
import datetime as dt
import re
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum
from functools import cache
from pathlib import Path
from typing import Final

from saanphaen.workflows.core.calendar.working_days import NonWorkingDay

NATION: Final = "TH"
FIRST_YEAR: Final = 2017
LAST_YEAR: Final = 2032
"""B.E. 2560 to 2575, the last year of the plan period 2571-2575."""
ANNOUNCED_UNTIL: Final = dt.date(2026, 12, 31)
"""The cabinet's special days after this date are not known to the file."""
UNCONFIRMED: Final = "ยังไม่ได้ยืนยันกับประกาศทางการ"
"""A source begins with these words if nobody has compared the date with an official announcement."""


class HolidayKind(StrEnum):
    """The kind of a holiday."""

    ANNUAL = "annual"
    SUBSTITUTION = "substitution"
    SPECIAL = "special"
    REGIONAL = "regional"
    AWAITED = "awaited"  # expected but not yet announced, so it does not count as a day off


@dataclass(frozen=True, slots=True)
class SeedHoliday:
    """A holiday to add to the calendar, either from the shipped file or from a user."""

    date: dt.date
    name: str
    kind: HolidayKind
    area: str = NATION
    source: str | None = None
    announced_on: dt.date | None = None
    until: dt.date | None = None
    """For an unannounced holiday, the last possible date. `date` is then the first possible date."""

    def as_non_working_day(self) -> NonWorkingDay:
        """Convert the holiday to the form that is used for counting days."""
        return NonWorkingDay(self.date, self.name, self.source)


_NON_GOVERNMENT_HOLIDAYS: Final = re.compile(r"วันแรงงาน|วันเด็ก|\b(?:labou?r|children.?s) day\b", re.IGNORECASE)


@cache
def shipped_holidays() -> tuple[SeedHoliday, ...]:
    """Return the days off of the civil service from B.E. 2560 to 2575, by date and area."""
    return tuple(holiday for holiday in _read_file() if holiday.kind is not HolidayKind.AWAITED)


@cache
def shipped_awaited() -> tuple[SeedHoliday, ...]:
    """Return the holidays whose date has not been announced, such as the Ploughing Days of later years."""
    return tuple(holiday for holiday in _read_file() if holiday.kind is HolidayKind.AWAITED)


def _read_file() -> list[SeedHoliday]:
    with Path(__file__).with_name("shipped_holidays.csv").open(encoding="utf-8", newline="") as file:
        return [_parse_holiday(row) for row in csv.DictReader(file)]


def _parse_holiday(row: Mapping[str, str]) -> SeedHoliday:
    return SeedHoliday(
        date=dt.date.fromisoformat(row["date"]),
        name=row["name"],
        kind=HolidayKind(row["kind"]),
        area=row["area"],
        source=row["source"] or None,
        announced_on=dt.date.fromisoformat(row["announced_on"]) if row["announced_on"] else None,
        until=dt.date.fromisoformat(row["until"]) if row["until"] else None,
    )


def is_non_government_holiday(name: str) -> bool:
    """Return whether the civil service works on the named holiday, such as Labour Day or its substitute."""
    return all(_NON_GOVERNMENT_HOLIDAYS.search(part) for part in name.split(";"))
