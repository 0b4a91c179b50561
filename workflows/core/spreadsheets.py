"""Writes tables as CSV and XLSX files. Text never becomes a formula.

In CSV, text that begins like a formula gets a leading apostrophe. In XLSX, its cell has the text type. To fill a
workbook that has its own layout, use `new_workbook`, `add_sheet` and `write_cell`.
"""

from __future__ import annotations

import csv
import datetime as dt
import io
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from decimal import Decimal
from functools import cache
from itertools import chain, count, islice
from typing import IO, TYPE_CHECKING, Final, TypeAlias

from saanphaen.workflows.core.calendar.local_time import BANGKOK
from saanphaen.workflows.core.files.scratch import scratch_folder
from saanphaen.workflows.core.files.xml_characters import INVALID_IN_XML
from saanphaen.workflows.core.numbers import format_plain

if TYPE_CHECKING:
    from xlsxwriter import Workbook
    from xlsxwriter.format import Format
    from xlsxwriter.worksheet import Worksheet

Value: TypeAlias = str | int | Decimal | dt.date | None
CellFormats: TypeAlias = Callable[..., "Format | None"]
"""Returns the format of a kind of cell, with any further XlsxWriter properties that one value needs."""
_THAI_DATE: Final = "[$-107041E]d mmm yyyy"
"""Displays a date in the Thai solar calendar. The cell's value remains a date that formulas can use."""
_FORMULA_PREFIXES: Final = ("=", "+", "-", "@", "\t", "\r", "\uff1d", "\uff0b", "\uff0d", "\uff20")
_FORMULA_OR_ERROR_PREFIXES: Final = (*_FORMULA_PREFIXES, "#")
_MIN_COLUMN_WIDTH: Final = 12
_MAX_COLUMN_WIDTH: Final = 60
_LOCKED_WIDTH: Final = 24
_MEASURED_ROWS: Final = 200  # The first rows decide the widths of the columns.
_MAX_ROWS: Final = 1_048_575  # below the headings
_MAX_NAME_LENGTH: Final = 31  # UTF-16 units
_CREATED: Final = dt.datetime(1980, 1, 1, tzinfo=dt.UTC)  # With a fixed date, the same cells give the same file.
_ALLOWED_WHEN_PROTECTED: Final = dict.fromkeys(
    ("format_cells", "format_columns", "format_rows", "insert_rows", "sort", "autofilter", "objects", "scenarios"), True
)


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
    # A dash alone marks an empty cell, and no spreadsheet reads it as a formula.
    is_like_formula = isinstance(value, str) and value.startswith(_FORMULA_PREFIXES) and value.rstrip(" ") != "-"
    return f"'{value}" if is_like_formula else value


def as_workbook(sheets: Iterable[ExportSheet]) -> bytes:
    """Return tables as one XLSX file, a sheet each. A table with more rows than Excel allows continues on the next."""
    file = io.BytesIO()
    with new_workbook(file, row_by_row=True) as book:
        for sheet in sheets:
            rows = iter(sheet.rows)
            _write_table(book, sheet, islice(rows, _MAX_ROWS))
            for next_row in rows:
                _write_table(book, sheet, chain([next_row], islice(rows, _MAX_ROWS - 1)))
    return file.getvalue()


@contextmanager
def new_workbook(file: IO[bytes], *, row_by_row: bool = False) -> Iterator[Workbook]:
    """Yield an empty workbook, and write it to a file when the block ends.

    With `row_by_row`, only the current row is in memory, so earlier rows cannot be changed. They wait in a private
    temporary folder, which is removed even after an error.
    """
    from xlsxwriter import Workbook

    with (
        scratch_folder() as folder,
        Workbook(file, {"constant_memory": row_by_row, "in_memory": not row_by_row, "tmpdir": str(folder)}) as book,
    ):
        book.set_properties({"created": _CREATED})
        yield book


def add_sheet(book: Workbook, name: str) -> Worksheet:
    """Add a sheet under a name that Excel accepts: unique, without certain characters, and short enough."""
    taken = {page.name.lower() for page in book.worksheets()}
    units = re.sub(r"[\\/*?:\[\]]", " ", INVALID_IN_XML.sub("", name)).encode("utf-16-le")
    candidates = (
        (units[: 2 * (_MAX_NAME_LENGTH - len(suffix))].decode("utf-16-le", "ignore").strip("'") or "Sheet") + suffix
        for suffix in chain([""], map(str, count(1)))
    )
    return book.add_worksheet(next(candidate for candidate in candidates if candidate.lower() not in taken))


def cell_formats(book: Workbook, **properties: object) -> CellFormats:
    """Return the formats of the cells that share these XlsxWriter properties."""
    return cache(lambda **further: book.add_format(further | properties) if further or properties else None)


def write_cell(page: Worksheet, row: int, column: int, value: Value, formats: CellFormats) -> None:
    """Fill a cell. Text that looks like a formula or an error stays text, even after somebody edits the cell.

    A cell has no time zone, so a moment is written in Thai time.
    """
    if value is None or value == "":
        page.write_blank(row, column, None, formats())
    elif isinstance(value, str):
        text = INVALID_IN_XML.sub("", value)
        needs: dict[str, object] = {"text_wrap": True, "valign": "top"} if "\n" in text else {}
        if text.startswith(_FORMULA_OR_ERROR_PREFIXES):
            needs["quote_prefix"] = True
        page.write_string(row, column, text, formats(**needs))
    elif isinstance(value, dt.datetime):
        local = value.astimezone(BANGKOK).replace(tzinfo=None) if value.tzinfo else value
        page.write_datetime(row, column, local, formats(num_format=f"{_THAI_DATE} hh:mm"))
    elif isinstance(value, dt.date):
        page.write_datetime(row, column, value, formats(num_format=_THAI_DATE))
    else:
        page.write_number(row, column, value, formats())


def _write_table(book: Workbook, sheet: ExportSheet, rows: Iterator[Sequence[Value]]) -> None:
    """Write one sheet. In a protected sheet, unlocked columns stay editable, also in new rows."""
    page = add_sheet(book, sheet.name)
    page.freeze_panes(1, 0)
    heading = cell_formats(book, bold=True)
    locked = cell_formats(book, bg_color="#E7E6E6")
    editable = cell_formats(book, locked=False) if sheet.locked else cell_formats(book)
    first_rows = list(islice(rows, _MEASURED_ROWS))
    for column, text in enumerate(sheet.headings):
        width = _column_width(sheet, column, first_rows)
        page.set_column(column, column, width, None if column in sheet.locked else editable())
        write_cell(page, 0, column, text, heading)
    row = 0
    for row, values in enumerate(chain(first_rows, rows), 1):
        for column, value in enumerate(values):
            write_cell(page, row, column, value, locked if column in sheet.locked else editable)
    for column, formula in sheet.dropdowns.items():
        page.data_validation(1, column, _MAX_ROWS, column, {"validate": "list", "source": formula, "show_error": False})
    if sheet.locked:
        page.protect(options=_ALLOWED_WHEN_PROTECTED)
        page.autofilter(0, 0, row, len(sheet.headings) - 1)  # Nobody can add a filter to a protected sheet.


def _column_width(sheet: ExportSheet, index: int, rows: Sequence[Sequence[Value]]) -> int:
    if index in sheet.locked and index not in sheet.wide and len(sheet.locked) < len(sheet.headings):
        return _LOCKED_WIDTH
    widest = max(len(str(row[index] or "")) for row in (sheet.headings, *rows) if index < len(row))
    return min(max(widest + 2, _MIN_COLUMN_WIDTH), _MAX_COLUMN_WIDTH)
