"""Finds the columns that tell the rows of a statistical table apart."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import pairwise
from typing import Final

from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.figures import REMARK
from saanphaen.workflows.imports.readers.kinds.statistics.column.cells import ColumnCells
from saanphaen.workflows.imports.readers.kinds.statistics.column.languages import is_translation
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    AREA_CODE,
    AREA_FIELDS,
    DIMENSION,
    LOCAL_GOVERNMENT,
    MEASURE,
    PERIOD_FIELDS,
    SOURCE,
    UNIT,
    VALUE,
    ValueHeading,
)
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL
from saanphaen.workflows.imports.readers.sheets import format_cell_value

KEY_FIELDS: Final = (MEASURE, DIMENSION, UNIT, LOCAL_GOVERNMENT, AREA_CODE, *AREA_FIELDS, *PERIOD_FIELDS)
"""The fields that distinguish one row from another."""
REPEAT_TOLERANCE: Final = 1.02  # Real tables repeat a few rows.


def series_label_columns(fields: Mapping[int, str], excluded_column: int) -> list[int]:
    """Return the columns that distinguish series, except `excluded_column`."""
    return [
        position
        for position, field in fields.items()
        if field in KEY_FIELDS and field not in PERIOD_FIELDS and position != excluded_column
    ]


def add_separating_columns(cells: ColumnCells, fields: dict[int, str], headings: Mapping[int, ValueHeading]) -> None:
    """Make a dimension of each column without which several rows would have the same labels."""
    label_columns = [position for position, field in fields.items() if field in KEY_FIELDS]
    value_columns = [position for position, field in fields.items() if field == VALUE]
    unused_columns = [
        position
        for position, field in fields.items()
        if field in (IGNORE, SOURCE) and cells.columns[position].field != REMARK
    ]
    possible_code_columns = [
        position
        for position in value_columns[:-1]
        if not any(headings[position].period) and not headings[position].location
    ]
    distinct_row_count = cells.count_distinct_rows(label_columns)
    for position in (*sorted(unused_columns, key=cells.has_numbers), *possible_code_columns):
        if distinct_row_count == len(cells.rows):
            break
        if is_translation(cells, position):
            continue
        is_number = cells.has_numbers(position)
        # If the last column is headed just "value", it holds the table's only values.
        is_label = position in possible_code_columns and (
            headings[value_columns[-1]] == ValueHeading() or cells.counts_up(position)
        )
        if (
            is_number
            and not is_label
            and (not label_columns or 2 * cells.count_distinct_rows([position]) > len(cells.rows))
        ):
            continue
        count_with_column = cells.count_distinct_rows([*label_columns, position])
        doubles_distinct_rows = count_with_column >= 2 * distinct_row_count
        duplicate_count = len(cells.rows) - distinct_row_count
        resolves_half_of_duplicates = 2 * (count_with_column - distinct_row_count) >= duplicate_count
        if doubles_distinct_rows or (resolves_half_of_duplicates and not is_number):
            fields[position] = DIMENSION
            distinct_row_count = count_with_column
            label_columns.append(position)


def has_one_label_per_group(cells: ColumnCells, position: int, fields: Mapping[int, str]) -> bool:
    """Return whether a column has each label only in the first row of its group."""
    column = cells.values_of(position)
    if None not in column or column[0] is None:
        return False
    repeats_a_label = any(cell is not None and cell == below for cell, below in pairwise(column))
    if repeats_a_label:
        return False
    keys = [other for other, field in fields.items() if field in KEY_FIELDS and other != position]
    as_typed = len(set(zip(cells.filled_down(keys), column, strict=True)))
    as_repeated = len(set(cells.filled_down([*keys, position])))
    if as_repeated != as_typed:  # The right reading of the empty cells tells more rows apart.
        return as_repeated > as_typed
    names = pairwise(cells.filled_down(series_label_columns(fields, position)))
    return all(
        cell is not None or above == labels or any(TOTAL.fullmatch(format_cell_value(label)) for label in labels)
        for cell, (above, labels) in zip(column[1:], names, strict=True)
    )
