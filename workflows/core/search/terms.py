"""Normalises what a user typed, and ranks titles against it."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from enum import IntEnum
from functools import cached_property, lru_cache
from typing import Final, Self

from saanphaen.engine import fold, mended

MAX_LENGTH: Final = 100
MAX_WORDS: Final = 8
TRIGRAM_LENGTH: Final = 3
ACRONYMS: Final = frozenset({"api", "mou"})  # These match only as whole words.
Translate = Callable[[str], str]
"""Returns a stored text as English pages show it. Only the demo translates stored texts."""

_TONE_BEFORE_VOWEL: Final = re.compile("([\u0e48-\u0e4c])([\u0e31\u0e34-\u0e39])")
_TONE_AFTER_AM: Final = re.compile("\u0e33([\u0e48-\u0e4b])")
_REPEATED_MARK: Final = re.compile("([\u0e31\u0e34-\u0e3a\u0e47-\u0e4c])\\1+")
_CONTROLS: Final = re.compile("[\\x00-\\x08\\x0e-\\x1f\\x7f\ud800-\udfff]")
_SHORT_ENGLISH: Final = re.compile("[a-z]{2,4}")
_WRAPPERS: Final = "\"'“”‘’«»()[]*%,;:?!"
# The characters on the same keys of the English layout and of Kedmanee, the standard Thai layout.
_QWERTY: Final = "1234567890-=qwertyuiop[]\\asdfghjkl;'zxcvbnm,./@#$%^&*()_+QWERTYUIOP{}ASDFGHJKL:\"ZXCVBNM<>?"
_KEDMANEE: Final = 'ๅ/-ภถุึคตจขชๆไำพะัีรนยบลฃฟหกดเ้่าสวงผปแอิืทมใฝ๑๒๓๔ู฿๕๖๗๘๙๐"ฎฑธํ๊ณฯญฐ,ฤฆฏโฌ็๋ษศซ.()ฉฮฺ์?ฒฬฦ'
# Sequences that occur in neither Thai nor English, such as a vowel mark without a consonant.
_IMPOSSIBLE: Final = re.compile(r"(?:^|[\sเ-ไ])[\u0e30-\u0e3a\u0e47-\u0e4e]|[a-z][A-Z]|[;=\[\]]|[a-z][\d,]+[a-z]")
_TO_THAI: Final = str.maketrans(_QWERTY, _KEDMANEE)
_TO_LATIN: Final = str.maketrans(_KEDMANEE, _QWERTY)


class Rank(IntEnum):
    """The part of a record that matches. Lower ranks are listed first."""

    WHOLE_TITLE = 0
    TITLE = 1
    PART_IN_TITLE = 2
    TEXT = 3


def correct_typing(text: str) -> str:
    """Return a text on one line, with Thai marks in their proper order and without repeated marks."""
    text = _TONE_BEFORE_VOWEL.sub(r"\2\1", mended(_CONTROLS.sub("", text)))
    text = _TONE_AFTER_AM.sub("\\1\u0e33", text)
    return " ".join(_REPEATED_MARK.sub(r"\1", text).split())


def normalised(text: str) -> str:
    """Return a text in the form in which searches compare it."""
    return fold(correct_typing(text))


normalised_name: Final = lru_cache(maxsize=8_192)(normalised)


def bare_name(title: str) -> str:
    """Return the first line of a normalised title without spaces and without a leading "โครงการ" (project)."""
    return title.partition("\n")[0].removeprefix("โครงการ").replace(" ", "") or title


def in_other_layout(text: str) -> str:
    """Retype a text in the other keyboard layout. Return an empty text if that cannot be Thai or English."""
    retyped = text.translate(_TO_THAI if text.isascii() else _TO_LATIN)
    return "" if _IMPOSSIBLE.search(retyped) else retyped


def _word_start(word: str) -> re.Pattern[str]:
    """Return a pattern that matches at the start of an English word. An acronym must be the whole word."""
    end = "(?![a-z])" if word in ACRONYMS else ""
    return re.compile(f"{word}(?<![a-z]{word}){end}")


@dataclass(frozen=True)
class SearchTerms:
    """The normalised words of a search. A record must contain all of them."""

    words: tuple[str, ...]
    is_cut: bool = False

    @classmethod
    def parse(cls, typed: str) -> Self:
        """Split a search into words. Quotes and wildcards around a word are dropped."""
        stripped = (word.strip(_WRAPPERS) for word in normalised(typed[:MAX_LENGTH]).split())
        words = tuple(dict.fromkeys(word for word in stripped if any(map(str.isalnum, word))))
        return cls(words[:MAX_WORDS], len(typed) > MAX_LENGTH or len(words) > MAX_WORDS)

    @cached_property
    def text(self) -> str:
        """The words as a readable text. `mended` rejoins the Thai vowels that normalising has split."""
        return mended(" ".join(self.words))

    @property
    def is_searchable(self) -> bool:
        """Whether there is more than a single letter."""
        return len(self.text) > 1 or self.text.isdecimal()

    @property
    def long_words(self) -> list[str]:
        """The words that a trigram index can look up."""
        return [word for word in self.words if len(word) >= TRIGRAM_LENGTH]

    @cached_property
    def prefixes(self) -> dict[str, re.Pattern[str]]:
        """The short English words with their patterns. They must begin a word, or "late" would match "plate"."""
        return {word: _word_start(word) for word in self.words if _SHORT_ENGLISH.fullmatch(word)}

    def are_in(self, words: str) -> bool:
        """Return whether a normalised text contains every word."""
        for word in self.words:
            if word not in words:
                return False
        return not self.prefixes or all(pattern.search(words) for pattern in self.prefixes.values())

    def match(self, *names: str) -> bool:
        """Return whether some short texts together contain every word."""
        return self.are_in(" ".join(map(normalised_name, names)))

    def rank(self, *titles: str) -> Rank:
        """Return the rank of a matching record, given its title in each language."""
        return min(self.rank_normalised(normalised_name(title)) for title in titles)

    def rank_normalised(self, title: str) -> Rank:
        """Return the rank of a matching record, given its normalised title."""
        if not any(map(title.__contains__, self.words)):
            return Rank.TEXT
        if not self.are_in(title):
            return Rank.PART_IN_TITLE
        names = map(bare_name, title.split("\n"))
        return Rank.WHOLE_TITLE if self._bare_name in names else Rank.TITLE

    @cached_property
    def _bare_name(self) -> str:
        return bare_name(" ".join(self.words))
