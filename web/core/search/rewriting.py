"""Parses a search query and rewrites it for further attempts if it finds nothing."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from itertools import groupby
from typing import Final

from saanphaen.web.core.help.questions import is_filler, is_question, question_subject
from saanphaen.web.core.search.spelling import Speller
from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.core.richtext.word_diff import split_into_tokens
from saanphaen.workflows.core.search.terms import MAX_LENGTH, SearchTerms, in_other_layout

_LONG_WORD: Final = 5
_THAI_PHRASE: Final = re.compile("[ก-๎]{10,}")
_THAI_RUN: Final = re.compile("[ก-๎]{6,}")
_PLURAL: Final = re.compile(r"(?<=[a-z]{3})(?:ies|(?<!s)s)$")
_STOP_WORDS: Final = frozenset({"an", "and", "for", "of", "or", "the", "และ", "ของ", "หรือ"})
# GPP is the gross provincial product.
_ACRONYMS: Final = {"gpp": "ผลิตภัณฑ์ จังหวัด"}


def significant_terms(query: str) -> SearchTerms:
    """Return the words of a query without stop words such as "and" or "how do I", unless it has no others."""
    terms = SearchTerms.parse(query)
    if len(query) <= MAX_LENGTH and is_question(query):
        subject = SearchTerms.parse(" ".join(word for word in question_subject(query).split() if not is_filler(word)))
        terms = subject if subject.is_searchable else terms
    shorter = replace(terms, words=tuple(word for word in terms.words if word not in _STOP_WORDS))
    return shorter if shorter.is_searchable else terms


def basic_terms(query: str) -> SearchTerms:
    """Return the words of a query without filler words and plural endings. Thai is split into words."""
    expanded = significant_terms(expand_abbreviations(query))
    words = (word for word in _THAI_RUN.sub(_split_thai_words, expanded.text).split() if not is_filler(word))
    return significant_terms(" ".join(_ACRONYMS.get(word) or _PLURAL.sub("", word) for word in words))


def alternatives(query: str, speller: Speller) -> Iterator[SearchTerms]:
    """Yield the search with abbreviations expanded, corrected, in the other layout, and reduced to basic words."""
    expanded = significant_terms(expand_abbreviations(query))
    yield expanded
    # Other Thai is corrected before it is split, because the pieces of a misspelt word are often words too.
    if query.isascii() or speller.joins_known_words(expanded):
        yield basic_terms(query)
    for corrected in speller.corrections(expanded):
        if corrected.words != expanded.words:
            yield corrected
            yield basic_terms(corrected.text)
    # The pieces of a word that was typed in the wrong layout can match a long text by accident.
    if any(map(str.isalpha, query)):
        yield SearchTerms.parse(in_other_layout(query))
    yield basic_terms(query)
    yield from speller.corrections(SearchTerms.parse(_THAI_PHRASE.sub(_split_at_long_words, expanded.text)))


def _split_at_long_words(thai_match: re.Match[str]) -> str:
    """Split a Thai phrase around its long words. The short pieces of a misspelt word stay together."""
    runs = groupby(split_into_tokens(thai_match[0]), key=lambda word: len(word) >= _LONG_WORD)
    return " ".join((" " if is_long else "").join(words) for is_long, words in runs)


def _split_thai_words(thai_match: re.Match[str]) -> str:
    """Split Thai into words. A leftover letter suggests a name or a typing error, which stays whole."""
    words = split_into_tokens(thai_match[0])
    return " ".join(words) if min(map(len, words)) > 1 else thai_match[0]
