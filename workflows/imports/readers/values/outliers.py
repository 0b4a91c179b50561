"""Which of the values of several years has probably a digit too many or too few."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from decimal import Decimal
from typing import Final, TypeVar

_JUMP: Final = 6  # times both neighbours
_STEADY: Final = 3  # times, by which they differ from each other at most
_Key = TypeVar("_Key")


def jumps(values: Mapping[_Key, Decimal | int | None]) -> Iterator[_Key]:
    """Yield the keys of those that are far from two steady neighbours; the values are in the order of their years."""
    told = [(key, value) for key, value in values.items() if value is not None and value > 0]
    figures = [value for _key, value in told]
    if not figures or max(figures) < _JUMP * min(figures):
        return
    for number, (key, value) in enumerate(told):
        first = min(max(number - 1, 0), len(told) - 3)
        beside = [told[at][1] for at in range(first, first + 3) if at != number] if first >= 0 else []
        is_steady = bool(beside) and max(beside) <= _STEADY * min(beside)
        if is_steady and (value >= _JUMP * max(beside) or value * _JUMP <= min(beside)):
            yield key
