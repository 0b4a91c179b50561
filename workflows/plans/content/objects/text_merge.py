"""Merges two people's changes to a chapter: by block, and in a table by cell."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, fields, replace
from typing import Any, NamedTuple

from workflows.core.richtext.blocks import TEXT_KINDS, Block, Run
from workflows.core.richtext.grid import cell_key
from workflows.core.richtext.plain_text import describe
from workflows.core.richtext.table_merge import Blocks, TableMerge, layout, merged_by_row, prefer, with_content
from workflows.plans.content.objects.merging import Clash, by_id, merge, merged_order


@dataclass(frozen=True, slots=True)
class TableClash(Clash[Blocks]):
    """A conflict in the cell at a row and column, counted from 1. Without them it concerns several cells."""

    caption: str = ""
    row: int = 0
    column: int = 0


class MergedText(NamedTuple):
    """The result of a merge. The first three differ only at the open conflicts."""

    kept: Blocks  # to store: their version of each conflict
    shown: Blocks  # for the editor: your version
    base: Blocks  # the editor's next base: the old base, so that the conflict stays open
    behind: Blocks  # the next base of an editor that keeps what it sent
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
    was, mine, other = by_id(base), by_id(yours), by_id(theirs)
    merged = merge(was, mine, other, chosen)
    contested = {one.key: _merge_block(was.get(one.key), one, chosen) for one in merged.clashes}
    order = merged_order([*was], [*mine], [*other])

    def side(name: str, usual: dict[str, Block], ids: Sequence[str]) -> Blocks:
        parts = (getattr(contested[one], name) if one in contested else _some(usual.get(one)) for one in ids)
        return tuple(block for part in parts for block in part)

    return MergedText(
        side("kept", merged.kept, order),
        side("shown", merged.kept, order),
        side("base", merged.kept, order),
        side("behind", mine, [*dict.fromkeys((*mine, *contested))]),
        [clash for one in contested.values() for clash in one.clashes],
    )


def candidates(base: Block, yours: Block, theirs: Block) -> Candidates:
    """Merge a block that both people changed. Tables and figures merge by field, and paragraphs do not merge."""
    if base.kind in TEXT_KINDS or not base.kind == yours.kind == theirs.kind:
        return Candidates(yours, theirs)
    mine, other = _by_field(base, yours, theirs), _by_field(base, theirs, yours)
    if not (base.table and yours.table and theirs.table):
        return Candidates(mine, other)
    if table := merged_by_row(base.table, yours.table, theirs.table):
        return Candidates(replace(mine, table=table), replace(other, table=table))
    tables = TableMerge(base.table, yours.table, theirs.table)
    first = tables.table(tables.yours)
    second = tables.table(tables.theirs) if tables.cell_conflicts or tables.layout_conflicts else first
    if first is None or second is None:
        return Candidates(replace(mine, table=first or yours.table), replace(other, table=second or theirs.table))
    is_by_cell = (
        not tables.layout_conflicts
        and replace(mine, table=None) == replace(other, table=None)
        and layout(first) == layout(second)
    )
    return Candidates(replace(mine, table=first), replace(other, table=second), tables if is_by_cell else None)


def _merge_block(base: Block | None, clash: Clash[Any], chosen: Collection[str]) -> MergedText:
    yours, theirs = clash.yours, clash.theirs
    if base and yours and theirs:
        both = candidates(base, yours, theirs)
        if both.cells:
            return _by_cell(both.theirs, yours, both.cells, chosen)
        if base.table and both.yours != both.theirs:
            mine, other = describe(both.yours), describe(both.theirs)
            clash = TableClash(clash.key, _lines_only_in(mine, other), _lines_only_in(other, mine), theirs.caption)
        for name, block in (("yours", both.yours), ("theirs", both.theirs)):
            if both.yours == both.theirs or clash.choice(name) in chosen:
                return MergedText((block,), (block,), (block,), (yours,), [])
    return MergedText(_some(theirs), _some(yours), _some(base), _some(base), [clash])


def _by_cell(merged: Block, yours: Block, tables: TableMerge, chosen: Collection[str]) -> MergedText:
    assert merged.table
    assert yours.table
    rows = {row.id: number for number, row in enumerate(merged.table.rows, 1)}
    columns = {column.id: number for number, column in enumerate(merged.table.columns, 1)}
    won, undecided = [], {}
    for at in tables.cell_conflicts:
        versions = tables.yours.content.get(at), tables.theirs.content.get(at)
        clash = TableClash(cell_key(merged.id, *at), *versions, merged.caption, rows[at[0]], columns[at[1]])
        if clash.choice("yours") in chosen:
            won.append(at)
        elif clash.choice("theirs") not in chosen:
            undecided[at] = clash
    kept = with_content(merged.table, tables.yours, won)
    return MergedText(
        (replace(merged, table=kept),),
        (replace(merged, table=with_content(kept, tables.yours, undecided)),),
        (replace(merged, table=with_content(kept, tables.base, undecided)),),
        (replace(yours, table=with_content(yours.table, tables.base, undecided)),),
        list(undecided.values()),
    )


def _by_field(*versions: Block) -> Block:
    return Block(**{one.name: prefer(*(getattr(block, one.name) for block in versions)) for one in fields(Block)})


def _lines_only_in(lines: Sequence[str], others: Sequence[str]) -> Blocks:
    shared = set(others)
    return tuple(Block(runs=(Run(text=line),)) for line in lines if line not in shared)


def _some(block: Block | None) -> Blocks:
    return (block,) if block else ()
