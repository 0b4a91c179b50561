"""Compares two versions of a chapter by paragraph and by cell. Formatting and the order of rows are no difference."""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Hashable, Iterator, Sequence
from difflib import SequenceMatcher
from itertools import zip_longest
from typing import NamedTuple

from workflows.core.richtext.blocks import TEXT_KINDS, Block, Cell, Image, Table
from workflows.core.richtext.grid import grid, placed
from workflows.core.richtext.walk import cell_text, run_text
from workflows.plans.content.diff.block_text import row_text, table_in

_Pair = tuple[int | None, int | None]


class Axis(NamedTuple):
    """A row or column: its number from 1, and the text by which a reader knows it."""

    number: int
    name: str


class Difference(NamedTuple):
    """What differs in a block, row or cell."""

    aspect: str  # text, caption, source, footnote, link, alt, image, view or span
    old: str
    new: str
    images: tuple[Sequence[Image], Sequence[Image]] = ((), ())
    row: Axis | None = None
    column: Axis | None = None


class BlockChange(NamedTuple):
    """A block that differs, with its position from 1. A removed block has its old position."""

    block: Block
    position: int
    is_removed: bool
    differences: Sequence[Difference]


class TableIndex:
    """The cells of a table by position, with the names of its rows and columns."""

    def __init__(self, table: Table | None) -> None:
        self.table = table = table or Table(columns=(), rows=())
        self.cells = {(one.row, one.column): one.cell for one in placed(table)}
        own = {at: " ".join(cell_text(cell).split()) for at, cell in self.cells.items()}
        self._texts = [tuple(own[one.row, one.column] for one in row) for row in grid(table)]
        names = (next((text for text in row if any(map(str.isalpha, text))), row[0]) for row in self._texts)
        self.rows = [Axis(*one) for one in enumerate(names, 1)]
        self.columns = [
            Axis(at + 1, " ".join(dict.fromkeys(row[at] for row in self._texts[: table.header_rows])).strip())
            for at in range(len(table.columns))
        ]

    def row_keys(self) -> list[Sequence[Hashable]]:
        """Return what identifies each row, the surest first. Imports and live tables give ids by position."""
        rows = zip(self.table.rows, self._texts, self.rows, strict=True)
        return [
            ((row.id, text), any(text) and text, (row.id, axis.name), axis.name, row.id) for row, text, axis in rows
        ]

    def column_keys(self) -> list[Sequence[Hashable]]:
        """Return the same for each column."""
        columns = zip(self.table.columns, self.columns, strict=True)
        return [((one.id, axis.name), axis.name, one.id, axis.number) for one, axis in columns]


def block_changes(old: Sequence[Block], new: Sequence[Block]) -> Iterator[BlockChange]:
    """Yield the blocks that differ, in reading order."""
    for at, to in _paired(old, new):
        was, now = Block() if at is None else old[at], Block() if to is None else new[to]
        if was != now and (found := [*_differences([was], [now]), *_in_tables(table_in(was), table_in(now))]):
            block, index = (was, at or 0) if to is None else (now, to)
            yield BlockChange(block, index + 1, to is None, found)


def _paired(old: Sequence[Block], new: Sequence[Block]) -> Iterator[_Pair]:
    """Pair blocks by id, else by text, else by order. A table or figure is recognised wherever it has moved."""
    figures = _matched(*([_figure_keys(one) for one in side] for side in (old, new)))
    moved = {to: at for at, to in figures if at is not None and to is not None}
    taken, both = set(moved.values()), {one.id for one in old} & {one.id for one in new}
    keys = ([(one.id, "") if one.id in both else ("", run_text(one)) for one in side] for side in (old, new))
    for _tag, start, end, first, last in SequenceMatcher(None, next(keys), next(keys), autojunk=False).get_opcodes():
        waiting = deque(at for at in range(start, end) if at not in taken)
        for to in range(first, last):
            if to in moved:
                yield moved[to], to
            else:
                kinds = {old[waiting[0]].kind, new[to].kind} if waiting else set()
                yield waiting.popleft() if kinds and (len(kinds) == 1 or kinds <= TEXT_KINDS) else None, to
        yield from ((at, None) for at in waiting)


