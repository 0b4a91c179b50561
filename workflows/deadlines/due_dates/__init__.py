"""Statutory deadlines: a record with a history for every due date, and the escalation policies.

`workflows.install` adds the listener `ClockKeeper` and the scheduled jobs `LadderSweep` and `Deeds` to the engine.
Pages use `find_clock` and `sum_of`. `explain` implements `saanphaen clocks explain`.
"""

from __future__ import annotations

from workflows.deadlines.due_dates.counting_rules import keep_counts
from workflows.deadlines.due_dates.escalation_actions import Deeds
from workflows.deadlines.due_dates.escalation_job import LadderSweep
from workflows.deadlines.due_dates.escalation_policy import Ladder, Rung
from workflows.deadlines.due_dates.escalation_policy_lookup import read_ladders
from workflows.deadlines.due_dates.explanation import Explanation, explain
from workflows.deadlines.due_dates.listener import ClockKeeper
from workflows.deadlines.due_dates.queries import (
    ClockLine,
    ClockView,
    find_clock,
    is_paused,
    plan_ahead,
    sum_of,
    sum_of_rule,
)
from workflows.deadlines.due_dates.states import ClockEventKind, ClockState
from workflows.organization.directory.position_holders import OrganizationPositions, Positions

__all__ = [
    "ClockEventKind",
    "ClockKeeper",
    "ClockLine",
    "ClockState",
    "ClockView",
    "Deeds",
    "Explanation",
    "Ladder",
    "LadderSweep",
    "OrganizationPositions",
    "Positions",
    "Rung",
    "explain",
    "find_clock",
    "is_paused",
    "keep_counts",
    "plan_ahead",
    "read_ladders",
    "sum_of",
    "sum_of_rule",
]
