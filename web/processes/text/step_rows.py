"""The steps of a draft in words: what each is, where it leads, and what the check says of it."""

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
"""Conditions that a step itself has, by the name of the setting."""
CHOOSING: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})
"""Kinds of steps whose ways are taken on conditions."""
TAKES_TIME: Final = frozenset(KINDS) - {
    ElementKind.EXCLUSIVE_GATEWAY, ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY,
    ElementKind.COMPLEX_GATEWAY, ElementKind.EVENT_BASED_GATEWAY,
}  # fmt: skip
"""Kinds of steps during which something else can happen."""
BEFORE: Final = "before:"
"""What stands before the id of a step where something is put before it."""
_JOINING: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY, ElementKind.COMPLEX_GATEWAY})
_BRANCHING: Final = CHOOSING | {
    ElementKind.PARALLEL_GATEWAY,
    ElementKind.EVENT_BASED_GATEWAY,
    ElementKind.COMPLEX_GATEWAY,
}


@dataclass(frozen=True, slots=True)
class WayLine:
    """A way on from a step, in words."""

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
    hangs_at: str
    facts: Sequence[tuple[str, str]]
    ways: Sequence[WayLine]
    problems: Sequence[ToldProblem]


def step_lines(
    steps: Sequence[Step], problems: Sequence[ToldProblem], choices: Choices, known: KnownValues
) -> list[StepLine]:
    """Return every step with its number; a finding at a way stands at the step from which it leads."""
    names = {step.id: f"{number}. {name_of(step)}" for number, step in enumerate(steps, start=1)}
    owners = {way.id: step.id for step in steps for way in step.ways}
    found: dict[str, list[ToldProblem]] = {}
    for problem in problems:
        found.setdefault(owners.get(problem.element_id, problem.element_id), []).append(problem)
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
                (_(words), condition_words(step.settings[name], known.at(step.id)))
                for name, words in WAITING.items()
                if step.settings.get(name)
            ],
            ways=[WayLine(way, names.get(way.target, way.target), _when(way, step, known)) for way in step.ways],
            problems=found.get(step.id, ()),
        )
        for number, step in enumerate(steps, start=1)
    ]


def places_after(line: StepLine) -> list[Choice]:
    """Return where something new can be put behind a step: on each of its ways, or on one of its own."""
    found: list[Choice] = [{"value": way.way.id, "label": _("before “%(step)s”", step=way.target)} for way in line.ways]
    if is_open(line.step):
        found.append({"value": line.step.id, "label": _("on a new path")})
    return found


def places_before(line: StepLine, lines: Sequence[StepLine]) -> list[Choice]:
    """Return the place before a step; there is none where no way leads to it, or where it waits for several."""
    coming = sum(way.target == line.step.id for one in lines for way in one.step.ways)
    if not coming or (coming > 1 and line.step.kind in _JOINING):
        return []
    return [{"value": BEFORE + line.step.id, "label": _("before this step, on all incoming paths except loops")}]


def places_for(line: StepLine, lines: Sequence[StepLine]) -> list[Choice]:
    """Return where a step can be moved: on the ways between two others, or behind one from which a way may begin."""
    found: list[Choice] = []
    for one in lines:
        if one is line or one.step.scope != line.step.scope or one.step.attached_to == line.step.id:
            continue
        name = f"{one.number}. {one.name}"
        for way in one.ways:
            if way.way.target != line.step.id and line.step.kind is not ElementKind.END_EVENT:
                label = _("between “%(before)s” and “%(after)s”", before=name, after=way.target)
                found.append({"value": way.way.id, "label": label})
        if is_open(one.step):
            found.append({"value": one.step.id, "label": _("after “%(step)s”, on a new path", step=name)})
    return found


def is_open(step: Step) -> bool:
    """Tell whether a new way may begin at a step: where there is none yet, or where ways part."""
    return step.kind is not ElementKind.END_EVENT and (not step.ways or step.kind in _BRANCHING)


def _fact(name: str, value: str, choices: Choices, known: KnownValues) -> str:
    if name == "form" and (asked := known.filled_in(value)):
        more = len(asked) - _MOST_FIELDS
        rest = ngettext("and %(num)d more field", "and %(num)d more fields", more) if more > 0 else ""
        return f"{', '.join(asked[:_MOST_FIELDS])} {rest}".strip()
    if name == "role" and (chosen := read_by_result(value)) is not None:
        return by_result_words(chosen, known.everywhere())
    lists: Mapping[str, str] = {"process": "processes", "decision": "decisions", "message": "messages", "law": "laws"}
    labels = {choice["value"]: choice["label"] for choice in choices.get(lists.get(name, ""), ())}
    return labels.get(value) or value_words(value)


def _when(way: Way, step: Step, known: KnownValues) -> str:
    if way.otherwise:
        return str(_("When no other condition is met"))
    return condition_words(way.condition, known.at(step.id)) if way.condition else ""
