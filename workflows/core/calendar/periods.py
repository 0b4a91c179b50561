"""A period as diagrams write it and clocks keep it: `working-days:5`, `months:3`; `working-days:5@TH-52` says whose."""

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
_UNITS: Final = {word: unit for unit, word in WORDS.items()}
_A_PERIOD: Final = re.compile(rf"({'|'.join(_UNITS)}):\s*([+-]?[0-9]{{1,9}})(?:@([\w-]+))?", re.ASCII)


@dataclass(frozen=True, slots=True)
class Period:
    """So many days, months or years; negative backwards."""

    number: int
    unit: Unit
    whose: str = ""
    """The code of whose days off count; empty where that goes without saying."""

    @override
    def __str__(self) -> str:
        return f"{WORDS[self.unit]}:{self.number}" + (f"@{self.whose}" if self.whose else "")


THAT_DAY: Final = Period(0, Unit.CALENDAR)
"""The day itself, or the next working one where offices are closed then."""


class CountedDate(str):
    """A due date as its diagram writes it, that knows of which period from which day it is the sum."""

    __slots__ = ("period", "since")
    period: Period
    since: dt.date

    def __new__(cls, rule: str, period: Period, since: dt.date) -> Self:
        """Return the words of a rule with what they came to."""
        made = super().__new__(cls, rule)
        made.period, made.since = period, since
        return made

    @override
    def __reduce__(self) -> tuple[Any, ...]:
        """Return what makes a copy."""
        return CountedDate, (str(self), self.period, self.since)


def read_period(text: object) -> Period | None:
    """Return the period that a text says, None where it says another thing, such as a date."""
    found = _A_PERIOD.fullmatch(text) if isinstance(text, str) else None
    return Period(int(found[2]), _UNITS[found[1]], found[3] or "") if found else None
