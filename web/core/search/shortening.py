"""Shortens a search that finds nothing to the words that one readable title has."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from functools import cache
from math import log, log10
from typing import Any, Final

from saanphaen.engine import mended
from saanphaen.web.core.help.questions import is_filler
from saanphaen.web.core.search.sources import SearchRequest, SearchSource
from saanphaen.workflows.core.richtext.word_diff import split_into_tokens
from saanphaen.workflows.core.search.queries import titles_with_any_word
from saanphaen.workflows.core.search.terms import TRIGRAM_LENGTH, SearchTerms, normalised

_MIN_LETTERS: Final = 4
_THAI: Final = re.compile("[ก-๎]+")
_GENERAL_WORDS: Final = frozenset(
    {"project", "province", "task", "data", "many", "not", "โครงการ", "จังหวัด", "ข้อมูล", "เรื่อง", "ความ", "กี่", "ไม่", "ได้"}
)


def shortened_terms(search: SearchRequest, sources: Sequence[SearchSource[Any]], *, min_share: float) -> SearchTerms:
    """Return the most distinctive words that occur together in a title, or no words.

    They must have at least `min_share` of the letters, not counting general words such as "project".
    """
    pieces = _THAI.sub(lambda run: " ".join(split_into_tokens(run[0])), search.terms.text).split()
    specific = (piece for piece in pieces if piece not in _GENERAL_WORDS and not is_filler(piece))
    terms = SearchTerms.parse(" ".join(piece for piece in specific if len(piece) >= TRIGRAM_LENGTH))
    if len(pieces) <= 1 or not terms.words:
        return SearchTerms(())
    readable = [part for source in sources if source.entries for part in search.shared(source.entries)]
    titles = set(titles_with_any_word(search.read.session, terms.words, readable))
    titles.update(title for source in sources if source.titles for title in search.shared(source.titles))
    chosen = _most_distinctive(terms, titles, max(_MIN_LETTERS, min_share * _letter_count(terms.words)))
    return _rejoined(chosen, pieces, min(filter(chosen.are_in, titles))) if chosen.words else chosen


def _rejoined(chosen: SearchTerms, pieces: Sequence[str], title: str) -> SearchTerms:
    """Join the Thai pieces that are adjacent in the title too, because splitting breaks names into syllables."""
    runs: list[str] = []
    for piece in map(normalised, pieces):
        if runs and not piece.isascii() and runs[-1] + piece in title:
            runs[-1] += piece
        else:
            runs.append(piece)
    return SearchTerms.parse(
        " ".join(run for run in runs if run in title and any(word in run for word in chosen.words))
    )


def _most_distinctive(terms: SearchTerms, titles: Iterable[str], min_letters: float) -> SearchTerms:
    """Choose the words of one title. A word counts more if it is long and few titles have it."""
    single_words = [SearchTerms((word,)) for word in terms.words]
    split = cache(split_into_tokens)
    choices = [_words_in(title, single_words, split) for title in titles]
    counts = Counter(word for words in choices for word in words)
    weights = {word: log(len(word)) / (1 + log10(count)) for word, count in counts.items()}
    long_enough = sorted(words for words in set(choices) if _letter_count(words) >= min_letters)
    return SearchTerms(max(long_enough, key=lambda words: sum(weights[word] for word in words), default=()))


def _words_in(title: str, single_words: Sequence[SearchTerms], split: Callable[[str], list[str]]) -> tuple[str, ...]:
    """Return the words that a title has. A short Thai word alone must be whole, or เรือ would match ครัวเรือน."""
    shared = SearchTerms(tuple(single.words[0] for single in single_words if single.are_in(title)))
    text = shared.text
    if len(text) != _MIN_LETTERS or text.isascii():
        return shared.words
    is_whole = any(text in split(run) for run in mended(title).split() if text in run)
    return shared.words if is_whole else ()


def _letter_count(words: tuple[str, ...]) -> int:
    return sum(character != " " and not character.isdigit() for character in SearchTerms(words).text)
