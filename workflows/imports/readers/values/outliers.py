"""Finds the yearly values that probably have one digit too many or too few."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from decimal import Decimal
from typing import Final, TypeVar

_MIN_OUTLIER_FACTOR: Final = 6  # An outlier differs from both neighbours by at least this factor.
_MAX_NEIGHBOUR_FACTOR: Final = 3  # The two neighbours differ from each other by at most this factor.
_Key = TypeVar("_Key")


def find_outliers(values: Mapping[_Key, Decimal | int | None]) -> Iterator[_Key]:
    """Yield the keys of the values that are far from two similar neighbours. The order must be by year."""
    positive_values = [(key, value) for key, value in values.items() if value is not None and value > 0]
    figures = [value for _key, value in positive_values]
    if not figures or max(figures) < _MIN_OUTLIER_FACTOR * min(figures):
        return
    for index, (key, value) in enumerate(positive_values):
        first = min(max(index - 1, 0), len(positive_values) - 3)
        neighbours = (
            [positive_values[other_index][1] for other_index in range(first, first + 3) if other_index != index]
            if first >= 0
            else []
        )
        is_steady = bool(neighbours) and max(neighbours) <= _MAX_NEIGHBOUR_FACTOR * min(neighbours)
        if is_steady and (
            value >= _MIN_OUTLIER_FACTOR * max(neighbours) or value * _MIN_OUTLIER_FACTOR <= min(neighbours)
        ):
            yield key
