"""Hashes the opinions from a public consultation, to recognise duplicates however they were typed."""

from __future__ import annotations

import hashlib
import re
import unicodedata
from typing import Final

from saanphaen.engine import fold

# Anything but Thai and Latin letters, Thai marks, digits, a dot and a slash. Only these need to be looked up.
_UNUSUAL_CHARACTER: Final = re.compile("[^\u0e01-\u0e3a\u0e40-\u0e4ea-z0-9./]")


def comparable_text(text: str) -> str:
    """Reduce a text to its letters, marks, digits, and inner dots and slashes.

    If nothing would remain, return the text as `fold` normalises it for searching.
    """
    folded = fold(text)
    return _UNUSUAL_CHARACTER.sub(_keep_letter_or_digit, folded.replace(" ", "")).strip("./") or folded


def _keep_letter_or_digit(match: re.Match[str]) -> str:
    return match[0] if unicodedata.category(match[0])[0] in "LMN" else ""


def digest_of(text: str) -> str:
    """Return a hash that is equal for the same wording, however it was typed."""
    return hashlib.sha256(comparable_text(text).encode()).hexdigest()[:24]
