"""Finds optional form fields that a condition or decision table compares.

Such fields should be required, because a blank value is neither greater nor less than any other value.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Final

from saanphaen.engine import FeelError, Rule, Severity, compile_expression
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.processes.conditional_steps import guards_of
from saanphaen.workflows.processes.deploy_rules.lost_results import expressions_read, names_read
from saanphaen.workflows.processes.deploy_rules.outcomes import fields_of
from saanphaen.workflows.processes.step_conditions import read_clauses

if TYPE_CHECKING:
    from saanphaen.engine import Element, Process

ANSWER_MAY_BE_BLANK: Final = Rule(
    "answer_may_be_blank",
    "“{name}” may be left blank here, but `{other}` compares it: a blank value could block the case or send it down "
    "the wrong path.",
    "Open the form of this step, and make this question required.",
    Severity.WARNING,
)
_DECISION_SETTING: Final = "called decision"
_ORDERED_FIELD_TYPES: Final = frozenset({"number", "datetime"})
_CHECKED_FIELD_TYPES: Final = _ORDERED_FIELD_TYPES | {"textfield", "textarea", "radio", "select"}
_HANDLES_BLANKS: Final = re.compile(r"\bnull\b|is defined|get or else|instance of")
# Matches a cell of a DMN table that tests for null.
_CELL_FOR_BLANKS: Final = re.compile(rb"text>\s*(?:not\(\s*)?null\b")
_ANY_MOMENT: Final = dt.datetime(2000, 1, 1, tzinfo=dt.UTC)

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
    tables_handle_blanks = any(
        _CELL_FOR_BLANKS.search(content) for name, content in files.items() if name.endswith(".dmn")
    )
    for element_id, _line, setting_name, text in expressions_read(process, files):
        is_table = setting_name == _DECISION_SETTING
        if not (
            setting_name.endswith("condition") or (is_table and not tables_handle_blanks)
        ) or _HANDLES_BLANKS.search(text):
            continue
        names = names_read(text)
        for name in sorted(names & optional.keys()):
            reads_single_name = not is_table and len(names) == 1
            risky_fields = [
                (step, field)
                for step, field in optional.get(name, ())
                if (_is_undefined_for_blanks(text) if reads_single_name else field["type"] in _ORDERED_FIELD_TYPES)
            ]
            reader = process.flows[element_id].source if element_id in process.flows else element_id
            yield from ((step, _label_of(field), reader) for step, field in risky_fields)
            if risky_fields:
                del optional[name]  # Report each answer only once.


def _answers_that_skip_a_step(process: Process) -> Iterator[tuple[str, str]]:
    """Yield each conditional step of the step dialog with the variables whose blank value would skip it."""
    for step_id, guard in guards_of(process).items():
        clauses = read_clauses(guard.applying_flow.condition.text) if guard.applying_flow.condition else []
        yield from ((step_id, clause.condition.subject) for clause in clauses if not clause.is_met_by_missing_value)


def _label_of(field: Field) -> str:
    return str(field.get("label") or field["key"])


def _is_undefined_for_blanks(condition: str) -> bool:
    """Return whether a condition is neither true nor false when its variables are blank."""
    try:
        return not isinstance(compile_expression(condition).evaluate({}, now=_ANY_MOMENT, zone=BANGKOK), bool)
    except FeelError:
        return True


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
