"""The early-warning rules, and the states of a signal, which is what one rule has found in a budget year."""

from __future__ import annotations

from enum import StrEnum
from typing import Final

from saanphaen.workflows.budget.monitoring.lapsing import LapseRisk


class WarningRule(StrEnum):
    """The early-warning rules, the most urgent first."""

    # Too little money is paid or under contract.
    NOT_CONTRACTED = "not_contracted"
    # Payments are so late that money may be carried over or expire.
    CARRY_OVER = "carry_over"
    # Projects have postponed their end.
    SLIPPING = "slipping"
    # Indicators improve too slowly to reach their targets.
    OFF_PACE = "off_pace"
    # Unneeded money could fund a reserve project.
    LEFTOVER = "leftover"
    # Many citizens asked for something that has no project.
    NEEDS = "needs"


class SignalState(StrEnum):
    """The state of a signal. A decision can have any of these states except `OPEN`."""

    OPEN = "open"
    ASSIGNED = "assigned"
    DONE = "done"  # the task is answered, which does not end the warning
    POSTPONED = "postponed"
    DISMISSED = "dismissed"
    CLEARED = "cleared"


ACTIVE: Final = (SignalState.OPEN, SignalState.ASSIGNED, SignalState.DONE)
"""The states in which a rule still flags items, and the warning is neither postponed nor dismissed."""
ANSWERED_BY_REPORT: Final = (WarningRule.NOT_CONTRACTED, WarningRule.CARRY_OVER, WarningRule.SLIPPING)
OPPORTUNITIES: Final = (WarningRule.LEFTOVER, WarningRule.NEEDS)
UNIT: Final = "unit"
"""The key of a finding about the whole province or cluster."""
OUTSIDE_PROJECTS: Final = "outside"
"""The key of an item about the money that belongs to no project."""
CHASING_RULES: Final = (WarningRule.NOT_CONTRACTED, WarningRule.CARRY_OVER)
"""The rules that flag only the unit. Their other items are the rows of the list of lapsing money that were chased."""


def chased_item(risk: LapseRisk, project_id: int | None) -> tuple[WarningRule, str]:
    """Return the rule and the item key under which a row of the list of lapsing money is chased."""
    rule = WarningRule.NOT_CONTRACTED if risk == LapseRisk.UNCOMMITTED else WarningRule.CARRY_OVER
    return rule, str(project_id or OUTSIDE_PROJECTS)
