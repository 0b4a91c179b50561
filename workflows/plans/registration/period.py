"""The fiscal years that a registered plan covers."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final

from workflows.core.fiscal_years import from_either_era
from workflows.plans.registration.errors import PeriodInvalid

_PERIOD_PATTERN: Final = re.compile(
    r"(?:[พค]\.?ศ\.?)?(\d{4})(?:[-\u2010-\u2015\u2212]|ถึง)(?:[พค]\.?ศ\.?)?(\d{4}|\d{2})"
)
_FIRST_YEARS: Final = range(2540, 2700)
_LENGTHS: Final = (4, 5)


@dataclass(frozen=True, slots=True)
class FiscalYearRange:
    """The first and last fiscal year, in the Buddhist era."""

    first: int
    last: int

    def __post_init__(self) -> None:
        if self.first not in _FIRST_YEARS or self.last - self.first + 1 not in _LENGTHS:
            raise PeriodInvalid(field="period")

    @classmethod
    def parse(cls, text: str) -> FiscalYearRange:
        """Read `2566-2570` in either era, with any digits or dash, or a short last year. Raises `PeriodInvalid`."""
        match = _PERIOD_PATTERN.fullmatch("".join(text.split()))
        if match is None:
            raise PeriodInvalid(field="period")
        first, last = match.groups()
        return cls(from_either_era(int(first)), from_either_era(int(first[: -len(last)] + last)))

    @property
    def text(self) -> str:
        """The period as titles write it."""
        return f"{self.first}–{self.last}"
