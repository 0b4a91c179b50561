"""Finds the spellings in a text that differ from a typed word by one wrong, missing, extra or swapped letter.

Thai has no spaces between words, so the word is looked for at every position of a text.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cached_property
from itertools import pairwise
from typing import Final

from rapidfuzz.distance import OSA

from saanphaen.engine import mended

_CORRECTABLE: Final = re.compile(r"(?=(?:.*?[a-zก-๎]){3})[^\s]{4,60}")
_SPLIT_AM: Final = "\u0e4d\u0e32"  # Normalised text has the vowel ำ as these two characters.
_LETTER: Final = f"(?:{_SPLIT_AM}|[a-zก-๎ -])"
# No word begins or ends between these characters.
_INSEPARABLE: Final = re.compile("[a-z]{2}|[เ-ไ\u0e31].|.[ะ-\u0e3a\u0e47-\u0e4e]")
_ENGLISH_ENDING: Final = re.compile(r"(?:e?s|e?d|ing)\b")
_SHORT_WORD: Final = 7
_ZONES: Final = 4


class TypedWord:
    """A normalised search word that may have one typing error."""

    def __init__(self, word: str) -> None:
        self.word = word
        self.text = mended(word)
        self._letters: list[str] = re.findall(f"{_SPLIT_AM}|.", word)

    @property
    def is_correctable(self) -> bool:
        """Whether to look for other spellings. Short words resemble too many, and another number is another record."""
        return bool(_CORRECTABLE.fullmatch(self.text)) and sum(map(str.isdigit, self.text)) <= 1

    @cached_property
    def halves(self) -> tuple[str, str]:
        """The parts before and after the middle letter. One error leaves at least one of them intact."""
        middle = len(self._letters) // 2
        return self._around(middle, middle + 1)

    @property
    def intact_parts(self) -> list[tuple[str, str]]:
        """For each zone in which the error may be, the parts before and after it. An index can look these up."""
        last = len(self._letters) - 1
        zones = last if len(self._letters) <= _SHORT_WORD else _ZONES
        edges = (last * zone // zones for zone in range(zones + 1))
        return [self._around(start, end + 1) for start, end in pairwise(edges)]

    @cached_property
    def pattern(self) -> str:
        """A regular expression for the word with at most one error, which Python and PostgreSQL both understand."""
        first, *letters = map(re.escape, self._letters)
        ending = ""  # An error in the last letter needs no pattern.
        for position in reversed(range(len(letters) - 1)):
            letter, following = letters[position : position + 2]
            rest = "".join(letters[position + 2 :])
            ending = f"(?:{letter}{ending}|(?:{_LETTER}?(?:{letter})?{following}|{following}{letter}){rest})"
        return f"{first}{ending}|{letters[0]}(?:{first})?{''.join(letters[1:])}"

    def surroundings(self, text: str) -> Iterator[str]:
        """Yield each similar place of a normalised text with a few characters around it."""
        if any(map(text.__contains__, self.halves)):
            for match in re.finditer(self.pattern, text):
                yield text[max(match.start() - 3, 0) : match.end() + 6]

    def spellings(self, surrounding: str) -> set[str]:
        """Return the possible words in one of the `surroundings` that differ by exactly one error."""
        text = f" {mended(surrounding)} "
        starts = {index for index in range(1, len(text)) if not _INSEPARABLE.match(text, index - 1)}
        pieces = (
            text[start:end].strip()
            for start in starts
            for end in range(start + len(self.text) - 1, start + len(self.text) + 2)
            if end in starts or _ENGLISH_ENDING.match(text, end)
        )
        return {
            piece for piece in pieces if OSA.distance(piece, self.text) == 1 and re.fullmatch("[a-zก-๎].*[a-zก-๎]", piece)
        }

    def _around(self, start: int, end: int) -> tuple[str, str]:
        return "".join(self._letters[:start]), "".join(self._letters[end:])
