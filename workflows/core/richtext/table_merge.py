"""Merges two people's changes to one table, by row ID and column ID.

This is a three-way merge: `yours` and `theirs` were both edited from `base`, and `theirs` was saved first. The content
of a cell is a tuple of rich text blocks, such as paragraphs.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from itertools import product
from typing import TypeVar

from saanphaen.workflows.core.richtext.blocks import Block, Cell, Column, Row, Table
from saanphaen.workflows.core.richtext.grid import fit_table, iter_placed_cells
from saanphaen.workflows.core.richtext.ordering import merged_order
from saanphaen.workflows.core.richtext.walk import once_per_row

T = TypeVar("T")
Position = tuple[str, str]  # row id, column id
Blocks = tuple[Block, ...]


class TableVersion:
    """One version of a table, by position. Empty and covered positions have no content."""

    def __init__(self, table: Table) -> None:
        self.header_rows = table.header_rows
        self.widths = {column.id: column.width for column in table.columns}
        self.rows = {row.id: row for row in table.rows}
        rows = list(self.rows)
        columns = list(self.widths)
        # Axis 0 holds the row IDs and axis 1 the column IDs, each as an ordered set.
        self.axes = dict.fromkeys(rows), dict.fromkeys(columns)
        self.content: dict[Position, Blocks] = {}
        # The row IDs and column IDs of each merged cell, by its first position.
        self.spans: dict[Position, tuple[list[str], list[str]]] = {}
        self.covered: dict[Position, Position] = {}  # maps to the first position of the merged cell
        for row, column, row_id, cell in iter_placed_cells(table):
            position = row_id, cell.column
            if cell.blocks:
                self.content[position] = cell.blocks
            if cell.rowspan * cell.colspan > 1:
                self.spans[position] = rows[row : row + cell.rowspan], columns[column : column + cell.colspan]
                self.covered.update(
                    (spanned, position) for spanned in product(*self.spans[position]) if spanned != position
                )

    def has(self, position: Position) -> bool:
        """Return whether this version has both the row and the column of a position."""
        return position[0] in self.axes[0] and position[1] in self.axes[1]

    def span(self, position: Position) -> tuple[list[str], list[str]]:
        """Return the rows and columns of the cell that begins at a position."""
        return self.spans.get(position) or ([position[0]], [position[1]])

    def moves(self, base: TableVersion) -> dict[Position, Position]:
        """Return where the text of cells has moved, through merging cells or through cut and paste."""
        removed = _only_in(base, self)
        added = _only_in(self, base)
        pasted = {
            sources[0]: added[block][0] for block, sources in removed.items() if len(sources) == 1 and block in added
        }
        return pasted | {position: first for position, first in self.covered.items() if position in base.content}


class TableMerge:
    """Finds the conflicts between two versions, and builds the table in which one version wins them."""

    def __init__(self, base: Table, yours: Table, theirs: Table) -> None:
        self.base = TableVersion(base)
        self.yours = TableVersion(yours)
        self.theirs = TableVersion(theirs)
        self._versions = (self.base, self.yours, self.theirs)
        self.cell_conflicts: list[Position] = []  # both wrote in the cell
        moves = self.yours.moves(self.base)
        their_moves = self.theirs.moves(self.base)
        # Both moved the same text, or one wrote in a cell that the other deleted or merged.
        self.layout_conflicts = [
            position for position, destination in moves.items() if their_moves.get(position, destination) != destination
        ]
        # Positions between which text has moved, in both directions. A conflict decides them together.
        self._linked: defaultdict[Position, list[Position]] = defaultdict(list)
        for source, target in (*moves.items(), *their_moves.items()):
            self._linked[source].append(target)
            self._linked[target].append(source)
        for position in self.theirs.content | self.yours.content:
            base_content, your_content, their_content = (version.content.get(position) for version in self._versions)
            if your_content == their_content:
                continue
            if not (self.yours.has(position) and self.theirs.has(position)):
                if (your_content or their_content) != base_content and self._is_deleted(position):
                    self.layout_conflicts.append(position)
            elif base_content not in (your_content, their_content):
                is_same_shape = (
                    position not in self._linked
                    and position not in self.yours.covered
                    and position not in self.theirs.covered
                    and self.yours.span(position) == self.theirs.span(position)
                )
                conflicts = self.cell_conflicts if is_same_shape else self.layout_conflicts
                conflicts.append(position)

    def table(self, winner: TableVersion) -> Table | None:
        """Return the merged table, in which `winner` decides conflicts, or None if no row or column is left."""
        loser = self.theirs if winner is self.yours else self.yours
        region, restored = self._conflict_region(winner, loser)
        rows = {row_id: index for index, row_id in enumerate(self._merge_axis(0, restored[0]))}
        columns = {column_id: index for index, column_id in enumerate(self._merge_axis(1, restored[1]))}
        if not rows or not columns:
            return None
        cells = {}
        for position in {*winner.content, *loser.content, *winner.spans, *loser.spans}:
            if position[0] not in rows or position[1] not in columns:
                continue
            winner_decides = position in region and (winner.has(position) or position in self._linked)
            # Using the winner as all three versions ignores the loser's changes.
            versions = (winner,) * 3 if winner_decides else (self.base, winner, loser)
            blocks = pick_changed(*(version.content.get(position, ()) for version in versions))
            height = width = 1
            if position in winner.spans or position in loser.spans:
                height = _extent(versions, position, 0, rows)
                width = _extent(versions, position, 1, columns)
            if blocks or height * width > 1:
                cells[rows[position[0]], columns[position[1]]] = Cell(
                    column=position[1], blocks=blocks, rowspan=height, colspan=width
                )
        widths = [
            Column(
                id=column_id,
                width=pick_changed(
                    *(version.widths.get(column_id, self.base.widths.get(column_id, 0)) for version in self._versions)
                ),
            )
            for column_id in columns
        ]
        table = fit_table(list(rows), widths, cells, self._header_rows(rows))
        stored = self.theirs.rows  # unchanged rows keep their cached results
        return replace(table, rows=tuple(stored[row.id] if stored.get(row.id) == row else row for row in table.rows))

    def _header_rows(self, rows: Mapping[str, int]) -> int:
        headers = _merge_ids(*(list(version.axes[0])[: version.header_rows] for version in self._versions))
        return max((rows[row_id] + 1 for row_id in headers if row_id in rows), default=0)

    def _is_deleted(self, position: Position) -> bool:
        return any(
            axis_id in self.base.axes[axis] and axis_id not in version.axes[axis]
            for axis, axis_id in enumerate(position)
            for version in (self.yours, self.theirs)
        )

    def _merge_axis(self, axis: int, restored: set[str]) -> list[str]:
        """Return the merged row IDs (axis 0) or column IDs (axis 1), in order."""
        ids = [list(version.axes[axis]) for version in self._versions]
        remaining_ids = _merge_ids(*ids) | restored
        return [axis_id for axis_id in merged_order(*ids) if axis_id in remaining_ids]

    def _conflict_region(
        self, winner: TableVersion, loser: TableVersion
    ) -> tuple[set[Position], tuple[set[str], set[str]]]:
        """Return the positions that the winner decides, and the deleted rows and columns that its text needs.

        Merging cells moves text between positions, so a merged cell is always decided as a whole.
        """
        region: set[Position] = set()
        restored: tuple[set[str], set[str]] = set(), set()
        waiting = list(self.layout_conflicts)
        while waiting:
            if (position := waiting.pop()) in region:
                continue
            region.add(position)
            waiting += self._linked.get(position, ())
            for version in self._versions:
                waiting += [version.covered.get(position, position), *product(*version.span(position))]
            # If the winner has text in a row or column that the loser deleted, restore that whole row or column.
            for axis, axis_id in enumerate(position if position in winner.content else ()):
                if (
                    axis_id in self.base.axes[axis]
                    and axis_id not in loser.axes[axis]
                    and axis_id not in restored[axis]
                ):
                    restored[axis].add(axis_id)
                    waiting += ((other, axis_id) if axis else (axis_id, other) for other in winner.axes[1 - axis])
        return region, restored


def table_layout(table: Table) -> object:
    """Return a value that is equal for tables which differ only in the content of their cells."""
    return table.columns, table.header_rows, [_row_layout(row) for row in table.rows]


@once_per_row
def _row_layout(row: Row) -> object:
    return row.id, [(cell.column, cell.rowspan, cell.colspan) for cell in row.cells]


def merged_by_row(base: Table, yours: Table, theirs: Table) -> Table | None:
    """Quickly merge the usual case, in which two people only typed in different rows. Otherwise return None."""
    if not table_layout(base) == table_layout(yours) == table_layout(theirs):
        return None
    rows = list(zip(base.rows, yours.rows, theirs.rows, strict=True))
    if any(base_row not in (your_row, their_row) for base_row, your_row, their_row in rows):
        return None
    return replace(base, rows=tuple(pick_changed(*versions) for versions in rows))


def pick_changed(base: T, winner: T, loser: T) -> T:
    """Return the changed value, or the winner's if both changed."""
    return loser if winner == base else winner


