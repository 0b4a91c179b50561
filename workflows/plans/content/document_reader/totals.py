"""Whether the totals of a table in a text are the sums of their rows."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import lru_cache
from typing import Final, NamedTuple

from workflows.core.money import SATANG_PER_BAHT
from workflows.core.thai import canonical
from workflows.imports.readers.formats.docx.grid import one_line
from workflows.imports.readers.non_data_rows import TOTAL
from workflows.imports.readers.values.amounts import named_scale, read_number, says_nothing

_NOT_ADDED: Final = re.compile(r"ร้อยละ|%|เฉลี่ย|อัตรา|สัดส่วน|หนาแน่น|ดัชนี|ต่อ(?:คน|หัว|ไร่|หน่วย|ครัวเรือน)|/ ?[ก-ฮเ-ไ]")
_FEWEST_ROWS: Final = 2
_LARGEST: Final = 10**18
"""Of a figure, and of a difference in satang; what is longer is a code, or a slip."""


@dataclass(slots=True)
class _Sum:
    """Of a column, since some row."""

    value: Decimal = Decimal(0)
    rows: int = 0
    is_known: bool = True

    def add(self, text: str) -> None:
        if self.is_known:
            value, rows, self.is_known = _cell_sum(text)
            self.value, self.rows = self.value + value, self.rows + rows

    def is_near(self, written: Decimal) -> bool:
        """Figures with decimals were rounded, each by up to half of its last place."""
        places = int(written.as_tuple().exponent)
        slack = Decimal(self.rows + 1).scaleb(places) / 2 if written % 1 or self.value % 1 else 0
        return abs(written - self.value) <= slack


class WrongTotal(NamedTuple):
    """A total that differs from the sum of its rows."""

    row: int  # from 1
    heading: str
    stated: Decimal
    difference: Decimal  # stated less computed
    satang: int  # the difference


def wrong_totals(cells: Sequence[Sequence[str]], header_rows: int, caption: str) -> Iterator[WrongTotal]:
    """Yield the last wrong total of each row."""
    if not any(map(_is_total, cells[header_rows:])):
        return
    heads = cells[:header_rows]
    columns = [" ".join(one_line(row[at]) for row in heads) for at in range(len(cells[0]))]
    added = [at for at, heading in enumerate(columns) if at and not _NOT_ADDED.search(heading)]
    since, every, totals = ({at: _Sum() for at in added} for _kind in range(3))
    for number, row in enumerate(cells[header_rows:], header_rows + 1):
        if heads and row[0] and row[0] == heads[0][0]:  # the headings go on, or stand there again
            continue
        if not _is_total(row):
            for at in added:
                since[at].add(row[at])
                every[at].add(row[at])
            continue
        found = [(at, _difference(row[at], since[at], every[at], totals[at])) for at in reversed(added)]
        for at, difference in [one for one in found if one[1]][:1]:
            satang = round(difference * (named_scale(columns[at]) or named_scale(caption) or 1) * SATANG_PER_BAHT)
            if abs(satang) < _LARGEST:
                yield WrongTotal(number, columns[at], _figure(row[at]) or Decimal(0), difference, satang)
        for at in added:
            totals[at].add(row[at])
            since[at] = _Sum()


@lru_cache(maxsize=20_000)  # a table is checked again after each edit
def _cell_sum(text: str) -> tuple[Decimal, int, bool]:
    """Return the sum and count of a cell's numbers, and whether it holds nothing else."""
    lines = [(line, _figure(line)) for line in one_line(text).split("; ")]
    numbers = [number for _line, number in lines if number is not None]
    return sum(numbers, Decimal(0)), len(numbers), all(says_nothing(line) for line, number in lines if number is None)


def _figure(text: str) -> Decimal | None:
    number = read_number(one_line(text))
    return number if number is not None and number.copy_abs() < _LARGEST else None


def _is_total(row: Sequence[str]) -> bool:
    return TOTAL.fullmatch(canonical(next(filter(None, row), ""))) is not None


def _difference(text: str, *sums: _Sum) -> Decimal:
    """A total may mean the rows since the last one, all rows, or the totals above it."""
    written, meant = _figure(text), [one for one in sums if one.rows]
    if written is None or "%" in text or not all(one.is_known for one in sums):
        return Decimal(0)
    if all(one.rows < _FEWEST_ROWS for one in meant) or any(one.is_near(written) for one in meant):
        return Decimal(0)
    return min((written - one.value for one in meant), key=abs)
