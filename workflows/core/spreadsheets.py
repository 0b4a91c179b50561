"""Writes tables as CSV and XLSX files. Text never becomes a formula.

In CSV, text that begins like a formula gets a leading apostrophe. In XLSX, its cell has the text type. To fill a
workbook that has its own layout, use `set_value` and `workbook_bytes`.
"""

from __future__ import annotations

import csv
import datetime as dt
import html
import io
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from functools import cache, lru_cache, partial
from itertools import chain, count, islice, zip_longest
from string import ascii_uppercase
from typing import TYPE_CHECKING, Final, NamedTuple, TypeAlias
from zipfile import ZIP_DEFLATED, ZipFile

from workflows.core.numbers import format_plain
from workflows.core.xml_characters import INVALID_IN_XML

if TYPE_CHECKING:
    from openpyxl import Workbook
    from openpyxl.cell import Cell

Value: TypeAlias = str | int | Decimal | dt.date | None
_ColumnWriter: TypeAlias = Callable[[Sequence[Value]], Iterable[str]]
THAI_DATE: Final = "[$-107041E]d mmm yyyy"
"""Displays a date in the Thai solar calendar. The cell's value remains a date that formulas can use."""
_FORMULA_PREFIXES: Final = ("=", "+", "-", "@", "\t", "\r", "\uff1d", "\uff0b", "\uff0d", "\uff20")
_MIN_COLUMN_WIDTH: Final = 12
_MAX_COLUMN_WIDTH: Final = 60
_LOCKED_WIDTH: Final = 24
_LAST_ROW: Final = 1_048_576
_MAX_CELL_LENGTH: Final = 32_767
_ROWS_PER_PIECE: Final = 200
_ROW_MARK: Final = "#"
_DAY_ZERO: Final = dt.date(1899, 12, 30)
_DECLARATION: Final = '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n'
_SCHEMAS: Final = "http://schemas.openxmlformats.org"
_MAIN: Final = f"{_SCHEMAS}/spreadsheetml/2006/main"
_RELATIONSHIPS: Final = f"{_SCHEMAS}/officeDocument/2006/relationships"
_PART_TYPE: Final = "application/vnd.openxmlformats-officedocument.spreadsheetml"


class _Style(NamedTuple):
    is_bold: bool = False
    is_grey: bool = False
    is_unlocked: bool = False
    is_date: bool = False
    is_quoted: bool = False  # stays text when somebody edits the cell
    wraps: bool = False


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
    """Return tables as one XLSX file, a sheet each.

    The XML is written directly and row by row, because openpyxl takes minutes for the whole country's projects.
    """
    file = io.BytesIO()
    cells = _CellWriter()
    names: list[str] = []
    with ZipFile(file, "w", ZIP_DEFLATED, compresslevel=1) as package:
        for sheet in sheets:
            names.append(_sheet_name(sheet.name, names))
            with package.open(f"xl/worksheets/sheet{len(names)}.xml", "w") as part:
                for piece in _worksheet_xml(sheet, cells):
                    part.write(piece.encode())
        for path, xml in _package_parts(names, cells).items():
            package.writestr(path, _DECLARATION + xml)
    return file.getvalue()


def set_value(cell: Cell, value: Value) -> None:
    """Fill a cell. Text that looks like a formula or an error stays text, even after somebody edits the cell."""
    if isinstance(value, str):
        cell.value = text = INVALID_IN_XML.sub("", value)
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


