"""Compares the headings of a table with the cells below them. A heading never overrules its cells."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import replace
from itertools import islice
from typing import Final

from workflows.imports.readers.sheets import shown
from workflows.imports.readers.tables import Table
from workflows.imports.readers.values.amounts import read_number, says_nothing

_NUMBER: Final = "number"
_PLACES: Final = ("province", "district", "tambon")
_SAMPLE: Final = 60  # cells
_FEWEST: Final = 2
_WORD: Final = re.compile(r"[ก-๎a-zA-Z]{4}")
_DIGIT: Final = re.compile(r"\d")


def without_contradictions(table: Table, name: str, worded: Collection[str]) -> Table:
    """Return a table in which a column has lost its field if its cells are of another kind.

    Running numbers are not words, and the `worded` fields, such as offices, are not numbers. Numbers below the heading
    of a `name` or an area give way to another column of that field. The reader reports what it loses, or asks.
    """
    columns = list(table.columns)
    for index, column in enumerate(columns):
        if column.is_chosen or column.field not in (_NUMBER, name, *_PLACES, *worded):
            continue
        cells = _sample(table, column.at)
        if len(cells) < _FEWEST:
            continue
        if column.field == _NUMBER:
            if all(_WORD.search(cell) and not _DIGIT.search(cell) for cell in cells):
                columns[index] = replace(column, field=None)
        elif cells == [str(count) for count in range(1, len(cells) + 1)] and column.field == name:
            columns[index] = replace(column, field=_NUMBER)
        elif _are_numbers(cells):
            named = (at for at in table.of_field(column.field) if not _are_numbers(_sample(table, at)))
            if column.field in worded or next(named, None) is not None:
                columns[index] = replace(column, field=None)
    return replace(table, columns=columns)


def _sample(table: Table, at: int) -> list[str]:
    """Return the first cells of a column, without the rows that are only a heading or a note."""
    rows = (row for row in table.rows if at < len(row.values) and len(row.values) - row.values.count(None) > 1)
    return list(islice((shown(row.values[at]).strip() for row in rows if not says_nothing(row.values[at])), _SAMPLE))


def _are_numbers(cells: Collection[str]) -> bool:
    return all(read_number(cell) is not None for cell in cells)
