"""Codes that people copy from paper or hear over the telephone: made of signs that nobody takes for others."""

from __future__ import annotations

import secrets
from typing import Final

GROUP: Final = 4
"""How many signs stand together."""

GROUPS: Final = 4
_LETTERS: Final = "ABCDEFGHJKMNPQRSTUVWXYZ23456789"  # nothing that is taken for something else on paper
_LONGEST: Final = 64
_TO_ASCII: Final = str.maketrans("๐๑๒๓๔๕๖๗๘๙", "0123456789", " \u00a0\u200b-–—")


def new_code() -> str:
    """Return a new code of sixteen signs (79 bits)."""
    return "".join(secrets.choice(_LETTERS) for _ in range(GROUP * GROUPS))


def grouped(code: str, between: str = " ") -> str:
    """Return a code as one types it: in groups of four."""
    return between.join(code[place : place + GROUP] for place in range(0, len(code), GROUP))


def clean_code(text: str) -> str:
    """Return a code as it is compared: Thai digits as Arabic ones, without what people put between groups."""
    return text.translate(_TO_ASCII).upper()[:_LONGEST]
