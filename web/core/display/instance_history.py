"""Reads the history of a process instance from its beginning, one page at a time."""

from __future__ import annotations

from collections.abc import Iterator

from saanphaen.engine import HistoryEntry
from saanphaen.web.core.composition import Reading


def iter_history_entries(read: Reading, instance_id: str, kinds: tuple[str, ...]) -> Iterator[HistoryEntry]:
    """Yield an instance's audit entries of the given kinds, oldest first."""
    after = 0
    while page := read.history.of_instance(instance_id, after=after, kinds=kinds):
        yield from page
        after = page[-1].seq
