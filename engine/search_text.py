"""Texts as they are searched: what looks or is typed alike is the same, in Thai and in Latin letters."""

from __future__ import annotations

import re
import unicodedata
from typing import Final

ESCAPE: Final = "\\"
"""Stands before `%` and `_` in a pattern that means them."""

# Thai digits are read as the others; two SARA E typed for one SARA AE look exactly like it.
_SAME: Final = str.maketrans({chr(0x0E50 + digit): str(digit) for digit in range(10)})
_THAI_DIGIT: Final = re.compile("[๐-๙]")
_CONTROLS: Final = re.compile("[\\x00-\\x08\\x0e-\\x1f\\x7f]")
_HALF: Final = re.compile("[\ud800-\udfff]")
_SPLIT_AM: Final = re.compile("\u0e4d([\u0e48-\u0e4b]?)\u0e32")
_LOST_AM: Final = re.compile("(?<=[ก-ฮ])([\u0e48-\u0e4b]?) ([\u0e48-\u0e4b]?)\u0e32")  # no word begins with า
_TONE_AFTER_NIKHAHIT: Final = re.compile("\u0e4d([\u0e48-\u0e4b]+)")
# Fonts keep marks that are moved aside, and letters without their feet, as private characters; PDFs give them away.
_WINDOWS: Final = "ฐิีึื่้๊๋์่้๊๋์ญัํ็่้๊๋์ฺุู"  # from U+F700
_MAC: Final = "ัิีึื็่่่้้้๊๊๊๋๋๋์์์ํญฺุู"  # from U+F884
_AS_SEEN: Final = {
    **dict.fromkeys(map(ord, "\u00ad\u200b\u200c\u200d\u200e\u200f\u2060\ufeff")),
    **dict(enumerate(_WINDOWS, 0xF700)),
    **dict(enumerate(_MAC, 0xF884)),
    0xF89E: "ฐ",
}
_ODD: Final = re.compile("เเ| [\u0e48-\u0e4b]?\u0e32|[\u0e4d\u00ad\u200b-\u200f\u2060\ufeff\uf700-\uf71a\uf884-\uf89e]")


def mended(text: str) -> str:
    """Normalise Thai text so that strings which look the same are equal.

    This replaces private-use characters copied from PDFs, removes invisible characters, and joins the vowels sara am
    (ำ) and sara ae (แ) where they were typed as two characters. It also restores a sara am that a PDF made by Word has
    turned into a space and another vowel.
    """
    if _ODD.search(text):
        text = _SPLIT_AM.sub("\\1\u0e33", text.translate(_AS_SEEN)).replace("เเ", "แ")
        text = _LOST_AM.sub("\\1\\2\u0e33", text)
    return unicodedata.normalize("NFC", text)


def fold(text: str) -> str:
    """Normalise text for searching.

    This applies `mended`, NFKC and case folding, converts Thai digits to ASCII digits, and collapses whitespace.
    """
    # NFKC splits sara am too, but it is much faster on a text in which it has nothing to change.
    plain = mended(_CONTROLS.sub("", text)).replace("\u0e33", "\u0e4d\u0e32")
    plain = unicodedata.normalize("NFKC", plain).casefold()
    if _THAI_DIGIT.search(plain):
        plain = plain.translate(_SAME)
    return " ".join(_TONE_AFTER_NIKHAHIT.sub("\\1\u0e4d", plain).split())


def sought_words(text: str) -> list[str]:
    """Split a query into distinct normalised words. Standalone punctuation is dropped unless nothing else is left."""
    typed = list(dict.fromkeys(fold(text).split()))
    return [word for word in typed if any(map(str.isalnum, word))] or typed


def own_words(name: str | None, of_step: str | None) -> str | None:
    """Return by what a task is found beside the name of its step; None where it bears that name."""
    return fold(name) if name and name != of_step else None


def storable(text: str) -> bool:
    """Tell whether each database holds a text as it is: it has no NUL and no half of a surrogate pair."""
    return "\0" not in text and not _HALF.search(text)


def pattern(text: str) -> str:
    """Return the LIKE pattern of a folded text anywhere, with `ESCAPE`."""
    for sign in (ESCAPE, "%", "_"):
        text = text.replace(sign, f"{ESCAPE}{sign}")
    return f"%{text}%"


def phrase(text: str) -> str:
    """Return a folded text as a phrase of SQLite's FTS5, in which no sign is an operator."""
    return '"' + text.replace('"', '""') + '"'
