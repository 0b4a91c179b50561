"""Reads Excel workbooks (.xlsx and .xlsm, also in Strict Open XML), with their sheets, texts and formats.

The cells of a sheet are parsed one XML element at a time. In SpreadsheetML, `c` is a cell, `v` its value, `f` its
formula, `is` an inline string, `t` text and `rPh` a phonetic guide. The type of a cell is `n` (number), `s` (shared
string), `d` (date) or `b` (Boolean).
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from typing import Final

from saanphaen.workflows.core.files.active_content import Attributes
from saanphaen.workflows.imports.readers.errors import FileUnreadable, SizeLimit, not_a_list, old_format, too_large
from saanphaen.workflows.imports.readers.formats.collector import RowCollector
from saanphaen.workflows.imports.readers.formats.formatting import Formatting
from saanphaen.workflows.imports.readers.formats.number_formats import parse_iso_moment
from saanphaen.workflows.imports.readers.formats.xlsx_styles import (
    DEFAULT_STYLE,
    XML_TRUE_VALUES,
    StoredText,
    TextParser,
    XlsxCellStyle,
    parse_index,
    read_shared_strings,
    read_styles,
)
from saanphaen.workflows.imports.readers.formats.zip_archives import (
    LocalNames,
    ZipPackage,
    broken_workbook,
    local_attribute,
)
from saanphaen.workflows.imports.readers.sheets import (
    MAX_COLUMNS,
    CellRange,
    MarkedCell,
    MarkKind,
    OpenedFile,
    Sheet,
    SheetRow,
    Value,
)

_DIGITS: Final = "0123456789"
_AREA: Final = re.compile(r"\$?([A-Z]{1,3})\$?(\d+):\$?([A-Z]{1,3})\$?(\d+)")
_LAST_COLUMN: Final = 16_384
_MAX_AREAS: Final = 100_000
# The maximum number of conditionally formatted areas that are checked individually.
_MAX_CONDITIONAL: Final = 100
_NO_SIZE: Final = re.compile(r"0(?:\.0*)?")

_OTHER_DOCUMENT_KINDS: Final = {"ppt": "slides", "visio": "picture"}


@dataclass(slots=True)
class Book:
    """The strings, styles and settings that all sheets of a workbook share."""

    shared_strings: list[StoredText] = field(default_factory=list)
    styles: dict[str, XlsxCellStyle] = field(default_factory=dict)
    # Whether the workbook counts its dates from 1904 instead of 1900.
    since_1904: bool = False
    recalculates_on_load: bool = False
    """Whether Excel must recalculate on opening. Programs that store 0 for every formula set this flag."""


class SheetParser:
    """Collects the rows, merged areas, and hidden rows and columns of one sheet."""

    def __init__(self, book: Book, collector: RowCollector) -> None:
        self._book = book
        self._collector = collector
        self._names = LocalNames()
        self._columns: dict[str, int] = {}
        self._rows: list[SheetRow] = []
        self._merged: list[CellRange] = []
        self._hidden_columns: set[int] = set()
        self._hidden_rows: set[int] = set()
        self._row_number = 0
        self._column = -1
        self._values: list[Value] = []
        self._is_hidden = False
        self._type = "n"
        self._style = "0"
        self._content = TextParser()
        self._formatting = Formatting(since_1904=book.since_1904)
        self._conditional_format_areas: list[CellRange] = []
        self._has_table_style = False
        self._hidden_by_format: set[tuple[int, int]] = set()
        self._is_formula = self._has_value = False
        self._uncomputed: list[tuple[int, int]] = []
        # Formula cells that store 0. They count as uncomputed only if no formula has another value.
        self._zeros: set[tuple[int, int]] = set()
        self._zeros_may_be_placeholders = book.recalculates_on_load

    def read(self, package: ZipPackage, part: str, name: str) -> Sheet:
        """Parse the sheet that is stored in a part of the package.

        Raises:
            FileUnreadable: The part is damaged or too large.
        """
        package.parse(part, self._start, self._end, self._content.add)
        zeros = self._zeros if self._zeros_may_be_placeholders else set()
        rows = _without_cells(self._rows, zeros) if zeros else self._rows
        return Sheet(
            name=name,
            rows=sorted(rows, key=lambda row: row.number),
            merged=self._merged,
            hidden_columns=self._hidden_columns,
            hidden_rows=self._hidden_rows,
            uncomputed=sorted([*self._uncomputed, *zeros]),
            marks=[mark for mark in self._formatting.marks if not self._may_be_visible(mark)],
            scales=self._formatting.scales,
            bold_rows=self._formatting.bold_rows(rows),
        )

    def _may_be_visible(self, mark: MarkedCell) -> bool:
        """Return whether a table style or conditional formatting may give white text a background."""
        if mark.kind is not MarkKind.INVISIBLE or (mark.row, mark.column) in self._hidden_by_format:
            return False
        if self._has_table_style or len(self._conditional_format_areas) > _MAX_CONDITIONAL:
            return True
        return any(
            area.first_row <= mark.row <= area.last_row and area.first_column <= mark.column <= area.last_column
            for area in self._conditional_format_areas
        )

    def _start(self, name: str, attributes: Attributes) -> None:
        kind = self._names[name]
        if kind == "c":
            reference = attributes.get("r")
            self._column = self._column_index(reference.rstrip(_DIGITS)) if reference else self._column + 1
            self._type = attributes.get("t", "n")
            self._style = attributes.get("s", "0")
            self._is_formula = self._has_value = False
        elif kind in ("v", "t"):
            self._content.is_collecting = not self._content.is_phonetic
            self._has_value = True
        elif kind == "f":
            self._is_formula = True
        elif kind == "row":
            reference = attributes.get("r")
            self._row_number = parse_index(reference) or self._row_number + 1
            self._column = -1
            self._values = []
            self._is_hidden = _is_hidden(attributes, "ht")
        elif kind != "is":
            self._start_other(kind, attributes)

    def _start_other(self, kind: str, attributes: Attributes) -> None:
        if kind == "col":
            self._record_hidden_columns(attributes)
        elif kind == "mergeCell":
            self._add_area(attributes.get("ref", ""), self._merged)
        elif kind == "conditionalFormatting":
            for ref in attributes.get("sqref", "").split():
                self._add_area(ref if ":" in ref else f"{ref}:{ref}", self._conditional_format_areas)
        elif kind == "tablePart":
            self._has_table_style = True
        else:
            self._content.start(kind, attributes)

    def _end(self, name: str) -> None:
        kind = self._names[name]
        if kind == "c":
            text = self._content.take()
            if self._is_formula:
                self._end_of_formula(text)
            if text:
                value = self._cell_value(text)
                missing = self._column - len(self._values)
                if self._column >= MAX_COLUMNS and value:
                    raise too_large(SizeLimit.COLUMNS)
                if missing >= 0 and value != "":
                    self._values.extend([None] * missing)
                    self._values.append(value)
        elif kind in ("v", "t"):
            self._content.is_collecting = False
        elif kind == "row" and self._values:
            self._collector.row(self._row_number, self._values, self._rows)
            if self._is_hidden:
                self._hidden_rows.add(self._row_number)
        elif kind == "rPh":
            self._content.is_phonetic = False

    def _end_of_formula(self, text: StoredText) -> None:
        """Record a formula that was saved without its result. An empty string is a valid result."""
        if not text and not (self._has_value and self._type in ("str", "inlineStr")):
            self._uncomputed.append((self._row_number, self._column))
        elif text == "0" and self._type == "n":
            self._zeros.add((self._row_number, self._column))
        else:
            self._zeros_may_be_placeholders = False

    def _cell_value(self, text: StoredText) -> Value:
        kind = self._type
        style = self._book.styles.get(self._style, DEFAULT_STYLE)
        if isinstance(text, str):
            if kind == "n":
                return self._numeric_value(text, style)
            if kind == "s":
                texts = self._book.shared_strings
                number = parse_index(text)
                text = texts[number] if number is not None and number < len(texts) else ""
            elif kind == "d":
                self._formatting.record_font(self._row_number, self._column, style.font)
                return parse_iso_moment(text) or text
            elif kind == "b":
                text = "TRUE" if text in XML_TRUE_VALUES else "FALSE"
        if style.is_bold:
            self._formatting.record_bold(
                self._row_number, text if isinstance(text, str) else "".join(run[0] for run in text)
            )
        if isinstance(text, str) and not style.affects_text:
            return text
        if style.code.hides_text:
            self._hidden_by_format.add((self._row_number, self._column))
        return self._formatting.text(self._row_number, self._column, style.runs(text))

    def _numeric_value(self, text: str, style: XlsxCellStyle) -> Value:
        try:
            number = float(text)
        except ValueError:
            return text
        if number.is_integer():
            number = int(text.lstrip("0") or 0) if text.isdecimal() else int(number)
        if not style.affects_numbers:
            return number
        if style.code.section_for(number).literal == "":
            self._hidden_by_format.add((self._row_number, self._column))
        return self._formatting.number(self._row_number, self._column, number, style.code, style.font)

    def _column_index(self, column_letters: str) -> int:
        """Convert column letters to a zero-based index, which is limited to Excel's last column."""
        if column_letters not in self._columns:
            column = 0
            for letter in column_letters[:4].upper():
                column = column * 26 + ord(letter) - ord("A") + 1
            self._columns[column_letters] = min(max(column, 1), _LAST_COLUMN) - 1
        return self._columns[column_letters]

    def _record_hidden_columns(self, attributes: Attributes) -> None:
        if _is_hidden(attributes, "width"):
            first = parse_index(attributes.get("min"))
            last = parse_index(attributes.get("max"))
            if first and last:
                self._hidden_columns.update(range(first - 1, min(last, _LAST_COLUMN)))

    def _add_area(self, ref: str, areas: list[CellRange]) -> None:
        match = _AREA.fullmatch(ref)
        if match and len(areas) < _MAX_AREAS:
            area = CellRange(
                first_row=int(match[2]),
                first_column=self._column_index(match[1]),
                last_row=int(match[4]),
                last_column=self._column_index(match[3]),
            )
            areas.append(area)


