"""Handles merged areas, in which the value of the first cell applies to all cells."""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Mapping, Sequence

from saanphaen.workflows.imports.readers.sheets import MAX_COLUMNS, Sheet, Value, format_cell_value


def horizontal_merges(sheet: Sheet) -> Mapping[int, Sequence[tuple[int, int]]]:
    """Return the first and last column of each horizontally merged area, by row."""
    spans = defaultdict(list)
    for area in sheet.merged:
        if area.last_column > area.first_column:
            spans[area.first_row].append((area.first_column, area.last_column))
    return spans


def vertical_merges(sheet: Sheet) -> Mapping[tuple[int, int], int]:
    """Return the last row of each vertically merged area, by the row and column of its first cell."""
    return {
        (area.first_row, area.first_column): area.last_row for area in sheet.merged if area.last_row > area.first_row
    }


def find_covered_cells(sheet: Sheet) -> tuple[list[tuple[int, int]], list[tuple[int, int]]]:
    """Return the non-empty cells underneath merged cells: those that add nothing to the visible value, and the rest."""
    row_numbers = [row.number for row in sheet.rows]
    copies = list[tuple[int, int]]()
    others = list[tuple[int, int]]()
    last_merged_rows = [0] * MAX_COLUMNS  # Skipping overlapping areas keeps the work linear.
    for area in sorted(sheet.merged, key=lambda area: area.first_row):
        columns = slice(area.first_column, min(area.last_column + 1, MAX_COLUMNS))
        if max(last_merged_rows[columns], default=area.first_row) >= area.first_row:
            continue
        last_merged_rows[columns] = [area.last_row] * len(last_merged_rows[columns])
        visible = None
        for row in sheet.rows[bisect_left(row_numbers, area.first_row) : bisect_left(row_numbers, area.last_row + 1)]:
            for column, value in enumerate(row.values[columns], area.first_column):
                if (row.number, column) == (area.first_row, area.first_column):
                    visible = value
                elif value is not None and format_cell_value(value).strip():
                    cells = copies if value in (visible, 0) else others
                    cells.append((row.number, column))
    return copies, others


def filled_down(sheet: Sheet) -> Mapping[tuple[int, int], Value]:
    """Return the values that vertically merged cells pass to the rows below, by row and column."""
    row_numbers = [row.number for row in sheet.rows]
    values: dict[tuple[int, int], Value] = {}
    last_merged_rows: dict[int, int] = {}  # An area that overlaps an earlier one is ignored.
    for (first_row, column), last_row in sorted(vertical_merges(sheet).items()):
        if first_row <= last_merged_rows.get(column, 0):
            continue
        last_merged_rows[column] = last_row
        index = bisect_left(row_numbers, first_row)
        if index == len(row_numbers) or row_numbers[index] != first_row or column >= len(sheet.rows[index].values):
            continue
        value = sheet.rows[index].values[column]
        for row in sheet.rows[index + 1 : bisect_left(row_numbers, last_row + 1)]:
            values[row.number, column] = value
    return values
