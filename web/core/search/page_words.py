"""Collects the words by which a page is found: its titles, headings and actions, and the help that explains it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import cache
from typing import Final

from flask import current_app
from flask_babel import LazyString, force_locale, gettext

from saanphaen.web.core.help import guide
from saanphaen.web.core.help.topics import find_topics, keywords
from saanphaen.web.core.help.wording import Closeness, PageVocabulary
from saanphaen.web.core.permissions.access_expectations import expected_routes
from saanphaen.web.core.permissions.access_terms import Route
from saanphaen.web.core.search.sources import LANGUAGES, SearchRequest
from saanphaen.workflows.core.search.terms import Rank, SearchTerms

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
    vocabulary: PageVocabulary

    def rank(self, search: SearchRequest) -> Rank | None:
        """Return how well the page matches, or None if it does not."""
        if search.through_help:
            return Rank.TEXT if self.endpoint in search.shared_matches(_explained_endpoints) else None
        if search.min_page_words:
            return self._partial_rank(search)
        if (closeness := self.vocabulary.closeness(search.terms)) is not None:
            return closeness.rank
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
    endpoint: str, template: str, names: Iterable[LazyString | str], own_keywords: str, about: LazyString | str = ""
) -> SearchablePageText:
    """Read the words of a page. Callers cache the result."""
    # The headings are read from the template's source, in which they are translatable strings.
    markup = _markup(template) if template else ""
    labels = (*names, page_routes()[endpoint].description)
    titles: list[str] = []
    texts: list[str] = []
    topics = (slug for slug, page in guide.pages("en").items() if endpoint in page.endpoints)
    actions = [phrase for slug in topics for phrase in keywords().get(slug, ())]
    routes = _routes_below(endpoint)
    for code in LANGUAGES:
        with force_locale(code):
            titles += (*map(str, labels), *_headings(_TITLE, markup))
            headings = list(_headings(_SECTION, markup))
            texts += (str(about), *headings)
            actions += (*headings, *(str(route.description) for route in routes))
        texts += (f"{page.title} {page.summary}" for page in guide.pages(code).values() if endpoint in page.endpoints)
    titles = list(dict.fromkeys(titles))
    summary = " ".join(dict.fromkeys(texts))
    vocabulary = PageVocabulary(titles, keywords=own_keywords, actions=set(actions), summary=summary)
    return SearchablePageText(endpoint, tuple(titles), " ".join((*titles, own_keywords, summary)), vocabulary)


def read_view_text(title: LazyString | str, own_keywords: str) -> SearchablePageText:
    """Read the words of a tab or view. It has no endpoint, so the help of its page does not lead to it."""
    titles = []
    for code in LANGUAGES:
        with force_locale(code):
            titles.append(str(title))
    vocabulary = PageVocabulary(titles, keywords=own_keywords)
    return SearchablePageText("", tuple(titles), " ".join((*titles, own_keywords)), vocabulary)


@cache
def page_routes() -> dict[str, Route]:
    """Return the first GET row of each endpoint in the access table."""
    return {route.endpoint: route for route in reversed(list(expected_routes())) if route.method == "GET"}


def matching_help(search: SearchRequest) -> dict[str, Closeness]:
    """Return the slugs of the help pages that match in either language, the closest first."""
    return find_topics(search.terms)


def _routes_below(endpoint: str) -> list[Route]:
    """Return the forms that are reached from a page: those of its blueprint whose path starts with its own."""
    path = _path(endpoint).rstrip("/")
    routes = _form_routes().get(endpoint.rpartition(".")[0], ())
    return [route for route in routes if f"{_path(route.endpoint)}/".startswith(f"{path}/")]


def _path(endpoint: str) -> str:
    return next(current_app.url_map.iter_rules(endpoint)).rule if endpoint in current_app.view_functions else ""


@cache
def _form_routes() -> dict[str, list[Route]]:
    """Return the POST rows of the access table by blueprint."""
    routes: dict[str, list[Route]] = {}
    for route in expected_routes():
        if route.method == "POST":
            routes.setdefault(route.endpoint.rpartition(".")[0], []).append(route)
    return routes


def _single_words(search: SearchRequest) -> list[SearchTerms]:
    return [SearchTerms((word,)) for word in search.terms.long_words]


def _explained_endpoints(search: SearchRequest) -> set[str]:
    """Return the pages that the best matching help explains."""
    pages = guide.pages("en")
    ranks = {slug: closeness.rank for slug, closeness in search.shared_matches(matching_help).items()}
    best = min(ranks.values(), default=None)
    return {endpoint for slug, rank in ranks.items() if rank is best for endpoint in pages[slug].endpoints}


def _markup(template: str) -> str:
    """Return the source of a template and of those that it includes."""
    environment = current_app.jinja_env
    source = current_app.create_global_jinja_loader().get_source(environment, template)[0]
    return source + "".join(map(_markup, _INCLUDE.findall(source)))


def _headings(pattern: re.Pattern[str], markup: str) -> Iterator[str]:
    return map(gettext, _FIXED_TEXT.findall(" ".join(pattern.findall(markup))))
