"""Finds the roles that can do a step, and writes and reads their candidate groups.

A candidate group names the position that may take a task, as `role@unit`. In a diagram it is a FEEL expression, such as
`="governor@" + unit`. All roles of one level (a kind of unit, such as a province) find their unit in the same way, so
each level has one template, such as `="{role}@" + unit`. A role can do a step if its level has a template there.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from typing import Final

from saanphaen.engine import Element, Expression, Process
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.assignees import (
    AT_LEVEL,
    FEATURE_PROCESSES,
    OFFICE_VARIABLE,
    PLANNING_PROCESSES,
    PROCESSES_FOR_BOTH_LEVELS,
    UNIT_VARIABLE,
    candidate_groups_of,
    has_instances_per_unit,
    has_task_per_role,
    list_items,
    unit_kinds_of,
)
from saanphaen.workflows.organization.roles import (
    IN_PROVINCES,
    READ_ONLY_ROLES,
    Role,
    UnitKind,
    find_role,
    is_custom_role,
)
from saanphaen.workflows.processes.step_edits.edit import ApproverMayNotRead, StepRoleRefused
from saanphaen.workflows.processes.step_edits.outline import SelectedStep, setting_text
from saanphaen.workflows.processes.step_edits.settings import MAX_ROLES
from saanphaen.workflows.processes.step_edits.templates import RECIPIENTS

# Matches `"role@fixed-unit"` and `"role@" + variable`.
_POSITION: Final = re.compile(r'"(?P<role>\w+)(?P<unit>@[\w-]+"|@"\s*\+\s*[\w.]+)')
# Matches the group of a task that each asked office gets, such as `agency.role + "@" + agency.unit`.
_ASKED_OFFICE: Final = re.compile(r'\.role \+ "@"')
_LEVEL_OF_PLAN: Final = {"provincial-plan": UnitKind.PROVINCE, "cluster-plan": UnitKind.CLUSTER}
_AREAS: Final = (UnitKind.PROVINCE, UnitKind.CLUSTER, UnitKind.REGION)
_NATIONAL_PLANNING_AGENCY: Final = "nesdc"


def offered_roles(selected: SelectedStep, roles: Collection[Role]) -> list[str]:
    """Return the codes of the roles that the dialog lists at the selected step, level by level.

    A process that runs in each province or cluster leaves out the national bodies that none of its tasks names, such
    as the Cabinet's secretariat. The national planning agency and the roles that administrators added stay.

    Any other office, such as a district office, can still be chosen under "Edit as a list".
    """
    process = selected.process
    named = {first_role_in(position) for task in process.elements.values() for position in _positions_of(task)}

    def is_offered(role: Role) -> bool:
        if role.level is UnitKind.NATION and has_instances_per_unit(process):
            return role.code in {_NATIONAL_PLANNING_AGENCY, *named} or is_custom_role(role.code)
        return role.code not in READ_ONLY_ROLES

    levels = group_templates_by_level(selected)
    return [role.code for level in levels for role in roles if role.level is level and is_offered(role)]


def require_readers(selected: SelectedStep, role_codes: Sequence[str], *, is_before: bool) -> None:
    """Check that the approvers of work on a plan may read it. An empty code stands for the selected step's people.

    A plan's partners, such as agencies and neighbouring units, read only what their own office has entered.

    Raises:
        ApproverMayNotRead: One of the approvers is a partner, and the work is not that partner's own.
    """
    if selected.process.id not in PLANNING_PROCESSES:
        return
    partner_levels = set(IN_PROVINCES)
    if own_level := _LEVEL_OF_PLAN.get(selected.process.id):
        partner_levels |= set(_LEVEL_OF_PLAN.values()) - {own_level}
    group = candidate_group_of_task(selected.step)
    for code in role_codes:
        role = find_role(code or first_role_in(group))
        is_partner = role.level in partner_levels if role else bool(_ASKED_OFFICE.search(group))
        is_own_work = not is_before and code in {"", first_role_in(group)}
        if is_partner and not is_own_work:
            raise ApproverMayNotRead(field="role")


def group_templates_by_level(selected: SelectedStep) -> dict[UnitKind, str]:
    """Return the levels whose roles can work at the selected step, each with the template of their candidate group."""
    process = selected.process
    templates = _templates_of_nearby_tasks(selected)
    for variable, level in unit_kinds_of(process).items():
        if level is not None:
            templates[level] = _template_for_variable(variable)
    for level, variable in _undecided_levels(process).items():
        templates.setdefault(level, _template_for_variable(variable))
    templates[UnitKind.NATION] = f'="{{role}}@{NATION}"'
    if process.id in PROCESSES_FOR_BOTH_LEVELS:
        both_levels = dict.fromkeys((UnitKind.PROVINCE, UnitKind.CLUSTER), AT_LEVEL)
        return both_levels | templates | both_levels  # They come first, and they win.
    return templates


def candidate_group_of_task(task: Element) -> str:
    """Return a task's candidate group for use in another task, or an empty string if it reads the task's own loop."""
    return setting_text(_reusable_groups(task))


def candidate_group_for_role(selected: SelectedStep, role_code: str) -> str:
    """Return the candidate group for a role. Without a role, it is that of the selected step.

    Raises:
        StepRoleRefused: The role cannot work here.
    """
    if not role_code and (current_group := candidate_group_of_task(selected.step)):
        return current_group
    role = find_role(role_code)
    templates = group_templates_by_level(selected)
    if role is None or role_code in READ_ONLY_ROLES or role.level not in templates:
        raise StepRoleRefused(f"Expected a role that can work in this process, but got {role_code!r}.", field="role")
    return templates[role.level].format(role=role_code, level=role.level)


def candidate_groups_for(selected: SelectedStep, roles: Sequence[str], *, everyone: bool) -> str:
    """Return the candidate group for one role, or the list of groups for several.

    Raises:
        StepRoleRefused: A role cannot work here, or `everyone` is set for fewer than two roles.
    """
    roles = roles if everyone else list(dict.fromkeys(roles))
    if len(roles) == 1 and not everyone:
        return candidate_group_for_role(selected, roles[0])
    if not 1 < len(roles) <= MAX_ROLES or not all(roles):
        raise StepRoleRefused(f"Expected 2 to {MAX_ROLES} roles, but got {roles}.", field="role")
    return f"=[{', '.join(candidate_group_for_role(selected, role).removeprefix('=') for role in roles)}]"


def read_roles(selected: SelectedStep) -> tuple[str, ...]:
    """Return the roles of a task or notify step, or none if `candidate_groups_for` would write them differently."""
    positions = _positions_of(selected.step)
    roles = tuple(map(first_role_in, positions))
    try:
        written = [candidate_group_for_role(selected, role).removeprefix("=") for role in roles if role]
    except StepRoleRefused:
        return ()
    return roles if written == positions else ()


def first_role_in(group: str) -> str:
    """Return the first role that a candidate group names, or an empty string."""
    match = re.search(r"\b(\w+)@", group)
    return match[1] if match else ""


def _templates_of_nearby_tasks(selected: SelectedStep) -> dict[UnitKind, str]:
    """Return the templates that the selected step, and then the other tasks of its scope, already use."""
    step = selected.step
    tasks = (step, *(task for task in selected.process.elements.values() if task.scope == step.scope))
    positions = (position for task in tasks for position in _positions_in(_reusable_groups(task)))
    templates = dict[UnitKind, str]()
    for match in filter(None, map(_POSITION.fullmatch, positions)):
        if role := find_role(match["role"]):
            templates.setdefault(role.level, f'="{{role}}{match["unit"]}')
    return templates


def _undecided_levels(process: Process) -> dict[UnitKind, str]:
    """Return the levels that an office's own process can still choose, each with the variable that holds the unit.

    The first task for an area decides whether the process runs for provinces, clusters or regions. The first task for
    an office in a province decides for which kind of office it runs.
    """
    if process.id in PLANNING_PROCESSES | FEATURE_PROCESSES:
        return {}
    decided = unit_kinds_of(process)
    levels = dict[UnitKind, str]()
    if decided[UNIT_VARIABLE] is None:
        levels |= dict.fromkeys(_AREAS, UNIT_VARIABLE)
    if decided[OFFICE_VARIABLE] is None and decided[UNIT_VARIABLE] in (None, UnitKind.PROVINCE):
        levels |= dict.fromkeys(IN_PROVINCES, OFFICE_VARIABLE)
    return levels


def _template_for_variable(variable: str) -> str:
    return f'="{{role}}@" + {variable}'


def _positions_of(step: Element) -> list[str]:
    """Return the FEEL expressions for the positions that do a task or receive a notice."""
    recipients = next((mapping.source for mapping in step.inputs if mapping.target == RECIPIENTS), None)
    return _positions_in(_reusable_groups(step) if step.user_task else recipients)


def _reusable_groups(task: Element) -> Expression | None:
    return candidate_groups_of(task) if task.multi_instance is None or has_task_per_role(task) else None


def _positions_in(groups: Expression | None) -> list[str]:
    """Return one FEEL expression for each position of a candidate group setting."""
    if groups is None:
        return []
    if groups.is_feel:
        return list_items(groups.text) or [groups.text.strip()]
    return [f'"{position.strip()}"' for position in groups.text.split(",")]
