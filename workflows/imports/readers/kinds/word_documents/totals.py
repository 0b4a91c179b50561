"""Checks that the totals of a table in a document equal the sums of their rows."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import lru_cache
from typing import Final, NamedTuple

from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.formats.docx.grid import flatten_cell_text
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, named_scale, read_number

# Headings of percentages, averages, rates and indexes.
_NOT_SUMMABLE: Final = re.compile(r"ร้อยละ|%|เฉลี่ย|อัตรา|สัดส่วน|หนาแน่น|ดัชนี|ต่อ(?:คน|หัว|ไร่|หน่วย|ครัวเรือน)|/ ?[ก-ฮเ-ไ]")
_MIN_ROWS: Final = 2
_MAX_MAGNITUDE: Final = 10**18
"""The limit for a figure, and for a difference in satang. A larger number is a code or a typing error."""


@dataclass(slots=True)
class _Sum:
    """The running sum of a column. It becomes unknown when a cell holds text other than numbers."""

    value: Decimal = Decimal(0)
    rows: int = 0
    is_known: bool = True

    def add(self, text: str) -> None:
        if self.is_known:
            value, rows, self.is_known = _cell_sum(text)
            self.value += value
            self.rows += rows

    def is_near(self, stated: Decimal) -> bool:
        """Return whether a total matches the sum, given that each decimal figure may have been rounded."""
        places = int(stated.as_tuple().exponent)
        tolerance = Decimal(self.rows + 1).scaleb(places) / 2 if stated % 1 or self.value % 1 else 0
        return abs(stated - self.value) <= tolerance


class WrongTotal(NamedTuple):
    """A total that differs from the sum of its rows."""

    row: int  # from 1
    heading: str
    stated: Decimal
    difference: Decimal  # the stated total minus the computed sum
    satang: int  # the difference as money, scaled by a unit such as "million baht" in the heading or caption


def wrong_totals(cells: Sequence[Sequence[str]], header_rows: int, caption: str) -> Iterator[WrongTotal]:
    """Yield the last wrong total of each row."""
    if not any(map(_is_total, cells[header_rows:])):
        return
    headers = cells[:header_rows]
    columns = [" ".join(flatten_cell_text(row[column]) for row in headers) for column in range(len(cells[0]))]
    summable = [column for column, heading in enumerate(columns) if column and not _NOT_SUMMABLE.search(heading)]
    since_last_total, all_rows, totals = ({column: _Sum() for column in summable} for _kind in range(3))
    for number, row in enumerate(cells[header_rows:], header_rows + 1):
        if headers and row[0] and row[0] == headers[0][0]:  # a continued or repeated header row
            continue
        if not _is_total(row):
            for column in summable:
                since_last_total[column].add(row[column])
                all_rows[column].add(row[column])
            continue
        differences = [
            (column, _difference(row[column], since_last_total[column], all_rows[column], totals[column]))
            for column in reversed(summable)
        ]
        for column, difference in [pair for pair in differences if pair[1]][:1]:
            satang = round(difference * (named_scale(columns[column]) or named_scale(caption) or 1) * SATANG_PER_BAHT)
            if abs(satang) < _MAX_MAGNITUDE:
                yield WrongTotal(number, columns[column], _figure(row[column]) or Decimal(0), difference, satang)
        for column in summable:
            totals[column].add(row[column])
            since_last_total[column] = _Sum()


@lru_cache(maxsize=20_000)  # a table is checked again after each edit
def _cell_sum(text: str) -> tuple[Decimal, int, bool]:
    """Return the sum and count of a cell's numbers, and whether it holds nothing else."""
    lines = [(line, _figure(line)) for line in flatten_cell_text(text).split("; ")]
    numbers = [number for _line, number in lines if number is not None]
    return sum(numbers, Decimal(0)), len(numbers), all(is_blank_cell(line) for line, number in lines if number is None)


def _figure(text: str) -> Decimal | None:
    number = read_number(flatten_cell_text(text))
    return number if number is not None and number.copy_abs() < _MAX_MAGNITUDE else None


def _is_total(row: Sequence[str]) -> bool:
    return TOTAL.fullmatch(canonical(next(filter(None, row), ""))) is not None


def _difference(text: str, *sums: _Sum) -> Decimal:
    """Return how far a stated total is from the nearest sum, or 0 if it matches or cannot be checked.

    A total may cover the rows since the last total, all rows, or the totals above it.
    """
    stated = _figure(text)
    candidates = [column_sum for column_sum in sums if column_sum.rows]
    if stated is None or "%" in text or not all(column_sum.is_known for column_sum in sums):
        return Decimal(0)
    if all(column_sum.rows < _MIN_ROWS for column_sum in candidates) or any(
        column_sum.is_near(stated) for column_sum in candidates
    ):
        return Decimal(0)
    return min((stated - column_sum.value for column_sum in candidates), key=abs)
