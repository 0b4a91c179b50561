"""Reads each table of a Word document as a sheet, with the titles above it and the totals and notes below it.

The document is first read as paragraphs and tables of formatted text, with each cell in its column.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import accumulate, takewhile
from typing import Final

from saanphaen.workflows.imports.readers.errors import SizeLimit, not_a_list, too_large
from saanphaen.workflows.imports.readers.formats.collector import RowCollector
from saanphaen.workflows.imports.readers.formats.docx.body import open_body
from saanphaen.workflows.imports.readers.formats.docx.elements import MISSING_ELEMENT, XmlElement, cells_of
from saanphaen.workflows.imports.readers.formats.docx.grid import NARROWEST_COLUMN
from saanphaen.workflows.imports.readers.formats.docx.numbering import Numbering
from saanphaen.workflows.imports.readers.formats.docx.runs import DELETION_TAGS, ParagraphContent, RunReader, font_of
from saanphaen.workflows.imports.readers.formats.docx.styles import Styles
from saanphaen.workflows.imports.readers.formats.formatting import PLAIN, FontRun, Formatting
from saanphaen.workflows.imports.readers.formats.zip_archives import ZipPackage
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL, is_note
from saanphaen.workflows.imports.readers.sheets import MAX_COLUMNS, CellRange, OpenedFile, Sheet, SheetRow, Value

_MAX_TITLES: Final = 8
_RECENT_ROWS: Final = 10
_MAX_TITLE_LENGTH: Final = 250
"""A longer paragraph is prose, which ends the titles above a table."""
_PAGE_NUMBER: Final = re.compile(r"[-–— ]*\d{1,4}[-–— ]*")
_RUNNING_NUMBER: Final = re.compile(r"\(?\d{1,3}(?:\.\d{1,2})*[.)]?")
_AMOUNT: Final = re.compile(r"(?!\d{4}$)\d[\d,.-]*(?:บาท)?")  # but not a year


@dataclass(frozen=True, slots=True)
class TableCell:
    """A cell that covers the columns from `first` up to, but not including, `end`."""

    runs: Sequence[FontRun]
    first: int = 0
    end: int = 1
    continues_above: bool = False

    @property
    def text(self) -> str:
        """The text without its formatting."""
        return "".join(text for text, _font in self.runs).strip()


WordTable = list[list[TableCell]]


class BlockReader:
    """Reads one document from its start, because automatic numbers depend on the paragraphs before them."""

    def __init__(self, styles: Styles, numbering: Numbering) -> None:
        self._styles = styles
        self._numbering = numbering
        self._runs = RunReader(styles, {}, {})

    def read(self, element: XmlElement) -> Iterator[TableCell | WordTable]:
        """Yield the tables, and each non-empty paragraph as a single cell. Tracked changes count as accepted."""
        for block in element.find_descendants(("p", "tbl", "sdt", *DELETION_TAGS)):
            if block.name == "p":
                yield from self._paragraph(block)
            elif block.name == "tbl":
                yield from self._table(block)
            elif block.name == "sdt" and not block["sdtPr"]["showingPlcHdr"].is_on:
                yield from self.read(block["sdtContent"])

    def _paragraph(self, paragraph: XmlElement) -> Iterator[TableCell | WordTable]:
        properties = paragraph["pPr"]
        gathered = ParagraphContent()
        style = properties["pStyle"].attribute() or self._styles.default_id
        self._runs.collect_content(paragraph, self._styles.default_run | self._styles[style].run, gathered)
        runs = [(text, font_of(settings)) for text, settings in gathered.runs]
        is_deleted = any(properties["rPr"][name] for name in DELETION_TAGS)
        if not is_deleted and (item := self._numbering.next_item(properties["numPr"], style)) and item.label:
            runs.insert(0, (f"{item.label} ", runs[0][1] if runs else PLAIN))
        if (cell := TableCell(runs)).text:
            yield cell
        for drawing, _is_first in gathered.drawings:
            for box in drawing.find_descendants(("txbxContent",)):
                yield from self.read(box)

    def _table(self, table: XmlElement) -> Iterator[TableCell | WordTable]:
        rows = [row for row in table.find_descendants(("tr",)) if not row["trPr"]["del"]]
        # A table with a single cell is only a frame around some text.
        if len(rows) == 1 and len(frame := list(rows[0].find_descendants(("tc",)))) == 1:
            yield from self.read(frame[0])
        elif filled := [cells for cells in map(self._row, rows) if any(cell.text for cell in cells)]:
            yield _renumber_columns(
                filled, [column.number("w") for column in table["tblGrid"].parts if column.name == "gridCol"]
            )

    def _row(self, row: XmlElement) -> list[TableCell]:
        cells: list[TableCell] = []
        end = row["trPr"]["gridBefore"].number() or 0
        for cell in cells_of(row):
            properties = cell["tcPr"]
            first = end
            end = end + (properties["gridSpan"].number() or 1)
            if end > MAX_COLUMNS:
                raise too_large(SizeLimit.COLUMNS)
            runs = list(self._lines(MISSING_ELEMENT if properties["cellDel"] else cell))[1:]
            if cells and _continues_merged_cell(properties["hMerge"]):
                cells[-1] = replace(cells[-1], end=end)
            else:
                cells.append(TableCell(runs, first, end, _continues_merged_cell(properties["vMerge"])))
        return cells

    def _lines(self, cell: XmlElement) -> Iterator[FontRun]:
        """Yield each paragraph, and each cell of a nested table, after a line break."""
        for block in self.read(cell):
            for line in (
                [block] if isinstance(block, TableCell) else (nested_cell for row in block for nested_cell in row)
            ):
                yield "\n", PLAIN
                yield from line.runs


def _continues_merged_cell(merge: XmlElement) -> bool:
    return bool(merge) and merge.attribute() != "restart"


def _renumber_columns(rows: WordTable, widths: Sequence[int | None]) -> WordTable:
    """Renumber the columns as a reader sees them, without very narrow ones and those in which no cell begins."""
    cells = [cell for row in rows for cell in row]
    narrow_columns = {column for column, width in enumerate(widths) if width and width < NARROWEST_COLUMN}
    starts = {
        next((column for column in range(cell.first, cell.end) if column not in narrow_columns), cell.first)
        for cell in cells
    }
    new_index = [0, *accumulate(int(column in starts) for column in range(MAX_COLUMNS))]
    return [[replace(cell, first=new_index[cell.first], end=new_index[cell.end]) for cell in row] for row in rows]


def read_docx_tables(package: ZipPackage, main: str) -> OpenedFile:
    """Return the tables of a document. A table that continues the one before it is on the same sheet.

    Raises:
        FileUnreadable: The document has no table, or is damaged or too large.
    """
    body, styles, numbering = open_body(package, main)
    tables = _group_into_sheets(BlockReader(styles, numbering).read(body))
    collector = RowCollector()
    if not tables:
        raise not_a_list("document")
    return OpenedFile([_build_sheet(f"Table {number}", rows, collector) for number, rows in enumerate(tables, 1)])


def _group_into_sheets(blocks: Iterable[TableCell | WordTable]) -> list[WordTable]:
    """Return the rows of each sheet, which are a table and its continuations with their titles and notes."""
    sheets: list[WordTable] = []
    pending_paragraphs: WordTable = []
    previous: WordTable = []  # the rows of the latest sheet, without its paragraphs
    for block in blocks:
        if isinstance(block, TableCell):
            if not _PAGE_NUMBER.fullmatch(block.text):
                pending_paragraphs.append([block])
            continue
        if sheets:
            notes = list(takewhile(_is_footer, pending_paragraphs))
            sheets[-1] += notes
            pending_paragraphs = pending_paragraphs[len(notes) :]
        titles = list(
            takewhile(lambda row: len(row[0].text) <= _MAX_TITLE_LENGTH, reversed(pending_paragraphs[-_MAX_TITLES:]))
        )
        if not (
            sheets and len(titles) == len(pending_paragraphs) and _continues(previous, block, has_titles=bool(titles))
        ):
            sheets.append([])
            previous = []
        sheets[-1] += [*reversed(titles), *block]
        previous += block
        pending_paragraphs = []
    if sheets:
        sheets[-1] += takewhile(_is_footer, pending_paragraphs)
    return sheets


def _is_footer(row: Sequence[TableCell]) -> bool:
    """Return whether a paragraph below a table is a note, a total or an amount spelled out in words."""
    text = row[0].text
    return is_note([text]) or TOTAL.match(text) is not None or text.endswith(("บาทถ้วน)", "สตางค์)"))


def _continues(previous: WordTable, table: WordTable, *, has_titles: bool) -> bool:
    """Return whether a table repeats the previous one's header, or has its columns and no header."""
    header, first = (
        _texts(next((row for row in rows if len(row) > 1), rows[0])) for rows in (previous[:_MAX_TITLES], table)
    )
    recent = [_texts(row) for row in previous[-_RECENT_ROWS:]]
    amounts = {column for row in recent for column in _amount_columns(row)}
    is_numbered = bool(_RUNNING_NUMBER.fullmatch(first.get(0, "")))
    if previous[0][-1].end != table[0][-1].end:
        # A page can have more or fewer columns at its right edge.
        return not has_titles and is_numbered and bool(amounts) and _amount_columns(first) == amounts
    if _texts(previous[0]) == _texts(table[0]) or (len(table[0]) > 1 and (_repeats(first, header) or is_numbered)):
        return True
    if has_titles:
        return False
    if _repeats(first, header) or is_numbered or len(first) == 1 or _amount_columns(first):
        return True
    # The rest of a row from the previous page has empty cells, and no words below the amounts.
    return not all(first.values()) and not any(first.get(column, "")[:1].isalpha() for column in amounts)


