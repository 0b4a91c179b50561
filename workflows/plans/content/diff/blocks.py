"""Compares two versions of a chapter by paragraph and by cell, ignoring formatting and row order.

A block is a paragraph, table or figure. A live block is generated from data, and its view is the way in which the data
is shown.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Hashable, Iterator, Sequence
from difflib import SequenceMatcher
from itertools import zip_longest
from typing import NamedTuple

from saanphaen.workflows.core.richtext.blocks import TEXT_KINDS, Block, Cell, Image, Table
from saanphaen.workflows.core.richtext.grid import grid, iter_placed_cells
from saanphaen.workflows.core.richtext.walk import cell_text, run_text
from saanphaen.workflows.plans.content.diff.block_text import row_text, table_in

# An item's index in the old and in the new version, or None where it is missing.
_IndexPair = tuple[int | None, int | None]


class TableAxis(NamedTuple):
    """A row or column, with its number (from 1) and the text that identifies it to a reader."""

    number: int
    name: str


class BlockDifference(NamedTuple):
    """One difference in a block, row or cell."""

    aspect: str  # text, caption, source, footnote, link, alt, image, view or span
    old: str
    new: str
    # the old and the new images
    images: tuple[Sequence[Image], Sequence[Image]] = ((), ())
    row: TableAxis | None = None
    column: TableAxis | None = None


class BlockChange(NamedTuple):
    """A block that differs, with its position from 1. A removed block has its old position."""

    block: Block
    position: int
    is_removed: bool
    differences: Sequence[BlockDifference]


class TableIndex:
    """The cells of a table by position, with the names of its rows and columns."""

    def __init__(self, table: Table | None) -> None:
        self.table = table = table or Table(columns=(), rows=())
        self.cells = {(placement.row, placement.column): placement.cell for placement in iter_placed_cells(table)}
        cell_texts = {position: " ".join(cell_text(cell).split()) for position, cell in self.cells.items()}
        self._texts = [tuple(cell_texts[placement.row, placement.column] for placement in row) for row in grid(table)]
        names = (next((text for text in row if any(map(str.isalpha, text))), row[0]) for row in self._texts)
        self.rows = [TableAxis(number, name) for number, name in enumerate(names, 1)]
        self.columns = [
            TableAxis(
                index + 1, " ".join(dict.fromkeys(row[index] for row in self._texts[: table.header_rows])).strip()
            )
            for index in range(len(table.columns))
        ]

    def row_keys(self) -> list[Sequence[Hashable]]:
        """Return the keys that identify each row, the most reliable first.

        An ID alone is the least reliable, because imports and live tables assign IDs by position.
        """
        rows = zip(self.table.rows, self._texts, self.rows, strict=True)
        return [
            ((row.id, text), any(text) and text, (row.id, axis.name), axis.name, row.id) for row, text, axis in rows
        ]

    def column_keys(self) -> list[Sequence[Hashable]]:
        """Return the keys that identify each column, the most reliable first."""
        columns = zip(self.table.columns, self.columns, strict=True)
        return [((column.id, axis.name), axis.name, column.id, axis.number) for column, axis in columns]


def block_changes(old: Sequence[Block], new: Sequence[Block]) -> Iterator[BlockChange]:
    """Yield the blocks that differ, in reading order."""
    for old_index, new_index in _pair_blocks(old, new):
        old_block = Block() if old_index is None else old[old_index]
        new_block = Block() if new_index is None else new[new_index]
        if old_block == new_block:
            continue
        differences = [
            *_block_differences([old_block], [new_block]),
            *_table_differences(table_in(old_block), table_in(new_block)),
        ]
        if not differences:
            continue
        if new_index is None:
            yield BlockChange(old_block, (old_index or 0) + 1, is_removed=True, differences=differences)
        else:
            yield BlockChange(new_block, new_index + 1, is_removed=False, differences=differences)


def _pair_blocks(old: Sequence[Block], new: Sequence[Block]) -> Iterator[_IndexPair]:
    """Pair blocks by id, else by text, else by order. A table or figure is recognised wherever it has moved."""
    figures = _match_by_keys([_figure_keys(block) for block in old], [_figure_keys(block) for block in new])
    moved = {
        new_index: old_index for old_index, new_index in figures if old_index is not None and new_index is not None
    }
    moved_old_indexes = set(moved.values())
    shared_ids = {block.id for block in old} & {block.id for block in new}
    old_keys, new_keys = (
        [(block.id, "") if block.id in shared_ids else ("", run_text(block)) for block in side] for side in (old, new)
    )
    matcher = SequenceMatcher(None, old_keys, new_keys, autojunk=False)
    for _tag, old_start, old_end, new_start, new_end in matcher.get_opcodes():
        unpaired = deque(old_index for old_index in range(old_start, old_end) if old_index not in moved_old_indexes)
        for new_index in range(new_start, new_end):
            if new_index in moved:
                yield moved[new_index], new_index
            else:
                kinds = {old[unpaired[0]].kind, new[new_index].kind} if unpaired else set()
                if kinds and (len(kinds) == 1 or kinds <= TEXT_KINDS):
                    yield unpaired.popleft(), new_index
                else:
                    yield None, new_index
        yield from ((old_index, None) for old_index in unpaired)


def _figure_keys(block: Block) -> Sequence[Hashable]:
    if block.kind in TEXT_KINDS:
        return ()
    return (block.kind, block.id), block.image and block.image.sha256, block.caption and (block.kind, block.caption)


def _match_by_keys(old: Sequence[Sequence[Hashable]], new: Sequence[Sequence[Hashable]]) -> list[_IndexPair]:
    """Pair items by their first key, the rest by their second, and so on. An empty key matches nothing."""
    matches: dict[int, int] = {}
    unmatched = dict.fromkeys(range(len(old)))
    for old_keys, new_keys in zip(zip_longest(*old), zip_longest(*new), strict=False):
        candidates: defaultdict[Hashable, deque[int]] = defaultdict(deque)
        for old_index in unmatched:
            candidates[old_keys[old_index]].append(old_index)
        for new_index, key in enumerate(new_keys):
            if key and new_index not in matches and candidates[key]:
                matches[new_index] = candidates[key].popleft()
                del unmatched[matches[new_index]]
    return [
        *((matches.get(new_index), new_index) for new_index in range(len(new))),
        *((old_index, None) for old_index in unmatched),
    ]


def _table_differences(old: Table | None, new: Table | None) -> Iterator[BlockDifference]:
    if old == new:
        return
    old_table = TableIndex(old)
    new_table = TableIndex(new)
    columns = _match_by_keys(old_table.column_keys(), new_table.column_keys())
    for old_row, new_row in _match_by_keys(old_table.row_keys(), new_table.row_keys()):
        row = old_table.rows[old_row or 0] if new_row is None else new_table.rows[new_row]
        if old_row is None or new_row is None:
            old_cells = () if old_row is None else old_table.table.rows[old_row].cells
            new_cells = () if new_row is None else new_table.table.rows[new_row].cells
            yield from (difference._replace(row=row) for difference in _row_differences(old_cells, new_cells))
            continue
        for old_column, new_column in columns:
            column = old_table.columns[old_column or 0] if new_column is None else new_table.columns[new_column]
            before = None if old_column is None else old_table.cells.get((old_row, old_column))
            after = None if new_column is None else new_table.cells.get((new_row, new_column))
            if before != after:
                yield from (
                    difference._replace(row=row, column=column) for difference in _cell_differences(before, after)
                )


def _row_differences(old: Sequence[Cell], new: Sequence[Cell]) -> Iterator[BlockDifference]:
    old_blocks = [block for cell in old for block in cell.blocks]
    new_blocks = [block for cell in new for block in cell.blocks]
    for difference in _block_differences(old_blocks, new_blocks):
        if difference.aspect == "text":
            yield difference._replace(old=row_text(old), new=row_text(new))
        else:
            yield difference


def _cell_differences(old: Cell | None, new: Cell | None) -> Iterator[BlockDifference]:
    yield from _block_differences(old.blocks if old else (), new.blocks if new else ())
    if old and new and (old.rowspan, old.colspan) != (new.rowspan, new.colspan):
        yield BlockDifference("span", f"{old.rowspan} × {old.colspan}", f"{new.rowspan} × {new.colspan}")


def _block_differences(old: Sequence[Block], new: Sequence[Block]) -> Iterator[BlockDifference]:
    old_aspects = _aspects(old)
    new_aspects = _aspects(new)
    old_images, new_images = ([block.image for block in side if block.image] for side in (old, new))
    before_view, after_view = ("".join(block.live.view for block in side if block.live) for side in (old, new))
    if before_view and after_view and before_view != after_view:
        yield BlockDifference("view", before_view, after_view)
    for aspect, text in new_aspects.items():
        if text != old_aspects[aspect]:
            yield BlockDifference(
                aspect, old_aspects[aspect], text, (old_images, new_images) if aspect == "image" else ((), ())
            )


def _aspects(blocks: Sequence[Block]) -> dict[str, str]:
    """Return the text to compare for each aspect of some blocks, such as captions and footnotes."""
    runs = [run for block in blocks for run in block.runs]
    pictures = [block.image for block in blocks if block.image]
    texts_by_aspect = {
        "text": [run_text(block) for block in blocks],
        "footnote": [run.footnote for run in runs],
        "link": list(dict.fromkeys(run.link for run in runs)),
        "caption": [block.caption for block in blocks],
        "image": [picture.sha256 for picture in pictures],
        "alt": [picture.alt for picture in pictures],
        "source": [block.source for block in blocks],
    }
    return {aspect: "\n".join(filter(None, parts)) for aspect, parts in texts_by_aspect.items()}
