"""Visits everything in a chapter's blocks, for search, masking and checks."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from typing import Literal, NamedTuple, TypeVar, cast

from saanphaen.workflows.core.richtext.blocks import Block, Cell, Image, Row, Table

T = TypeVar("T")


class BlockText(NamedTuple):
    """One text of a block. In a table, `row` and `column` are the ids of its cell."""

    text: str
    role: Literal["text", "footnote", "link", "caption", "source", "alt"]
    row: str = ""
    column: str = ""


def all_blocks(blocks: Iterable[Block]) -> Iterator[Block]:
    """Yield the blocks in reading order, each table followed by the blocks in its cells."""
    for block in blocks:
        yield block
        for row in block.table.rows if block.table else ():
            for cell in row.cells:
                yield from cell.blocks


def images(blocks: Iterable[Block]) -> list[Image]:
    """Return all images, including those in cells."""
    return [block.image for block in all_blocks(blocks) if block.image]


def run_text(block: Block) -> str:
    """Return the text of a paragraph, heading or list item, without its footnotes."""
    return "".join([run.text for run in block.runs])


def cell_text(cell: Cell) -> str:
    """Return the paragraphs of a cell, one on each line."""
    return "\n".join(map(run_text, cell.blocks))


def texts(block: Block, row: str = "", column: str = "") -> Iterator[BlockText]:
    """Yield every text that a person wrote in a block. A paragraph is one text, however it is formatted."""
    if block.caption:
        yield BlockText(block.caption, "caption", row, column)
    if text := run_text(block):
        yield BlockText(text, "text", row, column)
    for run in block.runs:
        if run.footnote:
            yield BlockText(run.footnote, "footnote", row, column)
        if run.link:
            yield BlockText(run.link, "link", row, column)
    if block.image and block.image.alt:
        yield BlockText(block.image.alt, "alt", row, column)
    for table_row in block.table.rows if block.table else ():
        for cell in table_row.cells:
            yield from (
                block_text for cell_block in cell.blocks for block_text in texts(cell_block, table_row.id, cell.column)
            )
    if block.source:
        yield BlockText(block.source, "source", row, column)


def full_text(block: Block) -> str:
    """Return all texts of a block, one on each line."""
    return "\n".join(block_text.text for block_text in texts(block))


def has_content(block: Block) -> bool:
    """Return whether a block shows text, an image or live data."""
    return bool(block.live or any(block_text.text.strip() for block_text in texts(block)) or images([block]))


def once_per_row(function: Callable[[Row], T]) -> Callable[[Row], T]:
    """Cache a function's result on the row, so that saving a long table only works on the rows that changed."""
    name = f"_{function.__module__}.{function.__name__}"

    def cached(row: Row) -> T:
        results = vars(row)
        if name not in results:
            results[name] = function(row)
        return cast("T", results[name])

    return cached


def map_cells(table: Table, change: Callable[[Cell], Cell]) -> Table:
    """Return a table with a function applied to each cell."""
    return replace(table, rows=tuple(replace(row, cells=tuple(map(change, row.cells))) for row in table.rows))


def map_blocks(block: Block, change: Callable[[Block], Block]) -> Block:
    """Apply a function to the blocks in a block's cells, and then to the block itself."""
    if block.table:
        table = map_cells(block.table, lambda cell: replace(cell, blocks=tuple(map(change, cell.blocks))))
        block = replace(block, table=table)
    return change(block)
