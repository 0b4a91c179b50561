"""Checks the rules of a chapter's rich text blocks that the types of their fields cannot express.

A live block is a table or chart that a query fills with current data.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from saanphaen.workflows.core.richtext.blocks import (
    CELL_KINDS,
    MAX_CELLS,
    MAX_COLUMNS,
    MAX_ROWS,
    TEXT_KINDS,
    Block,
    BlockKind,
    Row,
    Table,
)
from saanphaen.workflows.core.richtext.walk import once_per_row

MAX_CHAPTER_CELLS: Final = 50_000
MAX_LINK_LENGTH: Final = 4_000
MAX_PATTERN_LENGTH: Final = 100
_LINK: Final = re.compile(r"(?ai:https?://|mailto:)[^\s/\\?#]\S*")
_ID: Final = re.compile(r"[A-Za-z0-9_-]{1,64}")
_SHA256: Final = re.compile(r"[0-9a-f]{64}")


class InvalidBlocks(ValueError):
    """Blocks break a rule. The message says what was expected."""


class TooManyCells(InvalidBlocks):
    """The tables of a chapter exceed a limit."""


def is_safe_link(url: str) -> bool:
    """Return whether a chapter may link to a URL."""
    return len(url) <= MAX_LINK_LENGTH and url.isprintable() and _LINK.fullmatch(url) is not None


def validate(blocks: Sequence[Block]) -> None:
    """Raise InvalidBlocks unless the blocks form a chapter that every output can draw."""
    _expect(len({block.id for block in blocks} - {""}) == len(blocks), "each id once")
    tables = [block.table for block in blocks if block.table]
    sizes = [(len(table.rows), len(table.columns)) for table in tables]
    if any(rows > MAX_ROWS or columns > MAX_COLUMNS or rows * columns > MAX_CELLS for rows, columns in sizes):
        raise TooManyCells(f"at most {MAX_ROWS} rows, {MAX_COLUMNS} columns and {MAX_CELLS} cells in a table")
    if sum(rows * columns for rows, columns in sizes) > MAX_CHAPTER_CELLS:
        raise TooManyCells(f"at most {MAX_CHAPTER_CELLS} table cells")
    for block in blocks:
        _validate_block(block)
    for table in tables:
        _validate_table(table)


def _validate_block(block: Block) -> None:
    kind = block.kind
    _expect((block.image is not None) == (kind is BlockKind.IMAGE), "an image in each image block and no other")
    _expect((block.live is not None) == (kind is BlockKind.LIVE), "a query in each live block and no other")
    if not block.live:
        _expect((block.table is not None) == (kind is BlockKind.TABLE), "a table in each table block and no other")
        _expect(not block.chart, "charts only in live blocks")
    if block.caption or block.source:
        _expect(block.table or block.image or block.live, "captions and sources only on tables and figures")
    _expect(not block.image or _SHA256.fullmatch(block.image.sha256), "the SHA-256 of an image")
    _expect(len(block.pattern) <= MAX_PATTERN_LENGTH, f"a list pattern of at most {MAX_PATTERN_LENGTH} characters")
    _expect(not block.runs or kind in TEXT_KINDS, "text only in paragraphs, headings and list items")
    for run in block.runs:
        _expect(not run.link or is_safe_link(run.link), "an http, https or mailto link")
        _expect(not (run.footnote and run.text), "each footnote in a run of its own")


def _validate_table(table: Table) -> None:
    columns = [column.id for column in table.columns]
    for ids in (columns, [row.id for row in table.rows]):
        _expect(ids and len(set(ids)) == len(ids) and all(map(_ID.fullmatch, ids)), "unique row and column ids")
    _expect(table.header_rows <= len(table.rows), "no more header rows than rows")
    _expect(_is_grid(table.rows, columns), "exactly one cell at each position of a table")
    for row in table.rows:
        _validate_cells(row)


def _is_grid(rows: Sequence[Row], columns: Sequence[str]) -> bool:
    """Return whether exactly one cell covers each position of a table."""
    free_from = [0] * len(columns)  # the first row of each column that no cell covers yet
    for index, row in enumerate(rows):
        if _unmerged_columns(row) == columns and max(free_from) == index:
            free_from = [index + 1] * len(columns)
            continue
        cells = iter(row.cells)
        for column_index, column in enumerate(columns):
            if free_from[column_index] > index:
                continue
            cell = next(cells, None)
            if (
                cell is None
                or cell.column != column
                or free_from[column_index : column_index + cell.colspan] != [index] * cell.colspan
            ):
                return False
            free_from[column_index : column_index + cell.colspan] = [index + cell.rowspan] * cell.colspan
        if next(cells, None):
            return False
    return set(free_from) == {len(rows)}


@once_per_row
def _unmerged_columns(row: Row) -> list[str | None]:
    return [cell.column if cell.rowspan == cell.colspan == 1 else None for cell in row.cells]


@once_per_row
def _validate_cells(row: Row) -> None:
    for cell in row.cells:
        for block in cell.blocks:
            _expect(block.kind in CELL_KINDS, "only paragraphs, lists and images in a cell")
            _validate_block(block)


def _expect(condition: object, expected: str) -> None:
    if not condition:
        raise InvalidBlocks(expected)
