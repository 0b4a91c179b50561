"""Finds the columns of a statistical table whose numbers may be codes, such as 1 to 3 for a type of fee.

A code has few values, which recur. So has a small count, so a column is suspect only if it also behaves like a label.
Numbers that never recur are suspect if their heading names a code, or if they stand before a label. Under any other
heading, nothing tells them from a count.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.kinds.statistics.column.cells import (
    CATEGORY_HEADING,
    CODE_HEADING,
    ColumnCells,
)
from saanphaen.workflows.imports.readers.kinds.statistics.column.keys import KEY_FIELDS, REPEAT_TOLERANCE
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    AREA_FIELDS,
    DIMENSION,
    MEASURE,
    VALUE,
    ValueHeading,
    split_role,
)
from saanphaen.workflows.imports.readers.sheets import Value, format_cell_value

_MIN_ROWS: Final = 6  # In a shorter table, numbers recur by chance.
_MAX_SHORT_DIGITS: Final = 2


def possible_codes(
    cells: ColumnCells, fields: Mapping[int, str], headings: Mapping[int, ValueHeading]
) -> Iterator[tuple[int, str]]:
    """Yield each column of values that behaves like a label, with the field to propose for it.

    Such a column follows another label, precedes one, tells equal rows apart, or is headed like a code.
    """
    value_columns = [position for position, field in fields.items() if field == VALUE]
    without_unit = [
        position
        for position in value_columns
        if headings[position] == ValueHeading(headings[position].measure) and split_role(headings[position])[0]
    ]
    suspects = [position for position in without_unit if _has_recurring_whole_numbers(cells.values_of(position))]
    last_label = max((position for position, field in fields.items() if field in (MEASURE, DIMENSION)), default=0)
    for position in without_unit if len(value_columns) > 1 else ():
        heading = cells.columns[position].heading
        is_headed_as_code = CODE_HEADING.search(heading) or CATEGORY_HEADING.fullmatch(heading)
        is_like_label = is_headed_as_code or position < last_label < max(value_columns)
        if is_like_label and position not in suspects and _has_whole_numbers(cells.values_of(position)):
            yield position, IGNORE
    if not suspects or len(suspects) == len(value_columns):
        return
    keys = [position for position, field in fields.items() if field in KEY_FIELDS]
    labels = {position: cells.values_of(position) for position in keys if fields[position] in (MEASURE, DIMENSION)}
    row_count = cells.count_distinct_rows(keys)
    has_equal_rows = row_count * REPEAT_TOLERANCE < len(cells.rows)
    for position in suspects:
        heading = cells.columns[position].heading
        is_headed_as_code = CODE_HEADING.search(heading) or CATEGORY_HEADING.search(heading)
        if has_equal_rows and cells.count_distinct_rows([*keys, position]) * REPEAT_TOLERANCE >= len(cells.rows):
            yield position, DIMENSION
        elif _follows_labels(cells.values_of(position), labels):
            yield position, IGNORE
        elif is_headed_as_code or position < last_label < max(value_columns):
            yield position, DIMENSION


def codes_before_areas(
    cells: ColumnCells, fields: Mapping[int, str], headings: Mapping[int, ValueHeading]
) -> list[int]:
    """Return the columns of values that stand like codes: directly before the names of areas and other values."""
    value_columns = [position for position, field in fields.items() if field == VALUE]
    heading_counts = Counter(cells.columns[position].heading for position in value_columns)
    return [
        position
        for position in value_columns[:-1]
        if fields.get(position + 1) in AREA_FIELDS
        and not cells.columns[position].field
        and not any(headings[position].period)
        and heading_counts[cells.columns[position].heading] == 1  # Tables side by side repeat their headings.
        and _has_equally_long_numbers(cells.values_of(position))
    ]


def _has_whole_numbers(cells: Sequence[Value]) -> bool:
    """Return whether a column has several different numbers, all of them whole."""
    texts = {format_cell_value(cell).strip() for cell in set(cells)} - {""}
    return len(texts) > 1 and all(map(str.isdecimal, texts))


def _has_recurring_whole_numbers(cells: Sequence[Value]) -> bool:
    """Return whether a column has several whole numbers, each in two rows or more on average.

    A short table has no room for that, so one repeat of a small number is enough there.
    """
    filled = [cell for cell in cells if cell is not None]
    distinct = set(filled)
    is_short = len(filled) < _MIN_ROWS
    if not 1 < len(distinct) <= (len(filled) - 1 if is_short else len(filled) // 2):
        return False
    texts = (format_cell_value(cell).strip() for cell in distinct)
    return all(text.isdecimal() and not (is_short and len(text) > _MAX_SHORT_DIGITS) for text in texts)


def _has_equally_long_numbers(cells: Sequence[Value]) -> bool:
    """Return whether a column has only whole numbers of one length, apart from the 0 that stands for no code."""
    texts = {format_cell_value(cell).strip() for cell in set(cells)} - {"", "0"}
    return all(map(str.isdecimal, texts)) and len(set(map(len, texts))) == 1


def _follows_labels(cells: Sequence[Value], label_columns: Mapping[int, Sequence[Value]]) -> bool:
    """Return whether the label in another column always has the same number, whatever the row's area or period."""
    return len(cells) >= _MIN_ROWS and any(_is_determined(cells, labels) for labels in label_columns.values())


def _is_determined(cells: Sequence[Value], labels: Sequence[Value]) -> bool:
    number_by_label: dict[Value, Value] = {}
    pairs = [(label, cell) for label, cell in zip(labels, cells, strict=True) if label is not None and cell is not None]
    is_consistent = all(number_by_label.setdefault(label, cell) == cell for label, cell in pairs)
    return is_consistent and 1 < len(number_by_label) <= len(pairs) // 2
