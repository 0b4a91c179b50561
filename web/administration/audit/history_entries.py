"""Loads the audit entries of a plan or its cycle, one page at a time."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Final

from saanphaen.engine import HistoryEntry, HistoryFilter
from saanphaen.web.core.composition import Reading

_PAGE_SIZE: Final = 200


def load_entries(read: Reading, kinds: Collection[str], keys: Mapping[str, str]) -> list[HistoryEntry]:
    """Return all audit entries of these kinds, oldest first.

    `keys` maps each business key to a text that its entries must contain, which may be empty.
    """
    history_filter = HistoryFilter(kinds=kinds, business_keys=keys)
    entries: list[HistoryEntry] = []
    while page := read.history.search(history_filter, limit=_PAGE_SIZE):
        entries += page
        history_filter = replace(history_filter, before=(page[-1].at, int(page[-1].instance_id), page[-1].seq))
    return entries[::-1]
