"""Parses and formats the periods used in diagrams and deadlines, such as `working-days:5` or `months:3`.

A suffix, as in `working-days:5@TH-52`, names the organisational unit, such as a province, whose calendar applies.
"""

from __future__ import annotations

import datetime as dt
import re
from dataclasses import dataclass
from typing import Any, Final, Self

from typing_extensions import override

from saanphaen.workflows.core.calendar.counting import Unit

PERIOD_PREFIXES: Final = {
    Unit.WORKING: "working-days",
    Unit.CALENDAR: "calendar-days",
    Unit.MONTHS: "months",
    Unit.YEARS: "years",
}
_UNITS_BY_PREFIX: Final = {prefix: unit for unit, prefix in PERIOD_PREFIXES.items()}
_PERIOD_PATTERN: Final = re.compile(rf"({'|'.join(_UNITS_BY_PREFIX)}):\s*([+-]?[0-9]{{1,9}})(?:@([\w-]+))?", re.ASCII)


@dataclass(frozen=True, slots=True)
class CalendarPeriod:
    """A number of days, months or years. A negative number counts backwards."""

    number: int
    unit: Unit
    calendar_unit: str = ""
    """The code of the unit whose calendar applies, or empty if the context determines the unit."""

    @override
    def __str__(self) -> str:
        return f"{PERIOD_PREFIXES[self.unit]}:{self.number}" + (f"@{self.calendar_unit}" if self.calendar_unit else "")


SAME_DAY: Final = CalendarPeriod(0, Unit.CALENDAR)
"""A period that ends on its start date, or on the next working day if the offices are closed then."""


class CountedDate(str):
    """The text of a diagram's due date rule, with the period and start date that the rule evaluated to."""

    __slots__ = ("period", "since")
    period: CalendarPeriod
    since: dt.date

    def __new__(cls, rule: str, period: CalendarPeriod, since: dt.date) -> Self:
        """Attach the period and start date to the text of a rule."""
        counted_date = super().__new__(cls, rule)
        counted_date.period = period
        counted_date.since = since
        return counted_date

    @override
    def __reduce__(self) -> tuple[Any, ...]:
        """Return the class and its arguments, for copying and pickling."""
        return CountedDate, (str(self), self.period, self.since)


def read_period(text: object) -> CalendarPeriod | None:
    """Parse a period. Return None for anything else, such as a date."""
    match = _PERIOD_PATTERN.fullmatch(text) if isinstance(text, str) else None
    return CalendarPeriod(int(match[2]), _UNITS_BY_PREFIX[match[1]], match[3] or "") if match else None
