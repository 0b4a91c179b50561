"""Recognises the tasks in which planners ask an office for something, so that each side hears how they end."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from saanphaen.workflows.core.places.geography import clusters, province_of
from saanphaen.workflows.organization import assignees
from saanphaen.workflows.organization.roles import IN_PROVINCES, find_role, split_group
from saanphaen.workflows.organization.structure.installation_scope import planner_of

_CALLS: Final = frozenset({"provincial-plan", assignees.ACTION_PLAN, assignees.PROJECT_CALL})
_REQUESTS: Final = _CALLS | {
    assignees.ANSWERS_OF_AN_OFFICE,
    assignees.COMPLETION_CHECK,
    assignees.DATA_UPDATE,
    assignees.PART_OF_A_PLAN,
    assignees.PROGRESS_REPORT,
}


def answers_call(process_id: str, groups: Sequence[str]) -> bool:
    """Return whether a task is an office's part in a call for projects or data, which planners can close."""
    return process_id in _CALLS and _province_of_office(groups) is not None


def waiting_planner(process_id: str, business_key: str | None, groups: Sequence[str]) -> str | None:
    """Return the position that waits for an office's task, if any.

    It is the cluster's office for a step of a cluster's plan, and otherwise the planner of the office's province.
    """
    if process_id not in _REQUESTS or (province := _province_of_office(groups)) is None:
        return None
    plan_unit = (business_key or "").partition("/")[2]
    return planner_of(plan_unit if plan_unit in clusters() else province)


def _province_of_office(groups: Sequence[str]) -> str | None:
    for code, unit in map(split_group, groups):
        if (role := find_role(code)) and role.level in IN_PROVINCES:
            return province_of(unit)
    return None
