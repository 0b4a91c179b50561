"""Describes a draft's steps for the list editor: their settings, outgoing paths and findings.

The list editor shows a process as a list instead of a diagram. A path (`Way`) is a sequence flow.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.engine import ElementKind, Step, Way
from saanphaen.web.processes.text.choices import Choices, PickerOption
from saanphaen.web.processes.text.expressions.condition_form import describe_condition
from saanphaen.web.processes.text.expressions.known_values import KnownValues
from saanphaen.web.processes.text.expressions.result_roles import read_by_result
from saanphaen.web.processes.text.findings import DescribedProblem
from saanphaen.web.processes.text.step_names import KINDS, step_kind_label, step_name_or_kind
from saanphaen.web.processes.text.versions import (
    describe_assignment_by_result,
    describe_dialog_setting,
    describe_everyone,
    describe_notice,
    describe_setting_value,
)
from saanphaen.workflows.processes.tasks.return_paths import NOTED_RETURN, RETURN_GATEWAY_PREFIX

_SETTING_LABELS: Final = {
    "role": "Assigned to",
    "form": "Form",
    "due": "Due",
    "work": "What the system does",
    "process": "Process",
    "decision": "Decision",
    "message": "Message",
    "time": "Timer",
    "law": "Legal basis",
}
_MAX_FIELDS_NAMED: Final = 3
STEP_CONDITION_LABELS: Final = {"condition": "Continue when", "until": "Complete when", "again": "Repeat while"}
"""The labels of the conditions that a step itself can have, by setting name."""
CONDITIONAL_GATEWAYS: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})
"""The kinds of step whose outgoing paths have conditions."""
ACTIVITY_KINDS: Final = frozenset(KINDS) - {
    ElementKind.EXCLUSIVE_GATEWAY,
    ElementKind.PARALLEL_GATEWAY,
    ElementKind.INCLUSIVE_GATEWAY,
    ElementKind.COMPLEX_GATEWAY,
    ElementKind.EVENT_BASED_GATEWAY,
}
"""The kinds of step during which an event can occur."""
BEFORE_PREFIX: Final = "before:"
"""The prefix of a step's ID that means "insert before this step"."""
_JOINING: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY, ElementKind.COMPLEX_GATEWAY})
_BRANCHING: Final = CONDITIONAL_GATEWAYS | {
    ElementKind.PARALLEL_GATEWAY,
    ElementKind.EVENT_BASED_GATEWAY,
    ElementKind.COMPLEX_GATEWAY,
}


@dataclass(frozen=True, slots=True)
class PathRow:
    """An outgoing path with the name of its target and a description of its condition."""

    path: Way
    target: str
    when: str


@dataclass(frozen=True, slots=True)
class StepRow:
    """One step as the list shows it."""

    number: int
    step: Step
    name: str
    kind: str
    inside: str  # the sub-process that it is in
    # The step to which a boundary event is attached.
    host_name: str
    # The label and description of each setting.
    facts: Sequence[tuple[str, str]]
    outgoing_paths: Sequence[PathRow]
    problems: Sequence[DescribedProblem]


def build_step_rows(
    steps: Sequence[Step], problems: Sequence[DescribedProblem], choices: Choices, known_values: KnownValues
) -> list[StepRow]:
    """Return a numbered row for each step. A finding about a path is listed at the path's source."""
    names = {step.id: f"{number}. {step_name_or_kind(step)}" for number, step in enumerate(steps, start=1)}
    owners = {path.id: step.id for step in steps for path in step.ways}
    problems_by_step: dict[str, list[DescribedProblem]] = {}
    for problem in problems:
        problems_by_step.setdefault(owners.get(problem.element_id, problem.element_id), []).append(problem)
    return [
        StepRow(
            number=number,
            step=step,
            name=step_name_or_kind(step),
            kind=step_kind_label(step),
            inside=names.get(step.scope, ""),
            host_name=names.get(step.attached_to, ""),
            facts=[
                (
                    _(_SETTING_LABELS[name]),
                    dialog_settings(step, known_values).get(name)
                    or _describe_setting(name, value, choices, known_values),
                )
                for name, value in step.settings.items()
                if name in _SETTING_LABELS
            ]
            + [
                (
                    _("Ends early when") if name == "until" and "role" in step.settings else _(label),
                    describe_condition(step.settings[name], known_values.at(step.id)),
                )
                for name, label in STEP_CONDITION_LABELS.items()
                if step.settings.get(name)
            ],
            outgoing_paths=[
                PathRow(path, names.get(path.target, path.target), _describe_path_condition(path, step, known_values))
                for path in step.ways
            ],
            problems=problems_by_step.get(step.id, ()),
        )
        for number, step in enumerate(steps, start=1)
    ]


