"""Removes personal numbers and hidden columns from the cells that an import stores."""

from __future__ import annotations

from dataclasses import replace

from workflows.lists.personal_numbers import mask_numbers
from workflows.lists.sheets import Opened, Row, Value, shown


def mask_cells(opened: Opened) -> Opened:
    """Return a file with placeholders for phone and ID numbers, and a dash in each filled cell of a hidden column."""
    sheets = []
    for sheet in opened.sheets:
        hidden = sheet.hidden_columns
        rows = [
            Row(row.number, ["-" if at in hidden and one else _mask(one) for at, one in enumerate(row.values)])
            for row in sheet.rows
        ]
        sheets.append(replace(sheet, rows=rows))
    return replace(opened, sheets=sheets)


def _mask(value: Value) -> Value:
    if isinstance(value, float) and not value.is_integer():  # a long fraction can look like an ID number
        return value
    masked = mask_numbers(text := shown(value))
    return value if masked == text else masked
