"""Removes personal numbers and hidden columns from the cells that an import stores."""

from __future__ import annotations

from dataclasses import replace

from workflows.lists.personal_numbers import find_number, without_number
from workflows.lists.sheets import Opened, Row, Value, shown


def mask_cells(opened: Opened) -> Opened:
    """Return a file without telephone and ID numbers, and with a dash in each filled cell of a hidden column."""
    sheets = []
    for sheet in opened.sheets:
        hidden = sheet.hidden_columns
        rows = [
            Row(row.number, ["-" if at in hidden and one else _mask(one) for at, one in enumerate(row.values)])
            for row in sheet.rows
        ]
        sheets.append(replace(sheet, rows=rows))
    return replace(opened, sheets=sheets)


def mask_text(text: str) -> str:
    """Return the text of a file without telephone and ID numbers."""
    return "\n".join("\t".join(shown(_mask(cell)) for cell in line.split("\t")) for line in text.split("\n"))


def _mask(value: Value) -> Value:
    if isinstance(value, float) and not value.is_integer():  # a long fraction can look like an ID number
        return value
    while (number := find_number(shown(value))) is not None:
        value = without_number(shown(value), number[1]) or None
    return value
