"""Reports the records whose money was added although their names begin like a total.

Words cannot tell the subtotal รวมงานน้ำ from the project รวมพลังชุมชน, and an outdated subtotal equals no sum. A flat
table is read literally, so each such record is reported, unless it is numbered and only shares the first letters.
In a printed layout the reader has judged the words, so the record must be unnumbered and near a sum of its neighbours.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from typing import Final

from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation, quote_figures
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, TableLayout
from saanphaen.workflows.imports.readers.non_data_rows import POSSIBLE_TOTAL, TOTAL_LABEL
from saanphaen.workflows.imports.readers.pipeline.flat_tables import (
    FLAT,
    is_near_sum,
    running_sums,
)
from saanphaen.workflows.imports.readers.sheets import CellRef, OpenedFile, SheetRow, format_cell_value
from saanphaen.workflows.imports.readers.values.amounts import read_number

_NAME_FIELDS: Final = ("number", "name", "activity", "project", "text")


def possible_totals(
    opened: OpenedFile, interpreter: Interpreter, result: Interpretation, record_starts: Iterable[RowLocation]
) -> Iterator[ReaderFinding]:
    """Yield a finding with the cell of each such name, unless the user has given its row a role."""
    if result.outcome.baht is None:
        return
    flat = {choice.sheet for choice in result.choices if choice.aspect is Aspect.LAYOUT and choice.value == FLAT}
    starts = {(place.sheet, place.row) for place in record_starts}
    records = {sheet.name: [row for row in sheet.rows if (sheet.name, row.number) in starts] for sheet in opened.sheets}
    for table in result.tables:
        rows = records.get(table.sheet, [])
        first = bisect_left(rows, table.range.first_row, key=lambda row: row.number)
        end = bisect_left(rows, table.range.last_row + 1, key=lambda row: row.number)
        for row, column in _labels(table, rows[first:end], is_flat=table.sheet in flat):
            place = RowLocation(table.sheet, row.number)
            if not interpreter.chosen_role(place):
                address = CellRef(table.sheet, row.number, column).address
                yield ReaderFinding(code=Code.POSSIBLE_TOTAL, at=place, text=address, quote=_quote(table, row, column))


def _quote(table: TableLayout, row: SheetRow, label_column: int) -> str:
    """Return the label of a row, and the numbers that were read after it."""
    read = (column for column, choice in table.columns.items() if column > label_column and choice.value != IGNORE)
    numbers = (number for column in read if (number := read_number(row.cell(column))))
    return quote_figures(format_cell_value(row.cell(label_column)), numbers)


def _labels(table: TableLayout, rows: Sequence[SheetRow], *, is_flat: bool) -> Iterator[tuple[SheetRow, int]]:
    names = {table.range.first_column}
    names.update(column for column, choice in table.columns.items() if choice.value in _NAME_FIELDS)
    numbers = [column for column, choice in table.columns.items() if choice.value == "number"]
    sums_of = cache(lambda column: running_sums(rows, column))
    for index, row in enumerate(rows):
        labels = [column for column in names if POSSIBLE_TOTAL.match(str(row.cell(column)).strip())]
        if not labels:
            continue
        is_numbered = any(format_cell_value(row.cell(column))[:1].isdigit() for column in numbers)
        is_near = any(is_near_sum(sums_of(column), index) for column in table.columns if column not in numbers)
        has_label = any(TOTAL_LABEL.match(str(row.cell(column)).strip()) for column in labels)
        if (is_flat and has_label) or (not is_numbered and (is_flat or is_near)):
            yield row, min(labels)
