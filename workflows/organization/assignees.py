"""Works out from a diagram which positions do its tasks, and lists the ids of shipped processes.

A position is a role at a unit, written `governor@TH-52`. A task names its positions in its candidate-group expression,
either literally or as `"governor@" + unit`. There, `unit` is the process variable with the instance's province, cluster
or region, and `starting_office` holds the office for which the instance was started.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from typing import TYPE_CHECKING, Final

from saanphaen.engine import ElementKind, Expression, walk_from
from saanphaen.workflows.core.job_types import NOTIFY, is_built_in
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.roles import IN_PROVINCES, UnitKind, find_role, group, role_of, split_group

if TYPE_CHECKING:
    from saanphaen.engine import Element, Process

UNIT_VARIABLE: Final = "unit"
OFFICE_VARIABLE: Final = "starting_office"
_UNIT_KIND_BY_PLAN_PROCESS: Final = {"provincial-plan": UnitKind.PROVINCE, "cluster-plan": UnitKind.CLUSTER}
ACTION_PLAN: Final = "action-plan"
ACTION_CYCLE: Final = "action-cycle"
CYCLE_PROCESSES: Final = frozenset({"planning-cycle", ACTION_CYCLE})
PLANNING_PROCESSES: Final = frozenset(
    {*_UNIT_KIND_BY_PLAN_PROCESS, *CYCLE_PROCESSES, ACTION_PLAN, "consultation", "external-review", "national-review"}
)
"""The processes that a planning cycle starts, or that start each other."""
PART_OF_A_PLAN: Final = "plan-part"
"""The process that begins when the writers of a plan give a part of it to an office."""
PROPOSAL_FOLLOW_UP: Final = "proposal-follow-up"
"""The process in which a unit deals with returned proposals or with disagreements about proposals."""
PUBLICATION_CHECK: Final = "publication-check"
"""The process in which planners deal with the files that are kept off the public site."""
ANSWERS_OF_AN_OFFICE: Final = "opinion-answers"
"""The process that begins when the writers of a plan give an office opinions to answer."""
DATA_UPDATE: Final = "data-update"
"""The process that asks an office for new values of its expired measures."""
PROJECT_CALL: Final = "project-call"
"""The process that asks one office to propose projects for a development plan."""
FOLLOW_UP_YEAR: Final = "follow-up-year"
"""The process that accompanies a budget year."""
BUDGET_REENTRY: Final = "budget-reentry"
"""The process that asks again for an entry of a budget year that was taken back."""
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
SURVEY_SCORES: Final = "survey-scores"
"""The process in which planners confirm the scores of a survey's ratings."""
SUPPORT_OFFER: Final = "support-offer"
REGISTRATION: Final = "plan-registration"
"""The process that holds the audit trail of a registered plan."""
_AREAS: Final = (UnitKind.PROVINCE, UnitKind.CLUSTER, UnitKind.REGION)
_ROLE_AT_VARIABLE: Final = re.compile(rf'"(\w+)@"\s*\+\s*({UNIT_VARIABLE}|{OFFICE_VARIABLE})(?![\w.]|\s*\+)')
CONSULTATION: Final = "consultation"
FEATURE_PROCESSES: Final = frozenset(
    {
        PART_OF_A_PLAN,
        ANSWERS_OF_AN_OFFICE,
        PROPOSAL_FOLLOW_UP,
        PUBLICATION_CHECK,
        AGENCY_OBJECTION,
        COMMITTEE_MEETING,
        DATA_UPDATE,
        FOLLOW_UP_YEAR,
        BUDGET_REENTRY,
        PARTNERSHIP,
        PARTNER_COMMITMENT,
        SUPPORT_OFFER,
        SURVEY_SCORES,
        PROGRESS_REPORT,
        PROJECT_CALL,
        PROJECT_CHANGE,
        WARNING_ACTION,
        VISIT_FOLLOW_UP,
        COMPLETION_CHECK,
    }
)
"""The processes that a feature starts for one of its records, such as a meeting or a progress report."""
# The processes whose diagram serves both provinces and clusters.
PROCESSES_FOR_BOTH_LEVELS: Final = frozenset({CONSULTATION, ACTION_PLAN, *FEATURE_PROCESSES})
AT_LEVEL: Final = '=if level = "{level}" then "{role}@" + unit else secretariat'
"""The candidate-group expression for processes that provinces and clusters share.

If the role exists only at the other level, the secretariat does the step.
"""
_AT_LEVEL_PATTERN: Final = re.compile(r'=?if level = "(\w+)" then "(\w+)@" \+ unit else secretariat')
_LITERAL_POSITION: Final = re.compile(r"\w+@[\w-]+")
_FLAT_LIST: Final = re.compile(r"\[([^\[\](){}]*)\]")


