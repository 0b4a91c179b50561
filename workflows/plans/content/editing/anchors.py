"""Finds the table, figure or cell to which a comment refers. An anchor follows it when rows or blocks move."""

from __future__ import annotations

from typing import NamedTuple

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.richtext.blocks import Block
from saanphaen.workflows.core.richtext.grid import cell_key, grid
from saanphaen.workflows.plans.content.diff.blocks import TableAxis, TableIndex
from saanphaen.workflows.plans.content.objects.kinds import Body, Section


class AnchorRefused(DomainError):
    """Expected a table, figure or cell of the chapter, but it was not found."""

    code = "anchor_refused"
    user_message = N_("The chapter has no such table, figure or cell. Check the row and column, or clear them.")


class AnchorTarget(NamedTuple):
    """A table or figure, and the row and column of a cell in it."""

    block: Block
    row: TableAxis | None = None
    column: TableAxis | None = None


def figures_in(body: Body) -> dict[str, Block]:
    """Return the tables and figures of a chapter by id."""
    blocks = body.blocks if isinstance(body, Section) else ()
    return {block.id: block for block in blocks if block.table or block.image or block.live}


def find_anchor(body: Body, anchor: str) -> AnchorTarget | None:
    """Return the target of a block ID or cell key, or None if it is not in the chapter."""
    block_id, _slash, cell = anchor.partition("/")
    block = figures_in(body).get(block_id)
    if block is None or not cell:
        return AnchorTarget(block) if block else None
    index = TableIndex(block.table)
    row_id, _slash, column_id = cell.partition("/")
    row = next(
        (index.rows[position] for position, candidate in enumerate(index.table.rows) if candidate.id == row_id), None
    )
    column = next(
        (
            index.columns[position]
            for position, candidate in enumerate(index.table.columns)
            if candidate.id == column_id
        ),
        None,
    )
    return AnchorTarget(block, row, column) if row and column else None


def cell_anchor(body: Body, block_id: str, row: int, column: int) -> str:
    """Return the key of the cell that covers a row and column, which count from 1.

    Raises:
        AnchorRefused: The chapter has no such cell.
    """
    table = figures_in(body).get(block_id, Block()).table
    if table is None or not (0 < row <= len(table.rows) and 0 < column <= len(table.columns)):
        raise AnchorRefused(field="row")
    placement = grid(table)[row - 1][column - 1]
    return cell_key(block_id, placement.row_id, placement.cell.column)
