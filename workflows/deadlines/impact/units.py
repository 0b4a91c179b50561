"""Chooses the units for which a process's schedule is calculated, and ranks their results."""

from __future__ import annotations

from saanphaen.engine import Process
from saanphaen.workflows.core.places.geography import NATION, clusters, provinces, provinces_overlapping, regions
from saanphaen.workflows.deadlines.impact.results import MilestoneVerdict, ScheduleComparison
from saanphaen.workflows.deadlines.impact.statutory import NATIONAL
from saanphaen.workflows.organization.assignees import (
    CYCLE_PROCESSES,
    PROCESSES_FOR_BOTH_LEVELS,
    UNIT_VARIABLE,
    has_instances_per_unit,
    unit_kinds_of,
)
from saanphaen.workflows.organization.roles import UnitKind


def units_running(process: Process, served: str) -> list[str]:
    """Return the units that run a process in an installation that serves the unit `served`."""
    if process.id in {*CYCLE_PROCESSES, NATIONAL} or not has_instances_per_unit(process):
        return [served]
    kind = None if process.id in PROCESSES_FOR_BOTH_LEVELS else unit_kinds_of(process)[UNIT_VARIABLE]
    by_kind = {UnitKind.PROVINCE: [*provinces()], UnitKind.CLUSTER: [*clusters()], UnitKind.REGION: [*regions()]}
    units = by_kind.get(kind, []) if kind else [*provinces(), *clusters()]
    own_units = {served, *provinces_overlapping(served)}
    return [unit for unit in units if served == NATION or unit in own_units] or [served]


def severity(comparison: ScheduleComparison) -> tuple[int, ...]:
    """Return a sort key that is greater for a worse effect of a draft.

    A missed milestone is worst, followed by a skipped one and by lost slack. The submission counts before the others.
    """
    changes = sorted(comparison.milestones, key=lambda change: (change.code != "submission", change.deadline))
    for change in changes:
        if change.after and change.verdict in {MilestoneVerdict.NEWLY_MISSED, MilestoneVerdict.LATER}:
            return 4, change.code == "submission", -change.after.slack
    if any(change.after is None for change in changes):
        return (3,)
    for change in changes:
        if change.after and (change.before is None or change.after.slack != change.before.slack):
            return 2, -change.after.slack
    days = comparison.after.days
    return (0,) if comparison.before and comparison.before.days == days else (1, days)
