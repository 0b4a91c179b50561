"""The rules and the states of a signal."""

from __future__ import annotations

from enum import StrEnum
from typing import Final


class Rule(StrEnum):
    """The early-warning rules, the most urgent first."""

    NOT_CONTRACTED = "not_contracted"
    CARRY_OVER = "carry_over"
    SLIPPING = "slipping"
    OFF_PACE = "off_pace"
    LEFTOVER = "leftover"
    NEEDS = "needs"


class State(StrEnum):
    """The state of a signal. A decision can have any of these states except `OPEN`."""

    OPEN = "open"
    ASSIGNED = "assigned"
    DONE = "done"  # the task is answered, which does not end the warning
    POSTPONED = "postponed"
    DISMISSED = "dismissed"
    CLEARED = "cleared"


ACTIVE: Final = (State.OPEN, State.ASSIGNED, State.DONE)
"""The states in which a rule still flags items, and the warning is neither postponed nor dismissed."""
ANSWERED_BY_REPORT: Final = (Rule.NOT_CONTRACTED, Rule.CARRY_OVER, Rule.SLIPPING)
OPPORTUNITIES: Final = (Rule.LEFTOVER, Rule.NEEDS)
UNIT: Final = "unit"
"""The key of a finding about the whole province or cluster."""
