"""Codes that people copy from paper or hear by telephone, made of characters that are hard to confuse."""

from __future__ import annotations

import secrets
from typing import Final

GROUP_LENGTH: Final = 4
"""The number of characters in one group."""

GROUP_COUNT: Final = 4
_ALPHABET: Final = "ABCDEFGHJKMNPQRSTUVWXYZ23456789"  # without characters that look alike on paper
_MAX_LENGTH: Final = 64
_TO_ASCII: Final = str.maketrans("๐๑๒๓๔๕๖๗๘๙", "0123456789", " \u00a0\u200b-–—")


def new_code() -> str:
    """Return a new code of sixteen characters (79 bits)."""
    return "".join(secrets.choice(_ALPHABET) for _ in range(GROUP_LENGTH * GROUP_COUNT))


def grouped(code: str, separator: str = " ") -> str:
    """Return a code in groups of four, for typing."""
    return separator.join(code[start : start + GROUP_LENGTH] for start in range(0, len(code), GROUP_LENGTH))


def clean_code(text: str) -> str:
    """Normalise a typed code for comparison: convert Thai digits, remove separators and use upper case."""
    return text.translate(_TO_ASCII).upper()[:_MAX_LENGTH]
