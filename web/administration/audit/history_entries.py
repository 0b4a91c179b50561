"""The lines of history about a plan or its cycle, read a page at a time."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Final

from engine import HistoryEntry, HistoryFilter
from web.core.composition import Reading

_AT_ONCE: Final = 200


def lines_of(read: Reading, kinds: Collection[str], keys: Mapping[str, str]) -> list[HistoryEntry]:
    """Return all lines of these kinds, the oldest first."""
    wanted = HistoryFilter(kinds=kinds, business_keys=keys)
    found: list[HistoryEntry] = []
    while page := read.history.search(wanted, limit=_AT_ONCE):
        found += page
        wanted = replace(wanted, before=(page[-1].at, int(page[-1].instance_id), page[-1].seq))
    return found[::-1]
