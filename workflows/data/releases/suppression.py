"""Chooses the values to hide so that no small count is shown, or follows from one total minus its other parts."""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Hashable, Iterator, Sequence
from decimal import Decimal
from functools import lru_cache
from typing import Final, NamedTuple

from workflows.data.periods import containing, first_day, last_day

THRESHOLD: Final = 5
HIDDEN: Final = "hidden"


class Cell(NamedTuple):
    """A number and its place in the table."""

    number: Decimal
    period: str
    kind: str
    area: str
    parents: tuple[str, ...] = ()  # the areas around it, the nearest first
    level: str = ""
    dimensions: frozenset[tuple[str, str]] = frozenset()
    is_total: bool = False


def cells_to_hide(cells: Sequence[Cell]) -> set[int]:
    """Return the indexes of the counts above zero and below the threshold, and of the cells that protect them."""
    hidden = {index for index, cell in enumerate(cells) if 0 < cell.number < THRESHOLD}
    if not hidden:
        return hidden
    groups = _groups(cells)
    groups_of = defaultdict(list)
    for number, (members, _is_line) in enumerate(groups):
        for index in members:
            groups_of[index].append(number)
    waiting, protected = deque(sorted(hidden)), set()
    while waiting:
        for number in groups_of[waiting.popleft()]:
            if number not in protected:
                protected.add(number)  # hiding more cells later cannot expose this group again
                members, is_line = groups[number]
                more = _complement(cells, members, hidden, is_line=is_line)
                hidden.update(more)
                waiting.extend(more)
    return hidden


def _complement(cells: Sequence[Cell], members: list[int], hidden: set[int], *, is_line: bool) -> list[int]:
    """Return the smallest cells with which a group has two hidden numbers that could be split in several ways."""
    numbers = [cells[index].number for index in members if index in hidden]
    visible = sorted(set(members) - hidden, key=lambda index: (not cells[index].number, cells[index].number, index))
    is_ambiguous = len(numbers) > 1 and sum(numbers) >= THRESHOLD and set(numbers) != {THRESHOLD - 1}
    more = [] if is_ambiguous else [index for index in visible[:1] if cells[index].number or len(numbers) == 1]
    totals = sorted((index for index in members if cells[index].is_total), key=lambda index: cells[index].number)
    if is_line and len(totals) < len(members):
        # A table does not say which rows a subtotal covers, so only the largest total stays visible.
        more += [index for index in totals[:-1] if index not in hidden]
    return more


def _groups(cells: Sequence[Cell]) -> list[tuple[list[int], bool]]:
    """Return the sets of parts with their total, and whether each runs along a single dimension."""
    at = {(cell.area, cell.dimensions, cell.kind, cell.period): index for index, cell in enumerate(cells)}
    kinds = tuple(sorted({cell.kind for cell in cells}))
    groups: dict[Hashable, tuple[list[int], bool]] = {}
    for index, cell in enumerate(cells):
        for axis, detail, total in _sums(cell, kinds):
            # The total of a dimension or of the nearest area is often published elsewhere.
            if total in at or axis in {"dimension", "table", "nearest"}:
                start = [at[total]] if total in at else []
                groups.setdefault((axis, detail, total), (start, axis == "dimension"))[0].append(index)
    return [group for group in groups.values() if len(group[0]) > 1]


def _sums(
    cell: Cell, kinds: tuple[str, ...]
) -> Iterator[tuple[str, str, tuple[str, frozenset[tuple[str, str]], str, str]]]:
    """Yield each direction in which a cell can be added up, with the place that the total would have."""
    area, dimensions, kind, period = cell.area, cell.dimensions, cell.kind, cell.period
    for pair in sorted(dimensions):
        yield "dimension", pair[0], (area, dimensions - {pair}, kind, period)
    if len(dimensions) > 1:
        yield "table", "|".join(sorted(name for name, _value in dimensions)), (area, frozenset(), kind, period)
    for distance, parent in enumerate(cell.parents):
        yield "area" if distance else "nearest", cell.level, (parent, dimensions, kind, period)
    for longer in _periods_around(period, kind, kinds):
        yield "time", kind, (area, dimensions, *longer)


@lru_cache(maxsize=4096)
def _periods_around(period: str, kind: str, kinds: tuple[str, ...]) -> list[tuple[str, str]]:
    first, last = first_day(period, kind), last_day(period, kind)
    others = ((other, containing(first, other)) for other in kinds if other != kind)
    return [(other, around) for other, around in others if around == containing(last, other)]
