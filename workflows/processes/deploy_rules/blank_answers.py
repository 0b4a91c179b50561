"""Finds optional form fields whose blank value would stop a case with an incident, or skip a step.

A blank value may be compared for equality. A calculation or a comparison of size needs a test for null first.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from saanphaen.engine import (
    DecisionGrids,
    DeploymentRejected,
    FeelError,
    Rule,
    Severity,
    compile_expression,
    compile_unary_tests,
    expressions_in,
)
from saanphaen.workflows.organization.form_fields import fields_of
from saanphaen.workflows.processes.conditional_steps import guards_of
from saanphaen.workflows.processes.step_conditions import read_clauses

if TYPE_CHECKING:
    from saanphaen.engine import Element, Grid, Process

ANSWER_MAY_BE_BLANK: Final = Rule(
    "answer_may_be_blank",
    "“{name}” may be left blank here, but `{other}` compares it: a blank value could block the case or send it down "
    "the wrong path.",
    "Open the form of this step, and make this question required.",
    Severity.WARNING,
)
_SETTINGS_THAT_STEER: Final = frozenset(
    {"assignee", "candidate groups", "candidate users", "due date", "follow-up date", "input collection"}
    | {"cardinality", "timer", "end of the timer"}
)
_CHECKED_FIELD_TYPES: Final = frozenset({"number", "datetime", "textfield", "textarea", "radio", "select"})
_CELL_INPUT: Final = "?"

Field = Mapping[str, object]


def blank_answers(
    process: Process, forms: Mapping[str, Field], files: Mapping[str, bytes]
) -> Iterator[tuple[Element, str, str]]:
    """Yield each step that lets a compared answer be blank, with the question's label and the step that compares it."""
    optional: dict[str, list[tuple[Element, Field]]] = {}
    for step in process.elements.values():
        for name, field in _optional_answers_of(step, forms):
            optional.setdefault(name, []).append((step, field))
    if not optional:
        return
    for guarded_step, name in _answers_that_skip_a_step(process):
        yield from ((step, _label_of(field), guarded_step) for step, field in optional.pop(name, ()))
    for reader, names in (*_needed_by_settings(process), *_needed_by_tables(process, files)):
        for name in sorted(names):
            # Each answer is reported only once.
            yield from ((step, _label_of(field), reader) for step, field in optional.pop(name, ()))


def _needed_by_settings(process: Process) -> Iterator[tuple[str, frozenset[str]]]:
    """Yield the step of each condition, assignment or date, with the values that must not be null for it."""
    for owner, setting_name, text in expressions_in(process):
        is_condition = "condition" in setting_name and "mapping" not in setting_name
        if is_condition or setting_name in _SETTINGS_THAT_STEER:
            with suppress(FeelError):  # Validation reports an invalid expression.
                needed = compile_expression(text).needing_value
                # A blank assignee or due date means none, but the other settings need a value themselves.
                if is_condition or setting_name in ("timer", "input collection", "cardinality"):
                    needed |= {text.strip()}
                yield process.flows[owner.id].source if owner.id in process.flows else owner.id, needed


def _needed_by_tables(process: Process, files: Mapping[str, bytes]) -> Iterator[tuple[str, frozenset[str]]]:
    """Yield each step that calls a decision table, with the values that must not be null for one of its columns."""
    grids: dict[str, Grid] = {}
    for name, content in files.items():
        if name.lower().endswith(".dmn"):
            with suppress(DeploymentRejected):
                grids |= {grid.id: grid for grid in DecisionGrids(content, name).grids()}
    for step in process.elements.values():
        if step.decision is not None and (grid := grids.get(step.decision.decision_id.text)):
            mapped = {mapping.target for mapping in step.inputs}
            for index, column in enumerate(grid.inputs):
                with suppress(FeelError):
                    cells = [cell for rule in grid.rules for cell in rule.inputs[index : index + 1] if cell.strip()]
                    yield step.id, _needed_by_column(column.text, cells) - mapped


def _needed_by_column(text: str, cells: Sequence[str]) -> frozenset[str]:
    tests = [compile_unary_tests(cell) for cell in cells]
    if any(_CELL_INPUT in test.tested_for_null for test in tests):
        return frozenset()
    compares_size = any(_CELL_INPUT in test.needing_value for test in tests)
    return compile_expression(text).needing_value | ({text.strip()} if compares_size else set())


def _answers_that_skip_a_step(process: Process) -> Iterator[tuple[str, str]]:
    """Yield each conditional step of the step dialog with the variables whose blank value would skip it."""
    for step_id, guard in guards_of(process).items():
        clauses = read_clauses(guard.applying_flow.condition.text) if guard.applying_flow.condition else []
        yield from ((step_id, clause.condition.subject) for clause in clauses if not clause.is_met_by_missing_value)


def _label_of(field: Field) -> str:
    return str(field.get("label") or field["key"])


def _optional_answers_of(step: Element, forms: Mapping[str, Field]) -> Iterator[tuple[str, Field]]:
    """Yield the optional questions of a step, by the names under which later steps read their answers."""
    if step.user_task is None or step.multi_instance is not None:
        return
    fields = {str(field["key"]): field for field in _optional_fields(forms.get(step.user_task.form_id or "", {}))}
    # All answers become variables, unless output mappings select some of them.
    if step.brings_all or not step.outputs:
        yield from fields.items()
    for mapping in step.outputs:
        if (source := mapping.source.text.strip()) in fields:
            yield mapping.target, fields[source]


def _optional_fields(form: Field) -> Iterator[Field]:
    for field in fields_of(form):
        if (
            field["key"]
            and str(field.get("type")) in _CHECKED_FIELD_TYPES
            and not (field.get("readonly") or field.get("disabled"))
        ):
            validation = field.get("validate")
            if not (isinstance(validation, dict) and validation.get("required") is True):
                yield field
