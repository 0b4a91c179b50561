"""Compares the names of budget items.

The names of different items can be 90 % alike, so the places and numbers in them decide.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Sequence
from functools import cached_property
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.budget_names import folded

_NUMBERS: Final = {
    "village": re.compile(r"(?:หมู่?(?:ที่?)?|(?<![ก-๙.])ม\.) ?(\d+)"),
    "road": re.compile(r"(?:หมายเลข|ทางหลวง|ทล\.|สาย(?: ?[ก-ฮ]{2}\.)?) ?(\d[\dA-Za-z-]*)"),
    "kilometre": re.compile(r"(?<!\d)(\d+ ?\+ ?\d+)"),
    "phase": re.compile(r"(?:ระยะ|ช่วง|ตอน|แห่ง|จุด|รุ่น)ที่? ?(\d+)"),
}
_NAME: Final = r" ?([ก-๙]+?)(?=ตำบล|อำเภอ|จังหวัด|หมู่|[^ก-๙]|$)"
_PLACES: Final = {
    "hamlet": re.compile(rf"(?<!หมู่)(?<!งาน)บ้าน{_NAME}"),
    "tambon": re.compile(rf"(?:ต้?[ำา]บล|(?<![ก-๙.])ต\.){_NAME}"),
    "district": re.compile(r"(?:อ้?[ำา]เภอ|(?<![ก-๙.])อ\.) ?(เมือง|[ก-๙]+?(?=จังหวัด|[^ก-๙]|$))"),
}
_PREFIX: Final = re.compile(r"^(?:โครงการ|กิจกรรม(?:หลัก|ยอย)?)")
_ABBREVIATION: Final = re.compile(r"(?<![ก-๙.])[ตอจ]\.|(?:(?<![ก-๙.])ม\.|หมู่?ที่?)(?= ?\d)")
_FULL_WORDS: Final = {"ต.": "ตำบล", "อ.": "อำเภอ", "จ.": "จังหวัด"}
# Longer names are cut to this length for comparison.
_MAX_NAME_LENGTH: Final = 600
# The number of index entries that one search may read.
_MAX_VISITS: Final = 1_000
_MAX_CANDIDATES: Final = 12


class ComparableName:
    """A name in normalised forms for comparison. `place` adds a location that the text may not mention."""

    def __init__(self, text: str, place: str = "") -> None:
        self._text = canonical(f"{text[:_MAX_NAME_LENGTH]} {place}")
        without_counts = re.sub(r"(?:รวม ?)?(?<!\d)\d{1,4} ?(?:รายการ|หน่?วย|แห่?ง|สายทาง)", "", canonical(text))
        self.key = (
            _PREFIX.sub("", folded(_ABBREVIATION.sub(lambda match: _FULL_WORDS.get(match[0], "หมู่"), without_counts)))
            or text
        )
        """A key that ignores the number of items, and characters that text extraction has damaged."""

    @cached_property
    def landmarks(self) -> dict[str, frozenset[str]]:
        """The places and the numbers of roads and villages, by kind."""
        matches = {kind: pattern.findall(self._text) for kind, pattern in (_NUMBERS | _PLACES).items()}
        return {kind: frozenset(map(folded, values)) for kind, values in matches.items() if values}

    @cached_property
    def trigrams(self) -> frozenset[str]:
        """All sequences of three characters in the key."""
        return frozenset(
            self.key[start : start + 3] for start in range(max(1, min(len(self.key), _MAX_NAME_LENGTH) - 2))
        )

    @property
    def terms(self) -> set[str]:
        """The terms under which the name is indexed."""
        return {
            self.key,
            *self.trigrams,
            *(f"{kind}:{mark}" for kind, values in self.landmarks.items() for mark in values),
        }

    def likeness(self, other: ComparableName) -> float:
        """Return the similarity from 0 to 1. A short name that is part of a long one scores above 0.5."""
        shared = len(self.trigrams & other.trigrams)
        return (shared / len(self.trigrams) + shared / len(other.trigrams)) / 2

    def contradicts(self, other: ComparableName) -> bool:
        """Return whether both names mention a road, village or place, but not the same one."""
        return any(values.isdisjoint(other.landmarks.get(kind, values)) for kind, values in self.landmarks.items())

    def shared_landmark_kinds(self, other: ComparableName) -> set[str]:
        """Return what both names mention: the same `number`, the same `place`, both or neither."""
        kinds = (
            kind for kind, values in self.landmarks.items() if not values.isdisjoint(other.landmarks.get(kind, ()))
        )
        return {"number" if kind in _NUMBERS else "place" for kind in kinds}


class TermIndex:
    """Finds candidates by their rarest terms, with a fixed amount of work for each search."""

    def __init__(self, items: Sequence[set[str]]) -> None:
        self._positions: defaultdict[str, list[int]] = defaultdict(list)
        for position, terms in enumerate(items):
            for term in terms:
                self._positions[term].append(position)

    def candidates(self, terms: set[str]) -> list[int]:
        """Return the positions of the items that share most terms, and of those with the rarest term."""
        lists = sorted((self._positions[term] for term in sorted(terms) if term in self._positions), key=len)
        votes = Counter[int]()
        visits = 0
        for positions in lists:
            if visits and visits + len(positions) > _MAX_VISITS:
                break
            votes.update(positions[:_MAX_VISITS])
            visits += len(positions)
        rarest = lists[0][:2] if lists else []
        return list(dict.fromkeys([*(position for position, _votes in votes.most_common(_MAX_CANDIDATES)), *rarest]))
