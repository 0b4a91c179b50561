"""Selects the observed task durations with which a schedule is forecast.

The forecast's `Basis` says whether a task lasts until its due date, or as long as the median or 90th percentile of its
past completions ("cases"). A `Spread` holds these statistics, and a `Visibility` says which plans the user may see.

Only the unit with the worst result by due dates is also calculated with observed durations. A task keeps its due date
if the draft changes that date.
"""

from __future__ import annotations

import math
from collections.abc import Collection
from typing import Final

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.deadlines.analytics import Spread, observed_durations
from saanphaen.workflows.deadlines.impact.critical_path import ObservedDurations
from saanphaen.workflows.deadlines.impact.nodes import ScheduleNode
from saanphaen.workflows.deadlines.impact.results import Basis
from saanphaen.workflows.plans.access.visibility import Visibility

MIN_CASES: Final = 3
"""A task that was completed fewer times keeps its due date."""


class DurationHistory:
    """The observed task durations that a user may see. Each process is read once."""

    def __init__(self, read: UnitOfWork, visibility: Visibility | None, min_cases: int = MIN_CASES) -> None:
        self._read = read
        self._visibility = visibility
        self._min_cases = min_cases
        self._processes: set[str] = set()
        self._spreads: dict[tuple[str, str], Spread] = {}

    @property
    def is_used(self) -> bool:
        """Whether observed durations can influence a schedule."""
        return self._visibility is not None

    def durations(self, nodes: Collection[ScheduleNode], basis: Basis) -> ObservedDurations:
        """Return the working days of those tasks that have enough history."""
        if basis is Basis.DUE or self._visibility is None:
            return {}
        if missing := {node.process_id for node in nodes} - self._processes:
            self._spreads |= observed_durations(self._read, missing, self._visibility, min_completed=self._min_cases)
            self._processes |= missing
        durations = {}
        for node in nodes:
            spread = self._spreads.get(node.key, Spread())
            days = spread.median if basis is Basis.MEDIAN else spread.p90
            if node.is_task and days is not None:
                durations[node.key] = math.ceil(days)
        return durations

    def median(self, key: tuple[str, str]) -> tuple[int | None, int]:
        """Return the median that `durations` used for a task, and the number of cases behind it."""
        spread = self._spreads.get(key, Spread())
        return None if spread.median is None else math.ceil(spread.median), spread.count

    def fewest_cases(self, observed: ObservedDurations) -> int:
        """Return the smallest number of cases behind any of these durations."""
        return min((self._spreads[key].count for key in observed), default=0)
