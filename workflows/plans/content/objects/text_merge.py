"""Merges two people's changes to a chapter: by block, and in a table by cell.

A block is a paragraph, table or figure. `yours` is the version being saved, `theirs` is the stored version, and `base`
is the version from which your edit began. A clash is a conflict between the two.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, fields, replace
from typing import Any, NamedTuple

from saanphaen.workflows.core.richtext.blocks import TEXT_KINDS, Block, Run
from saanphaen.workflows.core.richtext.grid import cell_key
from saanphaen.workflows.core.richtext.plain_text import describe_block
from saanphaen.workflows.core.richtext.table_merge import (
    Blocks,
    TableMerge,
    merged_by_row,
    pick_changed,
    table_layout,
    with_content,
)
from saanphaen.workflows.plans.content.objects.merging import Clash, by_id, merge, merged_order


@dataclass(frozen=True, slots=True)
class TableClash(Clash[Blocks]):
    """A conflict in the cell at a row and column, counted from 1. Without them it concerns several cells."""

    caption: str = ""
    row: int = 0
    column: int = 0


class MergedText(NamedTuple):
    """The result of a merge. `kept`, `to_show` and `base` differ only at the open conflicts."""

    kept: Blocks  # the blocks to store, with their version of each conflict
    to_show: Blocks  # the blocks for the editor, with your version of each conflict
    base: Blocks  # the editor's next base, which keeps the old base at each conflict so that it stays open
    base_if_not_refreshed: Blocks  # for an editor that keeps the text that it sent
    clashes: list[Clash[Any]]


class Candidates(NamedTuple):
    """A block with all changes that do not conflict, once with your and once with their version of the rest."""

    yours: Block
    theirs: Block
    cells: TableMerge | None = None  # set if each conflict lies within one cell


def merge_text(
    base: Sequence[Block], yours: Sequence[Block], theirs: Sequence[Block], chosen: Collection[str] = ()
) -> MergedText:
    """Apply your changes since `base` to their chapter. `chosen` holds the answers to earlier conflicts."""
    base_blocks = by_id(base)
    your_blocks = by_id(yours)
    their_blocks = by_id(theirs)
    merged = merge(base_blocks, your_blocks, their_blocks, chosen)
    contested = {clash.key: _merge_block(base_blocks.get(clash.key), clash, chosen) for clash in merged.clashes}
    order = merged_order([*base_blocks], [*your_blocks], [*their_blocks])

    def assemble(
        select_blocks: Callable[[MergedText], Blocks], uncontested: dict[str, Block], ids: Sequence[str]
    ) -> Blocks:
        parts = (
            select_blocks(contested[block_id]) if block_id in contested else _as_blocks(uncontested.get(block_id))
            for block_id in ids
        )
        return tuple(block for part in parts for block in part)

    return MergedText(
        kept=assemble(lambda text: text.kept, merged.kept, order),
        to_show=assemble(lambda text: text.to_show, merged.kept, order),
        base=assemble(lambda text: text.base, merged.kept, order),
        base_if_not_refreshed=assemble(
            lambda text: text.base_if_not_refreshed, your_blocks, [*dict.fromkeys((*your_blocks, *contested))]
        ),
        clashes=[clash for block_merge in contested.values() for clash in block_merge.clashes],
    )


def merge_candidates(base: Block, yours: Block, theirs: Block) -> Candidates:
    """Merge a block that both people changed. Tables and figures merge by field, and paragraphs do not merge."""
    if base.kind in TEXT_KINDS or not base.kind == yours.kind == theirs.kind:
        return Candidates(yours, theirs)
    your_block = _merge_by_field(base, yours, theirs)
    their_block = _merge_by_field(base, theirs, yours)
    if not (base.table and yours.table and theirs.table):
        return Candidates(your_block, their_block)
    if table := merged_by_row(base.table, yours.table, theirs.table):
        return Candidates(replace(your_block, table=table), replace(their_block, table=table))
    tables = TableMerge(base.table, yours.table, theirs.table)
    your_table = tables.table(tables.yours)
    their_table = tables.table(tables.theirs) if tables.cell_conflicts or tables.layout_conflicts else your_table
    if your_table is None or their_table is None:
        return Candidates(
            replace(your_block, table=your_table or yours.table),
            replace(their_block, table=their_table or theirs.table),
        )
    is_by_cell = (
        not tables.layout_conflicts
        and replace(your_block, table=None) == replace(their_block, table=None)
        and table_layout(your_table) == table_layout(their_table)
    )
    return Candidates(
        replace(your_block, table=your_table), replace(their_block, table=their_table), tables if is_by_cell else None
    )


def _merge_block(base: Block | None, clash: Clash[Any], chosen: Collection[str]) -> MergedText:
    yours = clash.yours
    theirs = clash.theirs
    if base and yours and theirs:
        versions = merge_candidates(base, yours, theirs)
        if versions.cells:
            return _merge_by_cell(versions.theirs, yours, versions.cells, chosen)
        if base.table and versions.yours != versions.theirs:
            your_lines = describe_block(versions.yours)
            their_lines = describe_block(versions.theirs)
            clash = TableClash(
                clash.key,
                _lines_only_in(your_lines, their_lines),
                _lines_only_in(their_lines, your_lines),
                theirs.caption,
            )
        for name, block in (("yours", versions.yours), ("theirs", versions.theirs)):
            if versions.yours == versions.theirs or clash.choice(name) in chosen:
                return MergedText(
                    kept=(block,), to_show=(block,), base=(block,), base_if_not_refreshed=(yours,), clashes=[]
                )
    return MergedText(
        kept=_as_blocks(theirs),
        to_show=_as_blocks(yours),
        base=_as_blocks(base),
        base_if_not_refreshed=_as_blocks(base),
        clashes=[clash],
    )


def _merge_by_cell(merged: Block, yours: Block, tables: TableMerge, chosen: Collection[str]) -> MergedText:
    assert merged.table
    assert yours.table
    rows = {row.id: number for number, row in enumerate(merged.table.rows, 1)}
    columns = {column.id: number for number, column in enumerate(merged.table.columns, 1)}
    your_cells = []
    undecided = {}
    for cell in tables.cell_conflicts:
        versions = tables.yours.content.get(cell), tables.theirs.content.get(cell)
        clash = TableClash(cell_key(merged.id, *cell), *versions, merged.caption, rows[cell[0]], columns[cell[1]])
        if clash.choice("yours") in chosen:
            your_cells.append(cell)
        elif clash.choice("theirs") not in chosen:
            undecided[cell] = clash
    stored_table = with_content(merged.table, tables.yours, your_cells)
    return MergedText(
        kept=(replace(merged, table=stored_table),),
        to_show=(replace(merged, table=with_content(stored_table, tables.yours, undecided)),),
        base=(replace(merged, table=with_content(stored_table, tables.base, undecided)),),
        base_if_not_refreshed=(replace(yours, table=with_content(yours.table, tables.base, undecided)),),
        clashes=list(undecided.values()),
    )


def _merge_by_field(*versions: Block) -> Block:
    return Block(
        **{field.name: pick_changed(*(getattr(block, field.name) for block in versions)) for field in fields(Block)}
    )


def _lines_only_in(lines: Sequence[str], others: Sequence[str]) -> Blocks:
    shared = set(others)
    return tuple(Block(runs=(Run(text=line),)) for line in lines if line not in shared)


def _as_blocks(block: Block | None) -> Blocks:
    return (block,) if block else ()
