"""Recognises a column of a statistical table that describes each row's area instead of its values."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection
from typing import Final

from saanphaen.workflows.imports.readers.kinds.statistics.locations import Location

_MIN_AGREEMENT: Final = 0.9  # Some tables list Bangkok both as a region and as a province.

LabelledAreas = Collection[tuple[Location, str]]
"""The different pairs of a row's area and its text in the column."""


def labels_group_areas(pairs: LabelledAreas) -> bool:
    """Return whether several labels divide the areas into groups, so that hardly any area has two of them."""
    area_count = len({area for area, _label in pairs})
    return 1 < len({label for _area, label in pairs}) < area_count and area_count >= _MIN_AGREEMENT * len(pairs)


def labels_follow_levels(pairs: LabelledAreas) -> bool:
    """Return whether the level of an area, such as region or province, determines its label."""
    by_level: defaultdict[object, Counter[str]] = defaultdict(Counter)
    for area, label in pairs:
        by_level[area.level][label] += 1
    usual = [counts.most_common(1)[0] for counts in by_level.values()]
    return len(dict(usual)) > 1 and sum(count for _label, count in usual) >= _MIN_AGREEMENT * len(pairs)
