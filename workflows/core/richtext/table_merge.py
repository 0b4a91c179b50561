"""Merges two people's changes to one table, by row id and column id."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from itertools import product
from typing import TypeVar

from workflows.core.richtext.blocks import Block, Cell, Column, Row, Table
from workflows.core.richtext.grid import fitted, placed
from workflows.core.richtext.ordering import merged_order
from workflows.core.richtext.walk import once_per_row

T = TypeVar("T")
Position = tuple[str, str]  # row id, column id
Blocks = tuple[Block, ...]


class Version:
    """One version of a table, by position. Empty and covered positions have no content."""

    def __init__(self, table: Table) -> None:
        self.header_rows = table.header_rows
        self.widths = {column.id: column.width for column in table.columns}
        self.rows = {row.id: row for row in table.rows}
        rows, columns = list(self.rows), list(self.widths)
        self.axes = dict.fromkeys(rows), dict.fromkeys(columns)
        self.content: dict[Position, Blocks] = {}
        self.spans: dict[Position, tuple[list[str], list[str]]] = {}
        self.covered: dict[Position, Position] = {}  # by the merged cell that begins there
        for row, column, row_id, cell in placed(table):
            at = row_id, cell.column
            if cell.blocks:
                self.content[at] = cell.blocks
            if cell.rowspan * cell.colspan > 1:
                self.spans[at] = rows[row : row + cell.rowspan], columns[column : column + cell.colspan]
                self.covered.update((one, at) for one in product(*self.spans[at]) if one != at)

    def has(self, at: Position) -> bool:
        """Return whether it has both the row and the column."""
        return at[0] in self.axes[0] and at[1] in self.axes[1]

    def span(self, at: Position) -> tuple[list[str], list[str]]:
        """Return the rows and columns of the cell that begins at a position."""
        return self.spans.get(at) or ([at[0]], [at[1]])

    def moves(self, base: Version) -> dict[Position, Position]:
        """Return where the text of cells has moved, through merging cells or through cut and paste."""
        left, arrived = _only_in(base, self), _only_in(self, base)
        pasted = {at[0]: arrived[block][0] for block, at in left.items() if len(at) == 1 and block in arrived}
        return pasted | {at: first for at, first in self.covered.items() if at in base.content}


class TableMerge:
    """Finds the conflicts between two versions, and builds the table in which one version wins them."""

    def __init__(self, base: Table, yours: Table, theirs: Table) -> None:
        self.base, self.yours, self.theirs = self._versions = Version(base), Version(yours), Version(theirs)
        self.cell_conflicts: list[Position] = []  # both wrote in the cell
        moves, their_moves = self.yours.moves(self.base), self.theirs.moves(self.base)
        # Both moved the same text, or one wrote in a cell that the other deleted or merged.
        self.layout_conflicts = [at for at, to in moves.items() if their_moves.get(at, to) != to]
        self._linked: defaultdict[Position, list[Position]] = defaultdict(list)
        for source, target in (*moves.items(), *their_moves.items()):
            self._linked[source].append(target)
            self._linked[target].append(source)
        for at in self.theirs.content | self.yours.content:
            was, mine, other = (version.content.get(at) for version in self._versions)
            if mine == other:
                continue
            if not (self.yours.has(at) and self.theirs.has(at)):
                if (mine or other) != was and self._is_deleted(at):
                    self.layout_conflicts.append(at)
            elif was not in (mine, other):
                is_same_shape = (
                    at not in self._linked
                    and at not in self.yours.covered
                    and at not in self.theirs.covered
                    and self.yours.span(at) == self.theirs.span(at)
                )
                (self.cell_conflicts if is_same_shape else self.layout_conflicts).append(at)

    def table(self, winner: Version) -> Table | None:
        """Return all changes that do not conflict, and the winner's others. None if no row or column is left."""
        loser = self.theirs if winner is self.yours else self.yours
        region, restored = self._region(winner, loser)
        rows, columns = ({one: at for at, one in enumerate(self._axis(axis, restored[axis]))} for axis in (0, 1))
        if not rows or not columns:
            return None
        cells = {}
        for at in {*winner.content, *loser.content, *winner.spans, *loser.spans}:
            if at[0] not in rows or at[1] not in columns:
                continue
            is_won = at in region and (winner.has(at) or at in self._linked)
            versions = (winner,) * 3 if is_won else (self.base, winner, loser)
            blocks = prefer(*(version.content.get(at, ()) for version in versions))
            height = width = 1
            if at in winner.spans or at in loser.spans:
                height, width = _extent(versions, at, 0, rows), _extent(versions, at, 1, columns)
            if blocks or height * width > 1:
                cells[rows[at[0]], columns[at[1]]] = Cell(column=at[1], blocks=blocks, rowspan=height, colspan=width)
        widths = [
            Column(id=one, width=prefer(*(v.widths.get(one, self.base.widths.get(one, 0)) for v in self._versions)))
            for one in columns
        ]
        table = fitted(list(rows), widths, cells, self._header_rows(rows))
        stored = self.theirs.rows  # unchanged rows keep their cached results
        return replace(table, rows=tuple(stored[row.id] if stored.get(row.id) == row else row for row in table.rows))

    def _header_rows(self, rows: Mapping[str, int]) -> int:
        headers = _members(*(list(version.axes[0])[: version.header_rows] for version in self._versions))
        return max((rows[one] + 1 for one in headers if one in rows), default=0)

    def _is_deleted(self, at: Position) -> bool:
        return any(
            one in self.base.axes[axis] and one not in version.axes[axis]
            for axis, one in enumerate(at)
            for version in (self.yours, self.theirs)
        )

    def _axis(self, axis: int, restored: set[str]) -> list[str]:
        ids = [list(version.axes[axis]) for version in self._versions]
        kept = _members(*ids) | restored
        return [one for one in merged_order(*ids) if one in kept]

    def _region(self, winner: Version, loser: Version) -> tuple[set[Position], tuple[set[str], set[str]]]:
        """Return the positions that the winner decides, and the deleted rows and columns that its text needs.

        Merging cells moves text between positions, so a merged cell is always decided as a whole.
        """
        region: set[Position] = set()
        restored: tuple[set[str], set[str]] = set(), set()
        waiting = list(self.layout_conflicts)
        while waiting:
            if (at := waiting.pop()) in region:
                continue
            region.add(at)
            waiting += self._linked.get(at, ())
            for version in self._versions:
                waiting += [version.covered.get(at, at), *product(*version.span(at))]
            for axis, one in enumerate(at if at in winner.content else ()):
                if one in self.base.axes[axis] and one not in loser.axes[axis] and one not in restored[axis]:
                    restored[axis].add(one)
                    waiting += ((other, one) if axis else (one, other) for other in winner.axes[1 - axis])
        return region, restored


