"""Statutory clocks: every due date as a record with its history, and the ladders of reminders and escalation.

`workflows.install` plugs the listener `ClockKeeper` and the duties `LadderSweep` and `Deeds` into the engine. Pages
read `find_clock` and `sum_of`; `explain` is behind `saanphaen clocks explain`.
"""

from __future__ import annotations

from workflows.clocks.counts import keep_counts
from workflows.clocks.escalation import LadderSweep
from workflows.clocks.explanation import Explanation, explain
from workflows.clocks.ladder import Ladder, Rung
from workflows.clocks.ladder_actions import Deeds
from workflows.clocks.ladders import read_ladders
from workflows.clocks.listener import ClockKeeper
from workflows.clocks.positions import OrganizationPositions, Positions
from workflows.clocks.queries import ClockLine, ClockView, find_clock, is_paused, plan_ahead, sum_of, sum_of_rule
from workflows.clocks.states import ClockEventKind, ClockState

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
