"""Writes any table as a file: CSV with its byte order mark, XLSX with real dates; text never is a formula.

Which columns a file has is said in the `exports.py` of its room.
"""

from __future__ import annotations

import csv
import datetime as dt
import io
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from typing import TYPE_CHECKING, Final, TypeAlias
from urllib.parse import quote

from flask import Response

from workflows.cells import harmless

if TYPE_CHECKING:
    from openpyxl.cell import WriteOnlyCell
    from openpyxl.worksheet._write_only import WriteOnlyWorksheet

Value: TypeAlias = str | int | Decimal | dt.date | None
XLSX: Final = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
THAI_DATE: Final = "[$-107041E]d mmm yyyy"
"""Days as spreadsheets show them with the Thai solar calendar; the value stays a date that can be reckoned with."""
_UNPRINTABLE: Final = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f]")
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


def as_file(sheet: Sheet, kind: str) -> Response:
    """Return a table as a file, `csv` (written while it is sent) or `xlsx`."""
    if kind != "csv":
        return workbook_file([sheet], sheet.name)
    return named(Response(_csv(sheet), mimetype="text/csv"), f"{sheet.name}.csv")


def workbook_file(sheets: Iterable[Sheet], name: str) -> Response:
    """Return tables as one XLSX file of a name."""
    return named(Response(as_workbook(sheets), mimetype=XLSX), f"{name}.xlsx")


def named(answer: Response, name: str) -> Response:
    """Return an answer that is saved as a file of this name."""
    answer.headers["Content-Disposition"] = f"attachment; filename*=UTF-8''{quote(name, safe='')}"
    return answer


def _csv(sheet: Sheet) -> Iterator[bytes]:
    yield b"\xef\xbb\xbf"  # or Excel takes Thai for another alphabet
    for row in (sheet.headings, *sheet.rows):
        line = io.StringIO()
        csv.writer(line).writerow([_plain(value) for value in row])
        yield line.getvalue().encode()


def _plain(value: Value) -> str:
    """Return a value as CSV has it; text that a spreadsheet would reckon with begins with an apostrophe."""
    if isinstance(value, dt.date):
        return value.isoformat()
    if not isinstance(value, str):
        return "" if value is None else str(value)
    return harmless(value)


def as_workbook(sheets: Iterable[Sheet]) -> bytes:
    """Return tables as one XLSX file, a sheet each."""
    from openpyxl import Workbook

    book = Workbook(write_only=True)
    for sheet in sheets:
        _fill(book.create_sheet(re.sub(r"[\\/*?:\[\]]", " ", sheet.name)[:31]), sheet)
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
        page.column_dimensions[get_column_letter(number)].width = min(widest + 2, _WIDEST)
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
        elif len(sheet.locked) < len(sheet.headings):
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

    if isinstance(value, str):
        cell = WriteOnlyCell(page, _UNPRINTABLE.sub("", value))
        cell.data_type = "s"  # also where it begins like a formula
        if "\n" in value:
            cell.alignment = Alignment(wrap_text=True, vertical="top")
    else:
        cell = WriteOnlyCell(page, value)
        if isinstance(value, dt.date):
            cell.number_format = THAI_DATE
    if bold:
        cell.font = Font(bold=True)
    return cell
