"""What a step, a way or a table reads is still given: a new version that takes its source out is told so."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from engine import (
    DecisionGrids,
    DeploymentRejected,
    FeelError,
    Problem,
    Rule,
    Severity,
    compile_expression,
    expressions_in,
    form_ids,
)

if TYPE_CHECKING:
    from engine import Element, Process

    Version = tuple[Process, Mapping[str, bytes]]

RESULT_GONE: Final = Rule(
    "result_gone",
    "This reads `{value}`, the result of `{name}`, but in this version no step gives it any more: it is always empty.",
    "Undo that, or change this so that it reads something else, or take it out as well.",
    Severity.WARNING,
)


def lost_results(file: str, new: Version, in_force: Version) -> list[Problem]:
    """Return where a version reads what only the one in force gives (engine.VersionRule)."""
    before, now = _Given(*in_force), _Given(*new)
    gone = before.everywhere.keys() - now.everywhere.keys()
    found: dict[tuple[str, str], Problem] = {}
    for element_id, line, place, text in _read(*new):
        own, was = now.own.get(element_id, set()), before.own.get(element_id, set())
        if lost := (gone | (was - now.everywhere.keys())) - own:
            for name in sorted(_names(text) & lost):
                giver = in_force[0].elements[before.everywhere.get(name, element_id)]
                facts = {"value": name, "name": " ".join((giver.name or giver.id).split()), "place": place}
                problem = RESULT_GONE.problem(element_id=element_id, file=file, line=line, **facts)
                found.setdefault((element_id, name), problem)
    return list(found.values())


class _Given:
    """The names that the steps of a version give: to all others, and to their own output mappings."""

    def __init__(self, process: Process, files: Mapping[str, bytes]) -> None:
        forms = {form: files[name] for form, name in form_ids(files).items()}
        self.everywhere: dict[str, str] = {}  # by which step
        self.own: dict[str, set[str]] = {}
        for step in process.elements.values():
            form = forms.get(step.user_task.form_id or "") if step.user_task is not None else None
            results = [one.result_variable for one in (step.decision, step.script) if one is not None]
            self.own[step.id] = own = {*_answers(form), *filter(None, results)}
            for name in (*_passed_on(step), *(own if step.brings_all or not step.outputs else ())):
                self.everywhere.setdefault(name.partition(".")[0], step.id)


def _passed_on(step: Element) -> Iterator[str]:
    yield from (mapping.target for mapping in (*step.outputs, *step.keeps))
    for many in (step.multi_instance, step.ad_hoc):
        if many is not None and many.output_collection:
            yield many.output_collection


def _answers(form: bytes | None) -> Iterator[str]:
    with suppress(ValueError, RecursionError):  # the gate says that it cannot be read
        yield from answers_in(json.loads(form or b"{}"))


def answers_in(form: object) -> Iterator[str]:
    """Yield the names under which a form keeps its answers."""
    waiting = [form]
    while waiting:
        part = waiting.pop()
        if not isinstance(part, dict):
            continue
        if name := part.get("path" if part.get("type") == "dynamiclist" else "key"):
            yield str(name)
        elif isinstance(inner := part.get("components"), list):
            waiting += inner


def _read(process: Process, files: Mapping[str, bytes]) -> Iterator[tuple[str, int | None, str, str]]:
    """Yield every expression with its step or way, line and place; what a table looks at stands at its steps."""
    yield from ((at.id, at.line, place, text) for at, place, text in expressions_in(process))
    columns: dict[str, list[str]] = {}
    for name, content in files.items():
        if name.lower().endswith(".dmn"):
            with suppress(DeploymentRejected):
                grids = DecisionGrids(content, name).grids()
                columns |= {grid.id: [column.text for column in grid.inputs] for grid in grids}
    for step in process.elements.values():
        if step.decision is not None:
            mapped = {mapping.target for mapping in step.inputs}
            texts = (text for text in columns.get(step.decision.decision_id.text, ()) if text not in mapped)
            yield from ((step.id, step.line, "called decision", text) for text in texts)


def _names(text: str) -> frozenset[str]:
    try:
        compiled = compile_expression(text)
    except FeelError:  # the gate says so
        return frozenset()
    return frozenset(name.partition(".")[0] for name in compiled.names | compiled.like_functions)