def _figure_keys(block: Block) -> Sequence[Hashable]:
    if block.kind in TEXT_KINDS:
        return ()
    return (block.kind, block.id), block.image and block.image.sha256, block.caption and (block.kind, block.caption)


def _matched(old: Sequence[Sequence[Hashable]], new: Sequence[Sequence[Hashable]]) -> list[_Pair]:
    """Pair items by their first key, the rest by their second, and so on. An empty key matches nothing."""
    found: dict[int, int] = {}
    free = dict.fromkeys(range(len(old)))
    for old_keys, new_keys in zip(zip_longest(*old), zip_longest(*new), strict=False):
        waiting: defaultdict[Hashable, deque[int]] = defaultdict(deque)
        for at in free:
            waiting[old_keys[at]].append(at)
        for to, key in enumerate(new_keys):
            if key and to not in found and waiting[key]:
                found[to] = waiting[key].popleft()
                del free[found[to]]
    return [*((found.get(to), to) for to in range(len(new))), *((at, None) for at in free)]


def _in_tables(old: Table | None, new: Table | None) -> Iterator[Difference]:
    if old == new:
        return
    was, now = TableIndex(old), TableIndex(new)
    columns = _matched(was.column_keys(), now.column_keys())
    for at, to in _matched(was.row_keys(), now.row_keys()):
        row = was.rows[at or 0] if to is None else now.rows[to]
        if at is None or to is None:
            sides = (() if index is None else side.table.rows[index].cells for side, index in ((was, at), (now, to)))
            yield from (one._replace(row=row) for one in _in_rows(*sides))
            continue
        for left, right in columns:
            column = was.columns[left or 0] if right is None else now.columns[right]
            before = None if left is None else was.cells.get((at, left))
            after = None if right is None else now.cells.get((to, right))
            if before != after:
                yield from (one._replace(row=row, column=column) for one in _in_cells(before, after))


def _in_rows(old: Sequence[Cell], new: Sequence[Cell]) -> Iterator[Difference]:
    for one in _differences(*([block for cell in side for block in cell.blocks] for side in (old, new))):
        yield one._replace(old=row_text(old), new=row_text(new)) if one.aspect == "text" else one


def _in_cells(old: Cell | None, new: Cell | None) -> Iterator[Difference]:
    yield from _differences(old.blocks if old else (), new.blocks if new else ())
    if old and new and (old.rowspan, old.colspan) != (new.rowspan, new.colspan):
        yield Difference("span", f"{old.rowspan} × {old.colspan}", f"{new.rowspan} × {new.colspan}")


def _differences(old: Sequence[Block], new: Sequence[Block]) -> Iterator[Difference]:
    was, now = _aspects(old), _aspects(new)
    before, after = ([one.image for one in side if one.image] for side in (old, new))
    before_view, after_view = ("".join(one.live.view for one in side if one.live) for side in (old, new))
    if before_view and after_view and before_view != after_view:
        yield Difference("view", before_view, after_view)
    for aspect, text in now.items():
        if text != was[aspect]:
            yield Difference(aspect, was[aspect], text, (before, after) if aspect == "image" else ((), ()))


def _aspects(blocks: Sequence[Block]) -> dict[str, str]:
    runs, pictures = [run for one in blocks for run in one.runs], [one.image for one in blocks if one.image]
    found = {
        "text": [run_text(one) for one in blocks],
        "footnote": [run.footnote for run in runs],
        "link": list(dict.fromkeys(run.link for run in runs)),
        "caption": [one.caption for one in blocks],
        "image": [one.sha256 for one in pictures],
        "alt": [one.alt for one in pictures],
        "source": [one.source for one in blocks],
    }
    return {aspect: "\n".join(filter(None, parts)) for aspect, parts in found.items()}
