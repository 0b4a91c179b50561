"""Copies of a sheet with some cells changed or some rows removed."""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import replace
from itertools import pairwise

from saanphaen.workflows.imports.readers.cells.ditto import is_ditto
from saanphaen.workflows.imports.readers.sheets import Sheet, SheetRow, Value, format_cell_value

Cell = tuple[int, int]
"""A row's number and a column."""


def values_at(sheet: Sheet, cells: Collection[Cell]) -> dict[Cell, Value]:
    """Return the values of the given cells, omitting empty cells."""
    rows = {row.number: row.values for row in sheet.rows} if cells else {}
    return {
        (row, column): rows[row][column]
        for row, column in cells
        if column < len(rows.get(row, ())) and rows[row][column] is not None
    }


def with_values(sheet: Sheet, changes: Mapping[Cell, Value]) -> Sheet:
    """Return a sheet with new values in some cells. Rows that become empty are removed."""
    if not changes:
        return sheet
    by_row: dict[int, dict[int, Value]] = defaultdict(dict)
    for (number, column), value in changes.items():
        by_row[number][column] = value
    rows = []
    for row in sheet.rows:
        if row.number not in by_row:
            rows.append(row)
            continue
        values = dict(enumerate(row.values)) | by_row[row.number]
        if any(format_cell_value(value).strip() for value in values.values()):
            rows.append(SheetRow(row.number, [values.get(column) for column in range(max(values) + 1)]))
    return replace(sheet, rows=rows)


def without_rows(sheet: Sheet, removed: Collection[int]) -> Sheet:
    """Return a sheet without some rows. Merged cells and ditto marks below them keep the values that they repeat."""
    if not removed:
        return sheet
    rows = [row for row in sheet.rows if row.number not in removed]
    numbers = [row.number for row in rows]
    moved: dict[Cell, Value] = {}
    for above, row in pairwise(sheet.rows):
        if above.number in removed:
            for column, (source, value) in enumerate(zip(above.values, row.values, strict=False)):
                if source is not None and is_ditto(value, include_phrases=False):
                    moved[row.number, column] = moved.get((above.number, column), source)
    merged = []
    first_cells = values_at(sheet, [(area.first_row, area.first_column) for area in sheet.merged])
    for area in sheet.merged:
        if area.first_row not in removed:
            merged.append(area)
        elif (index := bisect_left(numbers, area.first_row)) < len(numbers) and numbers[index] <= area.last_row:
            merged.append(replace(area, first_row=numbers[index]))
            moved[numbers[index], area.first_column] = first_cells.get((area.first_row, area.first_column))
    return with_values(replace(sheet, rows=rows, merged=merged), moved)
