"""Writes tables as CSV and XLSX files. Text never becomes a formula. See docs/development/exports.md."""

from __future__ import annotations

import csv
import datetime as dt
import io
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from itertools import chain
from typing import TYPE_CHECKING, Final, TypeAlias

from workflows.core.numbers import format_plain

if TYPE_CHECKING:
    from openpyxl import Workbook
    from openpyxl.cell import Cell, WriteOnlyCell
    from openpyxl.worksheet._write_only import WriteOnlyWorksheet

Value: TypeAlias = str | int | Decimal | dt.date | None
THAI_DATE: Final = "[$-107041E]d mmm yyyy"
"""Displays a date in the Thai solar calendar. The cell's value remains a date that formulas can use."""
_FORMULA_PREFIXES: Final = ("=", "+", "-", "@", "\t", "\r", "\uff1d", "\uff0b", "\uff0d", "\uff20")
_INVALID_IN_XML: Final = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")
_MIN_COLUMN_WIDTH: Final = 12
_MAX_COLUMN_WIDTH: Final = 60
_LOCKED_WIDTH: Final = 24
_LAST_ROW: Final = 1_048_576


@dataclass(frozen=True, slots=True)
class ExportSheet:
    """A table with headings and rows of texts, numbers and dates. Its name is also used for the file."""

    name: str
    headings: Sequence[str]
    rows: Iterable[Sequence[Value]]
    locked: Collection[int] = ()  # zero-based columns protected from accidental edits, without a password
    # drop-down formulas by column; other text is allowed
    dropdowns: Mapping[int, str] = field(default_factory=dict)
    wide: Collection[int] = ()  # locked columns that stay as wide as their texts


def as_csv(sheet: ExportSheet) -> bytes:
    """Return a table as a CSV file with a byte order mark, without which Excel misreads Thai."""
    return "".join(csv_lines(chain([sheet.headings], sheet.rows))).encode("utf-8-sig", "replace")


def csv_lines(rows: Iterable[Sequence[Value]]) -> Iterator[str]:
    """Yield each row as CSV. Text that begins like a formula gets a leading apostrophe."""
    for row in rows:
        line = io.StringIO()
        csv.writer(line).writerow(map(_escape, row))
        yield line.getvalue()


def unescape(text: str) -> str:
    """Remove the apostrophe that a CSV export added."""
    return text[1:] if text.startswith("'") and text[1:].startswith(_FORMULA_PREFIXES) else text


def _escape(value: Value) -> Value:
    if isinstance(value, dt.date):
        return value.isoformat()
    if isinstance(value, Decimal | float):
        return format_plain(value)
    return f"'{value}" if isinstance(value, str) and value.startswith(_FORMULA_PREFIXES) else value


def as_workbook(sheets: Iterable[ExportSheet]) -> bytes:
    """Return tables as one XLSX file, a sheet each."""
    from openpyxl import Workbook

    book = Workbook(write_only=True)
    for sheet in sheets:
        # Excel forbids these characters in a sheet's name, and limits it to 31 characters.
        _fill_worksheet(book.create_sheet(re.sub(r"[\\/*?:\[\]]", " ", sheet.name)[:31]), sheet)
    return workbook_bytes(book)


def set_value(cell: Cell, value: Value) -> None:
    """Fill a cell. Text that looks like a formula or an error stays text, even after somebody edits the cell."""
    if isinstance(value, str):
        cell.value = text = _INVALID_IN_XML.sub("", value)
        cell.data_type = "s"
        if text.startswith((*_FORMULA_PREFIXES, "#")):
            cell.quotePrefix = True
    else:
        cell.value = value


def workbook_bytes(book: Workbook) -> bytes:
    """Return a workbook as an XLSX file."""
    file = io.BytesIO()
    book.save(file)
    return file.getvalue()


def _fill_worksheet(worksheet: WriteOnlyWorksheet, sheet: ExportSheet) -> None:
    from openpyxl.utils import get_column_letter
    from openpyxl.worksheet.datavalidation import DataValidation

    worksheet.freeze_panes = "A2"
    rows = list(sheet.rows)
    for number, heading in enumerate(sheet.headings, 1):
        widest = max([len(heading), *(len(str(row[number - 1] or "")) for row in rows[:200])])
        worksheet.column_dimensions[get_column_letter(number)].width = min(
            max(widest + 2, _MIN_COLUMN_WIDTH), _MAX_COLUMN_WIDTH
        )
    for column_index, formula in sheet.dropdowns.items():
        cells = f"{get_column_letter(column_index + 1)}2:{get_column_letter(column_index + 1)}{_LAST_ROW}"
        worksheet.data_validations.append(DataValidation(type="list", formula1=formula, allow_blank=True, sqref=cells))
    lock = _protect(worksheet, sheet) if sheet.locked else lambda cells: cells
    worksheet.append([_cell(worksheet, heading, bold=True) for heading in sheet.headings])
    for row in rows:
        worksheet.append(lock([_cell(worksheet, value) for value in row]))


def _protect(worksheet: WriteOnlyWorksheet, sheet: ExportSheet) -> Callable[[list[WriteOnlyCell]], list[WriteOnlyCell]]:
    """Lock the headings and the sheet's locked columns. Other columns stay editable, also in new rows.

    Return a function that applies this protection to the cells of a row.
    """
    from openpyxl.styles import PatternFill, Protection
    from openpyxl.utils import get_column_letter
    from openpyxl.worksheet.protection import SheetProtection

    # In `SheetProtection`, False means that an operation is not blocked.
    allowed_operations = dict.fromkeys(
        ("formatCells", "formatColumns", "formatRows", "insertRows", "sort", "autoFilter"), False
    )
    worksheet.protection = SheetProtection(sheet=True, **allowed_operations)
    unlocked = Protection(locked=False)
    grey = PatternFill("solid", fgColor="E7E6E6")
    for column_index in range(len(sheet.headings)):
        column = worksheet.column_dimensions[get_column_letter(column_index + 1)]
        if column_index not in sheet.locked:
            column.protection = unlocked
        elif len(sheet.locked) < len(sheet.headings) and column_index not in sheet.wide:
            column.width = _LOCKED_WIDTH

    def lock(cells: list[WriteOnlyCell]) -> list[WriteOnlyCell]:
        for column_index, cell in enumerate(cells):
            if column_index in sheet.locked:
                cell.fill = grey
            else:
                cell.protection = unlocked
        return cells

    return lock


def _cell(worksheet: WriteOnlyWorksheet, value: Value, *, bold: bool = False) -> WriteOnlyCell:
    from openpyxl.cell import WriteOnlyCell
    from openpyxl.styles import Alignment, Font

    cell = WriteOnlyCell(worksheet)
    set_value(cell, value)
    if isinstance(value, dt.date):
        cell.number_format = THAI_DATE
    elif isinstance(value, str) and "\n" in value:
        cell.alignment = Alignment(wrap_text=True, vertical="top")
    if bold:
        cell.font = Font(bold=True)
    return cell