def with_content(table: Table, source: TableVersion, positions: Collection[Position]) -> Table:
    """Return a table in which some cells have the content of another version."""
    replaced_positions = set(positions)
    row_ids = {row for row, _column in positions}

    def filled(row_id: str, cell: Cell) -> Cell:
        position = row_id, cell.column
        return replace(cell, blocks=source.content.get(position, ())) if position in replaced_positions else cell

    rows = (
        replace(row, cells=tuple(filled(row.id, cell) for cell in row.cells)) if row.id in row_ids else row
        for row in table.rows
    )
    return replace(table, rows=tuple(rows))


def _only_in(version: TableVersion, other: TableVersion) -> dict[Block, list[Position]]:
    """Return the positions at which `version` has a block that `other` lacks, grouped by block."""
    positions_by_block: dict[Block, list[Position]] = {}
    for position, blocks in version.content.items():
        if blocks != (others := other.content.get(position, ())):
            other_blocks = set(others)
            for block in (candidate for candidate in blocks if candidate not in other_blocks):
                positions_by_block.setdefault(block, []).append(position)
    return positions_by_block


def _merge_ids(base: Collection[str], first: Collection[str], second: Collection[str]) -> set[str]:
    """Return the ids that both kept or that either added."""
    return ({*first} & {*second}) | ({*first, *second} - {*base})


def _extent(versions: Sequence[TableVersion], position: Position, axis: int, indexes: Mapping[str, int]) -> int:
    """Return how many rows (axis 0) or columns (axis 1) a cell spans in the merged table."""
    members = _merge_ids(*(version.span(position)[axis] for version in versions))
    return max(indexes.get(axis_id, 0) for axis_id in members) - indexes[position[axis]] + 1
