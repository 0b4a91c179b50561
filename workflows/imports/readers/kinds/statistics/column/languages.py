"""Finds the columns of a statistical table that only repeat Thai labels in English."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Final

from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.kinds.statistics.column.cells import ColumnCells
from saanphaen.workflows.imports.readers.kinds.statistics.headings import DIMENSION, MEASURE
from saanphaen.workflows.imports.readers.tables import plain_heading

# The language at the end of a heading, as in "item_en" or "รายการภาษาไทย" (item in Thai).
_LANGUAGE: Final = re.compile(r"(?:th|thai|en|eng|english|(?:ภาษา)?(?:ไทย|อังกฤษ))$")


def language_pairs(cells: ColumnCells, fields: Mapping[int, str]) -> Iterator[tuple[int, int]]:
    """Yield the Thai and English columns, such as `item_th` and `item_en`, whose labels match one to one."""
    stems = {position: _LANGUAGE.sub("", plain_heading(column.heading)) for position, column in cells.columns.items()}
    thai_columns = {
        stem: position
        for position, stem in stems.items()
        if stem and fields[position] in (MEASURE, DIMENSION) and not cells.is_english(position)
    }
    for position, column in cells.columns.items():
        thai = thai_columns.get(stems[position])
        if thai is None or column.heading == cells.columns[thai].heading or not cells.is_english(position):
            continue
        if fields[position] == IGNORE or (fields[position] in (MEASURE, DIMENSION) and not column.is_chosen):
            counts = set(map(cells.count_distinct_rows, ([thai], [position], [thai, position])))
            if len(counts) == 1:
                yield thai, position


def repeats_measure_in_english(cells: ColumnCells, position: int) -> bool:
    """Return whether a column repeats the Thai names of the measures in English."""
    earlier_columns = (
        column.at for column in cells.columns.values() if column.at < position and column.field == MEASURE
    )
    return cells.is_english(position) and any(not cells.is_english(other) for other in earlier_columns)


def is_translation(cells: ColumnCells, position: int) -> bool:
    """Return whether a column after the values has one English text for each Thai label before them."""
    if not cells.is_english(position) or cells.has_numbers(position):
        return False
    thai = [
        other for other in cells.columns if other < position and cells.samples[other] and not cells.is_english(other)
    ]
    if not thai or not any(cells.has_numbers(other) for other in cells.columns if thai[-1] < other < position):
        return False
    pairs = {
        (tuple(row[other] for other in thai), row[position])
        for row in cells.rows
        if position < len(row) and row[position]
    }
    return len(pairs) == len(dict(pairs))
