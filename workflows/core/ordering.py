"""Orders what several feature packages (areas) contribute to one sequence, such as listeners or task panels."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Generic, TypeVar

Item_co = TypeVar("Item_co", covariant=True)


@dataclass(frozen=True)
class Ordered(Generic[Item_co]):
    """An item and its position among the items of that kind from all areas. The lowest number comes first."""

    order: int
    item: Item_co


def in_order(entries: Iterable[Ordered[Item_co]]) -> tuple[Item_co, ...]:
    """Return the items, sorted by their order numbers.

    Raises:
        ValueError: Two items have the same number.
    """
    items: dict[int, Item_co] = {}
    for entry in entries:
        if entry.order in items:
            raise ValueError(
                f"Expected unique order numbers, but {items[entry.order]!r} and {entry.item!r} have {entry.order}."
            )
        items[entry.order] = entry.item
    return tuple(items[order] for order in sorted(items))
