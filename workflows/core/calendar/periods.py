"""Parses and formats the periods used in diagrams and deadlines, such as `working-days:5` or `months:3`.

A suffix, as in `working-days:5@TH-52`, names the unit whose calendar applies.
"""

from __future__ import annotations

import datetime as dt
import re
from dataclasses import dataclass
from typing import Any, Final, Self

from typing_extensions import override

from workflows.core.calendar.counting import Unit

WORDS: Final = {
    Unit.WORKING: "working-days",
    Unit.CALENDAR: "calendar-days",
    Unit.MONTHS: "months",
    Unit.YEARS: "years",
}
_UNITS: Final = {prefix: unit for unit, prefix in WORDS.items()}
_A_PERIOD: Final = re.compile(rf"({'|'.join(_UNITS)}):\s*([+-]?[0-9]{{1,9}})(?:@([\w-]+))?", re.ASCII)


@dataclass(frozen=True, slots=True)
class Period:
    """A number of days, months or years. A negative number counts backwards."""

    number: int
    unit: Unit
    whose: str = ""
    """The code of the unit whose calendar applies, or empty if the context determines the unit."""

    @override
    def __str__(self) -> str:
        return f"{WORDS[self.unit]}:{self.number}" + (f"@{self.whose}" if self.whose else "")


THAT_DAY: Final = Period(0, Unit.CALENDAR)
"""A period that ends on its start date, or on the next working day if the offices are closed then."""


class CountedDate(str):
    """The text of a diagram's due date rule, with the period and start date that the rule evaluated to."""

    __slots__ = ("period", "since")
    period: Period
    since: dt.date

    def __new__(cls, rule: str, period: Period, since: dt.date) -> Self:
        """Attach the period and start date to the text of a rule."""
        counted_date = super().__new__(cls, rule)
        counted_date.period = period
        counted_date.since = since
        return counted_date

    @override
    def __reduce__(self) -> tuple[Any, ...]:
        """Return the class and its arguments, for copying and pickling."""
        return CountedDate, (str(self), self.period, self.since)


def read_period(text: object) -> Period | None:
    """Parse a period. Return None for anything else, such as a date."""
    match = _A_PERIOD.fullmatch(text) if isinstance(text, str) else None
    return Period(int(match[2]), _UNITS[match[1]], match[3] or "") if match else None
