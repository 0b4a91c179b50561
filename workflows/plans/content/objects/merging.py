"""Merges two people's changes to one object by field, or by paragraph id within a text.

`yours` is the version being saved, `theirs` is the stored version, and `base` is the version that you began from.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Generic, TypeVar

from saanphaen.workflows.core.richtext.ordering import merged_order as merged_order  # noqa: PLC0414 - re-exported
from saanphaen.workflows.plans.content.objects.values import Block

T = TypeVar("T")


@dataclass(frozen=True, slots=True)
class Clash(Generic[T]):
    """A conflict in a field or paragraph that both people changed differently. A side that removed it is None."""

    key: str
    yours: T | None
    theirs: T | None

    def choice(self, side: str) -> str:
        """Return the token that chooses `yours` or `theirs`. It is valid only for the version that the user saw."""
        return f"{side}.{hashlib.sha256(repr((self.key, self.theirs)).encode()).hexdigest()[:16]}"

    def is_chosen(self, side: str, chosen: Collection[str]) -> bool:
        """Return whether the user's `chosen` tokens select a side. Without tokens, nothing is hashed."""
        return any(chosen) and self.choice(side) in chosen


@dataclass(frozen=True, slots=True)
class MergeResult(Generic[T]):
    """The values to store and the open conflicts. For an open conflict, `kept` has their version."""

    kept: dict[str, T]
    clashes: list[Clash[T]]


def merge(
    base: Mapping[str, T], yours: Mapping[str, T], theirs: Mapping[str, T], chosen: Collection[str] = ()
) -> MergeResult[T]:
    """Apply your changes since `base` to their version, and return the result with its conflicts."""
    merged: dict[str, T] = {}
    clashes: list[Clash[T]] = []
    for key in dict.fromkeys((*theirs, *yours)):
        base_value = base.get(key)
        your_value = yours.get(key)
        value = theirs.get(key)
        if your_value not in (base_value, value):
            clash = Clash(key, your_value, value)
            if value == base_value or clash.is_chosen("yours", chosen):
                value = your_value
            elif not clash.is_chosen("theirs", chosen):
                clashes.append(clash)
        if value is not None:
            merged[key] = value
    return MergeResult(merged, clashes)


def years_conflict(base: Mapping[str, object], yours: Mapping[str, object], theirs: Mapping[str, object]) -> bool:
    """Return whether two edits of a budget conflict as a whole. An empty year is missing or has a false value.

    Money may have moved out of a year that was emptied, so a merge by year could count it twice.
    """
    years = [[side.get(year) or None for side in (base, yours, theirs)] for year in {*base, *yours}]
    is_edited = any(edited not in (original, saved) for original, edited, saved in years)
    return is_edited and any(
        original and saved != original and not (saved and edited) for original, edited, saved in years
    )


def by_id(blocks: Iterable[Block]) -> dict[str, Block]:
    """Return paragraphs by their ids, in their order."""
    return {block.id: block for block in blocks}
