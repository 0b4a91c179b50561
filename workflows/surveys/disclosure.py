"""Decides which districts and sectors can be shown without revealing the answers of a small group."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping
from itertools import combinations

Sizes = Mapping[tuple[str, str], int]
"""The number of answers by district and sector. An empty code means "not stated"."""


def visible_groups(sizes: Sizes, smallest: int) -> tuple[list[str], list[str]]:
    """Return the districts and the sectors that get their own row. All others share one row in each table."""
    districts, sectors = _large_groups(sizes, 0, smallest), _large_groups(sizes, 1, smallest)
    while sectors and _tables_reveal(sizes, districts, sectors, smallest):
        sectors.pop()
    return districts, sectors


def _large_groups(sizes: Sizes, axis: int, smallest: int) -> list[str]:
    """Return groups from the largest down, leaving a remainder that is either empty or large enough."""
    totals = Counter[str]()
    for cell, size in sorted(sizes.items()):
        totals[cell[axis]] += size
    shown = [code for code, size in totals.most_common() if code and size >= smallest]
    remainder = totals.total() - sum(totals[code] for code in shown)
    return shown[:-1] if 0 < remainder < smallest else shown


def _tables_reveal(sizes: Sizes, districts: list[str], sectors: list[str], smallest: int) -> bool:
    """Tell whether some district rows and some sector rows cover the same people except for a few."""
    rows: dict[str, Counter[str]] = defaultdict(Counter)
    for (district, sector), size in sizes.items():
        rows[district if district in districts else ""][sector] += size
    for count in range(1, len(sectors) + 1):
        for chosen in combinations(sectors, count):
            inside = ((sum(row[one] for one in chosen), row.total()) for row in rows.values())
            if 0 < sum(min(size, total - size) for size, total in inside) < smallest:
                return True
    return False
