"""Compares the running numbers of a table with the projects that were read."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from itertools import pairwise

from workflows.lists.figures import NUMBER
from workflows.lists.findings import Place
from workflows.lists.interpretation.choices import CellRef
from workflows.lists.interpretation.model import Check, CheckKind, RowRole
from workflows.lists.projects.entries import Entry


def check_numbering(entries: Sequence[Entry], roles: Mapping[Place, RowRole]) -> Iterator[Check]:
    """Yield the number of projects that the running numbers imply, including those in the gaps between them."""
    starts = [one for one in entries if one.starts_project]
    numbered = [(int(one.number), one) for one in entries if one.number and one.number.isdecimal()]
    if not numbered or not starts:
        return
    used = {number for number, _entry in numbered}
    is_unique = len(used) == len(numbered)  # A sorted list has every number, but in another order.
    pairs = pairwise(sorted(numbered, key=lambda one: one[0]) if is_unique else numbered)
    gaps = []
    for (before, above), (number, entry) in pairs:
        if number > before + 1 and (is_unique or (above.starts_project and entry.starts_project)):
            between = (Place(entry.cells.at.sheet, row) for row in range(above.cells.at.row, entry.cells.at.row))
            gaps.append((number - before - 1, entry, between))
    if sum(size for size, *_rest in gaps) > len(numbered):
        return  # They are identifiers, or the numbers of a longer list.
    gaps = [gap for gap in gaps if not any(roles.get(at) is RowRole.REJECTED for at in gap[2])]
    last = gaps[0][1] if gaps else numbered[-1][1]
    yield Check(
        kind=CheckKind.RUNNING_NUMBERS,
        source=CellRef(last.cells.at.sheet, last.cells.at.row, last.layout.columns[NUMBER]),
        stated=Decimal(sum(bool(one.number) for one in starts) + sum(size for size, *_rest in gaps)),
        read=Decimal(len(starts)),
    )
