"""Hashes the opinions from a public consultation, to recognise duplicates however they were typed."""

from __future__ import annotations

import hashlib
import unicodedata

from saanphaen.engine import fold


def comparable_text(text: str) -> str:
    """Reduce a text to its letters, marks, digits, and inner dots and slashes.

    If nothing would remain, return the text as `fold` normalises it for searching.
    """
    folded = fold(text)
    return (
        "".join(
            character for character in folded if character in "/." or unicodedata.category(character)[0] in "LMN"
        ).strip("./")
        or folded
    )


def digest_of(text: str) -> str:
    """Return a hash that is equal for the same wording, however it was typed."""
    return hashlib.sha256(comparable_text(text).encode()).hexdigest()[:24]