def dialog_settings(step: Step, known_values: KnownValues) -> dict[str, str]:
    """Describe the settings of a step that only the step dialog can edit, by name."""
    process = known_values.process_of(step.id)
    if process is None:
        return {}
    element = process.elements[step.id]
    descriptions = {
        "role": describe_everyone(element) or describe_dialog_setting(step.settings.get("role", "")),
        "due": describe_dialog_setting(step.settings.get("due", "")),
        "work": describe_notice(element),
    }
    return {name: description for name, description in descriptions.items() if description}


def insertion_points_after(row: StepRow) -> list[PickerOption]:
    """Return where a step can be inserted after this one: on each outgoing path, or on a new path."""
    places: list[PickerOption] = [
        {"value": path.path.id, "label": _("before “%(step)s”", step=path.target)} for path in row.outgoing_paths
    ]
    if accepts_new_path(row.step):
        places.append({"value": row.step.id, "label": _("on a new path")})
    return places


def insertion_points_before(row: StepRow, rows: Sequence[StepRow]) -> list[PickerOption]:
    """Return the insertion point before a step. It has none if no path leads to it or it joins several."""
    incoming_count = sum(path.target == row.step.id for other in rows for path in other.step.ways)
    if not incoming_count or (incoming_count > 1 and row.step.kind in _JOINING):
        return []
    return [{"value": BEFORE_PREFIX + row.step.id, "label": _("before this step, on all incoming paths except loops")}]


def move_destinations(row: StepRow, rows: Sequence[StepRow]) -> list[PickerOption]:
    """Return where a step can be moved: onto a path between two other steps, or onto a new path."""
    places: list[PickerOption] = []
    for other in rows:
        if other is row or other.step.scope != row.step.scope or other.step.attached_to == row.step.id:
            continue
        name = f"{other.number}. {other.name}"
        for path in other.outgoing_paths:
            if path.path.target != row.step.id and row.step.kind is not ElementKind.END_EVENT:
                label = _("between “%(before)s” and “%(after)s”", before=name, after=path.target)
                places.append({"value": path.path.id, "label": label})
        if accepts_new_path(other.step):
            places.append({"value": other.step.id, "label": _("after “%(step)s”, on a new path", step=name)})
    return places


def accepts_new_path(step: Step) -> bool:
    """Return whether a new path may start at a step, which must have none yet or be a gateway."""
    return step.kind is not ElementKind.END_EVENT and (not step.ways or step.kind in _BRANCHING)


def _describe_setting(name: str, value: str, choices: Choices, known_values: KnownValues) -> str:
    if name == "form" and (field_labels := known_values.field_labels(value)):
        remaining = len(field_labels) - _MAX_FIELDS_NAMED
        suffix = ngettext("and %(num)d more field", "and %(num)d more fields", remaining) if remaining > 0 else ""
        return f"{', '.join(field_labels[:_MAX_FIELDS_NAMED])} {suffix}".strip()
    if name == "role" and (assignment := read_by_result(value)) is not None:
        return describe_assignment_by_result(assignment, known_values.of_all_steps())
    pickers: Mapping[str, str] = {"process": "processes", "decision": "decisions", "message": "messages", "law": "laws"}
    labels = {choice["value"]: choice["label"] for choice in choices.get(pickers.get(name, ""), ())}
    return labels.get(value) or describe_setting_value(value)


def _describe_path_condition(path: Way, step: Step, known_values: KnownValues) -> str:
    if path.otherwise:
        return str(_("When no other condition is met"))
    if step.id.startswith(RETURN_GATEWAY_PREFIX) and NOTED_RETURN.fullmatch(path.condition):
        return ""  # The names of the gateway and the path say it.
    return describe_condition(path.condition, known_values.at(step.id)) if path.condition else ""
