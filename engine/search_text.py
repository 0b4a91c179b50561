"""Normalises Thai and Latin text for searching, so that text which looks the same compares as equal."""

from __future__ import annotations

import re
import unicodedata
from typing import Final

ESCAPE: Final = "\\"
"""The character that escapes a literal `%` or `_` in a LIKE pattern."""

# Thai digits match the corresponding ASCII digits.
_THAI_TO_ASCII_DIGITS: Final = str.maketrans({chr(0x0E50 + digit): str(digit) for digit in range(10)})
_THAI_DIGIT: Final = re.compile("[๐-๙]")
_CONTROLS: Final = re.compile("[\\x00-\\x08\\x0e-\\x1f\\x7f]")
_SURROGATE: Final = re.compile("[\ud800-\udfff]")
# The vowel sara am (ำ) typed as two characters, possibly with a tone mark between them.
_SPLIT_AM: Final = re.compile("\u0e4d([\u0e48-\u0e4b]?)\u0e32")
_LOST_AM: Final = re.compile("(?<=[ก-ฮ])([\u0e48-\u0e4b]?) ([\u0e48-\u0e4b]?)\u0e32")  # No word begins with า.
_TONE_AFTER_NIKHAHIT: Final = re.compile("\u0e4d([\u0e48-\u0e4b]+)")
# Fonts use private-use characters for shifted marks and for letters without their descenders. Text copied from a PDF
# can contain them.
_WINDOWS_GLYPHS: Final = "ฐิีึื่้๊๋์่้๊๋์ญัํ็่้๊๋์ฺุู"  # from U+F700
_MAC_GLYPHS: Final = "ัิีึื็่่่้้้๊๊๊๋๋๋์์์ํญฺุู"  # from U+F884
_CHARACTER_REPLACEMENTS: Final = {
    **dict.fromkeys(map(ord, "\u00ad\u200b\u200c\u200d\u200e\u200f\u2060\ufeff")),
    **dict(enumerate(_WINDOWS_GLYPHS, 0xF700)),
    **dict(enumerate(_MAC_GLYPHS, 0xF884)),
    0xF89E: "ฐ",
}
# Two SARA E characters typed instead of one SARA AE look exactly like it.
_NEEDS_FIXING: Final = re.compile(
    "เเ| [\u0e48-\u0e4b]?\u0e32|[\u0e4d\u00ad\u200b-\u200f\u2060\ufeff\uf700-\uf71a\uf884-\uf89e]"
)


def mended(text: str) -> str:
    """Normalise Thai text so that strings which look the same are equal.

    This replaces private-use characters copied from PDFs, removes invisible characters, and joins the vowels sara am
    (ำ) and sara ae (แ) where they were typed as two characters. It also restores a sara am that a PDF made by Word has
    turned into a space and another vowel.
    """
    if _NEEDS_FIXING.search(text):
        text = _SPLIT_AM.sub("\\1\u0e33", text.translate(_CHARACTER_REPLACEMENTS)).replace("เเ", "แ")
        text = _LOST_AM.sub("\\1\\2\u0e33", text)
    return unicodedata.normalize("NFC", text)


def fold(text: str) -> str:
    """Normalise text for searching.

    This applies `mended`, NFKC and case folding, converts Thai digits to ASCII digits, and collapses whitespace.
    """
    # NFKC splits sara am too, but it is much faster on a text in which it has nothing to change.
    folded = mended(_CONTROLS.sub("", text)).replace("\u0e33", "\u0e4d\u0e32")
    folded = unicodedata.normalize("NFKC", folded).casefold()
    if _THAI_DIGIT.search(folded):
        folded = folded.translate(_THAI_TO_ASCII_DIGITS)
    return " ".join(_TONE_AFTER_NIKHAHIT.sub("\\1\u0e4d", folded).split())


def sought_words(text: str) -> list[str]:
    """Split a query into distinct normalised words. Standalone punctuation is dropped unless nothing else is left."""
    terms = list(dict.fromkeys(fold(text).split()))
    return [term for term in terms if any(map(str.isalnum, term))] or terms


def task_search_text(name: str | None, step_name: str | None) -> str | None:
    """Return the normalised name of a task for searching, or None if it has no name other than its step's."""
    return fold(name) if name and name != step_name else None


def storable(text: str) -> bool:
    """Return whether every supported database can store the text, which excludes NUL and surrogates."""
    return "\0" not in text and not _SURROGATE.search(text)


def like_pattern(text: str) -> str:
    """Return a LIKE pattern that matches normalised text at any position. It is escaped with `ESCAPE`."""
    for character in (ESCAPE, "%", "_"):
        text = text.replace(character, f"{ESCAPE}{character}")
    return f"%{text}%"


def fts_phrase(text: str) -> str:
    """Quote normalised text as an SQLite FTS5 phrase, so that no character acts as an operator."""
    return '"' + text.replace('"', '""') + '"'
