"""Compares the numbers of official letters, which people type in many ways."""

from __future__ import annotations

import re
import unicodedata
from typing import Final

from workflows.core.thai import tidy

_LABEL: Final = re.compile(r"^(?:หนังสือ)?(?:เลข)?ที่:?")
_SLASHES: Final = re.compile(r"[/\\\u2044\u2215]+")
_DASHES: Final = re.compile(r"[-\u2010-\u2015\u2212]+")
_DOTS: Final = re.compile(r"\.+")
_DOT_OF_ABBREVIATION: Final = re.compile(r"(?<![0-9])\.|\.(?![0-9])")
_INVISIBLE_CATEGORIES: Final = frozenset({"Cc", "Cf"})


def letter_number_key(number: str) -> str:
    """Return the key that all spellings of a letter number share. It is empty if the text holds no number.

    The key ignores the script of the digits, spaces, invisible characters, letter case, a leading "ที่" and the dots of
    abbreviations. It keeps a dot between digits, because 0023.11 and 00231.1 are different offices. Store and show the
    number as it was typed, and use the key only to compare.
    """
    text = unicodedata.normalize("NFKC", tidy(number)).casefold()
    text = "".join(_comparable_character(character) for character in text)
    text = _LABEL.sub("", text)
    text = _SLASHES.sub("/", text)
    text = _DASHES.sub("-", text)
    text = _DOTS.sub(".", text)
    return _DOT_OF_ABBREVIATION.sub("", text)


def is_same_letter_number(first: str, second: str) -> bool:
    """Return whether two texts spell the same letter number. Two letters without a number are not the same."""
    key = letter_number_key(first)
    return bool(key) and key == letter_number_key(second)


def _comparable_character(character: str) -> str:
    if character.isspace() or unicodedata.category(character) in _INVISIBLE_CATEGORIES:
        return ""
    return str(int(character)) if character.isdecimal() else character
