"""Finds help pages by their text, their keywords and the buttons that they explain, in either language."""

from __future__ import annotations

import re
import tomllib
from collections import Counter
from functools import cache
from html import unescape
from pathlib import Path
from typing import Final

from saanphaen.web.core.help.guide import Page, pages
from saanphaen.web.core.help.questions import is_filler, question_subject
from saanphaen.web.core.help.wording import Closeness, PageVocabulary, synonym_groups
from saanphaen.web.core.http.preferences import LANGUAGES
from saanphaen.workflows.core.search.terms import SearchTerms, normalised

_LABEL: Final = re.compile("<strong>([^<]+)</strong>")
_MAX_PAGES_PER_LABEL: Final = 3  # A label that more pages quote, such as "My work", is the subject of none of them.


@cache
def keywords() -> dict[str, list[str]]:
    """Return the everyday phrases of each help page, by its slug."""
    topics = tomllib.loads(Path(__file__).with_name("keywords.toml").read_text("utf-8"))
    return {
        slug: [phrase.strip() for code in LANGUAGES for phrase in phrases[code].split(",")]
        for slug, phrases in topics.items()
    }


@cache
def searched_texts() -> list[str]:
    """Return every normalised text by which help is found."""
    phrases = (*map(" ".join, keywords().values()), *synonym_groups())
    return [*map(normalised, phrases), *(page.search_text for code in LANGUAGES for page in pages(code).values())]


def find_topics(terms: SearchTerms) -> dict[str, Closeness]:
    """Return the slugs of the matching pages, the closest first. Among equals, more uses of the words come first."""
    subject = SearchTerms.parse(" ".join(word for word in question_subject(terms.text).split() if not is_filler(word)))
    subject = subject if subject.words else terms
    matches = []
    for slug, (vocabulary, versions) in _topics().items():
        texts = [page.search_text for page in versions if subject.are_in(page.search_text)]
        closeness = vocabulary.closeness(terms)
        named_words = vocabulary.longest_name_in(terms) if closeness is None else 0
        if named_words:
            closeness = Closeness.HAS_PHRASE
        if closeness is None and texts and subject.words:
            closeness = Closeness.IN_TEXT
        if closeness is not None:
            uses = sum(text.count(word) for text in texts for word in subject.words)
            matches.append((closeness, -named_words, -uses, slug))
    return {slug: closeness for closeness, _words, _uses, slug in sorted(matches)}


@cache
def _topics() -> dict[str, tuple[PageVocabulary, list[Page]]]:
    """Return the vocabulary of each page, and its version in each language."""
    versions: dict[str, list[Page]] = {}
    for code in LANGUAGES:
        for slug, page in pages(code).items():
            versions.setdefault(slug, []).append(page)
    uses = Counter(label for translations in versions.values() for label in _labels(translations))
    topics = {}
    for slug, translations in versions.items():
        vocabulary = PageVocabulary(
            (page.title for page in translations),
            phrases=keywords().get(slug, ()),
            actions=(label for label in _labels(translations) if uses[label] <= _MAX_PAGES_PER_LABEL),
            summary=" ".join(page.summary for page in translations),
        )
        topics[slug] = vocabulary, translations
    return topics


def _labels(versions: list[Page]) -> set[str]:
    """Return the labels that a how-to quotes. The page of a role only lists them."""
    return {unescape(label) for page in versions if page.section != "roles" for label in _LABEL.findall(str(page.body))}
