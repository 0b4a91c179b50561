"""The forward and backward passes of the critical path method, on calendar dates.

A node is a step of a process. It starts when all its predecessors (`after`) have ended, or when the first of its
`racing` predecessors has. Deadlines come from the calendar of the planning cycle, which sets a date for each main step.

A schedule that runs for more than 30 years (`HORIZON`) is not calculated.
"""

from __future__ import annotations

import datetime as dt
from bisect import bisect_left
from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from saanphaen.workflows.deadlines.impact.context import ScheduleContext
from saanphaen.workflows.deadlines.impact.nodes import ScheduleNode
from saanphaen.workflows.deadlines.impact.results import DurationSource, NoScheduleReason, NotCalculable

HORIZON: Final = dt.timedelta(days=30 * 366)

ObservedDurations = Mapping[tuple[str, str], int]
"""The working days that tasks took, by process and element."""


class LatestEnd(NamedTuple):
    """The last day on which a node may end, and the date of the cycle's calendar that requires it."""

    day: dt.date
    deadline: dt.date
    step: str


class Timing:
    """The day on which each node starts and ends."""

    def __init__(
        self,
        nodes: Sequence[ScheduleNode],
        context: ScheduleContext,
        targets: Mapping[str, dt.date],
        observed: ObservedDurations,
    ) -> None:
        """Run the forward pass. `targets` names the calendar steps whose tasks are planned before their due date."""
        self.nodes = nodes
        self.context = context
        self.targets = targets
        self.observed = observed
        self.start: dict[ScheduleNode, dt.date] = {}
        self.end: dict[ScheduleNode, dt.date] = {}
        # The predecessors that each node actually waits for.
        self.awaited: dict[ScheduleNode, list[ScheduleNode]] = {}
        for node in nodes:
            racing = [predecessor for predecessor in node.racing if self.undated_step(predecessor) is None]
            first_end = min((self.end[predecessor] for predecessor in racing), default=None)
            winners = [predecessor for predecessor in racing if self.end[predecessor] == first_end]
            self.awaited[node] = winners or list(node.after)
            start = self.start[node] = max(
                (self.end[predecessor] for predecessor in self.awaited[node]), default=context.start
            )
            self.end[node] = self._earliest_end(node, start)
            if node.is_fixed and self.source(node) is not DurationSource.OBSERVED:
                self.end[node] = max(self.end[node], targets.get(node.cycle_step) or node.due(context.start) or start)
            if self.end[node] - context.start > HORIZON:
                raise NotCalculable(NoScheduleReason.TOO_LARGE, node.name)

    def source(self, node: ScheduleNode) -> DurationSource | None:
        """Return what decides the duration of a node."""
        return DurationSource.OBSERVED if node.is_task and node.key in self.observed else node.source

    def undated_step(self, node: ScheduleNode) -> ScheduleNode | None:
        """Return the last step of the branch that ends at a node, if nothing says when that step ends."""
        while node.source is None and len(node.after) == 1:
            node = next(iter(node.after))
        return node if self.source(node) is DurationSource.UNKNOWN else None

    def latest_ends(
        self, milestones: Mapping[str, dt.date], task_dates: Mapping[str, dt.date]
    ) -> dict[ScheduleNode, LatestEnd]:
        """Run the backward pass from the deadlines of milestones and from the cycle dates of single tasks."""
        required: dict[ScheduleNode, list[LatestEnd]] = {node: [] for node in self.nodes}
        for node in reversed(self.nodes):
            for step, dates in ((node.milestone, milestones), (node.cycle_step, task_dates)):
                if step in dates:
                    required[node].append(LatestEnd(dates[step], dates[step], step))
            if required[node]:
                limit = min(required[node])
                limit = limit._replace(day=self._latest_start(node, limit.day))
                for previous in self.awaited[node]:
                    required[previous].append(limit)
        node_limits = {}
        for node in self.nodes:
            if limits := [limit for related in (node, *node.cancelled_by) for limit in required[related]]:
                limit = min(limits)
                node_limits[node] = (
                    limit._replace(day=self.context.days_off.last_working(limit.day)) if node.is_task else limit
                )
        return node_limits

    def _earliest_end(self, node: ScheduleNode, start: dt.date) -> dt.date:
        """Return the end of the time that a node needs. A fixed date is a deadline, and reserves no time."""
        source = self.source(node)
        days_off = self.context.days_off
        if source is DurationSource.OBSERVED:
            return days_off.next_working(days_off.shift(start, self.observed[node.key]))
        if source is DurationSource.FIXED_DATE:
            return start if start == node.due(self.context.start) else days_off.next_working(start)
        return start if node.is_fixed else max(start, node.due(start) or start)

    def _latest_start(self, node: ScheduleNode, end: dt.date) -> dt.date:
        """Invert `_earliest_end` by search, so that both passes follow the same rules for any kind of due date."""

        def fits(days: int) -> bool:
            return self._earliest_end(node, end - dt.timedelta(days)) <= end

        if fits(0):
            return end
        days = 8
        while days < HORIZON.days and not fits(days):
            days *= 2
        # Find the smallest number of days for which `fits` is true.
        start = end - dt.timedelta(bisect_left(range(days), 1, key=fits))
        if self.context.start - start > HORIZON:
            raise NotCalculable(NoScheduleReason.TOO_LARGE, node.name)
        return start
