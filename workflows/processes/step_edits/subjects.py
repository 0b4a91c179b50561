"""Lists what the condition of a step can ask about: the plan's total, the unit, and earlier answers."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final

from saanphaen.engine import Element, Process
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.core.job_types import PLAN_FACTS_PROCESSES, PLAN_TOTAL
from saanphaen.workflows.core.places.geography import clusters, provinces, regions
from saanphaen.workflows.organization.assignees import PROCESSES_FOR_BOTH_LEVELS, UNIT_VARIABLE, unit_kinds_of
from saanphaen.workflows.organization.form_fields import fields_of
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.processes.deploy_rules.form_rules import read_forms
from saanphaen.workflows.processes.deploy_rules.outcomes import Form
from saanphaen.workflows.processes.deploy_rules.step_settings.answer_variables import (
    kind_of,
    label_of,
    options_of,
    variables_of,
)
from saanphaen.workflows.processes.step_conditions import ORDERINGS, VARIABLE_PATH, Condition
from saanphaen.workflows.processes.step_edits.outline import SelectedStep
from saanphaen.workflows.processes.step_edits.templates import result_key

TOTAL: Final = PLAN_TOTAL
UNIT: Final = UNIT_VARIABLE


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
    """Yield the answers of a task that a condition can compare.

    The result of an inserted approval is left out. Only its own gateway may read it, because it becomes a list when
    all of several roles must approve.
    """
    for question in reversed(list(fields_of(form))):
        kind = kind_of(question)
        names = (name for name in variables_of(task, question["key"]) if not name.startswith(f"{result_key(task)}."))
        name = next(names, "")
        options = options_of(question) if kind in {"choice", "choices"} else {}
        if kind in {"", "long text"} or question.get("readonly") or not re.fullmatch(VARIABLE_PATH, name):
            continue
        if options or kind not in {"choice", "choices"}:
            limits = _limits(name, question) if kind == "number" else ()
            yield Subject(name, kind, label_of(question), task.id, options, limits)


def _limits(name: str, question: Form) -> tuple[Condition, ...]:
    rules = mapping(question.get("validate"))
    limits = ((">=", rules.get("min")), ("<=", rules.get("max")))
    return tuple(Condition(name, sign, (str(limit),)) for sign, limit in limits if isinstance(limit, int | float))
