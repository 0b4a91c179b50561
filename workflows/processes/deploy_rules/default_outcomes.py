"""Refuses a draft in which an outcome newly follows the default flow of another outcome.

An outcome is the choice with which a user completes a task. If the flow for "reject" is deleted, for example, a
rejection would silently take the default flow for "approve". A `Version` is a `(process, files)` pair, and `in_force`
is the deployed one.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from saanphaen.engine import Problem, Severity
from saanphaen.workflows.processes.deploy_rules.outcomes import OUTCOME_WITHOUT_PATH, OUTCOMES_ALIKE
from saanphaen.workflows.processes.deploy_rules.validation import outcomes_of

if TYPE_CHECKING:
    from saanphaen.engine import Element, Process, SequenceFlow
    from saanphaen.workflows.processes.deploy_rules.lost_results import Version

_OUTCOME_VARIABLE: Final = re.compile(r"(?<![\w.])(\w+)\.outcome\b")


def default_outcomes(problems: Sequence[Problem], file: str, new: Version, in_force: Version | None) -> list[Problem]:
    """Add an error for each such outcome, in place of the step's other outcome findings (`Ports.proposal_rules`)."""
    outcomes = outcomes_of(*new)
    previous_outcomes = outcomes_of(*in_force) if in_force else None
    findings = [
        (task, facts)
        for task in new[0].elements.values()
        for facts in outcomes.find_outcomes_without_flow(task, previous_outcomes)
    ]
    if in_force and previous_outcomes:
        findings += _deleted_flows(new[0], in_force[0], previous_outcomes.variables())
    added = (
        OUTCOME_WITHOUT_PATH.problem(element_id=element.id, file=file, line=element.line, **facts)
        for element, facts in findings
    )
    replaced = {
        (rule.code, file, element.id) for element, _facts in findings for rule in (OUTCOME_WITHOUT_PATH, OUTCOMES_ALIKE)
    }
    return [
        *(replace(problem, severity=Severity.ERROR) for problem in added),
        *(problem for problem in problems if (problem.rule, problem.file, problem.element_id) not in replaced),
    ]


def _deleted_flows(new: Process, old: Process, from_forms: set[str]) -> Iterator[tuple[Element, dict[str, str]]]:
    """Yield the gateways that lost the flow of an outcome which no form here lists, such as a national body's."""
    rewritten = set(map(_condition, new.flows.values())) - set(map(_condition, old.flows.values()))
    for flow in old.flows.values():
        gateway = new.elements.get(flow.source)
        text = _condition(flow)
        results = set(_OUTCOME_VARIABLE.findall(text)) - from_forms
        if not results or flow.id in new.flows or gateway is None or gateway.default_flow is None:
            continue
        default = new.flows[gateway.default_flow]
        values = re.findall(r'"[^"]*"', text)
        candidates = rewritten | ({text} & {_condition(new.flows[flow_id]) for flow_id in gateway.outgoing})
        is_still_handled = any(
            results <= set(_OUTCOME_VARIABLE.findall(condition)) and all(value in condition for value in values)
            for condition in candidates
        )
        if not is_still_handled and default.target != flow.target:
            default_name = default.name or new.elements[default.target].name or default.id
            yield gateway, {"name": flow.name or text, "outcomes": f"`{default_name}`"}


def _condition(flow: SequenceFlow) -> str:
    return flow.condition.text if flow.condition else ""
