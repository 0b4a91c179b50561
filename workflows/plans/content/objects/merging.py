"""Two people's changes to one object come together: by field, and in a text by the ids of its paragraphs."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Generic, TypeVar

from workflows.core.richtext.ordering import merged_order as merged_order  # noqa: PLC0414 - re-exported
from workflows.plans.content.objects.values import Block

T = TypeVar("T")


@dataclass(frozen=True, slots=True)
class Clash(Generic[T]):
    """A field or paragraph that both have changed, each otherwise; None where one has removed it."""

    key: str
    yours: T | None
    theirs: T | None

    def choice(self, side: str) -> str:
        """Return the word that chooses `yours` or `theirs`; it holds only against the version that was seen."""
        return f"{side}.{hashlib.sha256(repr((self.key, self.theirs)).encode()).hexdigest()[:16]}"

    def is_chosen(self, side: str, chosen: Collection[str]) -> bool:
        """Return whether the answers choose a side. Without answers, no version needs to be hashed."""
        return any(chosen) and self.choice(side) in chosen


@dataclass(frozen=True, slots=True)
class Merged(Generic[T]):
    """What is to be kept; where there is a clash that is still theirs."""

    kept: dict[str, T]
    clashes: list[Clash[T]]


def merge(
    base: Mapping[str, T], yours: Mapping[str, T], theirs: Mapping[str, T], chosen: Collection[str] = ()
) -> Merged[T]:
    """Return what stands now with the changes that somebody has made to `base`, and where both have changed."""
    kept: dict[str, T] = {}
    clashes: list[Clash[T]] = []
    for key in dict.fromkeys((*theirs, *yours)):
        was, mine, value = base.get(key), yours.get(key), theirs.get(key)
        if mine not in (was, value):
            clash = Clash(key, mine, value)
            if value == was or clash.is_chosen("yours", chosen):
                value = mine
            elif not clash.is_chosen("theirs", chosen):
                clashes.append(clash)
        if value is not None:
            kept[key] = value
    return Merged(kept, clashes)


def years_conflict(base: Mapping[str, object], yours: Mapping[str, object], theirs: Mapping[str, object]) -> bool:
    """Tell whether two edits of a budget must be chosen between as a whole. Empty years are left out or false.

    Money may have moved out of a year that was emptied, so a merge by year could count it twice.
    """
    years = [[side.get(year) or None for side in (base, yours, theirs)] for year in {*base, *yours}]
    is_edited = any(mine not in (was, saved) for was, mine, saved in years)
    return is_edited and any(was and saved != was and not (saved and mine) for was, mine, saved in years)


def by_id(blocks: Iterable[Block]) -> dict[str, Block]:
    """Return paragraphs by their ids, in their order."""
    return {block.id: block for block in blocks}
