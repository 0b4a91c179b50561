"""Converts the cells of an imported Word table into a rich-text table, combining merged cells.

The result is a `Passage`, which holds the table both as plain text and, in `form`, as a block for a plan's chapter.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import accumulate
from typing import Final

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, Cell, Column, Run, Table
from saanphaen.workflows.core.richtext.grid import build_cell, fit_table
from saanphaen.workflows.core.richtext.numbering import list_labels
from saanphaen.workflows.imports.readers.errors import SizeLimit, too_large
from saanphaen.workflows.imports.readers.formats.docx.passages import (
    EMPTY_PASSAGE,
    MAX_DOCUMENT_CELLS,
    Passage,
    PassageKind,
)
from saanphaen.workflows.imports.readers.sheets import MAX_COLUMNS

NARROWEST_COLUMN: Final = 170
"""In twentieths of a point (3 mm). Word adds a narrower column wherever the borders of two rows do not line up."""
_MAX_HEADER_ROWS: Final = 4
_TWIPS_PER_PIXEL: Final = 15
_BETWEEN_NUMBERS: Final = re.compile(r"(?<=\d)\n(?=\d)")


@dataclass(frozen=True, slots=True, kw_only=True)
class WordCell:
    """A table cell as Word stores it, before merged cells are combined."""

    text: str
    blocks: Sequence[Block]
    span: int
    continues_above: bool  # The cell is merged with the one above it.
    continues_left: bool


@dataclass(slots=True)
class _Area:
    """The rectangle that one cell or one merged cell covers."""

    row: int
    column: int
    # The first column after the area.
    end: int
    text: str
    blocks: list[Block]
    height: int = 1


class TableGridBuilder:
    """Builds a table from Word's cells, one row at a time."""

    def __init__(self, widths: Sequence[int]) -> None:
        self.width = 0
        self._widths = widths
        self._rows: list[list[str]] = []
        self._areas: list[_Area] = []
        self._above: dict[int, _Area] = {}
        self._filled_rows: list[int] = []  # the indexes of the rows with text
        self._repeated_header_count = 0  # rows from the top that are repeated on each page
        self._merged_header_count = 1  # rows from the top that merged cells hold together

    def add(self, cells: Sequence[WordCell], *, leading_columns: int, is_header: bool) -> None:
        """Add a row that begins with `leading_columns` empty columns."""
        if leading_columns + sum(cell.span for cell in cells) > MAX_COLUMNS:
            raise too_large(SizeLimit.COLUMNS)
        row = [""] * leading_columns
        index = len(self._rows)
        areas = dict[int, _Area]()
        left = None
        for cell in cells:
            column = len(row)
            text = cell.text
            above = self._above.get(column) if cell.continues_above else None
            area = left if cell.continues_left else above
            if area is None:
                self._areas.append(area := _Area(index, column, column, text, list(cell.blocks)))
            elif text and text == area.text:
                text = ""
            else:
                area.blocks += cell.blocks
            area.height = index - area.row + 1
            area.end = max(area.end, column + cell.span)
            areas[column] = left = area
            row += [text, *[""] * (cell.span - 1)]
        self.width = max(self.width, len(row))
        self._above = areas
        self._rows.append(row)
        if any(row):
            if is_header and self._repeated_header_count == len(self._filled_rows):
                self._repeated_header_count += 1
            if self._merged_header_count == len(self._filled_rows) and any(cell.continues_above for cell in cells):
                self._merged_header_count += 1
            self._filled_rows.append(index)

    def passage(self, *, is_exact: bool) -> Passage:
        """Return the table. With `is_exact`, its columns are not tidied and its header rows are not guessed."""
        if self.width * len(self._rows) > MAX_DOCUMENT_CELLS:
            raise too_large(SizeLimit.CELLS, MAX_DOCUMENT_CELLS)
        if not any(is_exact or area.blocks for area in self._areas):
            return EMPTY_PASSAGE
        rows = [[*self._rows[index], *[""] * (self.width - len(self._rows[index]))] for index in self._filled_rows]
        guessed = self._merged_header_count if self._merged_header_count <= _MAX_HEADER_ROWS else 1
        headers = (
            self._repeated_header_count
            if 0 < self._repeated_header_count < len(rows)
            else max(0, min(guessed, len(rows) - 1))
        )
        top = (block for area in self._areas if not area.row for block in area.blocks)
        has_header = self._repeated_header_count or (
            not is_exact and all(block.kind is BlockKind.PARAGRAPH for block in top)
        )
        table = self._table(self._filled_rows[headers - 1] + 1 if headers and has_header else 0, is_exact=is_exact)
        form = Block(kind=BlockKind.TABLE, table=table)
        return Passage(
            shape=PassageKind.TABLE, cells=rows, lines=list(map(row_as_text, rows)), header_rows=headers, form=form
        )

    def _table(self, header_rows: int, *, is_exact: bool) -> Table:
        """Build the table. Unless `is_exact`, drop very narrow columns and those in which no cell begins."""
        narrow_columns = {index for index, width in enumerate(self._widths) if 0 < width < NARROWEST_COLUMN}
        starts = {
            next((index for index in range(area.column, area.end) if index not in narrow_columns), area.column)
            for area in self._areas
        }
        new_index = [0, *accumulate(int(is_exact or index in starts) for index in range(self.width))]
        widths = [0] * new_index[-1]
        for index, width in enumerate(self._widths[: self.width]):
            widths[max(0, new_index[index + 1] - 1)] += width
        columns = [
            Column(id=f"c{index}", width=min(twips // _TWIPS_PER_PIXEL, 9999)) for index, twips in enumerate(widths, 1)
        ]
        cells = {
            (area.row, new_index[area.column]): build_cell(
                area.blocks, rowspan=area.height, colspan=new_index[area.end] - new_index[area.column]
            )
            for area in self._areas
        }
        return fit_table([f"r{index + 1}" for index in range(len(self._rows))], columns, cells, header_rows)


def flatten_cell_text(cell: str) -> str:
    """Return the text of a cell on one line, in which two numbers do not look like one."""
    return _BETWEEN_NUMBERS.sub("; ", cell).replace("\n", " ")


def row_as_text(row: Sequence[str]) -> str:
    """Return a row as a line of text."""
    return " | ".join(flatten_cell_text(text).replace(" |", "|").replace("| ", "|") or "-" for text in row)


def as_paragraphs(block: Block) -> Iterator[Block]:
    """Yield a paragraph for each row of a table that a chapter cannot hold, followed by the row's images."""
    if block.caption:
        yield Block(runs=(Run(text=block.caption),))
    for row in block.table.rows if block.table else ():
        if any(inner.runs for cell in row.cells for inner in cell.blocks):
            yield Block(runs=tuple(run for cell in row.cells for run in (Run(text=" | "), *_cell_text_runs(cell)))[1:])
        yield from (inner for cell in row.cells for inner in cell.blocks if inner.image)


def _cell_text_runs(cell: Cell) -> list[Run]:
    runs: list[Run] = []
    for block, label in zip(cell.blocks, list_labels(cell.blocks), strict=True):
        if not block.runs:
            continue
        runs.append(Run(text="; "))
        if label:
            runs.append(Run(text=f"{label} "))
        runs += block.runs
    return runs[1:] or [Run(text="-")]
