"""Describes the table of a refused file, so that the refusal says what was found and what is missing.

It also finds the unread sheets that resemble an imported one, or that hold figures as an imported one does.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from itertools import pairwise
from typing import Final

from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import FoundTable, TableGap
from saanphaen.workflows.imports.readers.personal_numbers import find_personal_number, mask_numbers
from saanphaen.workflows.imports.readers.sheets import OpenedFile, format_cell_value, join_truncated
from saanphaen.workflows.imports.readers.tables import SheetTable, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_number

_MAX_HEADING_LENGTH: Final = 40
_SAMPLED_ROWS: Final = 50


def describe_table(table: SheetTable, required_field: str, *, is_readable: bool) -> FoundTable:
    """Return a table's headings, and what it lacks if it gives no records.

    A guessed header may be a record, so a row with a phone or ID number is not quoted.
    """
    headings = [column.heading for column in table.columns if column.heading and not column.is_hidden]
    quoted = [] if any(map(find_personal_number, headings)) else headings
    gap = TableGap.OTHER_COLUMNS if table.columns_with_field(required_field) else TableGap.REQUIRED_COLUMN
    return FoundTable(
        at=RowLocation(table.sheet.name, table.heading_cell(0).row or 1),
        headings=_quote(quoted),
        required_field=required_field,
        gap=TableGap.ROWS if is_readable else gap,
    )


def closest_table(interpreter: Interpreter) -> FoundTable | None:
    """Return the table that the refusal asks about, or else the first one with recognised headings."""
    asked = {question.choice.sheet for question in interpreter.unknown_table_questions[:1]}
    return min(
        interpreter.found_tables,
        key=lambda table: (table.at.sheet not in asked, table.gap is not TableGap.ROWS),
        default=None,
    )


def quote_first_row(opened: OpenedFile) -> str:
    """Return the visible cells of a file's first row. It may be a record, so phone and ID numbers are masked."""
    for sheet in opened.sheets:
        for row in sheet.rows:
            visible = (value for column, value in enumerate(row.values) if column not in sheet.hidden_columns)
            if texts := [text for value in visible if (text := format_cell_value(value).strip())]:
                return _quote(map(mask_numbers, texts))
    return ""


def _quote(texts: Iterable[str]) -> str:
    return join_truncated([f"“{shortened(text, _MAX_HEADING_LENGTH)}”" for text in texts])


def sheets_with_figures(tables: Sequence[SheetTable], unused_sheets: Collection[str | None]) -> set[str | None]:
    """Return the unused sheets that have a table of figures, if an imported sheet has one too."""
    names = {table.sheet.name for table in tables if unused_sheets and _has_figures(table)}
    return {name for name in names if name in unused_sheets} if names.difference(unused_sheets) else set()


def _has_figures(table: SheetTable) -> bool:
    """Return whether a column has several cells and mostly numbers, which neither count the rows nor are personal."""
    for position in table.positions():
        cells = [row.cell(position) for row in table.rows[:_SAMPLED_ROWS] if not is_blank_cell(row.cell(position))]
        figures = [cell for cell in cells if not find_personal_number(format_cell_value(cell))]
        numbers = [number for number in map(read_number, figures) if number is not None]
        counts_rows = all(number == before + 1 for before, number in pairwise(numbers))
        if 2 * len(numbers) > len(cells) and not counts_rows:
            return True
    return False


def sheets_like_read_ones(tables: Sequence[SheetTable], unused_sheets: Collection[str | None]) -> set[str | None]:
    """Return the unused sheets that have most headings of an imported table in the same places."""
    headings = [
        (table.sheet.name, frozenset((column.at, plain_heading(column.heading)) for column in table.columns))
        for table in tables
    ]
    imported = {columns for sheet, columns in headings if sheet not in unused_sheets}
    return {
        sheet
        for sheet, columns in headings
        if sheet in unused_sheets
        and any(2 * len(columns & other) > max(len(columns), len(other)) for other in imported)
    }