class _CellWriter:
    """Collects the texts and the styles that all sheets of a workbook share."""

    def __init__(self) -> None:
        self.texts: dict[str, int] = {}
        self.styles: dict[_Style, int] = {_Style(): 0}

    def style(self, style: _Style) -> int:
        """Return the number of a style."""
        return self.styles.setdefault(style, len(self.styles))

    def for_column(self, index: int, style: _Style) -> _ColumnWriter:
        """Return a function that turns some values of a column into cells, with `_ROW_MARK` for the row's number."""
        start = f'<c r="{_column_letters(index)}{_ROW_MARK}"'
        number_start = f'{start} s="{self.style(style)}"><v>'
        write_cell = lru_cache(1024)(partial(self._cell, start, style))

        def write(values: Sequence[Value]) -> Iterable[str]:
            if Decimal not in map(type, values):
                return map(write_cell, values)
            # Amounts bypass the cache, because hashing a decimal takes longer than writing it.
            return [
                f"{number_start}{value!s}</v></c>" if type(value) is Decimal else write_cell(value) for value in values
            ]

        return write

    def _cell(self, start: str, style: _Style, value: Value) -> str:
        if value is None or value == "":
            return f'{start} s="{self.style(style)}"/>' if any(style) else ""
        if isinstance(value, str):
            text = INVALID_IN_XML.sub("", value)[:_MAX_CELL_LENGTH]
            wraps, is_quoted = "\n" in text, text.startswith((*_FORMULA_PREFIXES, "#"))
            style = style._replace(wraps=wraps, is_quoted=is_quoted) if wraps or is_quoted else style
            return f'{start} s="{self.style(style)}" t="s"><v>{self.texts.setdefault(text, len(self.texts))}</v></c>'
        if isinstance(value, dt.date):
            days = value.toordinal() - _DAY_ZERO.toordinal()
            return f'{start} s="{self.style(style._replace(is_date=True))}"><v>{days}</v></c>'
        return f'{start} s="{self.style(style)}"><v>{value + 0}</v></c>'


def _rows_xml(rows: Sequence[Sequence[Value]], first: int, writer_of: Callable[[int], _ColumnWriter]) -> str:
    """Write rows from the number `first` on. Working column by column keeps most cells out of Python's loops."""
    columns = [writer_of(index)(values) for index, values in enumerate(zip_longest(*rows))]
    lines = zip(map(str, count(first)), map("".join, zip(*columns, strict=True)), strict=False)
    return "".join([f'<row r="{number}">{line.replace(_ROW_MARK, number)}</row>' for number, line in lines])


def _worksheet_xml(sheet: ExportSheet, cells: _CellWriter) -> Iterator[str]:
    """Yield a sheet in pieces. In a protected sheet, unlocked columns stay editable, also in new rows."""
    rows = iter(sheet.rows)
    piece = list(islice(rows, _ROWS_PER_PIECE))

    def style_of(index: int) -> _Style:
        return _Style(is_grey=index in sheet.locked, is_unlocked=bool(sheet.locked) and index not in sheet.locked)

    pane = '<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/>'
    yield f'{_DECLARATION}<worksheet xmlns="{_MAIN}"><sheetViews><sheetView workbookViewId="0">{pane}</sheetView>'
    columns = "".join(
        f'<col min="{index + 1}" max="{index + 1}" width="{_column_width(sheet, index, piece)}" customWidth="1"'
        f' style="{cells.style(style_of(index)._replace(is_grey=False))}"/>'
        for index in range(len(sheet.headings))
    )
    yield f"</sheetViews><cols>{columns}</cols><sheetData>" if columns else "</sheetViews><sheetData>"
    yield _rows_xml([sheet.headings], 1, partial(cells.for_column, style=_Style(is_bold=True)))
    writer_of = cache(lambda index: cells.for_column(index, style_of(index)))
    for first in count(2, _ROWS_PER_PIECE):
        if not piece:
            break
        yield _rows_xml(piece, first, writer_of)
        piece = list(islice(rows, _ROWS_PER_PIECE))
    yield "</sheetData>"
    if sheet.locked:  # 0 means that an operation is not blocked.
        yield (
            '<sheetProtection sheet="1" formatCells="0" formatColumns="0" formatRows="0" insertRows="0" sort="0"'
            ' autoFilter="0"/>'
        )
    if dropdowns := "".join(
        f'<dataValidation type="list" allowBlank="1"'
        f' sqref="{_column_letters(index)}2:{_column_letters(index)}{_LAST_ROW}">'
        f"<formula1>{_xml_text(formula)}</formula1></dataValidation>"
        for index, formula in sheet.dropdowns.items()
    ):
        yield f"<dataValidations>{dropdowns}</dataValidations>"
    yield "</worksheet>"


def _column_letters(index: int) -> str:
    before, last = divmod(index, len(ascii_uppercase))
    return (_column_letters(before - 1) if before else "") + ascii_uppercase[last]


def _column_width(sheet: ExportSheet, index: int, rows: Sequence[Sequence[Value]]) -> int:
    if index in sheet.locked and index not in sheet.wide and len(sheet.locked) < len(sheet.headings):
        return _LOCKED_WIDTH
    widest = max(len(str(row[index] or "")) for row in (sheet.headings, *rows) if index < len(row))
    return min(max(widest + 2, _MIN_COLUMN_WIDTH), _MAX_COLUMN_WIDTH)


