"""At which units the roles of a diagram are: at the unit of the run, or at the office for which it was started."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from typing import TYPE_CHECKING, Final

from engine import ElementKind, walk_from
from workflows.core.job_types import is_built_in
from workflows.core.process_ids import SHIPPED
from workflows.organization.roles import IN_PROVINCES, UnitKind, find_role, group, role_of, split_group

if TYPE_CHECKING:
    from engine import Element, Process

UNIT: Final = "unit"
OFFICE: Final = "starting_office"
_OF_PLANS: Final = {"provincial-plan": UnitKind.PROVINCE, "cluster-plan": UnitKind.CLUSTER}
ACTION_PLAN: Final = "action-plan"
ACTION_CYCLE: Final = "action-cycle"
CYCLES: Final = frozenset({"planning-cycle", ACTION_CYCLE})
PLANNING: Final = frozenset({*_OF_PLANS, *CYCLES, ACTION_PLAN, "consultation", "external-review", "national-review"})
"""The processes that begin with a cycle, or by each other."""
PART_OF_A_PLAN: Final = "plan-part"
"""The process that begins when the writers of a plan give a part of it to an office."""
ANSWERS_OF_AN_OFFICE: Final = "opinion-answers"
"""That which begins when they give it opinions to answer."""
DATA_UPDATE: Final = "data-update"
"""The process that asks an office for new values of its expired measures."""
FOLLOW_UP_YEAR: Final = "follow-up-year"
"""The process that accompanies a budget year."""
PROGRESS_REPORT: Final = "progress-report"
"""The process that asks one office for the progress of its projects."""
COMMITTEE_MEETING: Final = "committee-meeting"
"""The process that takes a committee's meeting from its notice to its signed minutes."""
WARNING_ACTION: Final = "warning-action"
"""The process in which someone acts on an early warning or an opportunity."""
VISIT_FOLLOW_UP: Final = "visit-follow-up"
"""The process in which a project's owner acts on the finding of a site visit."""
COMPLETION_CHECK: Final = "completion-check"
"""The process that asks one office whether its finished projects are in use."""
AGENCY_OBJECTION: Final = "agency-objection"
"""The process in which an agency replies to the governor's objection."""
PROJECT_CHANGE: Final = "project-change"
"""The process that decides a change to the projects of a budget year."""
PARTNERSHIP: Final = "partnership"
PARTNER_COMMITMENT: Final = "partner-commitment"
SUPPORT_OFFER: Final = "support-offer"
REGISTRATION: Final = "plan-registration"
"""The process that holds the audit trail of a registered plan."""
_AREAS: Final = (UnitKind.PROVINCE, UnitKind.CLUSTER, UnitKind.REGION)
_AT_VALUE: Final = re.compile(rf'"(\w+)@"\s*\+\s*({UNIT}|{OFFICE})(?![\w.]|\s*\+)')
CONSULTATION: Final = "consultation"
FEATURE_PROCESSES: Final = frozenset(
    {
        PART_OF_A_PLAN,
        ANSWERS_OF_AN_OFFICE,
        AGENCY_OBJECTION,
        COMMITTEE_MEETING,
        DATA_UPDATE,
        FOLLOW_UP_YEAR,
        PARTNERSHIP,
        PARTNER_COMMITMENT,
        SUPPORT_OFFER,
        PROGRESS_REPORT,
        PROJECT_CHANGE,
        WARNING_ACTION,
        VISIT_FOLLOW_UP,
        COMPLETION_CHECK,
    }
)
"""The processes that a feature starts for one of its records, through a binding."""
BOTH_LEVELS: Final = frozenset({CONSULTATION, ACTION_PLAN, *FEATURE_PROCESSES})
AT_LEVEL: Final = '=if level = "{level}" then "{role}@" + unit else secretariat'
"""Provinces and clusters share these processes. The secretariat does the step of a role that only the other has."""
_AT_LEVEL: Final = re.compile(r'=?if level = "(\w+)" then "(\w+)@" \+ unit else secretariat')
_NAMED: Final = re.compile(r"\w+@[\w-]+")


def role_at_level(expression: str) -> str:
    """Return the role in an `AT_LEVEL` expression that names the role's own level, or else an empty string."""
    found = _AT_LEVEL.fullmatch(expression.strip())
    return role.code if found and (role := find_role(found[2])) and role.level == found[1] else ""