def layout(table: Table) -> object:
    """Return a value that is equal for tables which differ only in the content of their cells."""
    return table.columns, table.header_rows, [_row_layout(row) for row in table.rows]


@once_per_row
def _row_layout(row: Row) -> object:
    return row.id, [(cell.column, cell.rowspan, cell.colspan) for cell in row.cells]


def merged_by_row(base: Table, yours: Table, theirs: Table) -> Table | None:
    """Quickly merge the usual case, in which two people only typed in different rows. Otherwise return None."""
    if not layout(base) == layout(yours) == layout(theirs):
        return None
    rows = list(zip(base.rows, yours.rows, theirs.rows, strict=True))
    if any(was not in (mine, other) for was, mine, other in rows):
        return None
    return replace(base, rows=tuple(prefer(*versions) for versions in rows))


def prefer(base: T, winner: T, loser: T) -> T:
    """Return the changed value, or the winner's if both changed."""
    return loser if winner == base else winner


def with_content(table: Table, source: Version, positions: Collection[Position]) -> Table:
    """Return a table in which some cells have the content of another version."""
    wanted, row_ids = set(positions), {row for row, _column in positions}

    def filled(row_id: str, cell: Cell) -> Cell:
        at = row_id, cell.column
        return replace(cell, blocks=source.content.get(at, ())) if at in wanted else cell

    rows = (
        replace(row, cells=tuple(filled(row.id, cell) for cell in row.cells)) if row.id in row_ids else row
        for row in table.rows
    )
    return replace(table, rows=tuple(rows))


def _only_in(version: Version, other: Version) -> dict[Block, list[Position]]:
    found: dict[Block, list[Position]] = {}
    for at, blocks in version.content.items():
        if blocks != (others := other.content.get(at, ())):
            kept = set(others)
            for block in (one for one in blocks if one not in kept):
                found.setdefault(block, []).append(at)
    return found


def _members(base: Collection[str], one: Collection[str], other: Collection[str]) -> set[str]:
    """Return the ids that both kept or that either added."""
    return ({*one} & {*other}) | ({*one, *other} - {*base})


def _extent(versions: Sequence[Version], at: Position, axis: int, indexes: Mapping[str, int]) -> int:
    members = _members(*(version.span(at)[axis] for version in versions))
    return max(indexes.get(one, 0) for one in members) - indexes[at[axis]] + 1
