"""Statutory deadlines: a record with a history for every due date, and the escalation policies.

`workflows.install` adds the listener `DeadlineListener` and the scheduled jobs `EscalationJob` and
`EscalationActionJob` to the engine. Pages use `find_deadline` and `explain_deadline`. `explain` implements `saanphaen
clocks explain`.
"""

from __future__ import annotations

from saanphaen.workflows.deadlines.due_dates.counting_rules import store_calculations
from saanphaen.workflows.deadlines.due_dates.escalation_actions import EscalationActionJob
from saanphaen.workflows.deadlines.due_dates.escalation_job import EscalationJob
from saanphaen.workflows.deadlines.due_dates.escalation_policy import EscalationLevel, EscalationPolicy
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.explanation import Explanation, explain
from saanphaen.workflows.deadlines.due_dates.listener import DeadlineListener
from saanphaen.workflows.deadlines.due_dates.queries import (
    DeadlineHistoryEntry,
    DeadlineView,
    explain_deadline,
    explain_period_rule,
    find_deadline,
    is_paused,
    upcoming_escalations,
)
from saanphaen.workflows.deadlines.due_dates.states import DeadlineEventKind, DeadlineState
from saanphaen.workflows.organization.directory.position_holders import OrganizationPositions, PositionLookup

__all__ = [
    "DeadlineEventKind",
    "DeadlineHistoryEntry",
    "DeadlineListener",
    "DeadlineState",
    "DeadlineView",
    "EscalationActionJob",
    "EscalationJob",
    "EscalationLevel",
    "EscalationPolicy",
    "Explanation",
    "OrganizationPositions",
    "PositionLookup",
    "explain",
    "explain_deadline",
    "explain_period_rule",
    "find_deadline",
    "is_paused",
    "read_escalation_policies",
    "store_calculations",
    "upcoming_escalations",
]