def _without_cells(rows: Iterable[SheetRow], cells: Collection[tuple[int, int]]) -> list[SheetRow]:
    """Clear the given cells, and drop the rows that become empty."""
    emptied = (
        SheetRow(
            row.number, [None if (row.number, column) in cells else value for column, value in enumerate(row.values)]
        )
        for row in rows
    )
    return [row for row in emptied if any(value is not None for value in row.values)]


def _is_hidden(attributes: Attributes, size: str) -> bool:
    return attributes.get("hidden") in XML_TRUE_VALUES or _NO_SIZE.fullmatch(attributes.get(size, "")) is not None


def read_workbook(package: ZipPackage, *, with_hidden: bool = False) -> OpenedFile:
    """Return the sheets of a workbook.

    Raises:
        FileUnreadable: The workbook is damaged or too large.
    """
    main_part = next((target for kind, target in related_parts(package, "").values() if kind == "officeDocument"), None)
    if main_part is None:
        raise broken_workbook("it names no main part")
    if (kind := _OTHER_DOCUMENT_KINDS.get(main_part.partition("/")[0])) is not None:
        raise not_a_list(kind)
    if not main_part.endswith(".xml"):
        raise old_format("spreadsheet")  # .xlsb, which only Excel itself reads well
    book = Book()
    workbook_index = _read_workbook_index(package, main_part)
    related = related_parts(package, main_part)
    for kind, target in related.values():
        if kind == "sharedStrings" and target in package:
            book.shared_strings = read_shared_strings(package, target)
        elif kind == "styles" and target in package:
            book.styles = read_styles(package, target)
    book.since_1904 = workbook_index.since_1904
    book.recalculates_on_load = workbook_index.recalculates_on_load
    return _read_sheets(package, book, workbook_index, related, with_hidden=with_hidden)