def list_items(expression: str) -> list[str] | None:
    """Return the items of a FEEL list that is written out and has no nested brackets, or else None."""
    match = _FLAT_LIST.fullmatch(expression.strip())
    return [item.strip() for item in match[1].split(",") if item.strip()] if match else None


def candidate_groups_of(element: Element) -> Expression | None:
    """Return the expression for all positions of a task, also if it opens once for each item of a list of roles.

    The items of such a list are either positions, or role codes to which the task adds `"@" + unit`.
    """
    groups = element.user_task.candidate_groups if element.user_task is not None else None
    loop = element.multi_instance
    if groups is None or not groups.is_feel or loop is None or loop.input_collection is None:
        return groups
    items = list_items(loop.input_collection.text)
    match = re.fullmatch(r'(\w+)(?:\s*\+\s*"(@.*))?', groups.text.strip())
    if items is None or match is None or match[1] != loop.input_element:
        return groups
    if not match[2]:
        return loop.input_collection
    positions = (item[:-1] + match[2] if item.endswith('"') else f'{item} + "{match[2]}' for item in items)
    return Expression(f"[{', '.join(positions)}]", is_feel=True)


def has_task_per_role(element: Element) -> bool:
    """Return whether a step opens one task for each item of a list of roles that the diagram writes out."""
    return element.user_task is not None and candidate_groups_of(element) != element.user_task.candidate_groups


def role_at_level(expression: str) -> str:
    """Return the role in an `AT_LEVEL` expression that names the role's own level, or else an empty string."""
    match = _AT_LEVEL_PATTERN.fullmatch(expression.strip())
    if not match:
        return ""
    role = find_role(match[2])
    return role.code if role and role.level == match[1] else ""


def roles_at_variables(process: Process) -> Iterator[tuple[Element, str, str]]:
    """Yield each task, a known role that does it, and the variable that holds the role's unit."""
    for element in process.elements.values():
        text = _candidate_groups_text(element)
        if process.id in PROCESSES_FOR_BOTH_LEVELS:
            text = ", ".join(item for item in list_items(text) or [text] if not role_at_level(item))
        for role, variable in dict.fromkeys(_ROLE_AT_VARIABLE.findall(text)):
            if find_role(role) is not None:
                yield element, role, variable


def unit_kinds_of(process: Process) -> dict[str, UnitKind | None]:
    """Return the kind of unit that `UNIT_VARIABLE` and `OFFICE_VARIABLE` hold in a process, or None if unused."""
    if process.id in _UNIT_KIND_BY_PLAN_PROCESS:
        return {UNIT_VARIABLE: _UNIT_KIND_BY_PLAN_PROCESS[process.id], OFFICE_VARIABLE: None}
    variable_kinds = [(variable, role_of(role).level) for _element, role, variable in roles_at_variables(process)]
    office = next(
        (kind for variable, kind in variable_kinds if variable == OFFICE_VARIABLE and kind in IN_PROVINCES), None
    )
    area = (
        UnitKind.PROVINCE
        if office
        else next((kind for kind in _AREAS if (UNIT_VARIABLE, kind) in variable_kinds), None)
    )
    return {
        UNIT_VARIABLE: area,
        OFFICE_VARIABLE: None if process.id in {*PLANNING_PROCESSES, *FEATURE_PROCESSES} else office,
    }


def has_instances_per_unit(process: Process) -> bool:
    """Return whether each province, cluster or region has its own instances, in which its own people work."""
    return process.id in PROCESSES_FOR_BOTH_LEVELS or unit_kinds_of(process)[UNIT_VARIABLE] is not None


