"""Groups repeated history entries so that a page can show them as one expandable entry."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import groupby
from typing import Final, Protocol, TypeVar

MIN_GROUP_SIZE: Final = 3


class Repeating(Protocol):
    """A history entry that can be grouped with similar ones."""

    @property
    def alike(self) -> str:
        """The text that the entry shares with its repeats, or "" if it must be shown separately."""
        ...


_Entry = TypeVar("_Entry", bound=Repeating)


def repeats(entries: Iterable[_Entry]) -> Iterator[list[_Entry]]:
    """Yield the entries in order, grouping consecutive similar ones and yielding every other entry alone."""
    for shared_text, similar in groupby(entries, key=lambda entry: entry.alike):
        group = list(similar)
        if shared_text and len(group) >= MIN_GROUP_SIZE:
            yield group
        else:
            yield from ([entry] for entry in group)
