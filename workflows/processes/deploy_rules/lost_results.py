"""What a step, a way or a table reads is still given: a new version that takes its source out is told so."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from engine import (
    ONE_WORD,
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
    "The expression in `{place}` reads `{value}`, the result of `{name}`, but no step supplies that value any more.",
    "Remove `{value}` from the expression or choose another setting there, or undo your change.",
    Severity.WARNING,
)
ANSWER_GONE: Final = Rule(
    "answer_gone",
    "This step passes `{value}` on, but no longer asks for it: it is always empty.",
    "If later steps or papers need it, put the question back into the form.",
    Severity.WARNING,
)
_PARTS: Final = re.compile(r"[{,]\s*([^\s:,{}]+)\s*:([^,{}]+)")
_PATH: Final = re.compile(rf"{ONE_WORD}\.{ONE_WORD}")


def lost_results(file: str, new: Version, in_force: Version) -> list[Problem]:
    """Return where a version reads what only the one in force gives (engine.VersionRule)."""
    before, now = Given(*in_force), Given(*new)
    gone = before.everywhere.keys() - now.everywhere.keys()
    unasked = {step: was - now.everywhere.keys() - now.own.get(step, set()) for step, was in before.own.items()}
    givers = {name: before.everywhere[name] for name in gone} | dict(_left_empty(new[0], before, now))
    if not givers and not any(unasked.values()):
        return []
    found: dict[tuple[str, str], Problem] = {}
    for element_id, line, place, text in expressions_read(*new):
        own, names = now.own.get(element_id, set()), names_read(text) if givers or unasked.get(element_id) else set()
        passes_on = place.startswith("output mapping")
        lost = {name: (RESULT_GONE, givers[name]) for name in names & givers.keys() - own}
        if passes_on:  # its own answers; who reads them later is told there
            lost = {name: said for name, said in lost.items() if name not in before.own.get(element_id, ())}
            lost |= dict.fromkeys(names & unasked.get(element_id, set()), (ANSWER_GONE, element_id))
        for name, (rule, step) in sorted(lost.items()):
            giver = in_force[0].elements[step]
            facts = {"value": name, "name": " ".join((giver.name or giver.id).split()), "place": place}
            found.setdefault((element_id, name), rule.problem(element_id=element_id, file=file, line=line, **facts))
    return list(found.values())


def _left_empty(process: Process, before: Given, now: Given) -> Iterator[tuple[str, str]]:
    """Yield the names, and parts of them, that only pass on answers which are no longer asked; each with its step."""
    filled: dict[str, list[tuple[str, bool]]] = {}
    for step in process.elements.values():
        own = now.own[step.id]
        unasked = before.own.get(step.id, set()) - own
        for name in own if step.brings_all or not step.outputs else ():
            filled.setdefault(name, []).append((step.id, True))
        for mapping in step.outputs:
            source = mapping.source.text.strip()
            parts = [(f"{mapping.target}.{part}", inner.strip()) for part, inner in _PARTS.findall(source)]
            for name, said in (*parts, (mapping.target, source)):
                filled.setdefault(name, []).append((step.id, said not in unasked))
    yield from ((name, steps[0][0]) for name, steps in filled.items() if not any(holds for _step, holds in steps))


class Given:
    """The names that the steps of a version give: to all others, and to their own output mappings."""

    def __init__(self, process: Process, files: Mapping[str, bytes]) -> None:
        forms = {form: files[name] for form, name in form_ids(files).items()}
        self.everywhere: dict[str, str] = {}  # by which step
        self.own: dict[str, set[str]] = {}
        self.outwards: dict[str, set[str]] = {}  # what each step gives to all others
        for step in process.elements.values():
            form = forms.get(step.user_task.form_id or "") if step.user_task is not None else None
            results = [one.result_variable for one in (step.decision, step.script) if one is not None]
            self.own[step.id] = own = {*_answers(form), *filter(None, results)}
            given = (*_passed_on(step), *(own if step.brings_all or not step.outputs else ()))
            self.outwards[step.id] = {name.partition(".")[0] for name in given}
            for name in self.outwards[step.id]:
                self.everywhere.setdefault(name, step.id)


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


def expressions_read(process: Process, files: Mapping[str, bytes]) -> Iterator[tuple[str, int | None, str, str]]:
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


def names_read(text: str) -> set[str]:
    """Return the names that an expression reads, and the parts of them."""
    try:
        compiled = compile_expression(text)
    except FeelError:  # the gate says so
        return set()
    names = {name.partition(".")[0] for name in compiled.names | compiled.like_functions}
    return names | {path for path in _PATH.findall(text) if path.partition(".")[0] in names}
