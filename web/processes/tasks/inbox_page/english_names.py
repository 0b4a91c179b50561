"""Matches search words to the English names of tasks, which the engine stores only as the diagrams give them."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Final
from weakref import WeakKeyDictionary

from saanphaen.engine import Named, sought_words
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import translated_sample
from saanphaen.web.core.text.years import uses_common_era
from saanphaen.workflows.organization.directory.task_search import match_people_and_positions
from saanphaen.workflows.organization.translations.catalogue import Catalogue
from saanphaen.workflows.organization.translations.custom import current_catalogue

_LATIN_LETTER: Final = re.compile("[A-Za-z]")


class _EnglishNames:
    """Translates the names of tasks with one catalogue, and remembers them in the form in which they are searched."""

    def __init__(self, catalogue: Catalogue) -> None:
        self._sources = {_searchable(source): source for source in catalogue.sources()}
        self._english: dict[tuple[str, bool, str], str] = {}

    def of(self, catalogue: Catalogue, names: dict[str, str]) -> dict[str, str]:
        """Return the English for each name, by its search text. A step has only that text, and an empty name."""
        common_era, reader_language = uses_common_era(), language()
        english = {}
        for words, name in names.items():
            key = (words, common_era, reader_language)
            if key not in self._english:
                source = name or self._sources.get(_searchable(words), words)
                shown = translated_sample(catalogue.find(source, common_era=common_era) or source)
                self._english[key] = _searchable(shown) if shown != source else ""
            english[words] = self._english[key]
        return english


# A changed translation replaces the catalogue, which releases its entry.
_english_names: Final[WeakKeyDictionary[Catalogue, _EnglishNames]] = WeakKeyDictionary()


def match_search_words(read: Reading, text: str) -> tuple[Named, ...]:
    """Return the people, positions and English task names that each word of a search matches."""
    terms = match_people_and_positions(read.session, text)
    if not _LATIN_LETTER.search(text):
        return terms
    catalogue = current_catalogue(read.session)
    if catalogue not in _english_names:
        _english_names[catalogue] = _EnglishNames(catalogue)
    english = _english_names[catalogue].of(catalogue, read.inbox.task_names())
    return tuple(
        replace(term, names=frozenset(words for words, name in english.items() if term.word in name)) for term in terms
    )


def _searchable(text: str) -> str:
    return " ".join(sought_words(text))
