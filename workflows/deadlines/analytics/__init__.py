"""Measures from a process's history where its time is spent.

Call `refresh`, then query. See docs/deadlines/analytics.md.
"""

from __future__ import annotations

from saanphaen.workflows.deadlines.analytics.cases import escalation_cases, path_cases, step_cases
from saanphaen.workflows.deadlines.analytics.errors import UnknownFilter
from saanphaen.workflows.deadlines.analytics.escalations import escalation_levels
from saanphaen.workflows.deadlines.analytics.exports import event_log
from saanphaen.workflows.deadlines.analytics.facts import ACTION_DAYS
from saanphaen.workflows.deadlines.analytics.paths import common_paths
from saanphaen.workflows.deadlines.analytics.refreshing import PAGE_BATCHES, Refresher, refresh
from saanphaen.workflows.deadlines.analytics.results import (
    CasePage,
    CaseRow,
    EscalationStats,
    FilterChoices,
    PathStats,
    Spread,
    StepKind,
    StepReport,
    StepStats,
    Subset,
)
from saanphaen.workflows.deadlines.analytics.selection import Selection, filter_choices, visible_processes
from saanphaen.workflows.deadlines.analytics.steps import observed_durations, step_report

__all__ = [
    "ACTION_DAYS",
    "PAGE_BATCHES",
    "CasePage",
    "CaseRow",
    "EscalationStats",
    "FilterChoices",
    "PathStats",
    "Refresher",
    "Selection",
    "Spread",
    "StepKind",
    "StepReport",
    "StepStats",
    "Subset",
    "UnknownFilter",
    "common_paths",
    "escalation_cases",
    "escalation_levels",
    "event_log",
    "filter_choices",
    "observed_durations",
    "path_cases",
    "refresh",
    "step_cases",
    "step_report",
    "visible_processes",
]
