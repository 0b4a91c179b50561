"""Lets the search find the pages, settings and forms that the navigation does not list.

Each area lists such pages in its own `subpages.py`. A page becomes a result if its text matches, the access table lets
the user's role open it, and there is a record to open it for, if it needs one. The page still checks access itself.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache, partial
from typing import Any, Final, NamedTuple

from flask import url_for
from flask_babel import LazyString

from saanphaen.web.core.composition import present_user
from saanphaen.web.core.permissions.access_terms import NO_POSITION, ExpectedResponse
from saanphaen.web.core.permissions.route_guards import opens
from saanphaen.web.core.search.page_words import SearchablePageText, page_routes, read_searchable_text, read_view_text
from saanphaen.web.core.search.pages import is_navigation_match
from saanphaen.web.core.search.sources import Result, SearchRequest, SearchSource
from saanphaen.web.core.text.areas import area_name, find_area
from saanphaen.workflows.core.places.geography import NATION, clusters, provinces
from saanphaen.workflows.core.search.terms import Rank, normalised_name
from saanphaen.workflows.organization.roles import split_group

# The access table describes a province's records. These roles do the same work in a cluster.
_PROVINCIAL_ROLES: Final = {
    "cluster_office": "province_strategy",
    "cluster_committee": "province_committee",
    "cluster_head": "governor",
}


@dataclass(frozen=True, slots=True, eq=False)
class Subpage:
    """A page, or a part of one, that the search offers."""

    endpoint: str
    keywords: str = ""  # Synonyms for the page, in English and Thai.
    title: LazyString | None = None  # Replaces the title from the access table.
    arguments: Mapping[str, Any] = field(default_factory=dict)  # URL arguments that select a tab or an anchor.
    names: tuple[LazyString | str, ...] = ()  # Other titles, such as the label of its tab.
    template: str = ""  # The template whose headings are searched.
    is_view: bool = False  # A tab or section of a page. Only its own title and keywords are searched.
    leads_to: str = ""  # If the page lists records for a form, only users of that form are offered the page.


class SubpageTarget(NamedTuple):
    """The record for which a subpage opens, such as the user's newest plan."""

    arguments: Mapping[str, Any]
    name: str = ""


Locate = Callable[[SearchRequest], SubpageTarget | None]
SubpageMatch = tuple[Subpage, SubpageTarget]


def subpages(*pages: Subpage, locate: Locate | None = None) -> SearchSource[SubpageMatch]:
    """Return a search source for the pages. `locate` finds their record, and runs only if one of them matches."""
    return SearchSource("pages", partial(_find_matches, pages, locate), _describe, texts=partial(_page_texts, pages))


def view(endpoint: str, title: LazyString, keywords: str = "", **arguments: object) -> Subpage:
    """Return a tab, view or section of a page as a result of its own. `arguments` select it in the URL."""
    return Subpage(endpoint, keywords, title, arguments, is_view=True)


def position_unit() -> str:
    """Return the unit of the user's current position."""
    # A capacity is `role@unit`, followed by `#` and an order's ID if the user acts as a substitute.
    return split_group(present_user().actor.capacity.partition("#")[0])[1]


def own_area(_search: SearchRequest) -> SubpageTarget | None:
    """Return the user's own province or cluster."""
    unit = position_unit()
    return SubpageTarget({"unit": unit}, area_name(unit)) if unit in provinces() or unit in clusters() else None


def named_area(search: SearchRequest) -> str | None:
    """Return the area that a search by national staff names. Other users' pages open for their own unit."""
    if position_unit() != NATION:
        return None
    words = search.terms.words
    # The English name of a province has up to four words.
    phrases = (" ".join(words[start : start + length]) for length in (4, 3, 2, 1) for start in range(len(words)))
    return next((area for phrase in phrases if (area := find_area(phrase))), None)


def _find_matches(
    pages: Sequence[Subpage], locate: Locate | None, search: SearchRequest
) -> Iterator[tuple[Rank, SubpageMatch]]:
    for page in pages:
        rank = _searchable_text(page).rank(search)
        if rank is None or not _is_offered(page, has_record=locate is not None):
            continue
        if not page.is_view and is_navigation_match(search, page.endpoint):
            continue
        target = search.shared(locate) if locate else SubpageTarget({})
        if target is not None:
            yield rank, (page, target)


def _page_texts(pages: Sequence[Subpage], _search: SearchRequest) -> list[str]:
    return [normalised_name(_searchable_text(page).text) for page in pages]


def _is_offered(page: Subpage, *, has_record: bool) -> bool:
    """Return whether the user's role may open a page, according to its first line in the access table."""
    capacity = present_user().capacity
    role = capacity.role if capacity else NO_POSITION
    if has_record:
        role = _PROVINCIAL_ROLES.get(role, role)
    endpoint = page.leads_to or page.endpoint
    expected_response = page_routes()[endpoint].lines[0].answer(role)
    return expected_response is ExpectedResponse.YES and opens(endpoint)


@lru_cache(maxsize=512)
def _searchable_text(page: Subpage) -> SearchablePageText:
    if page.is_view:
        return read_view_text(page.title or "", page.keywords)
    return read_searchable_text(page.endpoint, page.template, (page.title or "", *page.names), page.keywords)


def _describe(_search: SearchRequest, matches: Sequence[SubpageMatch]) -> Iterator[Result]:
    for page, target in matches:
        url = url_for(page.endpoint, **target.arguments, **page.arguments)
        route_title = page_routes()[page.endpoint].description
        parent_title = route_title if page.is_view else ""
        title = str(page.title or route_title)
        yield Result(title=title, url=url, icon="arrow-right", context=[target.name or parent_title])
