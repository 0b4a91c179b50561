"""The fiscal years that a registered plan covers."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.typed_values.years import parse_year
from saanphaen.workflows.plans.registration.errors import PeriodInvalid

_SEPARATOR: Final = re.compile(r"[-\u2010-\u2015\u2212]|ถึง")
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
        match [parse_year(year) for year in _SEPARATOR.split(text)]:
            case [int(first), int(last)]:
                return cls(to_buddhist_year(first), to_buddhist_year(last))
            case _:
                raise PeriodInvalid(field="period")

    @property
    def text(self) -> str:
        """The period as titles write it."""
        return f"{self.first}–{self.last}"
