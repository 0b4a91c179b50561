"""Collects the words by which a page is found: its titles, headings and actions, and the help that explains it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from typing import Final

from flask import current_app
from flask_babel import LazyString, force_locale, gettext

from web.core.help import guide
from web.core.permissions.access_expectations import expected_routes
from web.core.permissions.access_terms import Route
from web.core.search.sources import LANGUAGES, SearchRequest
from workflows.core.search.terms import Rank, SearchTerms

_TITLE: Final = re.compile(r"{%-? block (?:title|heading) -?%}.*?{%-? endblock", re.DOTALL)
_SECTION: Final = re.compile(r"<h[23]\b.*?</h[23]>|ui\.(?:panel|menu_item|button)\(\s*_\(.*?\"\)", re.DOTALL)
_FIXED_TEXT: Final = re.compile(r'\b_\("([^"%]+)"\)')
_INCLUDE: Final = re.compile(r'{%-? include "([^"]+\.html)"')


@dataclass(frozen=True, slots=True)
class SearchablePageText:
    """The searchable texts of a page in both languages."""

    endpoint: str
    titles: tuple[str, ...]
    text: str

    def rank(self, search: SearchRequest) -> Rank | None:
        """Return how well the page matches, or None if it does not."""
        if search.through_help:
            return Rank.TEXT if self.endpoint in search.shared_matches(_explained_endpoints) else None
        if search.min_page_words:
            return self._partial_rank(search)
        return min(search.terms.rank(*self.titles), Rank.PART_IN_TITLE) if search.terms.match(self.text) else None

    def _partial_rank(self, search: SearchRequest) -> Rank | None:
        """Rank a page that has some of the words. A single word counts only in a title."""
        words = [word for word in search.shared_matches(_single_words) if word.match(self.text)]
        if len(words) < search.min_page_words:
            return None
        if any(word.match(*self.titles) for word in words):
            return Rank.PART_IN_TITLE
        return Rank.TEXT if len(words) > 1 else None


def read_searchable_text(
    endpoint: str, template: str, names: Iterable[LazyString | str], descriptions: Sequence[LazyString | str]
) -> SearchablePageText:
    """Read the words of a page. Callers cache the result."""
    # The headings are read from the template's source, in which they are translatable strings.
    markup = _markup(template) if template else ""
    labels = (*names, page_routes()[endpoint].description)
    titles: list[str] = []
    texts: list[str] = []
    for code in LANGUAGES:
        with force_locale(code):
            titles += (*map(str, labels), *_headings(_TITLE, markup))
            texts += (*map(str, descriptions), *_headings(_SECTION, markup))
        texts += (f"{page.title} {page.summary}" for page in guide.pages(code).values() if endpoint in page.endpoints)
    return SearchablePageText(endpoint, tuple(dict.fromkeys(titles)), " ".join(dict.fromkeys((*titles, *texts))))


def read_view_text(title: LazyString | str, keywords: str) -> SearchablePageText:
    """Read the words of a tab or view. It has no endpoint, so the help of its page does not lead to it."""
    titles = []
    for code in LANGUAGES:
        with force_locale(code):
            titles.append(str(title))
    return SearchablePageText("", tuple(titles), " ".join((*titles, keywords)))


@cache
def page_routes() -> dict[str, Route]:
    """Return the first GET row of each endpoint in the access table."""
    return {route.endpoint: route for route in reversed(list(expected_routes())) if route.method == "GET"}


def matching_help(search: SearchRequest) -> set[str]:
    """Return the slugs of the help pages that match in either language."""
    versions = (page for code in LANGUAGES for page in guide.pages(code).values())
    return {page.slug for page in versions if search.terms.are_in(page.search_text)}


def _single_words(search: SearchRequest) -> list[SearchTerms]:
    return [SearchTerms((word,)) for word in search.terms.long_words]


def _explained_endpoints(search: SearchRequest) -> set[str]:
    pages = guide.pages("en")
    return {endpoint for slug in search.shared_matches(matching_help) for endpoint in pages[slug].endpoints}


def _markup(template: str) -> str:
    """Return the source of a template and of those that it includes."""
    environment = current_app.jinja_env
    source = current_app.create_global_jinja_loader().get_source(environment, template)[0]
    return source + "".join(map(_markup, _INCLUDE.findall(source)))


def _headings(pattern: re.Pattern[str], markup: str) -> Iterator[str]:
    return map(gettext, _FIXED_TEXT.findall(" ".join(pattern.findall(markup))))
