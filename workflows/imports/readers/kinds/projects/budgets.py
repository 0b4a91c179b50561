"""The money of a project, and how to read it from a spreadsheet cell that holds one amount or several.

`scale` is the column's unit in baht, such as 1,000,000 for millions.

Two amounts on separate lines of one cell are unreadable, unless each names its year.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.numbers import CLOSING_MARK, MONEY_UNIT, SCALE_WORD
from saanphaen.workflows.imports.readers.sheets import Value
from saanphaen.workflows.imports.readers.values.amounts import read_amount
from saanphaen.workflows.imports.readers.values.years import YEAR_PREFIX, split_years

# Matches `ปีละ` or `ต่อปี` (per year).
_EACH_YEAR_PART: Final = r"(?P<each>ปีละ|ต่อปี|/ ?ปี)"
# Matches `ปี 2571` (year 2571) or `2571-2573`.
_YEARS_PART: Final = (
    rf"(?P<years>(?:(?:{YEAR_PREFIX} ?){{1,3}}(?:\d\d){{1,2}}|25\d\d(?= ?[-–:=)]| \d))"
    rf"(?: ?(?:[-–]|ถึง) ?(?:{YEAR_PREFIX} ?){{0,3}}(?:25)?\d\d)?(?![\d.]|,\d))"
)
# Matches `500,000.-` or `1.5 ล้านบาท` (1.5 million baht).
_AMOUNT_PART: Final = rf"(?P<amount>\d(?:[\d,]*\d)?(?:\.\d+)?{CLOSING_MARK}? ?(?:{MONEY_UNIT}|{SCALE_WORD}+)?)"
# Matches `รวม` (total) or `รวม 3 ปี` (total of 3 years).
_TOTAL_PART: Final = r"(?P<total>รวม(?:ทั้งสิ้น)?(?: ?\d ปี)?)"
# Matches punctuation, and words such as `งบประมาณ` (budget), `จำนวน` (amount) or `และ` (and).
_FILLER_PART: Final = r"งบประมาณ|วงเงิน|จำนวน|เป็นเงิน|และ|[ :=,;()/–-]"
_TOKEN: Final = re.compile(f"{_EACH_YEAR_PART}|{_YEARS_PART}|{_AMOUNT_PART}|{_TOTAL_PART}|{_FILLER_PART}")
_NEGATIVE: Final = re.compile(r"-\d[\d,.]*(?: ?บาท)?")
_MAX_TEXT_LENGTH: Final = 600


@dataclass(slots=True)
class RowMoney:
    """The amounts in a row, in satang."""

    years: dict[int, int | None] = field(default_factory=dict)
    total: int | None = None
    unreadable: dict[str, str] = field(default_factory=dict)
    """The text of unreadable cells, by field name such as `money.2028` or `total`."""

    @property
    def has_amount(self) -> bool:
        """Whether there is any amount."""
        return self.total is not None or any(amount is not None for amount in self.years.values())

    @property
    def sum_of_years(self) -> int:
        """The sum of the years."""
        return sum(filter(None, self.years.values()))

    @property
    def amount(self) -> int:
        """The written total, or else the sum of the years."""
        return self.sum_of_years if self.total is None else self.total

    def add(self, other: RowMoney) -> None:
        """Add the money of a further row."""
        for year, amount in other.years.items():
            self.years[year] = _add_optional(self.years.get(year), amount)
        self.total = _add_optional(self.total, other.total)
        self.unreadable |= other.unreadable

    def shift_years(self, shift: int) -> None:
        """Move all amounts by a number of years."""
        self.years = {year + shift: amount for year, amount in self.years.items()}
        self.unreadable = {shifted_field(name, shift): text for name, text in self.unreadable.items()}


def shifted_field(name: str, shift: int) -> str:
    """Move a field such as `money.2028` by a number of years. Any other field stays as it is."""
    prefix, _dot, year = name.partition(".")
    return f"{prefix}.{int(year) + shift}" if year.isdecimal() else name


def sum_row_money(parts: Iterable[RowMoney]) -> RowMoney:
    """Return the money of several rows together."""
    money = RowMoney()
    for part in parts:
        money.add(part)
    return money


def read_single_amount(value: Value, scale: int) -> int | None:
    """Return a cell's amount in satang, or None if it is negative or unreadable."""
    amount = read_amount(value, scale)
    return amount if amount is not None and amount >= 0 else None


def read_several_amounts(text: str, scale: int) -> RowMoney | None:
    """Return the amounts in a text that lists several, or None if any part is unclear.

    An example, in Thai, is "total 5 million baht (2571: 1 million baht, 2572-2575: 1 million baht a year)".
    """
    text = canonical(text)
    if len(text) > _MAX_TEXT_LENGTH or _TOKEN.sub("", text) or _NEGATIVE.fullmatch(text):
        return None
    tokens = [(match.lastgroup, match[0]) for match in _TOKEN.finditer(text) if match.lastgroup]
    value_tokens = [(kind, token) for kind, token in tokens if kind in ("years", "amount")]
    if value_tokens and value_tokens[-1][0] == "years":  # each year follows its amount
        value_tokens.reverse()
    is_rate = any(kind == "each" for kind, _token in tokens)
    money = RowMoney()
    years = list[int]()
    for kind, token in value_tokens:
        if kind == "years":
            if years:
                return None
            years = split_years(token)[0]
            continue
        amount = read_single_amount(token.strip(), scale)
        if amount is None or money.years.keys() & years:
            return None
        if len(years) == 1 or (years and is_rate):
            money.years |= dict.fromkeys(years, amount)
        elif money.total is None and (years or not is_rate or len(value_tokens) > 1):
            money.total = amount
        else:
            return None
        years = []
    return RowMoney(dict(sorted(money.years.items())), money.total) if money.has_amount else None


def _add_optional(first: int | None, second: int | None) -> int | None:
    return second if first is None else first + (second or 0)


def contribution_to_totals(money: RowMoney) -> Mapping[int | str, int]:
    """Return a row's contribution to totals, keyed by each year, `total` and `years` (the sum of the years)."""
    years: dict[int | str, int] = {year: amount or 0 for year, amount in money.years.items()}
    return {**years, "total": money.amount, "years": money.sum_of_years}
