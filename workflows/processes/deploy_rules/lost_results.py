"""Warns when a new version removes the source of a value that a step, flow or decision table still reads.

An answer is the value of a form field. A step exports all its answers and results as variables if it has no output
mappings or sets `brings_all`, and otherwise only the targets of its mappings. `in_force` is the currently deployed
version.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from saanphaen.engine import (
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
    from saanphaen.engine import Element, Process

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
CONTEXT_ENTRY: Final = re.compile(r"[{,]\s*([^\s:,{}]+)\s*:([^,{}]+)")
_DOTTED_PATH: Final = re.compile(rf"{ONE_WORD}\.{ONE_WORD}")


def lost_results(file: str, new: Version, in_force: Version) -> list[Problem]:
    """Report expressions that read a value which only the current version supplies (engine.VersionRule)."""
    old_results = StepResults(*in_force)
    new_results = StepResults(*new)
    removed_names = old_results.supplier_by_variable.keys() - new_results.supplier_by_variable.keys()
    removed_answers = {
        step: old_names - new_results.supplier_by_variable.keys() - new_results.local_variables.get(step, set())
        for step, old_names in old_results.local_variables.items()
    }
    supplier_ids = {name: old_results.supplier_by_variable[name] for name in removed_names} | dict(
        _find_emptied_variables(new[0], old_results, new_results)
    )
    if not supplier_ids and not any(removed_answers.values()):
        return []
    problems: dict[tuple[str, str], Problem] = {}
    for element_id, line, setting_name, text in expressions_read(*new):
        local_names = new_results.local_variables.get(element_id, set())
        names = names_read(text) if supplier_ids or removed_answers.get(element_id) else set()
        is_output_mapping = setting_name.startswith("output mapping")
        lost = {name: (RESULT_GONE, supplier_ids[name]) for name in names & supplier_ids.keys() - local_names}
        # The step's own answers get a separate warning. Later readers are reported at their steps.
        if is_output_mapping:
            lost = {
                name: finding
                for name, finding in lost.items()
                if name not in old_results.local_variables.get(element_id, ())
            }
            lost |= dict.fromkeys(names & removed_answers.get(element_id, set()), (ANSWER_GONE, element_id))
        for name, (rule, step) in sorted(lost.items()):
            supplier = in_force[0].elements[step]
            facts = {"value": name, "name": " ".join((supplier.name or supplier.id).split()), "place": setting_name}
            problems.setdefault((element_id, name), rule.problem(element_id=element_id, file=file, line=line, **facts))
    return list(problems.values())


def _find_emptied_variables(
    process: Process, old_results: StepResults, new_results: StepResults
) -> Iterator[tuple[str, str]]:
    """Yield each variable or dotted path that only copies a removed answer, together with its step."""
    # For each name, the steps that write it and whether they still have a value for it.
    writers: dict[str, list[tuple[str, bool]]] = {}
    for step in process.elements.values():
        local_names = new_results.local_variables[step.id]
        removed_answers = old_results.local_variables.get(step.id, set()) - local_names
        for name in local_names if step.brings_all or not step.outputs else ():
            writers.setdefault(name, []).append((step.id, True))
        for mapping in step.outputs:
            source = mapping.source.text.strip()
            parts = [(f"{mapping.target}.{part}", inner.strip()) for part, inner in CONTEXT_ENTRY.findall(source)]
            for name, expression in (*parts, (mapping.target, source)):
                writers.setdefault(name, []).append((step.id, expression not in removed_answers))
    yield from (
        (name, steps[0][0]) for name, steps in writers.items() if not any(has_value for _step, has_value in steps)
    )


class StepResults:
    """The variables that the steps of a version supply to other steps and to their own output mappings."""

    def __init__(self, process: Process, files: Mapping[str, bytes]) -> None:
        forms = {form: files[name] for form, name in form_ids(files).items()}
        self.supplier_by_variable: dict[
            str, str
        ] = {}  # Maps each exported variable to the first step that supplies it.
        # Each step's form answers and result variables.
        self.local_variables: dict[str, set[str]] = {}
        self.exported_variables: dict[str, set[str]] = {}  # The variables that each step exports to other steps.
        for step in process.elements.values():
            form = forms.get(step.user_task.form_id or "") if step.user_task is not None else None
            results = [settings.result_variable for settings in (step.decision, step.script) if settings is not None]
            self.local_variables[step.id] = local_names = {*_answers(form), *filter(None, results)}
            exported = list(_output_targets(step))
            if step.brings_all or not step.outputs:
                exported.extend(local_names)
            self.exported_variables[step.id] = {name.partition(".")[0] for name in exported}
            for name in self.exported_variables[step.id]:
                self.supplier_by_variable.setdefault(name, step.id)


def _output_targets(step: Element) -> Iterator[str]:
    yield from (mapping.target for mapping in (*step.outputs, *step.keeps))
    for settings in (step.multi_instance, step.ad_hoc):
        if settings is not None and settings.output_collection:
            yield settings.output_collection


def _answers(form: bytes | None) -> Iterator[str]:
    with suppress(ValueError, RecursionError):  # Validation reports an unreadable form.
        yield from answers_in(json.loads(form or b"{}"))


def answers_in(form: object) -> Iterator[str]:
    """Yield the names under which a form keeps its answers."""
    pending = [form]
    while pending:
        component = pending.pop()
        if not isinstance(component, dict):
            continue
        if name := component.get("path" if component.get("type") == "dynamiclist" else "key"):
            yield str(name)
        elif isinstance(children := component.get("components"), list):
            pending += children


def expressions_read(process: Process, files: Mapping[str, bytes]) -> Iterator[tuple[str, int | None, str, str]]:
    """Yield the element ID, line, setting name and text of every expression in a process.

    The input expressions of a decision table are attributed to the steps that call it.
    """
    yield from (
        (element.id, element.line, setting_name, text) for element, setting_name, text in expressions_in(process)
    )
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
    """Return the variables that an expression reads, including dotted paths such as `committee.outcome`."""
    try:
        compiled = compile_expression(text)
    except FeelError:  # Validation reports an invalid expression.
        return set()
    names = {name.partition(".")[0] for name in compiled.names | compiled.like_functions}
    return names | {path for path in _DOTTED_PATH.findall(text) if path.partition(".")[0] in names}
