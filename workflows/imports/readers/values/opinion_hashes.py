"""Recognises the same opinion, however it was typed."""

from __future__ import annotations

import hashlib
import unicodedata

from engine import fold


def compared(text: str) -> str:
    """Return a text as it is compared: letters, marks and digits alone, or all of one that has none."""
    folded = fold(text)
    return (
        "".join(sign for sign in folded if sign in "/." or unicodedata.category(sign)[0] in "LMN").strip("./") or folded
    )


def digest_of(text: str) -> str:
    """Return what is the same for the same words, however they were typed."""
    return hashlib.sha256(compared(text).encode()).hexdigest()[:24]
