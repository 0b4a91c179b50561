"""Offset and cursor pagination. The `pager` macro in `macros/pagination.html` renders the links for both.

Call `cursor_page` before sorting or filtering the rows for display, because it takes the cursor from the last row. Two
lists on one page need different parameters. Give a list's search field `maxlength="100"`, so that a Thai search fits in
the URL even during a redirect to sign-in.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final, TypeVar
from urllib.parse import parse_qsl, urlencode

from flask import abort, request, url_for
from werkzeug.datastructures import MultiDict

from saanphaen.workflows.core.database.ids import MAX_ID

PAGE_SIZE: Final = 50
_MAX_PAGE: Final = 1_000_000
T = TypeVar("T")


@dataclass(frozen=True, slots=True)
class Page:
    """One numbered page of a list whose length is known."""

    parameter: str  # the query parameter that selects the page
    number: int
    total: int  # rows on all pages
    size: int = PAGE_SIZE

    @property
    def last(self) -> int:
        """The number of the last page. An empty list has one page."""
        return max(1, -(-self.total // self.size))

    @property
    def offset(self) -> int:
        """The number of rows before this page."""
        return (self.number - 1) * self.size

    @property
    def next(self) -> int | None:
        """The number of the next page, if there is one."""
        return self.number + 1 if self.number < self.last else None

    def slice(self, rows: Sequence[T]) -> list[T]:
        """Return this page's rows from the complete list."""
        return list(rows[self.offset : self.offset + self.size])


@dataclass(frozen=True, slots=True)
class UncountedPage:
    """One numbered page of a list that is too expensive to count."""

    parameter: str
    number: int
    has_next: bool

    @property
    def next(self) -> int | None:
        """The number of the next page, if there is one."""
        return self.number + 1 if self.has_next else None


@dataclass(frozen=True, slots=True)
class CursorPage:
    """One page of a list that continues after the key of the last row shown."""

    parameter: str
    next: str | int | None  # the cursor of the next page, if there is one

    @property
    def is_first(self) -> bool:
        """Whether the request has no cursor."""
        return not request.values.get(self.parameter)


def int_cursor(parameter: str, values: Mapping[str, str] | None = None, *, strict: bool = False) -> int | None:
    """Read a numeric cursor from the query, or from `values`. Anything but a possible row ID counts as absent.

    With `strict`, a number that is too large for an ID gives 404, as it does in a path.
    """
    text = (request.args if values is None else values).get(parameter, "")
    if not (text.isascii() and text.isdecimal()):
        return None
    if len(text) <= len(str(MAX_ID)) and int(text) <= MAX_ID:
        return int(text)
    if strict:
        abort(404)
    return None


def page_number(parameter: str = "page", values: Mapping[str, str] | None = None) -> int:
    """Read a page number from the query, or from `values`. An invalid value selects the first page."""
    return min(int_cursor(parameter, values) or 1, _MAX_PAGE)


def offset_page(parameter: str, total: int, *, size: int = PAGE_SIZE, values: Mapping[str, str] | None = None) -> Page:
    """Return the requested page of `total` rows. A number beyond the end selects the last page."""
    last = Page(parameter, 1, total, size).last
    return Page(parameter, min(page_number(parameter, values), last), total, size)


def cursor_page(
    parameter: str, rows: Sequence[T], size: int, key: Callable[[T], str | int]
) -> tuple[list[T], CursorPage]:
    """Split the result of a query with `limit=size + 1` into the rows to show and their page."""
    return list(rows[:size]), CursorPage(parameter, key(rows[size - 1]) if len(rows) > size else None)


def pagination_url(parameter: str, value: str | int | None, url: str = "", anchor: str = "") -> str:
    """Return `url`, by default the current one, with one query parameter changed. None removes the parameter."""
    query: MultiDict[str, str]
    if url:
        path, _, encoded = url.partition("?")
        query = MultiDict(parse_qsl(encoded, keep_blank_values=True))
    else:
        # The query stays out of url_for, which would take names such as `_scheme` as its own options.
        path = url_for(request.endpoint or "", **(request.view_args or {}))
        query = request.args.copy()
    query.setlist(parameter, [] if value is None else [str(value)])
    encoded = urlencode(list(query.items(multi=True)), safe=":,/")
    return path + (f"?{encoded}" if encoded else "") + (f"#{anchor}" if anchor else "")
