"""Splits long lists into pages, limited by both the number of rows and the length of their texts."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Final, Generic, TypeVar
from urllib.parse import urlencode

from saanphaen.web.core.inputs import Code, Parameter, Query
from saanphaen.web.core.pagination import Page, offset_page

MAX_ROWS: Final = 20
_MAX_CHARACTERS: Final = 15_000
_FILTER_PARAMETERS: Final = ("topic", "about", "q", "district", "result")
T = TypeVar("T")


class ListQuery(Query):
    """The filters of the public lists, which their page links keep."""

    topic = Code()
    about = Code()  # the UID of a part of the plan
    q = Parameter(str.strip, default="")
    district = Code()
    result = Code()


@dataclass(frozen=True, slots=True)
class TextPage(Generic[T]):
    """The rows of one page. Their number depends on the length of their texts."""

    rows: Sequence[T]
    total: int
    pagination: Page

    @property
    def url(self) -> str:
        """The relative URL of the list with its filters, without parameters that other sites add to shared links."""
        query = ListQuery()
        return "?" + urlencode({name: value for name in _FILTER_PARAMETERS if (value := getattr(query, name))})


def paginate_by_length(rows: Sequence[T], length_of: Callable[[T], int]) -> TextPage[T]:
    """Return the requested page. A row is never split."""
    pages: list[list[T]] = [[]]
    page_length = 0
    for row in rows:
        row_length = length_of(row)
        if len(pages[-1]) == MAX_ROWS or (page_length and page_length + row_length > _MAX_CHARACTERS):
            pages.append([])
            page_length = 0
        pages[-1].append(row)
        page_length += row_length
    page = offset_page("page", len(pages), size=1)
    return TextPage(pages[page.offset], len(rows), page)
