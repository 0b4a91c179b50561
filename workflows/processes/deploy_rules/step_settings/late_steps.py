"""Decides which roles can be told about a late task or get it, and checks that in a diagram of any origin."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from enum import Enum, auto
from typing import TYPE_CHECKING, Final

from saanphaen.engine import Problem, Rule, Severity
from saanphaen.workflows.core.calendar.late_choice import IF_LATE, LateAction, LateChoice, read_late_choice
from saanphaen.workflows.organization.assignees import candidate_groups_of, has_task_per_role
from saanphaen.workflows.organization.roles import IN_PROVINCES, READ_ONLY_ROLES, UnitKind, find_role
from saanphaen.workflows.processes.contracts import ACTION
from saanphaen.workflows.processes.decision_tasks import deciding_bodies
from saanphaen.workflows.processes.deploy_rules.required_steps import laws_by_step
from saanphaen.workflows.processes.lateness import due_timers_of

if TYPE_CHECKING:
    from saanphaen.engine import Definitions, Element, Process

RESERVED_STEP_PASSED_ON: Final = Rule(
    "reserved_step_passed_on",
    "This step would be passed to another role if it is late, but only its own role may do it.",
    "Edit the step, and choose whom to tell instead.",
)
LATE_ROLE_OUT_OF_REACH: Final = Rule(
    "late_role_out_of_reach",
    "If this step is late, it would reach nobody, because `{value}` names no role of its unit or of an area around it.",
    "Edit the step, and choose another role under “If it is late”.",
)
LATE_WITHOUT_DUE_DATE: Final = Rule(
    "late_without_due_date",
    "A timer or an escalation waits until this step is due, but the step has no due date.",
    "Give the step a due date, or remove what waits for it.",
    Severity.WARNING,
)
LATE_STEP_RULES: Final = (RESERVED_STEP_PASSED_ON, LATE_ROLE_OUT_OF_REACH, LATE_WITHOUT_DUE_DATE)
_AREAS: Final = (UnitKind.PROVINCE, UnitKind.CLUSTER, UnitKind.REGION, UnitKind.NATION)  # Each lies within the next.
_ROLE: Final = re.compile(r"\b(\w+)@")


class LateFault(Enum):
    """Why a late task cannot go to a role."""

    OUT_OF_REACH = auto()  # The role does not exist at the task's unit, or in an area around it.
    RESERVED = auto()  # The law or a feature gives the step to its own role.


def check_late_steps(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG001
    """Report choices for late tasks that are not allowed or have no effect (engine.DefinitionRule)."""
    return [
        rule.problem(element_id=step.id, file=definitions.file, line=step.line, value=step.properties.get(IF_LATE, ""))
        for process in definitions.processes
        for step in process.elements.values()
        for rule in _broken_rules(process, step)
    ]


def _broken_rules(process: Process, step: Element) -> Iterator[Rule]:
    written = step.properties.get(IF_LATE, "")
    if written and (fault := find_late_fault(process, step, read_late_choice(written))):
        yield RESERVED_STEP_PASSED_ON if fault is LateFault.RESERVED else LATE_ROLE_OUT_OF_REACH
    has_due_date = step.user_task is not None and step.user_task.due_date is not None
    if not has_due_date and (written or due_timers_of(process, step)):
        yield LATE_WITHOUT_DUE_DATE


def find_late_fault(process: Process, task: Element, choice: LateChoice) -> LateFault | None:
    """Return why a task cannot be escalated to the role of a choice, or None if it can."""
    if choice.action is LateAction.PASS and is_reserved(process, task):
        return LateFault.RESERVED
    role = find_role(choice.role)
    if role is None or role.code in READ_ONLY_ROLES:
        return LateFault.OUT_OF_REACH
    groups = candidate_groups_of(task)
    codes = _ROLE.findall(groups.text) if groups else []
    # A task belongs to the unit of its first role.
    holders = filter(None, map(find_role, codes if has_task_per_role(task) else codes[:1]))
    return None if all(_is_within(holder.level, role.level) for holder in holders) else LateFault.OUT_OF_REACH


def is_reserved(process: Process, task: Element) -> bool:
    """Return whether only a task's own role may do it, because the law requires it or it records an official act."""
    return ACTION in task.properties or task.id in laws_by_step(process) or task.id in deciding_bodies(process)


def _is_within(level: UnitKind, area: UnitKind) -> bool:
    if level in IN_PROVINCES:
        return area is level or area in _AREAS
    return area in _AREAS[_AREAS.index(level) :]
