"""Lays out one page of a sheet as the cells of an HTML table."""

from __future__ import annotations

import datetime as dt
from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Final

from workflows.core.fiscal_years import to_buddhist_year
from workflows.imports.readers.sheets import Area, MarkKind, Row, Sheet, Value, shown

_LONGEST_TEXT: Final = 80
_LONGEST_TITLE: Final = 500  # A title or note can state its unit or total at the end.
_GROUPED_FROM: Final = 10_000  # Years keep their four digits together.
_LAST_COMMON_YEAR: Final = 2399


@dataclass(frozen=True, slots=True, kw_only=True)
class Cell:
    """A cell, or the part of a merged area that is on the page."""

    area: Area
    text: str
    is_number: bool
    mark: MarkKind | None
    rowspan: int
    colspan: int


def visible_columns(sheet: Sheet) -> list[int]:
    """Return the columns up to the last one with a value, without the hidden ones."""
    width = 0
    for row in sheet.rows:
        width = next((at + 1 for at in range(len(row.values) - 1, width - 1, -1) if row.values[at] is not None), width)
    return [column for column in range(width) if column not in sheet.hidden_columns]


def contains(area: Area, row: int, column: int) -> bool:
    """Tell whether a cell is in an area."""
    return area.first_row <= row <= area.last_row and area.first_column <= column <= area.last_column


def lay_out(sheet: Sheet, rows: Sequence[Row], columns: Sequence[int], *, buddhist: bool) -> list[list[Cell]]:
    """Return the cells of some rows and columns. A merged area shows its value on every page that it reaches."""
    values = {row.number: row.values for row in sheet.rows}
    marks = {
        (one.row, one.column): one.kind for one in sheet.marks if one.kind in (MarkKind.STRUCK, MarkKind.INVISIBLE)
    }

    def cell(area: Area, rowspan: int = 1, colspan: int = 1) -> Cell:
        own = values.get(area.first_row, ())
        value = own[area.first_column] if area.first_column < len(own) else None
        text = _text(value, buddhist=buddhist)
        if len(text) > _LONGEST_TEXT:
            longest = _LONGEST_TITLE if sum(map(bool, own)) == 1 else _LONGEST_TEXT
            text = text[:longest] + ("…" if text[longest:] else "")
        return Cell(
            area=area,
            text=text,
            is_number=isinstance(value, int | float),
            mark=marks.get((area.first_row, area.first_column)),
            rowspan=rowspan,
            colspan=colspan,
        )

    numbers = [row.number for row in rows]
    merged: dict[tuple[int, int], Cell | None] = {}
    for area, down, across in _merges(sheet, numbers, columns):
        if not any((row, column) in merged for row in down for column in across):
            merged |= {(row, column): None for row in down for column in across}
            merged[down[0], across[0]] = cell(area, len(down), len(across))
    return [
        [found for column in columns if (found := merged.get((row, column), cell(Area(row, column, row, column))))]
        for row in numbers
    ]


def _merges(
    sheet: Sheet, rows: Sequence[int], columns: Sequence[int]
) -> Iterator[tuple[Area, Sequence[int], Sequence[int]]]:
    for area in sheet.merged:
        down = rows[bisect_left(rows, area.first_row) : bisect_right(rows, area.last_row)]
        across = columns[bisect_left(columns, area.first_column) : bisect_right(columns, area.last_column)]
        if down and across:
            yield area, down, across


def _text(value: Value, *, buddhist: bool) -> str:
    if isinstance(value, dt.date):
        year = to_buddhist_year(value.year) if buddhist and value.year <= _LAST_COMMON_YEAR else value.year
        return f"{value.day}/{value.month}/{year}" + (f" {value:%H:%M}" if isinstance(value, dt.datetime) else "")
    if isinstance(value, int | float):
        number = Decimal(f"{value:.15g}" if isinstance(value, float) else value)  # Excel's precision
        value = format(number, ",f" if abs(value) >= _GROUPED_FROM else "f")
    return shown(value).strip()
