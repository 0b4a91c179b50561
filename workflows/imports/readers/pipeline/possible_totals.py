"""Warns about rows that were imported as records, but may be totals whose money now counts twice.

Thai has no spaces between words, so the subtotal "รวมงานน้ำ" (total of water works) and the project "รวมพลังชุมชน"
(uniting the community) both begin with "รวม" (total). Arithmetic cannot always tell them apart either, because a typed
subtotal may be out of date. This module therefore runs after a reader, and examines the records with such names:

- In a flat table (see `flat_tables`), the reader takes every complete row as a record, whatever its name. The row is
  reported if it has no row number, or if its name can only be a total's.
- In a printed layout, the reader has already removed the totals that it recognised. The row is reported if it has no
  row number, and one of its figures is close to the sum of several rows above or below it.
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
from saanphaen.workflows.imports.readers.pipeline.flat_tables import FLAT, is_near_sum, running_sums
from saanphaen.workflows.imports.readers.sheets import CellRef, OpenedFile, SheetRow, format_cell_value
from saanphaen.workflows.imports.readers.values.amounts import read_number

# The fields of the columns in which a total's label may stand. "number" is the row number.
_LABEL_FIELDS: Final = ("number", "name", "activity", "project", "text")


def possible_totals(
    opened: OpenedFile, interpreter: Interpreter, result: Interpretation, record_starts: Iterable[RowLocation]
) -> Iterator[ReaderFinding]:
    """Yield a finding for each record that may be a total, unless the user has already said what its row is.

    `result` describes the tables that the reader found, and `record_starts` has the first row of each record.
    """
    has_money = result.outcome.baht is not None
    if not has_money:
        return
    flat_sheets = {choice.sheet for choice in result.choices if choice.aspect is Aspect.LAYOUT and choice.value == FLAT}
    starts = {(place.sheet, place.row) for place in record_starts}
    records_by_sheet = {
        sheet.name: [row for row in sheet.rows if (sheet.name, row.number) in starts] for sheet in opened.sheets
    }
    for table in result.tables:
        records = _rows_within(table, records_by_sheet.get(table.sheet, []))
        for row, label_column in _suspect_rows(table, records, is_flat=table.sheet in flat_sheets):
            place = RowLocation(table.sheet, row.number)
            if not interpreter.chosen_role(place):
                address = CellRef(table.sheet, row.number, label_column).address
                quote = _quote(table, row, label_column)
                yield ReaderFinding(code=Code.POSSIBLE_TOTAL, at=place, text=address, quote=quote)


def _rows_within(table: TableLayout, sheet_rows: Sequence[SheetRow]) -> Sequence[SheetRow]:
    first = bisect_left(sheet_rows, table.range.first_row, key=lambda row: row.number)
    end = bisect_left(sheet_rows, table.range.last_row + 1, key=lambda row: row.number)
    return sheet_rows[first:end]


def _suspect_rows(table: TableLayout, rows: Sequence[SheetRow], *, is_flat: bool) -> Iterator[tuple[SheetRow, int]]:
    """Yield each row that may be a total, with the first column whose text begins like a total's label."""
    label_columns = {table.range.first_column}
    label_columns.update(column for column, choice in table.columns.items() if choice.value in _LABEL_FIELDS)
    numbering_columns = [column for column, choice in table.columns.items() if choice.value == "number"]
    other_columns = [column for column in table.columns if column not in numbering_columns]
    sums_of = cache(lambda column: running_sums(rows, column))
    for index, row in enumerate(rows):
        matching_columns = [column for column in label_columns if POSSIBLE_TOTAL.match(str(row.cell(column)).strip())]
        if not matching_columns:
            continue
        is_numbered = any(format_cell_value(row.cell(column))[:1].isdigit() for column in numbering_columns)
        if is_flat:
            has_clear_label = any(TOTAL_LABEL.match(str(row.cell(column)).strip()) for column in matching_columns)
            is_suspect = has_clear_label or not is_numbered
        else:
            is_suspect = not is_numbered and any(is_near_sum(sums_of(column), index) for column in other_columns)
        if is_suspect:
            yield row, min(matching_columns)


def _quote(table: TableLayout, row: SheetRow, label_column: int) -> str:
    """Return the label of a row and the numbers to its right, by which the user can recognise it."""
    imported_columns = (
        column for column, choice in table.columns.items() if column > label_column and choice.value != IGNORE
    )
    numbers = (number for column in imported_columns if (number := read_number(row.cell(column))))
    return quote_figures(format_cell_value(row.cell(label_column)), numbers)
