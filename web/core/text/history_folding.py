"""Groups repeated history entries so that a page can show them as one expandable entry."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import groupby
from typing import Final, Protocol, TypeVar

FEWEST: Final = 3


class Repeating(Protocol):
    """A history entry that can be grouped with similar ones."""

    @property
    def alike(self) -> str:
        """The text that the entry shares with its repeats, or "" if it must be shown separately."""
        ...


_Line = TypeVar("_Line", bound=Repeating)


def repeats(lines: Iterable[_Line]) -> Iterator[list[_Line]]:
    """Yield the entries in order, grouping consecutive similar ones and yielding every other entry alone."""
    for shared_text, similar in groupby(lines, key=lambda entry: entry.alike):
        group = list(similar)
        if shared_text and len(group) >= FEWEST:
            yield group
        else:
            yield from ([entry] for entry in group)
