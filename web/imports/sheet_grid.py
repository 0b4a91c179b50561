"""Lays out one page of a sheet as the cells of an HTML table."""

from __future__ import annotations

import datetime as dt
from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.imports.readers.sheets import CellRange, MarkKind, Sheet, SheetRow, Value, format_cell_value

_MAX_TEXT_LENGTH: Final = 80
_MAX_TITLE_LENGTH: Final = 500  # A title or note can state its unit or total at the end.
_GROUPED_FROM: Final = 10_000  # Years keep their four digits together.
# Later years are already in the Buddhist Era.
_LAST_COMMON_YEAR: Final = 2399


@dataclass(frozen=True, slots=True, kw_only=True)
class SheetGridCell:
    """A cell, or the part of a merged area that is on the page."""

    area: CellRange
    text: str
    is_number: bool
    # Set if the cell is struck out or invisible in the file.
    mark: MarkKind | None
    rowspan: int
    colspan: int


def visible_columns(sheet: Sheet) -> list[int]:
    """Return the columns up to the last one with a value, without the hidden ones."""
    width = 0
    for row in sheet.rows:
        width = next(
            (column + 1 for column in range(len(row.values) - 1, width - 1, -1) if row.values[column] is not None),
            width,
        )
    return [column for column in range(width) if column not in sheet.hidden_columns]


def contains(area: CellRange, row: int, column: int) -> bool:
    """Return whether a cell is in an area."""
    return area.first_row <= row <= area.last_row and area.first_column <= column <= area.last_column


def lay_out_grid(
    sheet: Sheet, rows: Sequence[SheetRow], columns: Sequence[int], *, buddhist: bool
) -> list[list[SheetGridCell]]:
    """Return the cells of some rows and columns. A merged area shows its value on every page that it reaches."""
    values = {row.number: row.values for row in sheet.rows}
    marks = {
        (mark.row, mark.column): mark.kind for mark in sheet.marks if mark.kind in (MarkKind.STRUCK, MarkKind.INVISIBLE)
    }

    def make_cell(area: CellRange, rowspan: int = 1, colspan: int = 1) -> SheetGridCell:
        row_values = values.get(area.first_row, ())
        value = row_values[area.first_column] if area.first_column < len(row_values) else None
        text = _text(value, buddhist=buddhist)
        if len(text) > _MAX_TEXT_LENGTH:
            max_length = _MAX_TITLE_LENGTH if sum(map(bool, row_values)) == 1 else _MAX_TEXT_LENGTH
            text = text[:max_length] + ("…" if text[max_length:] else "")
        return SheetGridCell(
            area=area,
            text=text,
            is_number=isinstance(value, int | float),
            mark=marks.get((area.first_row, area.first_column)),
            rowspan=rowspan,
            colspan=colspan,
        )

    numbers = [row.number for row in rows]
    merged: dict[tuple[int, int], SheetGridCell | None] = {}
    for area, merged_rows, merged_columns in _merges(sheet, numbers, columns):
        if not any((row, column) in merged for row in merged_rows for column in merged_columns):
            merged |= {(row, column): None for row in merged_rows for column in merged_columns}
            merged[merged_rows[0], merged_columns[0]] = make_cell(area, len(merged_rows), len(merged_columns))
    return [
        [
            grid_cell
            for column in columns
            if (grid_cell := merged.get((row, column), make_cell(CellRange(row, column, row, column))))
        ]
        for row in numbers
    ]


def _merges(
    sheet: Sheet, rows: Sequence[int], columns: Sequence[int]
) -> Iterator[tuple[CellRange, Sequence[int], Sequence[int]]]:
    """Yield each merged area on the page, with the page's rows and columns that it covers."""
    for area in sheet.merged:
        merged_rows = rows[bisect_left(rows, area.first_row) : bisect_right(rows, area.last_row)]
        merged_columns = columns[bisect_left(columns, area.first_column) : bisect_right(columns, area.last_column)]
        if merged_rows and merged_columns:
            yield area, merged_rows, merged_columns


def _text(value: Value, *, buddhist: bool) -> str:
    if isinstance(value, dt.date):
        year = to_buddhist_year(value.year) if buddhist and value.year <= _LAST_COMMON_YEAR else value.year
        return f"{value.day}/{value.month}/{year}" + (f" {value:%H:%M}" if isinstance(value, dt.datetime) else "")
    if isinstance(value, int | float):
        number = Decimal(f"{value:.15g}" if isinstance(value, float) else value)  # Excel's precision
        value = format(number, ",f" if abs(value) >= _GROUPED_FROM else "f")
    return format_cell_value(value).strip()
