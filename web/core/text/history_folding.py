"""Lines of a history that repeat one another, gathered so that a page shows them as one that opens."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import groupby
from typing import Final, Protocol, TypeVar

FEWEST: Final = 3


class Repeating(Protocol):
    """A line of a history."""

    @property
    def alike(self) -> str:
        """In words what it has in common with its repeats; empty where it says something of its own."""
        ...


_Line = TypeVar("_Line", bound=Repeating)


def repeats(lines: Iterable[_Line]) -> Iterator[list[_Line]]:
    """Yield the lines in their order: several that follow one another and are alike together, every other alone."""
    for alike, found in groupby(lines, key=lambda line: line.alike):
        run = list(found)
        yield from [run] if alike and len(run) >= FEWEST else ([line] for line in run)