def roles_at_values(process: Process) -> Iterator[tuple[Element, str, str]]:
    """Yield each task with a known role of it and the value that holds its unit: `UNIT` or `OFFICE`."""
    for element in process.elements.values():
        for role, value in dict.fromkeys(_AT_VALUE.findall(_groups(element))):
            if find_role(role) is not None and not (process.id in BOTH_LEVELS and role_at_level(_groups(element))):
                yield element, role, value


def kinds_of(process: Process) -> dict[str, UnitKind | None]:
    """Return what kind of unit each of the two values holds in runs of a process; None where it holds none."""
    if process.id in _OF_PLANS:
        return {UNIT: _OF_PLANS[process.id], OFFICE: None}
    used = [(value, role_of(role).level) for _element, role, value in roles_at_values(process)]
    office = next((kind for value, kind in used if value == OFFICE and kind in IN_PROVINCES), None)
    area = UnitKind.PROVINCE if office else next((kind for kind in _AREAS if (UNIT, kind) in used), None)
    return {UNIT: area, OFFICE: None if process.id in {*PLANNING, *FEATURE_PROCESSES} else office}


def runs_for_all_units(process: Process) -> bool:
    """Tell whether each province, cluster or region has runs of its own, in which its own people work."""
    return process.id in BOTH_LEVELS or kinds_of(process)[UNIT] is not None


def fixed_to_a_unit(task: Element) -> bool:
    """Tell whether a task names a position, other than one of the nation, together with its unit."""
    roles = (split_group(one)[0] for one in _NAMED.findall(_groups(task)))
    return any(find_role(role) is not None and role_of(role).level is not UnitKind.NATION for role in roles)


def stands_alone(process: Process) -> bool:
    """Tell whether people start a process: it is the office's own, needs no plan and has a plain start event."""
    if process.id in SHIPPED or any(map(_is_work_on_plans, process.elements.values())):
        return False
    return bool(_starts(process))


def first_positions(process: Process, variables: Mapping[str, object]) -> set[str]:
    """Return the positions that may get the first task of a run that begins with these values."""

    def following(element_id: str) -> list[str]:
        element = process.elements[element_id]
        if element.user_task is not None:
            return []
        if process.children.get(element_id):
            return _starts(process, element_id)
        return [process.flows[flow].target for flow in element.outgoing]

    come_to = (process.elements[one] for one in walk_from(_starts(process), following))
    return {position for one in come_to if one.user_task is not None for position in _positions(one, variables)}


def choosers(process: Process, scope: str, variables: Mapping[str, object]) -> set[str]:
    """Return the positions that choose the optional work of an ad-hoc sub-process: those that do its tasks.

    Where `scope` names none, as when it is over, they are those of all ad-hoc sub-processes of the diagram.
    """
    every = [one.id for one in process.elements.values() if one.kind is ElementKind.AD_HOC_SUB_PROCESS]
    tasks = (task for one in ([scope] if scope in every else every) for task in _tasks_in(process, one))
    return {position for task in tasks for position in _positions(task, variables)}


def may_have_role(process: Process, scope: str, roles: Collection[str]) -> bool:
    """Tell by the diagram alone whether one of some roles may do a task of a sub-process."""
    texts = filter(None, map(_groups, _tasks_in(process, scope)))
    return any("@" not in text or any(f"{role}@" in text for role in roles) for text in texts)


def _tasks_in(process: Process, scope: str) -> Iterator[Element]:
    waiting = list(process.children.get(scope, ()))
    while waiting:
        element = process.elements[waiting.pop()]
        waiting += process.children.get(element.id, ())
        if element.user_task is not None:
            yield element


def _positions(task: Element, variables: Mapping[str, object]) -> set[str]:
    """Return the positions that a task names: written out, at a value of the run, or held by one."""
    text = _groups(task)
    held = variables.get(text.strip())
    return {
        *_NAMED.findall(text),
        *(group(role, str(variables.get(value))) for role, value in _AT_VALUE.findall(text)),
        *(one for one in (held if isinstance(held, list) else [held]) if isinstance(one, str)),
    }


def _is_work_on_plans(element: Element) -> bool:
    work = element.work
    return work is not None and not work.type.is_feel and is_built_in(work.type.text)


def _starts(process: Process, scope: str = "") -> list[str]:
    inside = (process.elements[child] for child in process.children.get(scope or process.id, ()))
    return [one.id for one in inside if one.kind is ElementKind.START_EVENT and not one.events]


def _groups(element: Element) -> str:
    groups = element.user_task.candidate_groups if element.user_task is not None else None
    return groups.text if groups is not None else ""
