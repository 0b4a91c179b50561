"""Compares a search with the names of pages and actions, regardless of word order, word endings and synonyms."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import IntEnum
from functools import cache, cached_property, lru_cache
from pathlib import Path
from typing import Final

from saanphaen.engine import mended
from saanphaen.web.core.help.questions import is_filler, question_subject
from saanphaen.workflows.core.richtext.word_diff import split_into_tokens
from saanphaen.workflows.core.search.terms import ACRONYMS, Rank, SearchTerms, normalised

_MIN_PREFIX_LENGTH: Final = 4
_WORD: Final = re.compile(r"[ก-๎][ก-๎.\d]*|[^\W_ก-๎]+")
_IGNORED: Final = re.compile(r"['’]s\b|ฯ|(?<=\be)-")
_SIGN_IN: Final = re.compile(r"\b(?:sign|log)[ -]?(in|out)\b")
_CANNOT: Final = re.compile(r"\b(?:can['’]?t|unable)\b")
_PLURAL: Final = re.compile(r"(?<=[a-z]{3})(?<![su])s$")
_ENDING: Final = re.compile(r"(?<=[a-z]{4})(?:ing|ied|ie|ed|e|y)$|(?<=[a-z]{4}[vw])al$|(?<=[a-z]{4}t)ion$")
_DOUBLE_CONSONANT: Final = re.compile(r"(?<=[a-z]{3})([lnprt])\1$")


class Closeness(IntEnum):
    """How well a page answers a search. Lower values are listed first."""

    IS_TITLE = 0
    IS_PHRASE = 1
    IN_TITLE = 2
    MEANS_PHRASE = 3  # The search equals a title or phrase, apart from synonyms.
    IN_KEYWORDS = 4
    IS_ACTION = 5
    IN_PHRASE = 6
    IN_SUMMARY = 7
    HAS_PHRASE = 8  # The search contains a title or phrase, and other words too.
    IN_TEXT = 9

    @property
    def rank(self) -> Rank:
        """The rank by which the page competes with records."""
        if self <= Closeness.IS_PHRASE:
            return Rank.WHOLE_TITLE
        if self <= Closeness.IS_ACTION:
            return Rank.TITLE
        return Rank.TEXT if self is Closeness.IN_TEXT else Rank.PART_IN_TITLE


@dataclass(frozen=True)
class Wording:
    """The words of a search. Each is a tuple of the texts that match it in a `comparable` text."""

    words: tuple[tuple[str, ...], ...]

    @cached_property
    def openings(self) -> tuple[str, ...]:
        """The ways in which a phrase of these words can begin, which rule out most phrases quickly."""
        return tuple(f" {form.lstrip()}" for forms in self.words for form in forms)

    def is_in(self, text: str) -> bool:
        """Return whether a text has every word."""
        for forms in self.words:
            if not any(map(text.__contains__, forms)):
                return False
        return bool(self.words)

    def count_in(self, text: str) -> int:
        """Return how many of the words a text has."""
        return sum(any(map(text.__contains__, forms)) for forms in self.words)

    def covers(self, phrase: str) -> bool:
        """Return whether a phrase has no other words."""
        for forms in self.words:
            for form in forms:
                phrase = phrase.replace(form, " ")
        return all(not rest.isascii() and is_filler(rest) for rest in phrase.split())

    def equals_any(self, phrases: Iterable[str]) -> bool:
        """Return whether some phrase has exactly these words."""
        return any(map(self.covers, filter(self.is_in, phrases)))


class PageVocabulary:
    """The texts by which a page is found, in both languages.

    The words of `keywords` combine freely with those of the titles. Each phrase and action counts only by itself.
    """

    def __init__(
        self,
        titles: Iterable[str],
        *,
        keywords: str = "",
        phrases: Iterable[str] = (),
        actions: Iterable[str] = (),
        summary: str = "",
    ) -> None:
        self._titles = tuple(map(comparable, titles))
        self._phrases = tuple(map(comparable, phrases))
        self._actions = tuple(map(comparable, actions))
        self._keywords = "".join((*self._titles, comparable(keywords)))
        self._summary = "".join((self._keywords, *self._phrases, comparable(summary)))
        self._everything = "".join((self._summary, *self._actions))

    def closeness(self, terms: SearchTerms) -> Closeness | None:
        """Return how well the page matches all words of a search, or None if it lacks one."""
        typed, meant = _wordings(terms)
        if not meant.is_in(self._everything):
            return None
        return next((closeness for closeness, holds in self._conditions(typed, meant) if holds), None)

    def _conditions(self, typed: Wording, meant: Wording) -> Iterator[tuple[Closeness, bool]]:
        names = (*self._titles, *self._phrases)
        actions = self._actions if len(typed.words) > 1 else ()
        yield Closeness.IS_TITLE, typed.equals_any(self._titles)
        yield Closeness.IS_PHRASE, typed.equals_any(self._phrases)
        yield Closeness.IN_TITLE, any(map(typed.is_in, self._titles))
        yield Closeness.MEANS_PHRASE, meant.equals_any(names)
        yield Closeness.IN_KEYWORDS, typed.is_in(self._keywords)
        yield Closeness.IS_ACTION, meant.equals_any(actions)
        yield Closeness.IN_PHRASE, any(map(meant.is_in, (self._keywords, *self._phrases, *actions)))
        yield Closeness.IN_SUMMARY, typed.is_in(self._summary)

    def longest_name_in(self, terms: SearchTerms) -> int:
        """Return how many words of a search form a title or phrase, or 0 if that is less than a third of them."""
        _typed, meant = _wordings(terms)
        minimum = max(1, len(meant.words) / 3)
        names = (name for name in (*self._titles, *self._phrases) if name.startswith(meant.openings))
        counts = ((meant.count_in(name), name) for name in names)
        return max((count for count, name in counts if count >= minimum and meant.covers(name)), default=0)


def comparable(text: str) -> str:
    """Return a text without filler words and English word endings, with a space on both sides of each word."""
    return f" {' '.join(map(_stem, _words(text)))} "


def _words(text: str) -> list[str]:
    text = _IGNORED.sub("", mended(normalised(text)))
    text = _CANNOT.sub("cannot", _SIGN_IN.sub(r"log\1", text))
    return [word for word in _WORD.findall(text) if not is_filler(word)]


@lru_cache(maxsize=4_096)
def _stem(word: str) -> str:
    return _DOUBLE_CONSONANT.sub(r"\1", _ENDING.sub("", _PLURAL.sub("", word)))


@lru_cache(maxsize=16)  # Every page is compared with the same search.
def _wordings(terms: SearchTerms) -> tuple[Wording, Wording]:
    """Return the words of a search as typed, and with their synonyms."""
    if not any(map(str.isalpha, terms.text)):
        return Wording(()), Wording(())
    parts = (part for word in _words(question_subject(terms.text)) for part in _split_thai(word))
    typed = []
    meant = []
    for word in parts:
        stem = _stem(word)
        # The user may still be typing, so a word without an ending also matches the start of a longer one.
        is_complete = word != stem or word in ACRONYMS or len(word) < _MIN_PREFIX_LENGTH
        form = _whole_word(stem) if is_complete else _whole_word(stem).rstrip()
        typed.append((form,))
        meant.append(tuple(sorted((form, *_synonyms().get(stem, ())), key=len, reverse=True)))
    return Wording(tuple(typed)), Wording(tuple(meant))


def _split_thai(text: str) -> Iterator[str]:
    """Split Thai into words, keeping each synonym whole. A leftover letter suggests a name, which is not split."""
    tokens = [text] if text.isascii() else split_into_tokens(text)
    words = []
    while tokens:
        length = next((end for end in range(len(tokens), 1, -1) if "".join(tokens[:end]) in _synonyms()), 1)
        words.append("".join(tokens[:length]))
        del tokens[:length]
    if min(map(len, words)) == 1 or len(set(words)) == 1:
        words = [text]
    return (word for word in words if not is_filler(word))


def _whole_word(stem: str) -> str:
    return f" {stem} " if stem.isascii() else stem


def has_synonyms(word: str) -> bool:
    """Return whether a word is one of the everyday words that have synonyms."""
    return _stem(word) in _synonyms()


@cache
def synonym_groups() -> list[str]:
    """Return the groups of words that replace each other, each separated by spaces."""
    lines = Path(__file__).with_name("synonyms.txt").read_text("utf-8").splitlines()
    return [line for line in lines if not line.startswith("#")]


@cache
def _synonyms() -> dict[str, list[str]]:
    synonyms: dict[str, list[str]] = {}
    for group in synonym_groups():
        stems = comparable(group).split()
        for stem in stems:
            synonyms.setdefault(stem, []).extend(map(_whole_word, stems))
    return synonyms
