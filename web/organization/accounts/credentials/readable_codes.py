"""Codes that people copy from paper or hear by telephone, made of characters that are hard to confuse."""

from __future__ import annotations

import secrets
from typing import Final

GROUP: Final = 4
"""The number of characters in one group."""

GROUPS: Final = 4
_LETTERS: Final = "ABCDEFGHJKMNPQRSTUVWXYZ23456789"  # without characters that look alike on paper
_LONGEST: Final = 64
_TO_ASCII: Final = str.maketrans("๐๑๒๓๔๕๖๗๘๙", "0123456789", " \u00a0\u200b-–—")


def new_code() -> str:
    """Return a new code of sixteen characters (79 bits)."""
    return "".join(secrets.choice(_LETTERS) for _ in range(GROUP * GROUPS))


def grouped(code: str, separator: str = " ") -> str:
    """Return a code in groups of four, for typing."""
    return separator.join(code[start : start + GROUP] for start in range(0, len(code), GROUP))


def clean_code(text: str) -> str:
    """Normalise a typed code for comparison: convert Thai digits, remove separators and use upper case."""
    return text.translate(_TO_ASCII).upper()[:_LONGEST]
