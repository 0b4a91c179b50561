"""Defines the range of row IDs. A query for a larger number raises an error instead of finding nothing."""

from __future__ import annotations

from typing import Final

MAX_ID: Final = 2**63 - 1
"""The largest integer that SQLite and PostgreSQL can store in an ID column."""


def is_valid_id(number: int) -> bool:
    """Return whether a row can have this ID."""
    return 0 < number <= MAX_ID
