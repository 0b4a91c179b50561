"""Replaces personal data in the cells of a sheet before the sheet is stored or shown.

Each placeholder names the kind of data that it replaces, so reading the masked sheet gives the same findings.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Final

from saanphaen.workflows.imports.readers.hidden_data import find_skipped_columns
from saanphaen.workflows.imports.readers.personal_numbers import (
    PLACEHOLDERS,
    mask_numbers,
    personal_number_kind_of_heading,
)
from saanphaen.workflows.imports.readers.sheets import OpenedFile, Sheet, SheetRow, Value, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable, plain_heading

# The Thai word for "hidden", in brackets.
HIDDEN: Final = "[ซ่อน]"
_MAX_HEADING_LENGTH: Final = 60
# A long decimal fraction can look like an ID number.
_FRACTION: Final = re.compile(r"-?(?:0|[1-9]\d*)\.\d*[1-9]")
_MIN_DIGITS: Final = 4  # A count of people in a total row is not a phone number.

CellMask = Callable[[SheetRow, int, str], str | None]
"""Returns the final text for a row, column and text, or None to apply the common rules."""


def mask_cells(opened: OpenedFile) -> OpenedFile:
    """Mask a file that does not list people. Its headings are ignored, because a column may count telephones."""

    def mask_rows(sheet: Sheet) -> Sheet:
        def mask_cell(_row: SheetRow, index: int, text: str) -> str:
            return "-" if index in sheet.hidden_columns else _mask_text(text, None, is_hidden=False)

        return replace(sheet, rows=[_masked_row(row, mask_cell) for row in sheet.rows])

    return replace(opened, sheets=[*map(mask_rows, opened.sheets)])


def mask_sheet(sheet: Sheet, tables: Sequence[SheetTable], custom_mask: CellMask | None = None) -> Sheet:
    """Mask hidden columns, the columns below a phone or ID heading, and such numbers in any other cell."""
    header_rows = {number for table in tables for number in table.header_rows}

    def mask_cell(columns: Mapping[int, str], row: SheetRow, index: int, text: str) -> str:
        if custom_mask and (masked := custom_mask(row, index, text)) is not None:
            return masked
        return _mask_text(
            text, columns.get(index), is_hidden=index in sheet.hidden_columns and row.number not in header_rows
        )

    rows = [
        _masked_row(row, partial(mask_cell, columns)) for row, columns in _personal_number_columns(sheet, header_rows)
    ]
    return replace(sheet, rows=rows)


def hidden_text(text: str) -> str:
    """Return the placeholder for a cell of which nothing is stored."""
    masked = mask_numbers(text)
    return next((placeholder for placeholder in PLACEHOLDERS.values() if placeholder in masked), HIDDEN)


def _masked_row(row: SheetRow, mask: Callable[[SheetRow, int, str], str]) -> SheetRow:
    values: list[Value] = list(row.values)
    for index, value in enumerate(values):
        if (text := format_cell_value(value).strip()) and (masked := mask(row, index, text)) != text:
            values[index] = masked
    return SheetRow(row.number, values)


def without_chosen_numbers(table: SheetTable) -> SheetTable:
    """Ignore a user's choice to import a column of phone or ID numbers, except as email addresses."""
    picked = {column.at for column in table.columns if column.is_chosen and column.field != "email"}

    def unmap(columns: set[int]) -> SheetTable:
        return replace(
            table, columns=[replace(column, field=None) if column.at in columns else column for column in table.columns]
        )

    return unmap(picked & find_skipped_columns(unmap(picked))[0]) if picked else table


def _personal_number_columns(sheet: Sheet, header_rows: set[int]) -> Iterator[tuple[SheetRow, Mapping[int, str]]]:
    """Yield each row with the placeholders of its columns. Above the first known table, any row can hold headings."""
    columns: dict[int, str] = {}
    first_header_row = min(header_rows, default=None)
    for row in sheet.rows:
        if row.number in header_rows and row.number - 1 not in header_rows:
            columns = {}
        yield row, columns
        if first_header_row is None or row.number < first_header_row or row.number in header_rows:
            for index, text in enumerate(map(format_cell_value, row.values)):
                is_heading = row.number in header_rows or (len(text) <= _MAX_HEADING_LENGTH and not _has_number(text))
                if (
                    is_heading
                    and "[" not in text[:1]
                    and (kind := personal_number_kind_of_heading(plain_heading(text)))
                ):
                    columns[index] = PLACEHOLDERS[kind]


def _has_number(text: str) -> bool:
    return sum(map(str.isdigit, text)) >= _MIN_DIGITS


def _mask_text(text: str, placeholder: str | None, *, is_hidden: bool) -> str:
    masked = text if _FRACTION.fullmatch(text) else mask_numbers(text)
    if placeholder and _has_number(masked):  # Such a column can also hold email addresses, which staff lists need.
        masked = " ".join([placeholder, *(word for word in masked.split() if "@" in word)])
    return hidden_text(masked) if is_hidden else masked
