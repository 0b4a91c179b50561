"""Describes a draft's steps for the list editor: their settings, outgoing paths and findings."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext

from engine import ElementKind, Step, Way
from web.processes.text.choices import Choice, Choices
from web.processes.text.expressions.condition_form import condition_words
from web.processes.text.expressions.known_values import KnownValues
from web.processes.text.expressions.result_roles import read_by_result
from web.processes.text.findings import ToldProblem
from web.processes.text.step_names import KINDS, kind_of, name_of
from web.processes.text.versions import by_result_words, value_words

_FACTS: Final = {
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
_MOST_FIELDS: Final = 3
WAITING: Final = {"condition": "Continue when", "until": "Complete when", "again": "Repeat while"}
"""The labels of the conditions that a step itself can have, by setting name."""
CHOOSING: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})
"""The kinds of step whose outgoing paths have conditions."""
TAKES_TIME: Final = frozenset(KINDS) - {
    ElementKind.EXCLUSIVE_GATEWAY,
    ElementKind.PARALLEL_GATEWAY,
    ElementKind.INCLUSIVE_GATEWAY,
    ElementKind.COMPLEX_GATEWAY,
    ElementKind.EVENT_BASED_GATEWAY,
}
"""The kinds of step during which an event can occur."""
BEFORE: Final = "before:"
"""The prefix of a step's ID that means "insert before this step"."""
_JOINING: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY, ElementKind.COMPLEX_GATEWAY})
_BRANCHING: Final = CHOOSING | {
    ElementKind.PARALLEL_GATEWAY,
    ElementKind.EVENT_BASED_GATEWAY,
    ElementKind.COMPLEX_GATEWAY,
}


@dataclass(frozen=True, slots=True)
class WayLine:
    """An outgoing path with the name of its target and a description of its condition."""

    way: Way
    target: str
    when: str


@dataclass(frozen=True, slots=True)
class StepLine:
    """One step as the list shows it."""

    number: int
    step: Step
    name: str
    kind: str
    inside: str  # the sub-process that it is in
    # The step to which a boundary event is attached.
    hangs_at: str
    facts: Sequence[tuple[str, str]]
    ways: Sequence[WayLine]
    problems: Sequence[ToldProblem]


def step_lines(
    steps: Sequence[Step], problems: Sequence[ToldProblem], choices: Choices, known: KnownValues
) -> list[StepLine]:
    """Return a numbered row for each step. A finding about a path is listed at the path's source."""
    names = {step.id: f"{number}. {name_of(step)}" for number, step in enumerate(steps, start=1)}
    owners = {path.id: step.id for step in steps for path in step.ways}
    problems_by_step: dict[str, list[ToldProblem]] = {}
    for problem in problems:
        problems_by_step.setdefault(owners.get(problem.element_id, problem.element_id), []).append(problem)
    return [
        StepLine(
            number=number,
            step=step,
            name=name_of(step),
            kind=kind_of(step),
            inside=names.get(step.scope, ""),
            hangs_at=names.get(step.attached_to, ""),
            facts=[
                (_(_FACTS[name]), _fact(name, value, choices, known))
                for name, value in step.settings.items()
                if name in _FACTS
            ]
            + [
                (_(label), condition_words(step.settings[name], known.at(step.id)))
                for name, label in WAITING.items()
                if step.settings.get(name)
            ],
            ways=[WayLine(path, names.get(path.target, path.target), _when(path, step, known)) for path in step.ways],
            problems=problems_by_step.get(step.id, ()),
        )
        for number, step in enumerate(steps, start=1)
    ]


def places_after(line: StepLine) -> list[Choice]:
    """Return where a step can be inserted after this one: on each outgoing path, or on a new path."""
    places: list[Choice] = [
        {"value": path.way.id, "label": _("before “%(step)s”", step=path.target)} for path in line.ways
    ]
    if is_open(line.step):
        places.append({"value": line.step.id, "label": _("on a new path")})
    return places


def places_before(line: StepLine, lines: Sequence[StepLine]) -> list[Choice]:
    """Return the insertion point before a step. It has none if no path leads to it or it joins several."""
    incoming_count = sum(path.target == line.step.id for other in lines for path in other.step.ways)
    if not incoming_count or (incoming_count > 1 and line.step.kind in _JOINING):
        return []
    return [{"value": BEFORE + line.step.id, "label": _("before this step, on all incoming paths except loops")}]


def places_for(line: StepLine, lines: Sequence[StepLine]) -> list[Choice]:
    """Return where a step can be moved: onto a path between two other steps, or onto a new path."""
    places: list[Choice] = []
    for other in lines:
        if other is line or other.step.scope != line.step.scope or other.step.attached_to == line.step.id:
            continue
        name = f"{other.number}. {other.name}"
        for path in other.ways:
            if path.way.target != line.step.id and line.step.kind is not ElementKind.END_EVENT:
                label = _("between “%(before)s” and “%(after)s”", before=name, after=path.target)
                places.append({"value": path.way.id, "label": label})
        if is_open(other.step):
            places.append({"value": other.step.id, "label": _("after “%(step)s”, on a new path", step=name)})
    return places


def is_open(step: Step) -> bool:
    """Return whether a new path may start at a step, which must have none yet or be a gateway."""
    return step.kind is not ElementKind.END_EVENT and (not step.ways or step.kind in _BRANCHING)


def _fact(name: str, value: str, choices: Choices, known_values: KnownValues) -> str:
    if name == "form" and (field_labels := known_values.filled_in(value)):
        remaining = len(field_labels) - _MOST_FIELDS
        suffix = ngettext("and %(num)d more field", "and %(num)d more fields", remaining) if remaining > 0 else ""
        return f"{', '.join(field_labels[:_MOST_FIELDS])} {suffix}".strip()
    if name == "role" and (assignment := read_by_result(value)) is not None:
        return by_result_words(assignment, known_values.everywhere())
    pickers: Mapping[str, str] = {"process": "processes", "decision": "decisions", "message": "messages", "law": "laws"}
    labels = {choice["value"]: choice["label"] for choice in choices.get(pickers.get(name, ""), ())}
    return labels.get(value) or value_words(value)


def _when(path: Way, step: Step, known_values: KnownValues) -> str:
    if path.otherwise:
        return str(_("When no other condition is met"))
    return condition_words(path.condition, known_values.at(step.id)) if path.condition else ""
