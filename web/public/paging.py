"""Long lists in pages that stay light, however long their texts are."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Final, Generic, TypeVar
from urllib.parse import urlencode

from flask import request

MOST_ROWS: Final = 20
_MOST_SIGNS: Final = 15_000
_CHOICES: Final = ("topic", "about", "q", "district", "result")
T = TypeVar("T")


@dataclass(frozen=True, slots=True)
class Page(Generic[T]):
    """Some rows, and which of how many pages they are."""

    rows: Sequence[T]
    number: int
    last: int
    total: int

    def address(self, number: int) -> str:
        """Return the address of another page of the same list."""
        return "?" + urlencode(
            {**{name: request.args[name] for name in _CHOICES if name in request.args}, "page": number}
        )


def page_asked(last: int) -> int:
    """Return the number of the page that is asked for, or the nearest that there is."""
    return max(1, min(request.args.get("page", 1, type=int), last))


def paged(rows: Sequence[T], signs_of: Callable[[T], int]) -> Page[T]:
    """Return the page that is asked for; no row is cut."""
    pages: list[list[T]] = [[]]
    signs = 0
    for row in rows:
        own = signs_of(row)
        if len(pages[-1]) == MOST_ROWS or (signs and signs + own > _MOST_SIGNS):
            pages.append([])
            signs = 0
        pages[-1].append(row)
        signs += own
    number = page_asked(len(pages))
    return Page(pages[number - 1], number, len(pages), len(rows))