def _repeats(row: Mapping[int, str], header: Mapping[int, str]) -> bool:
    """Return whether a row repeats a header. A further page may leave some headings blank."""
    filled = {column: text for column, text in row.items() if text}
    return row == header or (len(filled) > 1 and filled.items() <= header.items())


def _texts(row: Sequence[TableCell]) -> dict[int, str]:
    return {cell.first: "".join(cell.text.split()) for cell in row}


def _amount_columns(row: Mapping[int, str]) -> set[int]:
    return {column for column, text in row.items() if column and _AMOUNT.fullmatch(text)}


def _build_sheet(name: str, table: WordTable, collector: RowCollector) -> Sheet:
    formatting = Formatting()
    rows: list[SheetRow] = []
    merged: dict[tuple[int, int], CellRange] = {}
    above: dict[int, CellRange] = {}
    for number, cells in enumerate(table, 1):
        values: list[Value] = [None] * cells[-1].end
        areas = {}
        for cell in cells:
            if cell.continues_above and cell.first in above:
                area = replace(above[cell.first], last_row=number)
            else:
                area = CellRange(number, cell.first, number, cell.end - 1)
                values[cell.first] = formatting.text(number, cell.first, cell.runs).strip() or None
            areas[cell.first] = area
            if (area.first_row, area.first_column) != (area.last_row, area.last_column):
                merged[area.first_row, area.first_column] = area
        above = areas
        collector.row(number, values, rows)
    return Sheet(name=name, rows=rows, merged=list(merged.values()), marks=formatting.marks)
