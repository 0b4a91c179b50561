"""Merged areas: what their first cell says holds for all of them."""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Mapping, Sequence

from workflows.imports.readers.sheets import MOST_COLUMNS, Sheet, Value, shown


def across(sheet: Sheet) -> Mapping[int, Sequence[tuple[int, int]]]:
    """Return the columns, first and last, that are merged in a row."""
    found = defaultdict(list)
    for area in sheet.merged:
        if area.last_column > area.first_column:
            found[area.first_row].append((area.first_column, area.last_column))
    return found


def down(sheet: Sheet) -> Mapping[tuple[int, int], int]:
    """Return the last row of areas that go down, by row and column of their first cell."""
    return {
        (area.first_row, area.first_column): area.last_row for area in sheet.merged if area.last_row > area.first_row
    }


def covered(sheet: Sheet) -> tuple[list[tuple[int, int]], list[tuple[int, int]]]:
    """Return the non-empty cells underneath merged cells: those that add nothing to the visible value, and the rest."""
    numbers = [row.number for row in sheet.rows]
    copies, others = list[tuple[int, int]](), list[tuple[int, int]]()
    reached = [0] * MOST_COLUMNS  # Skipping overlapping areas keeps the work linear.
    for area in sorted(sheet.merged, key=lambda area: area.first_row):
        columns = slice(area.first_column, min(area.last_column + 1, MOST_COLUMNS))
        if max(reached[columns], default=area.first_row) >= area.first_row:
            continue
        reached[columns] = [area.last_row] * len(reached[columns])
        visible = None
        for row in sheet.rows[bisect_left(numbers, area.first_row) : bisect_left(numbers, area.last_row + 1)]:
            for at, value in enumerate(row.values[columns], area.first_column):
                if (row.number, at) == (area.first_row, area.first_column):
                    visible = value
                elif value is not None and shown(value).strip():
                    (copies if value in (visible, 0) else others).append((row.number, at))
    return copies, others


def filled_down(sheet: Sheet) -> Mapping[tuple[int, int], Value]:
    """Return what merged cells say further down, by row and column."""
    numbers = [row.number for row in sheet.rows]
    found: dict[tuple[int, int], Value] = {}
    reached: dict[int, int] = {}  # areas that overlap are no areas
    for (first, column), last in sorted(down(sheet).items()):
        if first <= reached.get(column, 0):
            continue
        reached[column] = last
        at = bisect_left(numbers, first)
        if at == len(numbers) or numbers[at] != first or column >= len(sheet.rows[at].values):
            continue
        value = sheet.rows[at].values[column]
        for row in sheet.rows[at + 1 : bisect_left(numbers, last + 1)]:
            found[row.number, column] = value
    return found
