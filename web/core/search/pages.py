"""Finds pages and help topics in either language."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import lru_cache
from typing import Final

from flask import url_for
from markupsafe import Markup

from web.core.help import guide
from web.core.navigation import NavigationPage, places
from web.core.permissions.installation_scope import own_unit
from web.core.permissions.route_guards import opens
from web.core.search.page_words import SearchablePageText, matching_help, read_searchable_text
from web.core.search.sources import LANGUAGES, Result, SearchRequest, SearchSource
from web.core.text.template_texts import language
from workflows.core.search.terms import Rank

_strip_tags: Final = lru_cache(maxsize=512)(Markup.striptags)


def is_listed(search: SearchRequest, endpoint: str) -> bool:
    """Return whether the search already offers an endpoint as a page of the navigation."""
    return any(place.endpoint == endpoint and _searchable_words(place).rank(search) is not None for place in places())


def _find_places(search: SearchRequest) -> list[tuple[Rank, NavigationPage]]:
    """Return the matching pages of the navigation that the user may open."""
    ranked_places = []
    for place in places():
        if place.national_only and own_unit():
            continue
        rank = _searchable_words(place).rank(search)
        if rank is not None and opens(place.endpoint):
            ranked_places.append((rank, place))
    return ranked_places


@lru_cache(maxsize=512)
def _searchable_words(place: NavigationPage) -> SearchablePageText:
    return read_searchable_text(place.endpoint, place.template, [place.label], place.about)


def _describe_pages(_search: SearchRequest, matching_places: Sequence[NavigationPage]) -> Iterator[Result]:
    for place in matching_places:
        yield Result(
            title=str(place.label), url=url_for(place.endpoint), icon=place.section.icon, context=[place.about]
        )


def _find_help(search: SearchRequest) -> Iterator[tuple[Rank, guide.Page]]:
    guides = [guide.pages(code) for code in LANGUAGES]
    slugs = search.shared_matches(matching_help)
    for slug, page in guide.pages(language()).items():
        if slug in slugs:
            yield search.terms.rank(*(pages[slug].title for pages in guides if slug in pages)), page


def _describe_help(_search: SearchRequest, help_pages: Sequence[guide.Page]) -> Iterator[Result]:
    for page in help_pages:
        url = url_for("help.show", slug=page.slug)
        yield Result(title=page.title, url=url, icon="question-circle", text=f"{page.summary} {_strip_tags(page.body)}")


SOURCES: Final = (
    SearchSource("pages", _find_places, _describe_pages),
    SearchSource("help", _find_help, _describe_help),
)
