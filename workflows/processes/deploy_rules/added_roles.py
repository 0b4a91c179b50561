"""Checks that the added roles which a diagram names exist in this installation.

An added role is one that an administrator created, as opposed to a built-in one. Diagrams name roles as `role@unit`.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from saanphaen.engine import Problem
from saanphaen.workflows.organization.assignees import candidate_groups_of
from saanphaen.workflows.organization.positions.role_names import renamings_of, role_names
from saanphaen.workflows.organization.roles import is_custom_role
from saanphaen.workflows.processes.deploy_rules.validation import UNKNOWN_ROLE, step_problem

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from saanphaen.engine import Element, Process


def roles_of(step: Element) -> list[str]:
    """Return the codes of the roles that do a step, or that it passes to a called process."""
    groups = candidate_groups_of(step)
    texts = (
        expression.text
        for expression in (groups, *(mapping.source for mapping in step.inputs))
        if expression is not None
    )
    return sorted({role for text in texts for role in re.findall(r"\b(\w+)@", text)})


def added_roles(session: Session, file: str, process: Process, _in_force: Process | None) -> list[Problem]:
    """Return a problem for each role that only another installation has added (engine.ChangeRule)."""
    return [
        step_problem(file, step, UNKNOWN_ROLE, role=role, known=", ".join(role_names(session).roles))
        for step in process.elements.values()
        for role in roles_of(step)
        # An added role exists here if its name has been recorded at least once.
        if is_custom_role(role) and not renamings_of(session, role, limit=1)
    ]
