"""The one walk through a graph; what follows a place is said by who asks."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator
from typing import TypeVar

Place = TypeVar("Place", bound=Hashable)


def walk_from(starts: Iterable[Place], following: Callable[[Place], Iterable[Place]]) -> Iterator[Place]:
    """Traverse a graph breadth-first. Each node is yielded once, before `following` is called for its successors."""
    places = list(dict.fromkeys(starts))
    seen = set(places)
    for place in places:  # it grows meanwhile
        yield place
        for after in following(place):
            if after not in seen:
                seen.add(after)
                places.append(after)
