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
"""Days as spreadsheets show them with the Thai solar calendar; the value stays a date that can be reckoned with."""
_FORMULA_PREFIXES: Final = ("=", "+", "-", "@", "\t", "\r", "\uff1d", "\uff0b", "\uff0d", "\uff20")
_INVALID_IN_XML: Final = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")
_NARROWEST: Final = 12
_WIDEST: Final = 60
_LOCKED_WIDTH: Final = 24
_LAST_ROW: Final = 1_048_576


@dataclass(frozen=True, slots=True)
class Sheet:
    """A table: its name, which names the file too, the headings, and rows of texts, numbers and days."""

    name: str
    headings: Sequence[str]
    rows: Iterable[Sequence[Value]]
    locked: Collection[int] = ()  # columns, from 0, that a slip of the hand cannot change; there is no password
    offered: Mapping[int, str] = field(default_factory=dict)  # by column, a list's formula; other texts are taken too
    wide: Collection[int] = ()  # locked columns that stay as wide as their texts


def as_csv(sheet: Sheet) -> bytes:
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


def as_workbook(sheets: Iterable[Sheet]) -> bytes:
    """Return tables as one XLSX file, a sheet each."""
    from openpyxl import Workbook

    book = Workbook(write_only=True)
    for sheet in sheets:
        _fill(book.create_sheet(re.sub(r"[\\/*?:\[\]]", " ", sheet.name)[:31]), sheet)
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


def _fill(page: WriteOnlyWorksheet, sheet: Sheet) -> None:
    from openpyxl.utils import get_column_letter
    from openpyxl.worksheet.datavalidation import DataValidation

    page.freeze_panes = "A2"
    rows = list(sheet.rows)
    for number, heading in enumerate(sheet.headings, 1):
        widest = max([len(heading), *(len(str(row[number - 1] or "")) for row in rows[:200])])
        page.column_dimensions[get_column_letter(number)].width = min(max(widest + 2, _NARROWEST), _WIDEST)
    for at, formula in sheet.offered.items():
        cells = f"{get_column_letter(at + 1)}2:{get_column_letter(at + 1)}{_LAST_ROW}"
        page.data_validations.append(DataValidation(type="list", formula1=formula, allow_blank=True, sqref=cells))
    lock = _protect(page, sheet) if sheet.locked else lambda cells: cells
    page.append([_cell(page, heading, bold=True) for heading in sheet.headings])
    for row in rows:
        page.append(lock([_cell(page, value) for value in row]))


def _protect(page: WriteOnlyWorksheet, sheet: Sheet) -> Callable[[list[WriteOnlyCell]], list[WriteOnlyCell]]:
    """Lock the headings and some columns, and leave the others open, for new rows too; returns what marks a row."""
    from openpyxl.styles import PatternFill, Protection
    from openpyxl.utils import get_column_letter
    from openpyxl.worksheet.protection import SheetProtection

    free = dict.fromkeys(("formatCells", "formatColumns", "formatRows", "insertRows", "sort", "autoFilter"), False)
    page.protection = SheetProtection(sheet=True, **free)
    is_open, grey = Protection(locked=False), PatternFill("solid", fgColor="E7E6E6")
    for at in range(len(sheet.headings)):
        column = page.column_dimensions[get_column_letter(at + 1)]
        if at not in sheet.locked:
            column.protection = is_open
        elif len(sheet.locked) < len(sheet.headings) and at not in sheet.wide:
            column.width = _LOCKED_WIDTH

    def lock(cells: list[WriteOnlyCell]) -> list[WriteOnlyCell]:
        for at, cell in enumerate(cells):
            if at in sheet.locked:
                cell.fill = grey
            else:
                cell.protection = is_open
        return cells

    return lock


def _cell(page: WriteOnlyWorksheet, value: Value, *, bold: bool = False) -> WriteOnlyCell:
    from openpyxl.cell import WriteOnlyCell
    from openpyxl.styles import Alignment, Font

    cell = WriteOnlyCell(page)
    set_value(cell, value)
    if isinstance(value, dt.date):
        cell.number_format = THAI_DATE
    elif isinstance(value, str) and "\n" in value:
        cell.alignment = Alignment(wrap_text=True, vertical="top")
    if bold:
        cell.font = Font(bold=True)
    return cell
