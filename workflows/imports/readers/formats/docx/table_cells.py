"""Reads a Word document as paragraphs and tables of formatted text, with each cell in its column."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import accumulate

from workflows.imports.readers.errors import too_large
from workflows.imports.readers.formats.docx.elements import NONE, Element, cells_of
from workflows.imports.readers.formats.docx.grid import NARROWEST_COLUMN
from workflows.imports.readers.formats.docx.numbering import Numbering
from workflows.imports.readers.formats.docx.runs import GONE, Gathered, Runs, font_of
from workflows.imports.readers.formats.docx.styles import Styles
from workflows.imports.readers.formats.formatting import PLAIN, Run
from workflows.imports.readers.sheets import MOST_COLUMNS


@dataclass(frozen=True, slots=True)
class TableCell:
    """A cell that covers the columns from `first` up to, but not including, `end`."""

    runs: Sequence[Run]
    first: int = 0
    end: int = 1
    continues_above: bool = False

    @property
    def text(self) -> str:
        """The text without its formatting."""
        return "".join(text for text, _font in self.runs).strip()


WordTable = list[list[TableCell]]


class Blocks:
    """Reads one document from its start, because automatic numbers depend on the paragraphs before them."""

    def __init__(self, styles: Styles, numbering: Numbering) -> None:
        self._styles, self._numbering, self._runs = styles, numbering, Runs(styles, {}, {})

    def read(self, element: Element) -> Iterator[TableCell | WordTable]:
        """Yield the tables, and each non-empty paragraph as a single cell. Tracked changes count as accepted."""
        for block in element.within(("p", "tbl", "sdt", *GONE)):
            if block.name == "p":
                yield from self._paragraph(block)
            elif block.name == "tbl":
                yield from self._table(block)
            elif block.name == "sdt" and not block["sdtPr"]["showingPlcHdr"].is_on:
                yield from self.read(block["sdtContent"])

    def _paragraph(self, paragraph: Element) -> Iterator[TableCell | WordTable]:
        properties, gathered = paragraph["pPr"], Gathered()
        style = properties["pStyle"].said() or self._styles.usual
        self._runs.gather(paragraph, self._styles.usual_run | self._styles[style].run, gathered)
        runs = [(text, font_of(settings)) for text, settings in gathered.runs]
        is_deleted = any(properties["rPr"][name] for name in GONE)
        if not is_deleted and (item := self._numbering.next_item(properties["numPr"], style)) and item.label:
            runs.insert(0, (f"{item.label} ", runs[0][1] if runs else PLAIN))
        if (cell := TableCell(runs)).text:
            yield cell
        for drawing, _is_first in gathered.drawings:
            for box in drawing.within(("txbxContent",)):
                yield from self.read(box)

    def _table(self, table: Element) -> Iterator[TableCell | WordTable]:
        rows = [row for row in table.within(("tr",)) if not row["trPr"]["del"]]
        if len(rows) == 1 and len(frame := list(rows[0].within(("tc",)))) == 1:
            yield from self.read(frame[0])
        elif filled := [cells for cells in map(self._row, rows) if any(cell.text for cell in cells)]:
            yield _aligned(filled, [one.number("w") for one in table["tblGrid"].parts if one.name == "gridCol"])

    def _row(self, row: Element) -> list[TableCell]:
        cells: list[TableCell] = []
        end = row["trPr"]["gridBefore"].number() or 0
        for cell in cells_of(row):
            properties = cell["tcPr"]
            first, end = end, end + (properties["gridSpan"].number() or 1)
            if end > MOST_COLUMNS:
                raise too_large()
            runs = list(self._lines(NONE if properties["cellDel"] else cell))[1:]
            if cells and _continues(properties["hMerge"]):
                cells[-1] = replace(cells[-1], end=end)
            else:
                cells.append(TableCell(runs, first, end, _continues(properties["vMerge"])))
        return cells

    def _lines(self, cell: Element) -> Iterator[Run]:
        """Yield each paragraph, and each cell of a nested table, after a line break."""
        for block in self.read(cell):
            for line in [block] if isinstance(block, TableCell) else (one for row in block for one in row):
                yield "\n", PLAIN
                yield from line.runs


def _continues(merge: Element) -> bool:
    return bool(merge) and merge.said() != "restart"


def _aligned(rows: WordTable, widths: Sequence[int | None]) -> WordTable:
    """Renumber the columns as a person counts them: without slivers, and without those in which no cell begins."""
    cells = [cell for row in rows for cell in row]
    slivers = {column for column, width in enumerate(widths) if width and width < NARROWEST_COLUMN}
    starts = {next((one for one in range(cell.first, cell.end) if one not in slivers), cell.first) for cell in cells}
    number = [0, *accumulate(int(column in starts) for column in range(MOST_COLUMNS))]
    return [[replace(cell, first=number[cell.first], end=number[cell.end]) for cell in row] for row in rows]
