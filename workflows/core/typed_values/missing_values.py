"""The reasons that a statistic can give in place of a number."""

from __future__ import annotations

from enum import StrEnum


class Missing(StrEnum):
    """Why a period has no number."""

    NO_DATA = "no_data"
    NOT_COLLECTED = "not_collected"
    PENDING = "pending"
    EXPECTED = "expected"