def fixed_to_a_unit(task: Element) -> bool:
    """Return whether a task names a position at a fixed unit other than the nation."""
    roles = (split_group(position)[0] for position in _LITERAL_POSITION.findall(_candidate_groups_text(task)))
    return any(find_role(role) is not None and role_of(role).level is not UnitKind.NATION for role in roles)


def is_standalone(process: Process) -> bool:
    """Return whether users can start a process directly.

    It must be a custom process that needs no plan and has a plain start event.
    """
    if process.id in SHIPPED or any(map(_uses_built_in_handler, process.elements.values())):
        return False
    return bool(_plain_start_events(process))


def first_positions(process: Process, variables: Mapping[str, object], start_event: str = "") -> set[str]:
    """Return the positions that may get the first task of an instance that starts with these variables.

    It starts at a start event without a trigger, unless `start_event` names another.
    """
    return {position for step in first_steps(process, start_event) for position in _task_positions(step, variables)}


def first_steps(process: Process, start_event: str = "") -> list[Element]:
    """Return the user tasks that an instance can reach before any other."""

    def following(element_id: str) -> list[str]:
        element = process.elements[element_id]
        if element.user_task is not None:
            return []
        if process.children.get(element_id):
            return _plain_start_events(process, element_id)
        return [process.flows[flow].target for flow in element.outgoing]

    starts = [start_event] if start_event else _plain_start_events(process)
    reachable = (process.elements[reached_id] for reached_id in walk_from(starts, following))
    return [element for element in reachable if element.user_task is not None]


def choosing_positions(process: Process, scope: str, variables: Mapping[str, object]) -> set[str]:
    """Return the positions that choose the optional work of an ad-hoc sub-process: those that do its tasks.

    If `scope` is not an ad-hoc sub-process, for example because the sub-process has ended, all ad-hoc sub-processes of
    the diagram count.
    """
    ad_hoc_ids = [element.id for element in process.elements.values() if element.kind is ElementKind.AD_HOC_SUB_PROCESS]
    scope_ids = [scope] if scope in ad_hoc_ids else ad_hoc_ids
    tasks = (task for scope_id in scope_ids for task in _tasks_in(process, scope_id))
    return {position for task in tasks for position in _task_positions(task, variables)}


def may_have_role(process: Process, scope: str, roles: Collection[str]) -> bool:
    """Return whether, judging by the diagram alone, any of these roles may do a task of a sub-process."""
    texts = filter(None, map(_candidate_groups_text, _tasks_in(process, scope)))
    # An expression without "@" reads its positions from a variable, so it could yield any role.
    return any("@" not in text or any(f"{role}@" in text for role in roles) for text in texts)


def _tasks_in(process: Process, scope: str) -> Iterator[Element]:
    """Yield the user tasks in a scope, including those in nested sub-processes."""
    pending_ids = list(process.children.get(scope, ()))
    while pending_ids:
        element = process.elements[pending_ids.pop()]
        pending_ids += process.children.get(element.id, ())
        if element.user_task is not None:
            yield element


def _task_positions(task: Element, variables: Mapping[str, object]) -> set[str]:
    """Return the positions that a task names: literally, as a role at a variable's unit, or in a variable."""
    expression = _candidate_groups_text(task)
    variable_value = variables.get(expression.strip())
    candidates = variable_value if isinstance(variable_value, list) else [variable_value]
    return {
        *_LITERAL_POSITION.findall(expression),
        *(group(role, str(variables.get(variable))) for role, variable in _ROLE_AT_VARIABLE.findall(expression)),
        *(candidate for candidate in candidates if isinstance(candidate, str)),
    }


def _uses_built_in_handler(element: Element) -> bool:
    work = element.work
    return work is not None and not work.type.is_feel and is_built_in(work.type.text) and work.type.text != NOTIFY


def _plain_start_events(process: Process, scope: str = "") -> list[str]:
    children = (process.elements[child] for child in process.children.get(scope or process.id, ()))
    return [element.id for element in children if element.kind is ElementKind.START_EVENT and not element.events]


def _candidate_groups_text(element: Element) -> str:
    groups = candidate_groups_of(element)
    return groups.text if groups is not None else ""
