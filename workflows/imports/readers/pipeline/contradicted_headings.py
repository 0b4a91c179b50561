"""Checks the headings of an imported table against the cells below them.

A heading suggests a field, which is the meaning of its column. If the cells contradict that field, they win.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import replace
from itertools import islice
from typing import Final

from saanphaen.workflows.imports.readers.sheets import format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_number

_ROW_NUMBER_FIELD: Final = "number"
_PLACES: Final = ("province", "district", "tambon")
_SAMPLE_CELLS: Final = 60
_MIN_CELLS: Final = 2
_WORD: Final = re.compile(r"[ก-๎a-zA-Z]{4}")
_DIGIT: Final = re.compile(r"\d")


def without_contradictions(table: SheetTable, name_field: str, text_fields: Collection[str]) -> SheetTable:
    """Remove the field from each column whose cells contradict its heading.

    Running numbers cannot be words, and `text_fields`, such as offices, cannot be numbers. A column of numbers under
    the heading of `name_field` or an area loses its field if another column of that field has text. The reader then
    reports the unused column or asks the user.
    """
    columns = list(table.columns)
    for index, column in enumerate(columns):
        if column.is_chosen or column.field not in (_ROW_NUMBER_FIELD, name_field, *_PLACES, *text_fields):
            continue
        cells = _sample(table, column.at)
        if len(cells) < _MIN_CELLS:
            continue
        if column.field == _ROW_NUMBER_FIELD:
            if all(_WORD.search(cell) and not _DIGIT.search(cell) for cell in cells):
                columns[index] = replace(column, field=None)
        elif cells == [str(count) for count in range(1, len(cells) + 1)] and column.field == name_field:
            columns[index] = replace(column, field=_ROW_NUMBER_FIELD)
        elif _are_numbers(cells):
            text_columns = (
                position
                for position in table.columns_with_field(column.field)
                if not _are_numbers(_sample(table, position))
            )
            if column.field in text_fields or next(text_columns, None) is not None:
                columns[index] = replace(column, field=None)
    return replace(table, columns=columns)


def _sample(table: SheetTable, column: int) -> list[str]:
    """Return the first cells of a column, without the rows that are only a heading or a note."""
    rows = (row for row in table.rows if column < len(row.values) and len(row.values) - row.values.count(None) > 1)
    return list(
        islice(
            (format_cell_value(row.values[column]).strip() for row in rows if not is_blank_cell(row.values[column])),
            _SAMPLE_CELLS,
        )
    )


def _are_numbers(cells: Collection[str]) -> bool:
    return all(read_number(cell) is not None for cell in cells)