def _sheet_name(name: str, taken: Collection[str]) -> str:
    """Return a name that Excel accepts: unique, without certain characters, and at most 31 characters long."""
    stem = re.sub(r"[\\/*?:\[\]]", " ", INVALID_IN_XML.sub("", name))[:31].strip("'") or "Sheet"
    candidates = chain([stem], (stem[: 31 - len(str(number))] + str(number) for number in count(1)))
    return next(candidate for candidate in candidates if candidate.lower() not in map(str.lower, taken))


def _xml_text(text: str) -> str:
    return html.escape(text).replace("\r", "&#13;")


def _package_parts(names: Sequence[str], cells: _CellWriter) -> dict[str, str]:
    """Return the XML of everything but the sheets, by path."""
    kinds = {f"worksheets/sheet{number}.xml": "worksheet" for number in range(1, len(names) + 1)}
    kinds |= {"styles.xml": "styles", "sharedStrings.xml": "sharedStrings"}
    types = "".join(
        f'<Override PartName="/xl/{path}" ContentType="{_PART_TYPE}.{kind}+xml"/>'
        for path, kind in (kinds | {"workbook.xml": "sheet.main"}).items()
    )
    sheets = "".join(
        f'<sheet name="{_xml_text(name)}" sheetId="{number}" r:id="rId{number}"/>'
        for number, name in enumerate(names, 1)
    )
    texts = "".join(f'<si><t xml:space="preserve">{_xml_text(text)}</t></si>' for text in cells.texts)
    return {
        "[Content_Types].xml": f'<Types xmlns="{_SCHEMAS}/package/2006/content-types">'
        '<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>'
        f'<Default Extension="xml" ContentType="application/xml"/>{types}</Types>',
        "_rels/.rels": _relationships({"xl/workbook.xml": "officeDocument"}),
        "xl/_rels/workbook.xml.rels": _relationships(kinds),
        "xl/workbook.xml": f'<workbook xmlns="{_MAIN}" xmlns:r="{_RELATIONSHIPS}">'
        f"<bookViews><workbookView/></bookViews><sheets>{sheets}</sheets></workbook>",
        "xl/sharedStrings.xml": f'<sst xmlns="{_MAIN}">{texts}</sst>',
        "xl/styles.xml": _styles_xml(cells.styles),
    }


def _relationships(kinds: Mapping[str, str]) -> str:
    entries = "".join(
        f'<Relationship Id="rId{number}" Type="{_RELATIONSHIPS}/{kind}" Target="{path}"/>'
        for number, (path, kind) in enumerate(kinds.items(), 1)
    )
    return f'<Relationships xmlns="{_SCHEMAS}/package/2006/relationships">{entries}</Relationships>'


def _styles_xml(styles: Collection[_Style]) -> str:
    formats = "".join(
        f'<xf numFmtId="{164 if style.is_date else 0}" fontId="{style.is_bold:d}" fillId="{2 if style.is_grey else 0}"'
        f' borderId="0" xfId="0" quotePrefix="{style.is_quoted:d}" applyNumberFormat="1" applyFont="1" applyFill="1"'
        ' applyAlignment="1" applyProtection="1">'
        + ('<alignment vertical="top" wrapText="1"/>' if style.wraps else "")
        + f'<protection locked="{not style.is_unlocked:d}"/></xf>'
        for style in styles
    )
    font = '<sz val="11"/><name val="Calibri"/></font>'
    return (
        f'<styleSheet xmlns="{_MAIN}"><numFmts count="1"><numFmt numFmtId="164" formatCode="{THAI_DATE}"/></numFmts>'
        f'<fonts count="2"><font>{font}<font><b/>{font}</fonts><fills count="3">'
        '<fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill>'
        '<fill><patternFill patternType="solid"><fgColor rgb="FFE7E6E6"/></patternFill></fill></fills>'
        '<borders count="1"><border><left/><right/><top/><bottom/><diagonal/></border></borders>'
        '<cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>'
        f'<cellXfs count="{len(styles)}">{formats}</cellXfs>'
        '<cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles></styleSheet>'
    )
