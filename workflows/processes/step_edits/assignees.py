"""Determines which roles can do a new step at a place in a process, and builds their candidate groups."""

from __future__ import annotations

import re
from typing import Final

from workflows.organization.assignees import (
    AT_LEVEL,
    BOTH_LEVELS,
    FEATURE_PROCESSES,
    OFFICE,
    PLANNING,
    UNIT,
    unit_kinds_of,
)
from workflows.organization.geography import NATION
from workflows.organization.roles import IN_PROVINCES, WITHOUT_TASKS, UnitKind, find_role
from workflows.processes.step_edits.edit import StepEditRefused
from workflows.processes.step_edits.outline import SelectedStep

_POSITION: Final = re.compile(r'"(\w+)(@[\w-]+"|@"\s*\+\s*[\w.]+)')


def role_levels(outline: SelectedStep) -> dict[UnitKind, str]:
    """Return the kinds of units whose roles can work here, each with a template of their candidate group."""
    process = outline.process
    levels = dict[UnitKind, str]()
    kinds = unit_kinds_of(process)
    for element in (outline.step, *process.elements.values()):
        groups = (
            element.user_task.candidate_groups if element.user_task and element.scope == outline.step.scope else None
        )
        if groups is not None and element.multi_instance is None:
            match = _POSITION.fullmatch(groups.text.strip() if groups.is_feel else f'"{groups.text}"')
            if match and (role := find_role(match[1])):
                levels.setdefault(role.level, match[2])
    levels |= {kind: f'@" + {variable}' for variable, kind in kinds.items() if kind is not None}
    if process.id not in {*PLANNING, *FEATURE_PROCESSES}:
        if kinds[UNIT] is None:
            for kind in (UnitKind.PROVINCE, UnitKind.CLUSTER, UnitKind.REGION):
                levels.setdefault(kind, f'@" + {UNIT}')
        if kinds[OFFICE] is None and kinds[UNIT] in (None, UnitKind.PROVINCE):
            for kind in IN_PROVINCES:
                levels.setdefault(kind, f'@" + {OFFICE}')
    levels[UnitKind.NATION] = f'@{NATION}"'
    templates = {kind: f'="{{role}}{unit}' for kind, unit in levels.items()}
    if process.id in BOTH_LEVELS:
        shared = dict.fromkeys((UnitKind.PROVINCE, UnitKind.CLUSTER), AT_LEVEL)
        return shared | {kind: template for kind, template in templates.items() if kind not in shared}
    return templates


def same_assignee(outline: SelectedStep) -> str:
    """Return the selected step's candidate group, or an empty string if it depends on the step's own loop."""
    step = outline.step
    groups = step.user_task.candidate_groups if step.user_task and step.multi_instance is None else None
    if groups is None:
        return ""
    return f"={groups.text}" if groups.is_feel else groups.text


def assignee(outline: SelectedStep, code: str) -> str:
    """Return the candidate group for a role. Without a role, it is that of the selected step.

    Raises:
        StepEditRefused: The role cannot work here.
    """
    if not code and (current_group := same_assignee(outline)):
        return current_group
    role = find_role(code)
    levels = role_levels(outline)
    if role is None or code in WITHOUT_TASKS or role.level not in levels:
        raise StepEditRefused(f"Expected a role that can work in this process, but got {code!r}.", field="role")
    return levels[role.level].format(role=code, level=role.level)
