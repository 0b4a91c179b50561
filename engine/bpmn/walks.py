"""A generic graph traversal, in which the caller supplies the successors of each node."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator
from typing import TypeVar

Place = TypeVar("Place", bound=Hashable)


def walk_from(starts: Iterable[Place], following: Callable[[Place], Iterable[Place]]) -> Iterator[Place]:
    """Traverse a graph breadth-first. Each node is yielded once, before `following` is called for its successors."""
    queue = list(dict.fromkeys(starts))
    seen = set(queue)
    for node in queue:  # the queue grows during the loop
        yield node
        for successor in following(node):
            if successor not in seen:
                seen.add(successor)
                queue.append(successor)
