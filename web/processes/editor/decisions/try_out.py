"""Runs a decision table with values that the user enters, and determines which values it needs."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.engine import ONE_WORD, ExpressionError, FeelError, Grid, GridColumn, compile_expression
from saanphaen.web.core.composition import Reading, evaluate
from saanphaen.web.processes.editor.decisions.submitted_grid import SubmittedForm, column_for
from saanphaen.web.processes.text.expressions.known_values import KnownValue, KnownValuesByName
from saanphaen.web.processes.text.tables.cells import (
    YES_NO,
    column_choice_labels,
    column_type,
    column_unit,
    format_result,
    parse_test_value,
)
from saanphaen.workflows.processes.decision_tables.contracts import CONTRACTS

_VARIABLE_PATH: Final = re.compile(rf"{ONE_WORD}(?:\.{ONE_WORD})*")
FAILURES: Final[dict[str, LazyString]] = {
    "table_input": _l("An input does not match its column's type or allowed values."),
    "table_output": _l("A result does not match its column's type or allowed values."),
    "hit_policy": _l("More rules match than the table allows, or they do not agree."),
    "unreadable": _l("An expression is invalid. See the validation results."),
}


@dataclass(frozen=True, slots=True)
class DecisionTestInput:
    """A variable that the user enters for a test run of a table."""

    name: str
    column: GridColumn  # Supplies the variable's type and choices.
    entered_text: str = ""


@dataclass(frozen=True, slots=True)
class DecisionTestResult:
    """The result of a test run: the IDs of the matching rules, the output as text, and any failure messages."""

    matched: frozenset[str]
    result: str
    failures: Sequence[str] = ()


def decision_test_inputs(
    grid: Grid, variables: KnownValuesByName, form_data: SubmittedForm | None
) -> list[DecisionTestInput]:
    """Return the variables that a table's input columns read, with the values that the user entered."""
    columns_by_variable: dict[str, GridColumn] = {}
    for column in grid.inputs:
        if _VARIABLE_PATH.fullmatch(column.text):
            columns_by_variable.setdefault(column.text, column)
            continue
        try:
            names = compile_expression(column.text).names
        except FeelError:
            continue
        for name in sorted(names):
            columns_by_variable.setdefault(name, column_for(variables.get(name) or KnownValue(name, name)))
    return [
        DecisionTestInput(name, column, form_data.get(f"try:{name}", "") if form_data else "")
        for name, column in columns_by_variable.items()
    ]


def try_table(
    read: Reading, draft_id: int, grid: Grid, test_inputs: Sequence[DecisionTestInput], variables: KnownValuesByName
) -> DecisionTestResult:
    """Evaluate a draft's table with the entered values, as a process would."""
    values: dict[str, object] = {}
    for test_input in test_inputs:
        column = test_input.column
        value = parse_test_value(
            test_input.entered_text,
            column_type(column, variables),
            lambda text: evaluate(text, {}),
            column_choice_labels(column, variables),
            column_unit(column, variables),
        )
        # `CONTRACTS` lists the tables that the application itself evaluates.
        if value is None and column.type == YES_NO and grid.id in CONTRACTS:
            value = False  # the application never leaves these inputs empty
        # A dotted name, such as `project.budget`, becomes nested dictionaries.
        *parents, name = test_input.name.split(".")
        container = values
        for parent in parents:
            inner = container.setdefault(parent, {})
            container = inner if isinstance(inner, dict) else {}
        container[name] = value
    try:
        outcome = read.drafts.decide(draft_id, grid.id, values)
    except ExpressionError:
        outcome = None
    if outcome is None:
        return DecisionTestResult(frozenset(), "", [str(FAILURES["unreadable"])])
    rules = [rule.id for table in outcome.tables for rule in table.matched if rule.id]
    rule_ids = [rule.id for rule in grid.rules]
    numbers = [rule.rule for table in outcome.tables if table.name == grid.name for rule in table.matched]
    matched = frozenset(rules) | {rule_ids[number - 1] for number in numbers if number <= len(rule_ids)}
    codes = dict.fromkeys(failure.code for failure in outcome.failures)
    return DecisionTestResult(
        matched, format_result(outcome.value), [str(FAILURES.get(code, FAILURES["table_input"])) for code in codes]
    )
