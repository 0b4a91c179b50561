"""Reads from a task's assignment which roles do it."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.engine import Element
from saanphaen.workflows.organization.assignees import candidate_groups_of
from saanphaen.workflows.organization.roles import DECIDING_ROLES

# Matches the role in a candidate group such as `governor@TH-52`.
_ROLE: Final = re.compile(r"(\w+)@")
_LEADER_VARIABLES: Final = frozenset(
    {"convener", "signer", "committee_position", "committee_secretary", "regional_position", "national_position"}
)
"""The variables with which the shipped diagrams assign a task to one of the deciding roles."""


def role_codes_of(element: Element) -> list[str]:
    """Return the roles that a task names. A task that is assigned through a variable names none."""
    return list(dict.fromkeys(_ROLE.findall(_assignment(element))))


def is_leaders_task(element: Element) -> bool:
    """Return whether a task goes to a role that signs, or that records a body's decision."""
    return _assignment(element) in _LEADER_VARIABLES or not DECIDING_ROLES.isdisjoint(role_codes_of(element))


def _assignment(element: Element) -> str:
    expression = candidate_groups_of(element)
    return expression.text.strip() if expression else ""
