"""Finds steps that the step dialog no longer writes, because they do not do what they seem to do.

A version in force keeps such steps and their behaviour. The check of its next draft warns of them, and editing the step
fixes each.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from saanphaen.engine import Problem, Rule, Severity
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.processes.conditional_steps import guards_of
from saanphaen.workflows.processes.deploy_rules.form_rules import read_forms
from saanphaen.workflows.processes.deploy_rules.lost_results import answers_in
from saanphaen.workflows.processes.deploy_rules.outcomes import Form
from saanphaen.workflows.processes.step_conditions import can_hold, read_clauses

if TYPE_CHECKING:
    from saanphaen.engine import Definitions, Element, Process

CONDITION_NEVER_HOLDS: Final = Rule(
    "condition_never_holds",
    "No case can meet all conditions of this step, so it never takes place.",
    "Edit the step. To accept one of several values, list them in one condition.",
    Severity.WARNING,
)
CORRECTION_WITHOUT_FIELDS: Final = Rule(
    "correction_without_fields",
    "Returned work is corrected in this step, but it has only remarks, so the request itself cannot be changed.",
    "Edit the approval, and return the work to the step in which the request is made.",
    Severity.WARNING,
)
_REMARKS: Final = "comment"


def check_dialog_steps(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
    """Report steps that never take place, and corrections that can correct nothing (engine.DefinitionRule)."""
    forms = read_forms(resources)
    return [
        rule.problem(element_id=step.id, file=definitions.file, line=step.line)
        for process in definitions.processes
        for rule, steps in (
            (CONDITION_NEVER_HOLDS, _impossible_steps(process)),
            (CORRECTION_WITHOUT_FIELDS, _corrections_without_fields(process, forms)),
        )
        for step in steps
    ]


def _impossible_steps(process: Process) -> Iterator[Element]:
    for step_id, guard in guards_of(process).items():
        clauses = read_clauses(guard.applying_flow.condition.text) if guard.applying_flow.condition else []
        conditions = [clause.condition for clause in clauses if not clause.is_about_checklist]
        subjects = {condition.subject for condition in conditions}
        if not all(can_hold([other for other in conditions if other.subject == subject]) for subject in subjects):
            yield process.elements[step_id]


def _corrections_without_fields(process: Process, forms: Mapping[str, Form]) -> Iterator[Element]:
    """Yield the tasks of an office's own process that only returns lead to, and that ask only for remarks."""
    if process.id in SHIPPED or process.id not in process.children:
        return
    for step in (process.elements[step_id] for step_id in process.children[process.id]):
        conditions = [process.flows[flow].condition for flow in step.incoming if flow in process.flows]
        if step.user_task and conditions and all(when and '.outcome = "return"' in when.text for when in conditions):
            fields = set(answers_in(forms.get(step.user_task.form_id or "", {})))
            if fields == {_REMARKS}:
                yield step
