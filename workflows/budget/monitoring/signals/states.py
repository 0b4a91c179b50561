"""The rules and the states of a signal."""

from __future__ import annotations

from enum import StrEnum
from typing import Final


class Rule(StrEnum):
    """The most urgent rule comes first."""

    NOT_CONTRACTED = "not_contracted"
    CARRY_OVER = "carry_over"
    SLIPPING = "slipping"
    OFF_PACE = "off_pace"
    LEFTOVER = "leftover"
    NEEDS = "needs"


class State(StrEnum):
    """Where a signal stands. A decision has one of the states between the first and the last."""

    OPEN = "open"
    ASSIGNED = "assigned"
    POSTPONED = "postponed"
    DONE = "done"
    DISMISSED = "dismissed"
    CLEARED = "cleared"


OPPORTUNITIES: Final = (Rule.LEFTOVER, Rule.NEEDS)
UNIT: Final = "unit"
"""The key of a finding about the whole province or cluster."""
