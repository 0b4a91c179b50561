"""Describes the path on which a plan gets stuck: a short list of steps, and the elements to highlight."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from engine import ElementKind, PathAnswer, PathStep, Problem, StuckProblem
from web.text.names import translated

_EVENTS: Final = frozenset({ElementKind.BOUNDARY_EVENT, ElementKind.INTERMEDIATE_CATCH_EVENT})
_WORK: Final = frozenset({ElementKind.USER_TASK, ElementKind.RECEIVE_TASK, ElementKind.CALL_ACTIVITY})
_SHOWN: Final = 6


@dataclass(frozen=True, slots=True)
class StuckPath:
    """A stuck path as pages show it. The `earlier` lines are collapsed."""

    earlier: Sequence[str]
    lines: Sequence[str]
    highlight: Mapping[str, object]


def stuck_path(problem: Problem, names: Mapping[str, str]) -> StuckPath | None:
    """Return a problem's path in the reader's language, or None if it has none."""
    if not isinstance(problem, StuckProblem):
        return None
    path, last = problem.path, problem.path[-1]
    drawn = next(step.process_id for step in reversed(path) if step.element_id == problem.element_id)
    ids = [one for step in path if step.process_id == drawn for one in (step.element_id, *step.flows)]
    lines = [*_lines(path[:-1], names), _("The plan gets stuck at “%(step)s”.", step=_line(last, names))]
    cut = len(lines) - _SHOWN if len(lines) > _SHOWN + 1 else 0
    return StuckPath(lines[:cut], lines[cut:], {"kind": "stuck", "path": ids, "focus": problem.element_id})


def _lines(path: Sequence[PathStep], names: Mapping[str, str]) -> Iterator[str]:
    """Yield people's tasks, events and choices. A gateway that only follows the answer before it is left out."""
    answered = False
    for step in path:
        is_work = step.kind in _WORK and bool(step.flows)
        if step.answers or is_work or step.kind in _EVENTS or (step.choices and not answered):
            yield _line(step, names)
        if is_work or step.choices:
            answered = bool(step.answers)


def _line(step: PathStep, names: Mapping[str, str]) -> str:
    name = translated(step.name) or names.get(step.element_id) or step.element_id
    choices = [*map(_answer, step.answers)] or [*map(translated, step.choices)]
    return f"{name} → {', '.join(choices)}" if choices else name


def _answer(answer: PathAnswer) -> str:
    if answer.value is None:
        value = _("left blank")
    elif isinstance(answer.value, bool):
        value = _("yes") if answer.value else _("no")
    else:
        value = translated(answer.label) or str(answer.value)
    return f"{translated(answer.question)}: {value}" if answer.question else str(value)
