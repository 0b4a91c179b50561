"""Finds pages and help topics in either language."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import lru_cache
from typing import Final

from flask import url_for
from markupsafe import Markup

from saanphaen.web.core.help import guide
from saanphaen.web.core.help.topics import searched_texts
from saanphaen.web.core.navigation import NavigationPage, navigation_pages
from saanphaen.web.core.permissions.route_guards import opens
from saanphaen.web.core.search.page_words import SearchablePageText, matching_help, read_searchable_text
from saanphaen.web.core.search.sources import Result, SearchRequest, SearchSource
from saanphaen.web.core.text.template_texts import language
from saanphaen.workflows.core.search.terms import Rank, normalised_name

_strip_tags: Final = lru_cache(maxsize=512)(Markup.striptags)


def is_navigation_match(search: SearchRequest, endpoint: str) -> bool:
    """Return whether the search already offers an endpoint as a page of the navigation."""
    return any(
        page.endpoint == endpoint and _searchable_words(page).rank(search) is not None for page in navigation_pages()
    )


def _find_navigation_pages(search: SearchRequest) -> list[tuple[Rank, NavigationPage]]:
    """Return the matching pages of the navigation that the user may open."""
    ranked_pages = []
    for page in navigation_pages():
        rank = _searchable_words(page).rank(search)
        if rank is not None and opens(page.endpoint):
            ranked_pages.append((rank, page))
    return ranked_pages


@lru_cache(maxsize=512)
def _searchable_words(page: NavigationPage) -> SearchablePageText:
    return read_searchable_text(page.endpoint, page.template, [page.label], page.keywords, page.about)


def _describe_pages(_search: SearchRequest, matching_pages: Sequence[NavigationPage]) -> Iterator[Result]:
    for page in matching_pages:
        yield Result(title=str(page.label), url=url_for(page.endpoint), icon=page.section.icon, context=[page.about])


def _find_help(search: SearchRequest) -> Iterator[tuple[Rank, guide.Page]]:
    pages = guide.pages(language())
    for slug, closeness in search.shared_matches(matching_help).items():
        yield closeness.rank, pages[slug]


def _describe_help(_search: SearchRequest, help_pages: Sequence[guide.Page]) -> Iterator[Result]:
    for page in help_pages:
        url = url_for("help.show", slug=page.slug)
        yield Result(title=page.title, url=url, icon="question-circle", text=f"{page.summary} {_strip_tags(page.body)}")


def _page_texts(_search: SearchRequest) -> list[str]:
    return [normalised_name(_searchable_words(page).text) for page in navigation_pages()]


def _help_texts(_search: SearchRequest) -> list[str]:
    return searched_texts()


SOURCES: Final = (
    SearchSource("pages", _find_navigation_pages, _describe_pages, texts=_page_texts),
    SearchSource("help", _find_help, _describe_help, texts=_help_texts),
)
