"""Finds the columns of a statistical table whose numbers may be codes, such as 1 to 3 for a type of fee.

A code has few values, which recur. So has a small count, so a column is suspect only if it also behaves like a label.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from saanphaen.workflows.imports.readers.sheets import Value, format_cell_value

_MIN_ROWS: Final = 6  # In a shorter table, numbers recur by chance.
_MAX_SHORT_DIGITS: Final = 2


def has_recurring_whole_numbers(cells: Sequence[Value]) -> bool:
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


def has_equally_long_numbers(cells: Sequence[Value]) -> bool:
    """Return whether a column has only whole numbers of one length, apart from the 0 that stands for no code."""
    texts = {format_cell_value(cell).strip() for cell in set(cells)} - {"", "0"}
    return all(map(str.isdecimal, texts)) and len(set(map(len, texts))) == 1


def follows_labels(cells: Sequence[Value], label_columns: Mapping[int, Sequence[Value]]) -> bool:
    """Return whether the label in another column always has the same number, whatever the row's area or period."""
    return len(cells) >= _MIN_ROWS and any(_is_determined(cells, labels) for labels in label_columns.values())


def _is_determined(cells: Sequence[Value], labels: Sequence[Value]) -> bool:
    number_by_label: dict[Value, Value] = {}
    pairs = [(label, cell) for label, cell in zip(labels, cells, strict=True) if label is not None and cell is not None]
    is_consistent = all(number_by_label.setdefault(label, cell) == cell for label, cell in pairs)
    return is_consistent and 1 < len(number_by_label) <= len(pairs) // 2
