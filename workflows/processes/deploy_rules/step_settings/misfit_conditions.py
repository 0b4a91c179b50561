"""Finds conditions that no longer suit the field whose answer they compare.

Such a condition stops a case with an incident, or silently skips or adds a step. The check needs no earlier version, so
it also covers files that were uploaded or merged.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from saanphaen.engine import FeelError, Problem, Rule, Severity, compile_expression, expressions_in
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.core.job_types import PLAN_TOTAL
from saanphaen.workflows.organization.assignees import UNIT_VARIABLE
from saanphaen.workflows.organization.form_fields import fields_of, is_outcome_field
from saanphaen.workflows.processes.conditional_steps import guards_of
from saanphaen.workflows.processes.deploy_rules.form_rules import read_forms
from saanphaen.workflows.processes.deploy_rules.outcomes import Form
from saanphaen.workflows.processes.deploy_rules.step_settings.answer_variables import (
    kind_of,
    label_of,
    options_of,
    passed_on_by,
    variables_of,
)
from saanphaen.workflows.processes.step_conditions import read_clauses

if TYPE_CHECKING:
    from saanphaen.engine import Definitions, Process

CONDITION_MISFITS_FIELD: Final = Rule(
    "condition_misfits_field",
    "The condition at `{other}` does not suit “{name}”, which is another kind of question or lacks that option.",
    "Edit that condition, or give the question its earlier kind and options.",
    Severity.WARNING,
)
CONDITION_WITHOUT_FIELD: Final = Rule(
    "condition_without_field",
    "The condition at `{other}` compares `{value}`, but no form asks that question any more.",
    "Edit or remove that condition, or put the question back into the form.",
    Severity.WARNING,
)
_FEEL_TYPES: Final = dict.fromkeys(("text", "long text", "choice", "choices"), "string")  # The others are named alike.
_CHOSEN_SETTINGS: Final = frozenset({"candidate groups", "due date"})  # An answer can choose their values.
_NOT_COMPARABLE: Final = frozenset({"datetime", "filepicker"})


@dataclass(frozen=True, slots=True)
class Misfit:
    """A comparison at a step or gateway. `field` is None if no form asks for the compared variable."""

    step: str
    variable: str
    form_id: str = ""
    field: Form | None = None


def check_conditions_fit(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
    """Report each misfit at its step, with the form and key of its field (engine.DefinitionRule)."""
    forms = read_forms(resources)
    problems = []
    for process in definitions.processes:
        for misfit in find_misfits(process, forms):
            rule = CONDITION_MISFITS_FIELD if misfit.field else CONDITION_WITHOUT_FIELD
            field = {"name": label_of(misfit.field), "key": misfit.field["key"]} if misfit.field else {}
            line = process.elements[misfit.step].line
            facts = {"other": misfit.step, "value": misfit.variable, "form": misfit.form_id, **field}
            problems.append(rule.problem(element_id=misfit.step, file=definitions.file, line=line, **facts))
    return problems


def find_misfits(process: Process, forms: Mapping[str, Form]) -> list[Misfit]:
    """Return the misfits of a process, one for each step and variable."""
    answers = Answers(process, forms)
    guarded_steps = {guard.applying_flow.id: step for step, guard in guards_of(process).items()}
    misfits: dict[tuple[str, str], Misfit] = {}
    for owner, setting, text in expressions_in(process):
        if setting == "condition" or (setting in _CHOSEN_SETTINGS and text.lstrip().startswith("if ")):
            source = process.flows[owner.id].source if owner.id in process.flows else owner.id
            step = guarded_steps.get(owner.id, source)
            found = answers.misfits(step, text, is_guard=owner.id in guarded_steps) if step in process.elements else ()
            misfits |= {(step, misfit.variable): misfit for misfit in found}
    return list(misfits.values())


class Answers:
    """The fields from which the variables of a process get their values."""

    def __init__(self, process: Process, forms: Mapping[str, Form]) -> None:
        self._fields = defaultdict[str, list[tuple[str, Form]]](list)
        self._emptied = dict[str, str]()  # The form of each variable that only copies an answer which is gone.
        self._computed = {UNIT_VARIABLE, PLAN_TOTAL}  # The variables that something else than a field sets.
        for step in process.elements.values():
            form_id = (step.user_task.form_id or "") if step.user_task else ""
            fields = {field["key"]: field for field in fields_of(forms.get(form_id, {}))}
            for key, field in fields.items():
                for variable in variables_of(step, key) if not field.get("readonly") else ():
                    self._fields[variable].append((form_id, field))
            for variable, source in passed_on_by(step):
                if form_id in forms and source == variable and source not in fields:
                    self._emptied[variable] = form_id
                elif source not in fields:
                    self._computed.add(variable)
            self._computed |= {call.result_variable or "" for call in (step.decision, step.script) if call is not None}

    def misfits(self, step: str, text: str, *, is_guard: bool) -> Iterator[Misfit]:
        """Yield the misfits in an expression. Only the step dialog writes a guard, and only about fields."""
        dialog_subjects = {clause.condition.subject for clause in read_clauses(text)} if is_guard else set()
        try:
            uses = compile_expression(text).expectations
        except FeelError:  # Another rule reports that.
            return
        for use in uses:
            variable = use.variable
            fields = self._fields.get(variable, [])
            if not self._computed.isdisjoint({variable, variable.partition(".")[0]}):
                continue
            if not fields:
                if variable in self._emptied or variable in dialog_subjects:
                    yield Misfit(step, variable, self._emptied.get(variable, ""))
            # The rules about outcomes check the flows that branch on one.
            elif is_guard or not any(is_outcome_field(field) for _form_id, field in fields):
                unsuited = [pair for pair in fields if not _has_kind(pair[1], use.kind, is_list=use.is_list)]
                is_of_other_kind = len(unsuited) == len(fields) or (is_guard and bool(unsuited))
                if is_of_other_kind or not any(_has_options(field, use.texts) for _form_id, field in fields):
                    yield Misfit(step, variable, *(unsuited or fields)[0])


def _has_kind(field: Form, expected: str, *, is_list: bool | None) -> bool:
    """Return whether a field's answer, or each item of a list, has a FEEL type. An empty one stands for any."""
    kind = kind_of(field)
    refers_to_record = bool(mapping(field.get("saanphaen")).get("reference"))
    if not kind or refers_to_record:  # The type of such a field, or of a calculated one, says nothing about its value.
        return not expected or str(field.get("type")) not in _NOT_COMPARABLE
    has_open_values = kind in {"choice", "choices"} and not options_of(field)  # They may be numbers, too.
    has_type = has_open_values or expected in {"", _FEEL_TYPES.get(kind, kind)}
    return has_type and is_list in {None, kind == "choices"}


def _has_options(field: Form, texts: Sequence[str]) -> bool:
    options = options_of(field) if kind_of(field) in {"choice", "choices"} else {}
    return not options or options.keys() | {""} >= set(texts)
