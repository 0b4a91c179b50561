"""Reports the numbers that are written unlike the rest of their column, for every kind of list.

A point or a comma before three digits can separate thousands or decimals. `236.000` among `48,500` and `92,300` is
probably 236,000, and `1,250` among `2.75` and `0.80` is probably 1.25. Such a cell is read as it is written.
A spreadsheet may already have stored the first as the number 236, with a format that shows three decimals.
"""

from __future__ import annotations

import re
from bisect import bisect_left, bisect_right
from collections.abc import Collection, Iterator, Sequence
from decimal import Decimal
from itertools import islice
from statistics import median_high
from typing import Final

from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, RowRole, TableLayout
from saanphaen.workflows.imports.readers.sheets import (
    CellRef,
    OpenedFile,
    SheetRow,
    ThreeDecimals,
    Value,
    column_to_letters,
    format_cell_value,
)
from saanphaen.workflows.imports.readers.values.amounts import read_number

_THREE_DIGITS_AFTER: Final = {mark: re.compile(rf"\s*(?![0๐])\d{{1,3}}[{mark}]\d{{3}}(?:\.-)?\s*") for mark in ".,"}
_FIELDS_WITHOUT_FIGURES: Final = (IGNORE, "number", "code")
_MAY_BE_ODD: Final = (str, ThreeDecimals)
_THOUSAND: Final = 1_000
_MAX_ODD: Final = {".": _THOUSAND, ",": _THOUSAND**2}
_SAMPLE_SIZE: Final = 60
_MIN_OTHERS: Final = 2


def odd_numbers(
    opened: OpenedFile, result: Interpretation, findings: Sequence[ReaderFinding]
) -> Iterator[ReaderFinding]:
    """Yield a finding for each such cell in a data row, unless it is reported as unreadable or was corrected."""
    corrected = {
        choice.source
        for choice in result.choices
        if choice.aspect is Aspect.CELL and choice.origin is ChoiceOrigin.USER and choice.value != "keep"
    }
    reported = {(finding.at, finding.text) for finding in findings if finding.code is Code.UNREADABLE}
    sheets = {sheet.name: sheet.rows for sheet in opened.sheets}
    for table in result.tables:
        rows = _body(table, sheets.get(table.sheet, ()))
        columns = [column for column, choice in table.columns.items() if choice.value not in _FIELDS_WITHOUT_FIGURES]
        for column in columns:
            for row in odd_rows(rows, column, columns):
                if (cell := CellRef(table.sheet, row.number, column)) in corrected:
                    continue
                place = RowLocation(table.sheet, row.number)
                value = row.cell(column)
                text = f"{value:.3f}" if isinstance(value, ThreeDecimals) else format_cell_value(value).strip()
                if result.roles.get(place) is RowRole.DATA and (place, text) not in reported:
                    letters = column_to_letters(column)
                    yield ReaderFinding(
                        code=Code.ODD_NUMBER, at=place, sheet=table.sheet, column=letters, text=text, cell=cell
                    )


def _body(table: TableLayout, rows: Sequence[SheetRow]) -> Sequence[SheetRow]:
    top = max(table.header_rows, default=table.range.first_row - 1)
    first = bisect_left(rows, top + 1, key=lambda row: row.number)
    return rows[first : bisect_right(rows, table.range.last_row, key=lambda row: row.number)]


def odd_rows(rows: Sequence[SheetRow], column: int, columns: Collection[int]) -> Iterator[SheetRow]:
    """Yield the rows whose number would be closer to the column's typical one with the other mark.

    The first cells show how the column is written. A row with further such numbers holds another kind of figure, such
    as a rate among counts, and is not reported.
    """
    candidates = [row for row in rows if column < len(row.values) and type(row.values[column]) in _MAY_BE_ODD]
    if not candidates:
        return
    cells = (value for row in rows if (value := row.cell(column)) is not None)
    sample = [(value, abs(number)) for value in islice(cells, _SAMPLE_SIZE) if (number := read_number(value))]
    for mark in _THREE_DIGITS_AFTER:
        others = [number for value, number in sample if not _is_written_with(mark, value)]
        if len(others) < _MIN_OTHERS or 2 * len(others) <= len(sample) or not _excludes(mark, others):
            continue
        typical = median_high(others)
        for row in candidates:
            if not _is_written_with(mark, value := row.cell(column)) or not (number := read_number(value)):
                continue
            # The two readings differ by a factor of 1,000, so their geometric mean divides the closer from the farther.
            is_odd = number**2 * _THOUSAND < typical**2 if mark == "." else number**2 > typical**2 * _THOUSAND
            if (
                is_odd
                and 1 <= abs(number) < _MAX_ODD[mark]
                and not any(_is_alike(mark, row.cell(other)) for other in columns if other != column)
            ):
                yield row


def _is_written_with(mark: str, value: Value) -> bool:
    if isinstance(value, ThreeDecimals):
        return mark == "."
    return isinstance(value, str) and mark in value and _THREE_DIGITS_AFTER[mark].fullmatch(value) is not None


def _excludes(mark: str, numbers: Sequence[Decimal]) -> bool:
    """Return whether a column has no use for a decimal point in a small number, or for a thousands separator."""
    small_fractions = sum(map(_is_small_fraction, numbers))
    return not small_fractions if mark == "." else max(numbers) < _THOUSAND and 2 * small_fractions > len(numbers)


def _is_alike(mark: str, value: Value) -> bool:
    if mark == ",":
        return isinstance(value, str) and mark in value and read_number(value) is not None
    return _is_small_fraction(read_number(value) or Decimal(0))


def _is_small_fraction(number: Decimal) -> bool:
    return abs(number) < _THOUSAND and number != int(number)
