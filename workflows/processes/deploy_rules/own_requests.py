"""Finds approvals that the person who made the request could give."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from saanphaen.engine import Problem, Rule, Severity, walk_from
from saanphaen.workflows.core.calendar.late_choice import IF_LATE, LateAction, read_late_choice
from saanphaen.workflows.core.form_values import rows
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.form_fields import fields_of
from saanphaen.workflows.organization.safeguards.excluded_people import excluded_steps
from saanphaen.workflows.processes.contracts import shipped_process
from saanphaen.workflows.processes.deploy_rules.form_rules import read_forms

if TYPE_CHECKING:
    from saanphaen.engine import Definitions, Element, Process

OWN_REQUEST: Final = Rule(
    "own_request",
    "The person who does `{other}` has this step's role too, and so could approve their own request.",
    "Edit the step so that it excludes the requester, or choose another role.",
    Severity.WARNING,
)
NOT_BY_UNKNOWN_STEP: Final = Rule(
    "not_by_unknown_step",
    "This step excludes whoever did `{value}`, but the process has no such task.",
    "Edit the step so that it excludes the requester, or choose another role.",
    Severity.WARNING,
)
_APPROVING_OUTCOMES: Final = ("approve", "agree")
_ROLE: Final = re.compile(r"\b\w+(?=@)|\b(?:secretariat|convener)\b")
_ROLES_OF_VARIABLE: Final = {
    "secretariat": ("province_strategy", "cluster_office"),
    "convener": ("governor", "cluster_head"),
}


def check_own_requests(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
    """Report an office's approvals that share a role with their request (engine.DefinitionRule)."""
    approval_forms = {
        name
        for name, form in read_forms(resources).items()
        for field in fields_of(form)
        if any(option.get("value") in _APPROVING_OUTCOMES for option in rows(field.get("values")))
    }
    return [
        rule.problem(element_id=step.id, file=definitions.file, line=step.line, **facts)
        for process in definitions.processes
        for step, rule, facts in _findings(process, approval_forms)
    ]


def _findings(process: Process, approval_forms: Collection[str]) -> Iterator[tuple[Element, Rule, dict[str, str]]]:
    forms = {step.id: step.user_task.form_id for step in process.elements.values() if step.user_task}
    requests = {step_id for step_id, form in forms.items() if form not in approval_forms}
    shipped: Collection[str] = shipped_process(process.id).elements if process.id in SHIPPED else ()
    for step in (process.elements[step_id] for step_id in forms):
        excluded = excluded_steps(step)
        yield from ((step, NOT_BY_UNKNOWN_STEP, {"value": name}) for name in excluded if name not in forms)
        if excluded or step.id in requests or step.id in shipped:
            continue
        # In a shipped process, only the work directly before an approval is its request.
        earlier = _steps_before(process, step.id, stops=requests if shipped else ()) & requests
        if shared := [name for name in forms if name in earlier and _roles(process.elements[name]) & _roles(step)]:
            yield step, OWN_REQUEST, {"other": shared[0], "value": shared[0]}


def _steps_before(process: Process, step_id: str, *, stops: Collection[str]) -> set[str]:
    def preceding(element_id: str) -> list[str]:
        element = process.elements.get(element_id)
        if element is None or element_id in stops:
            return []
        sources = [process.flows[flow].source for flow in element.incoming] or [element.attached_to or element.scope]
        return [*sources, *process.children.get(element_id, ())]

    return set(walk_from([step_id], preceding))


def _roles(step: Element) -> set[str]:
    expressions = (
        step.user_task.candidate_groups if step.user_task else None,
        step.multi_instance.input_collection if step.multi_instance else None,
    )
    names = (name for expression in expressions if expression for name in _ROLE.findall(expression.text))
    choice = read_late_choice(step.properties.get(IF_LATE, ""))
    passed_to = {choice.role} if choice.action is LateAction.PASS else set()
    return passed_to | {role for name in names for role in _ROLES_OF_VARIABLE.get(name, (name,))}
