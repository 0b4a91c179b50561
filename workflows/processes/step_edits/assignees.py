"""Determines which roles can do a new step at a place in a process, and builds their candidate groups.

A candidate group names the position that may take a task, as `role@unit`. It is usually a FEEL expression that reads
the unit from a process variable, such as `="planner@" + unit`. A role's level is the kind of unit that has the role,
such as a province.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from engine import Element, Expression
from workflows.organization.assignees import (
    AT_LEVEL,
    FEATURE_PROCESSES,
    OFFICE_VARIABLE,
    PLANNING_PROCESSES,
    PROCESSES_FOR_BOTH_LEVELS,
    UNIT_VARIABLE,
    candidate_groups_of,
    has_task_per_role,
    list_items,
    unit_kinds_of,
)
from workflows.organization.geography import NATION
from workflows.organization.roles import IN_PROVINCES, READ_ONLY_ROLES, UnitKind, find_role
from workflows.processes.step_edits.edit import StepEditRefused
from workflows.processes.step_edits.outline import SelectedStep, setting_text
from workflows.processes.step_edits.settings import MAX_ROLES
from workflows.processes.step_edits.templates import RECIPIENTS

# Captures the role and the rest of `"role@fixed-unit"` or `"role@" + variable`.
_POSITION: Final = re.compile(r'"(\w+)(@[\w-]+"|@"\s*\+\s*[\w.]+)')


def group_templates_by_level(selected: SelectedStep) -> dict[UnitKind, str]:
    """Return the kinds of units whose roles can work here, each with a template of their candidate group."""
    process = selected.process
    # For each kind of unit, the part of the expression that follows the role.
    unit_suffixes = dict[UnitKind, str]()
    kinds = unit_kinds_of(process)
    # Start with the units that tasks in the same scope already use.
    for element in (selected.step, *process.elements.values()):
        for position in _positions_in(_reusable_groups(element)) if element.scope == selected.step.scope else ():
            match = _POSITION.fullmatch(position)
            if match and (role := find_role(match[1])):
                unit_suffixes.setdefault(role.level, match[2])
    unit_suffixes |= {kind: f'@" + {variable}' for variable, kind in kinds.items() if kind is not None}
    # In a custom process, a variable whose kind of unit is not known may hold any of several kinds.
    if process.id not in {*PLANNING_PROCESSES, *FEATURE_PROCESSES}:
        if kinds[UNIT_VARIABLE] is None:
            for kind in (UnitKind.PROVINCE, UnitKind.CLUSTER, UnitKind.REGION):
                unit_suffixes.setdefault(kind, f'@" + {UNIT_VARIABLE}')
        if kinds[OFFICE_VARIABLE] is None and kinds[UNIT_VARIABLE] in (None, UnitKind.PROVINCE):
            for kind in IN_PROVINCES:
                unit_suffixes.setdefault(kind, f'@" + {OFFICE_VARIABLE}')
    unit_suffixes[UnitKind.NATION] = f'@{NATION}"'
    templates = {kind: f'="{{role}}{unit}' for kind, unit in unit_suffixes.items()}
    # These processes run for both provinces and clusters, so the expression must suit either level.
    if process.id in PROCESSES_FOR_BOTH_LEVELS:
        shared = dict.fromkeys((UnitKind.PROVINCE, UnitKind.CLUSTER), AT_LEVEL)
        return shared | {kind: template for kind, template in templates.items() if kind not in shared}
    return templates


def selected_candidate_group(selected: SelectedStep) -> str:
    """Return the selected step's candidate group, or an empty string if it depends on the step's own loop."""
    return candidate_group_of_task(selected.step)


def candidate_group_of_task(task: Element) -> str:
    """Return a task's candidate group for use in another task, like `selected_candidate_group`."""
    return setting_text(_reusable_groups(task))


def candidate_group_for_role(selected: SelectedStep, role_code: str) -> str:
    """Return the candidate group for a role. Without a role, it is that of the selected step.

    Raises:
        StepEditRefused: The role cannot work here.
    """
    if not role_code and (current_group := selected_candidate_group(selected)):
        return current_group
    role = find_role(role_code)
    templates = group_templates_by_level(selected)
    if role is None or role_code in READ_ONLY_ROLES or role.level not in templates:
        raise StepEditRefused(f"Expected a role that can work in this process, but got {role_code!r}.", field="role")
    return templates[role.level].format(role=role_code, level=role.level)


def candidate_groups_for(selected: SelectedStep, roles: Sequence[str], *, everyone: bool) -> str:
    """Return the candidate group for one role, or the list of groups for several.

    Raises:
        StepEditRefused: A role cannot work here, or `everyone` is set for fewer than two roles.
    """
    roles = roles if everyone else list(dict.fromkeys(roles))
    if len(roles) == 1 and not everyone:
        return candidate_group_for_role(selected, roles[0])
    if not 1 < len(roles) <= MAX_ROLES or not all(roles):
        raise StepEditRefused(f"Expected 2 to {MAX_ROLES} roles, but got {roles}.", field="role")
    return f"=[{', '.join(candidate_group_for_role(selected, role).removeprefix('=') for role in roles)}]"


def read_roles(selected: SelectedStep) -> tuple[str, ...]:
    """Return the roles of a task or notify step, or none if `candidate_groups_for` would write them differently."""
    step = selected.step
    recipients = next((mapping.source for mapping in step.inputs if mapping.target == RECIPIENTS), None)
    positions = _positions_in(_reusable_groups(step) if step.user_task else recipients)
    roles = tuple(map(first_role_in, positions))
    try:
        written = [candidate_group_for_role(selected, role).removeprefix("=") for role in roles if role]
    except StepEditRefused:
        return ()
    return roles if written == positions else ()


def first_role_in(group: str) -> str:
    """Return the first role that a candidate group names, or an empty string."""
    match = re.search(r"\b(\w+)@", group)
    return match[1] if match else ""


def _reusable_groups(task: Element) -> Expression | None:
    return candidate_groups_of(task) if task.multi_instance is None or has_task_per_role(task) else None


def _positions_in(groups: Expression | None) -> list[str]:
    """Return one FEEL expression for each position of a candidate group setting."""
    if groups is None:
        return []
    if groups.is_feel:
        return list_items(groups.text) or [groups.text.strip()]
    return [f'"{position.strip()}"' for position in groups.text.split(",")]
