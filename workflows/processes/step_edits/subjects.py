"""Lists what the condition of a step can ask about: the plan's total, the unit, and earlier answers."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final

from saanphaen.engine import Element, Process
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.core.job_types import PLAN_FACTS_PROCESSES, PLAN_TOTAL
from saanphaen.workflows.organization.assignees import PROCESSES_FOR_BOTH_LEVELS, UNIT_VARIABLE, unit_kinds_of
from saanphaen.workflows.organization.geography import clusters, provinces, regions
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.processes.deploy_rules.form_rules import read_forms
from saanphaen.workflows.processes.deploy_rules.lost_results import CONTEXT_ENTRY
from saanphaen.workflows.processes.deploy_rules.outcomes import Form, fields_of
from saanphaen.workflows.processes.step_conditions import ORDERINGS, VARIABLE_PATH, Condition
from saanphaen.workflows.processes.step_edits.outline import SelectedStep
from saanphaen.workflows.processes.step_edits.templates import result_key

TOTAL: Final = PLAN_TOTAL
UNIT: Final = UNIT_VARIABLE
_KIND_BY_FIELD_TYPE: Final = {
    "number": "number",
    "radio": "choice",
    "select": "choice",
    "checklist": "choices",
    "taglist": "choices",
    "checkbox": "boolean",
    "textfield": "text",
    "datetime": "date",
}


@dataclass(frozen=True, slots=True)
class Subject:
    """A variable that a condition can compare. An answer also has its field's label and the ID of its task."""

    name: str
    kind: str  # number, unit, choice, choices, boolean, text or date
    label: str = ""
    step: str = ""
    options: Mapping[str, str] = field(default_factory=dict)  # the labels of the possible values
    limits: tuple[Condition, ...] = ()  # the minimum and the maximum of a number

    @property
    def can_be_missing(self) -> bool:
        """Whether a case may lack the value. A box that is not ticked is an answer, and every case has its unit."""
        return self.kind not in {"unit", "boolean", "choices"}

    @property
    def operators(self) -> tuple[str, ...]:
        """The operators that suit this kind of value."""
        if self.kind in {"boolean", "choices"}:
            return ("in",)
        return (*ORDERINGS, "in", "not in") if self.kind in {"number", "date"} else ("in", "not in")


def unit_choices(process: Process) -> dict[str, str]:
    """Return the Thai names, by code, of the units for which a process can run."""
    kinds = [unit_kinds_of(process)[UNIT_VARIABLE]]
    if process.id in PROCESSES_FOR_BOTH_LEVELS:
        kinds = [UnitKind.PROVINCE, UnitKind.CLUSTER]
    names = {
        UnitKind.PROVINCE: {code: province.name_th for code, province in provinces().items()},
        UnitKind.CLUSTER: {code: cluster.name_th for code, cluster in clusters().items()},
        UnitKind.REGION: {code: region.name_th for code, region in regions().items()},
    }
    return {code: name for kind in kinds if kind is not None for code, name in names[kind].items()}


def condition_subjects(selected: SelectedStep, *, before: bool = True) -> list[Subject]:
    """Return the values that a case has just before or just after the selected step."""
    subjects = dict[str, Subject]()
    if selected.process.id in PLAN_FACTS_PROCESSES:
        subjects[TOTAL] = Subject(TOTAL, "number", limits=(Condition(TOTAL, ">=", ("0",)),))
    if units := unit_choices(selected.process):
        subjects[UNIT] = Subject(UNIT, "unit", options=units)
    forms = read_forms(selected.files)
    for task in selected.earlier_tasks(before=before):
        if task.user_task is not None and _shares_answers(task, selected):
            for subject in _answers(task, forms.get(task.user_task.form_id or "", {})):
                subjects.setdefault(subject.name, subject)
    return list(subjects.values())


def _shares_answers(element: Element, selected: SelectedStep) -> bool:
    """Return whether the selected step sees exactly one answer of a task, which a repeated task does not give."""
    if element.multi_instance is not None:
        return False
    scope = selected.process.elements.get(element.scope)
    return scope is None or scope.id == selected.step.scope or _shares_answers(scope, selected)


def _answers(task: Element, form: Form) -> Iterator[Subject]:
    for question in reversed(list(fields_of(form))):
        kind = _KIND_BY_FIELD_TYPE.get(str(question.get("type")))
        name = _variable_of(task, question["key"])
        options = _options(question)
        if kind is None or question.get("readonly") or not re.fullmatch(VARIABLE_PATH, name):
            continue
        has_time = kind == "date" and question.get("subtype", "date") != "date"
        if not has_time and (options or kind not in {"choice", "choices"}):
            label = question.get("label") or question.get("dateLabel") or question["key"]
            yield Subject(name, kind, str(label), task.id, options, _limits(name, question) if kind == "number" else ())


def _limits(name: str, question: Form) -> tuple[Condition, ...]:
    rules = mapping(question.get("validate"))
    limits = ((">=", rules.get("min")), ("<=", rules.get("max")))
    return tuple(Condition(name, sign, (str(limit),)) for sign, limit in limits if isinstance(limit, int | float))


def _options(question: Form) -> dict[str, str]:
    values = question.get("values")
    return {
        option["value"]: str(option.get("label") or option["value"])
        for option in (values if isinstance(values, list) else ())
        if isinstance(option, Mapping) and isinstance(option.get("value"), str)
    }


def _variable_of(task: Element, key: str) -> str:
    """Return the name under which later steps read an answer, or an empty string if they cannot.

    The result of an inserted approval is left out. Only its own gateway may read it, because it becomes a list when
    all of several roles must approve.
    """
    for output in task.outputs:
        if output.source.text.strip() == key:
            return output.target
        for entry, source in CONTEXT_ENTRY.findall(output.source.text):
            if source.strip() == key and output.target != result_key(task):
                return f"{output.target}.{entry}"
    return key if task.brings_all or not task.outputs else ""
