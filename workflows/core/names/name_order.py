"""Sorts names as a Thai dictionary does, ignoring titles, with the same result in every database."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Final

from saanphaen.engine import fold
from saanphaen.workflows.core.names.name_titles import split_title

# A vowel that is written before its consonant is read and sorted after it: เกษม sorts under ก, not after ฮ.
_VOWEL_FIRST: Final = re.compile("([เแโใไ])([ก-ฮ])")
_MARKS: Final = "็่้๊๋์"
"""Diacritics that affect the order only of names that are otherwise identical."""

# The first sort code of each class of characters.
_SPACE = 0x01
_DIGITS = 0x02
_LATIN = 0x10
_THAI = 0x30
_THAI_CHARACTER_COUNT: Final = 0x5B
_MAX_CHARACTERS: Final = 100  # A database index limits the length of its keys.


@lru_cache(maxsize=10_000)  # A staff list is written twice: in a dry run, and then for real.
def name_order(name: str) -> str:
    """Return a key by which people are sorted.

    The key contains only 0 to 9 and a to f, which every database sorts alike in any locale.
    """
    untitled_name = split_title(" ".join(name.split()))[1]
    sortable_name = _VOWEL_FIRST.sub(r"\2\1", fold(untitled_name))[:_MAX_CHARACTERS]
    letters: list[str] = []
    marks: list[str] = []
    for character in sortable_name:
        if character in _MARKS:
            if marks:
                marks[-1] = format(_MARKS.index(character) + 1, "x")
            continue
        letters.append(_sort_code(character))
        marks.append("0")
    # "00" sorts before every character, so a name comes before the longer names that start with it.
    return f"{''.join(letters)}00{''.join(marks).rstrip('0')}"


def _sort_code(character: str) -> str:
    """Return a hexadecimal code that sorts spaces first, then digits, Latin letters, Thai and all other characters."""
    code_point = ord(character)
    if character == " ":
        return f"{_SPACE:02x}"
    if "0" <= character <= "9":
        return f"{_DIGITS + int(character):02x}"
    if "a" <= character <= "z":
        return f"{_LATIN + code_point - ord('a'):02x}"
    if ord("ก") <= code_point <= ord("ก") - 1 + _THAI_CHARACTER_COUNT:
        return f"{_THAI + code_point - ord('ก'):02x}"
    return f"f{code_point:06x}"
