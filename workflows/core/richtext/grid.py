"""Finds the positions of table cells, and builds tables."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from saanphaen.workflows.core.richtext.blocks import Block, Cell, Column, Row, Run, Table


class PlacedCell(NamedTuple):
    """A cell with the indexes of its first row and column."""

    row: int
    column: int
    row_id: str
    cell: Cell


def iter_placed_cells(table: Table) -> Iterator[PlacedCell]:
    """Yield each cell once, in reading order."""
    columns = {column.id: index for index, column in enumerate(table.columns)}
    for index, row in enumerate(table.rows):
        for cell in row.cells:
            yield PlacedCell(index, columns[cell.column], row.id, cell)


def grid(table: Table) -> list[list[PlacedCell]]:
    """Return the cell that covers each position, by row and column. A merged cell appears at all its positions."""
    covering = {
        (placed_cell.row + down, placed_cell.column + across): placed_cell
        for placed_cell in iter_placed_cells(table)
        for down in range(placed_cell.cell.rowspan)
        for across in range(placed_cell.cell.colspan)
    }
    return [[covering[row, column] for column in range(len(table.columns))] for row in range(len(table.rows))]


def cell_key(block_id: str, row_id: str, column_id: str) -> str:
    """Return the address of a cell in its chapter."""
    return f"{block_id}/{row_id}/{column_id}"


def build_cell(content: str | Sequence[Block] = "", *, rowspan: int = 1, colspan: int = 1) -> Cell:
    """Return a cell for `build_table`. Each line of a text becomes a paragraph."""
    if isinstance(content, str):
        content = [Block(runs=(Run(text=line),)) for line in content.split("\n") if line]
    return Cell(column="", blocks=tuple(content), rowspan=rowspan, colspan=colspan)


def build_table(rows: Sequence[Sequence[Cell | str]], *, header_rows: int = 0, widths: Sequence[int] = ()) -> Table:
    """Build a table as HTML does: each cell takes the next free column. The ids are r1, r2, … and c1, c2, …."""
    cells: dict[tuple[int, int], Cell] = {}
    # For each column, the first row that no cell covers yet.
    free_from: dict[int, int] = {}
    for row, row_contents in enumerate(rows):
        column = 0
        for content in row_contents:
            while free_from.get(column, 0) > row:
                column += 1
            cell = cells[row, column] = build_cell(content) if isinstance(content, str) else content
            for covered in range(column, column + cell.colspan):
                free_from[covered] = max(free_from.get(covered, 0), row + cell.rowspan)
            column += cell.colspan
    count = max(free_from, default=0) + 1
    columns = [Column(id=f"c{index + 1}", width=widths[index] if index < len(widths) else 0) for index in range(count)]
    return fit_table([f"r{index + 1}" for index in range(len(rows) or 1)], columns, cells, header_rows)


def fit_table(
    row_ids: Sequence[str], columns: Sequence[Column], cells: Mapping[tuple[int, int], Cell], header_rows: int
) -> Table:
    """Build a consistent table with all the cells at their (row, column) indexes.

    Gaps get empty cells. A span is cut where it would leave the table or cover another cell.
    """
    covered: set[tuple[int, int]] = set()

    def is_free(row: int, column: int) -> bool:
        inside = row < len(row_ids) and column < len(columns)
        return inside and (row, column) not in cells and (row, column) not in covered

    def fit(row: int, column: int) -> Cell:
        cell = cells.get((row, column)) or Cell(column=columns[column].id)
        height = width = 1
        while width < cell.colspan and is_free(row, column + width):
            width += 1
        while height < cell.rowspan and all(is_free(row + height, column + across) for across in range(width)):
            height += 1
        if height * width > 1:
            covered.update((row + down, column + across) for down in range(height) for across in range(width))
        if (cell.column, cell.rowspan, cell.colspan) == (columns[column].id, height, width):
            return cell
        return replace(cell, column=columns[column].id, rowspan=height, colspan=width)

    rows = tuple(
        Row(id=row_id, cells=tuple(fit(row, column) for column in range(len(columns)) if (row, column) not in covered))
        for row, row_id in enumerate(row_ids)
    )
    return Table(columns=tuple(columns), rows=rows, header_rows=min(header_rows, len(rows)))
