"""The IDs of the shipped processes, grouped for pages and ordered for deployment."""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum
from typing import Final


class ProcessArea(StrEnum):
    """The part of a province's year to which a shipped process belongs."""

    STATUTORY_PLAN = "statutory-plan"
    PLAN = "plan"
    BUDGET = "budget"
    MONITORING = "monitoring"
    PARTICIPATION = "participation"
    DATA = "data"


PROCESSES_BY_AREA: Final[Mapping[ProcessArea, tuple[str, ...]]] = {
    ProcessArea.STATUTORY_PLAN: (
        "provincial-plan",
        "cluster-plan",
        "consultation",
        "planning-cycle",
        "national-review",
        "external-review",
    ),
    ProcessArea.PLAN: (
        "plan-part",
        "project-call",
        "proposal-follow-up",
        "opinion-answers",
        "plan-registration",
        "publication-check",
    ),
    ProcessArea.BUDGET: (
        "action-plan",
        "action-cycle",
        "agency-objection",
        "follow-up-year",
        "budget-reentry",
        "project-change",
    ),
    ProcessArea.MONITORING: ("progress-report", "warning-action", "visit-follow-up", "completion-check"),
    ProcessArea.PARTICIPATION: (
        "committee-meeting",
        "partnership",
        "partner-commitment",
        "support-offer",
        "survey-scores",
    ),
    ProcessArea.DATA: ("data-update",),
}
"""Every shipped process, in the order in which pages list them."""
PLAN_PROCESSES: Final = ("provincial-plan", "cluster-plan", "action-plan")
"""The processes of which each instance is one plan."""
PLANNING_CYCLE_PROCESSES: Final = (
    "consultation",
    "provincial-plan",
    "cluster-plan",
    "external-review",
    "national-review",
    "planning-cycle",
    "action-plan",
    "action-cycle",
)
"""The processes of a planning cycle. Called processes come before their callers."""
SHIPPED: Final = (
    *PLANNING_CYCLE_PROCESSES,
    *(key for keys in PROCESSES_BY_AREA.values() for key in keys if key not in PLANNING_CYCLE_PROCESSES),
)
"""Every shipped process, in the order in which they are deployed."""

CLOSE_INTAKE_STEP: Final = ("national-review", "close_intake")
"""The task that closes a batch of plans for national review, by process and element."""