def _read_sheets(
    package: ZipPackage,
    book: Book,
    workbook_index: _WorkbookIndex,
    related: dict[str, tuple[str, str]],
    *,
    with_hidden: bool,
) -> OpenedFile:
    collector = RowCollector()
    sheets = []
    hidden = []
    for name, key, is_visible in workbook_index.sheets:
        kind, target = related.get(key, ("", ""))
        if kind != "worksheet":  # The other kinds of sheet hold charts.
            continue
        if is_visible or with_hidden:
            sheets.append(SheetParser(book, collector).read(package, target, name))
        elif _has_content(package, target):
            hidden.append(name)
    return OpenedFile(sheets, hidden)


class _ContentFound(Exception):
    """Stops the parsing of a part at its first value."""


def _has_content(package: ZipPackage, part: str) -> bool:
    """Return whether a sheet may have content.

    Parsing stops at the first value, so a large sheet cannot cause the file to be rejected.
    """
    names = LocalNames()

    def start(name: str, _attributes: Attributes) -> None:
        if names[name] in ("v", "is", "f"):
            raise _ContentFound

    try:
        package.parse(part, start)
    except (_ContentFound, FileUnreadable):
        return True
    return False


@dataclass(slots=True)
class _WorkbookIndex:
    """The list of sheets and the settings from the main part of a workbook."""

    sheets: list[tuple[str, str, bool]] = field(default_factory=list)
    """The name, relationship ID and visibility of each sheet."""
    recalculates_on_load: bool = False
    since_1904: bool = False


def _read_workbook_index(package: ZipPackage, main_part: str) -> _WorkbookIndex:
    names = LocalNames()
    workbook_index = _WorkbookIndex()

    def start(name: str, attributes: Attributes) -> None:
        if names[name] == "sheet":
            is_visible = attributes.get("state", "visible") == "visible"
            workbook_index.sheets.append(
                (attributes.get("name", ""), local_attribute(attributes, "id") or "", is_visible)
            )
        elif names[name] == "calcPr":
            workbook_index.recalculates_on_load = attributes.get("fullCalcOnLoad") in XML_TRUE_VALUES
        elif names[name] == "workbookPr":
            workbook_index.since_1904 = attributes.get("date1904") in XML_TRUE_VALUES

    package.parse(main_part, start)
    return workbook_index


def related_parts(package: ZipPackage, part: str, *, optional: bool = False) -> dict[str, tuple[str, str]]:
    """Return the type and name of each part that `part` refers to, by relationship ID.

    The type is the last segment of the relationship's type URI.
    """
    folder, file = posixpath.split(part)
    names = LocalNames()
    parts = dict[str, tuple[str, str]]()

    def start(name: str, attributes: Attributes) -> None:
        if names[name] == "Relationship" and attributes.get("TargetMode") != "External":
            target = attributes.get("Target", "")
            path = target.lstrip("/") if target.startswith("/") else posixpath.normpath(posixpath.join(folder, target))
            parts[attributes.get("Id", "")] = attributes.get("Type", "").rpartition("/")[2], path

    relationships = posixpath.join(folder, "_rels", f"{file}.rels")
    if relationships in package or not optional:
        package.parse(relationships, start)
    return parts
