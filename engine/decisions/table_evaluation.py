"""Evaluates a decision table: finds the rules that match its inputs, and applies its hit policy to their outputs.

In a checked evaluation, the table's result is a fault if an error leaves it open whether a rule matches.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import cast

from saanphaen.engine.decisions.hit_policies import Policy, Rank
from saanphaen.engine.decisions.model import Constraint
from saanphaen.engine.decisions.trace import DecisionEvaluationState, MatchedRule, TableRecord, shown
from saanphaen.engine.feel.checked.faults import Cause, Fault, first_fault, is_null
from saanphaen.engine.feel.checked.null_uses import paths_tested_for_null
from saanphaen.engine.feel.compiler import compile_tree
from saanphaen.engine.feel.environment import Closure, Scope
from saanphaen.engine.feel.signatures import coerce_to_type
from saanphaen.engine.feel.tree import Literal, Name, Node, walk_nodes
from saanphaen.engine.feel.values import FeelType, FeelValueKind, Value, kind_of


@dataclass(frozen=True, slots=True)
class InputColumn:
    """An input column with its label, expression and type, and the check of its allowed values."""

    label: str
    node: Node
    type: FeelType
    is_allowed: Constraint | None
    text: str = ""
    is_whole_number: bool = False  # The file declares this with a type that FEEL lacks, such as `integer`.


@dataclass(frozen=True, slots=True)
class OutputColumn:
    """An output column with its name, type, allowed values and the default for when no rule matches."""

    name: str
    type: FeelType
    values: Node | None
    is_allowed: Constraint | None
    # Returns a value's position among the allowed values, which is its priority.
    rank: Rank | None
    default: Node | None


@dataclass(frozen=True, slots=True)
class TableRule:
    """A row of a table."""

    id: str | None
    tests: tuple[Node | None, ...]  # None matches anything
    test_sources: tuple[str, ...]  # The source text of each test.
    outputs: tuple[Node, ...]
    annotations: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Table:
    """A decision table, with the name of the decision or knowledge model that contains it."""

    element_id: str
    name: str
    policy: Policy
    columns: tuple[InputColumn, ...]
    outputs: tuple[OutputColumn, ...]
    rules: tuple[TableRule, ...]

    def parts(self) -> tuple[Node, ...]:
        """Return all expressions in the table."""
        cells = [cell for rule in self.rules for cell in (*rule.tests, *rule.outputs) if cell is not None]
        defaults = [output.default for output in self.outputs if output.default is not None]
        return (*(column.node for column in self.columns), *cells, *defaults)


def compile_table(table: Table, build: Callable[[Node], Closure]) -> Closure:
    """Return the closure that evaluates a table. `build` compiles its expressions."""
    columns = [build(column.node) for column in table.columns]
    matcher = _Matcher(table, build)
    results = [tuple(build(output) for output in rule.outputs) for rule in table.rules]
    defaults = [None if output.default is None else build(output.default) for output in table.outputs]
    has_default = any(default is not None for default in defaults)

    def evaluate(scope: Scope) -> Value:
        evaluation = cast("DecisionEvaluationState", scope.evaluation)
        raw_inputs = [column(scope) for column in columns]
        values = _coerce_inputs(table, raw_inputs, evaluation)
        if values is None:
            return _record_result(table, raw_inputs, [], None, evaluation)
        matched = matcher.matching_rules(values, scope)
        if isinstance(matched, Fault):
            return matched
        hits = [
            _coerce_outputs(table, [output(scope) for output in results[rule_index]], evaluation)
            for rule_index in matched
        ]
        if table.policy.compares_outputs and (fault := first_fault(scope, *map(list, hits))):
            return fault
        if hits:
            rule_results = [_combine_outputs(table, hit) for hit in hits]
            value = table.policy.choose(hits, rule_results, evaluation, table.element_id)
        elif has_default:
            default_values = [None if default is None else default(scope) for default in defaults]
            value = _combine_outputs(table, _coerce_outputs(table, default_values, evaluation))
        else:
            value = table.policy.no_match_result(evaluation)
        return _record_result(table, values, list(zip(matched, hits, strict=True)), value, evaluation)

    return evaluate


class _Matcher:
    """Finds the rules that match. A test that several rules share is compiled and evaluated only once."""

    def __init__(self, table: Table, build: Callable[[Node], Closure]) -> None:
        self._table = table
        self._tests: list[tuple[int, Node, Closure]] = []  # each with its column
        self._tests_by_rule: list[tuple[int, ...]] = []
        numbers: dict[tuple[int, str], int] = {}
        for rule in table.rules:
            cells = []
            for column, (test, text) in enumerate(zip(rule.tests, rule.test_sources, strict=True)):
                if test is None:
                    continue
                if (column, text) not in numbers:
                    numbers[column, text] = len(self._tests)
                    self._tests.append((column, test, build(test)))
                cells.append(numbers[column, text])
            self._tests_by_rule.append(tuple(cells))

    def matching_rules(self, values: Sequence[Value], scope: Scope) -> list[int] | Fault:
        """Return the indexes of the matching rules, or the fault of a rule that no other cell excludes."""
        column_scopes = [scope.inner({"?": value}) for value in values]
        scope.evaluation.spend(1 + len(self._tests_by_rule))
        matched = []
        outcomes: list[bool | Fault | None] = [None] * len(self._tests)
        for rule_index, cells in enumerate(self._tests_by_rule):
            fault = None
            for test_index in cells:
                outcome = outcomes[test_index]
                if outcome is None:
                    column, node, test = self._tests[test_index]
                    result = test(column_scopes[column])
                    if type(result) is Fault:
                        outcome = self._judge(result, node, column, column_scopes[column])
                    else:
                        outcome = result is True
                    outcomes[test_index] = outcome
                if outcome is False:
                    break
                if outcome is not True:
                    fault = fault or outcome
            else:
                if fault is not None:
                    return fault
                matched.append(rule_index)
                if self._table.policy.stops_at_first:
                    break
        return matched

    def _judge(self, fault: Fault, test: Node, column: int, scope: Scope) -> bool | Fault:
        """Return FEEL's answer for a cell if its column provides for the input, and otherwise the table's fault."""
        value = scope.names["?"]
        if is_null(value) and column in self._columns_that_test_for_null:
            return compile_tree(test)(scope.inner({"?": None})) is True
        if fault.cause is Cause.WRONG_TYPE and _is_constant(test) and self._expects(column, scope):
            return compile_tree(test)(scope) is True
        text = self._table.columns[column].text
        reason = fault.explanation.replace("`?`", f"`{text}`")
        has_declared_type = kind_of(value) == self._table.columns[column].type.name
        if fault.cause is Cause.WRONG_TYPE and has_declared_type and _is_constant(test):
            reason = f"a cell does not suit the column's type ({self._table.element_id}: table_cell)"
        return Fault(Cause.TABLE, f"in the column `{text}` of {self._table.name!r}, {reason}", is_null=False)

    def _expects(self, column: int, scope: Scope) -> bool:
        """Return whether a column with cells of several types is meant for its input. A text must match a cell."""
        value = scope.names["?"]
        if type(value) is Fault or kind_of(value) not in self._types_by_column[column]:
            return False
        return type(value) is not str or any(test(scope) is True for index, _, test in self._tests if index == column)

    @cached_property
    def _columns_that_test_for_null(self) -> set[int]:
        return {column for column, test, _ in self._tests if "?" in paths_tested_for_null(test)}

    @cached_property
    def _types_by_column(self) -> dict[int, set[FeelValueKind]]:
        """The types of the constants in each column, which may mix cells such as `"none"` and `> 5`."""
        types: dict[int, set[FeelValueKind]] = defaultdict(set)
        for column, test, _ in self._tests:
            types[column] |= {kind_of(part.value) for part in walk_nodes(test) if isinstance(part, Literal)}
        return types


def _is_constant(test: Node) -> bool:
    return not any(isinstance(part, Name) for part in walk_nodes(test))


def _coerce_inputs(
    table: Table, raw_inputs: Sequence[Value], evaluation: DecisionEvaluationState
) -> list[Value] | None:
    """Coerce the inputs to their columns' types. Return None if one has the wrong type or is not allowed."""
    values = []
    for column, value in zip(table.columns, raw_inputs, strict=True):
        if first_fault(evaluation, value):
            values.append(value)
            continue
        fits, coerced = coerce_to_type(value, column.type)
        if not fits:
            message = f"Expected {column.type.name} from `{column.label}`, but got {shown(value)}."
            evaluation.fail("table_input", table.element_id, message)
            return None
        if column.is_allowed is not None and not column.is_allowed(coerced, evaluation):
            message = f"Expected `{column.label}` to be one of the column's input values, but got {shown(value)}."
            evaluation.fail("table_input", table.element_id, message)
            return None
        values.append(coerced)
    return values


def _coerce_outputs(
    table: Table, raw_outputs: Sequence[Value], evaluation: DecisionEvaluationState
) -> tuple[Value, ...]:
    """Coerce the outputs to their columns' types. An output of the wrong type or a disallowed one becomes null."""
    checked = []
    for output, value in zip(table.outputs, raw_outputs, strict=True):
        if first_fault(evaluation, value):
            checked.append(value)
            continue
        fits, coerced = coerce_to_type(value, output.type)
        if fits and (output.is_allowed is None or output.is_allowed(coerced, evaluation)):
            checked.append(coerced)
            continue
        expected = "one of its output values" if fits else output.type.name
        message = f"Expected output {output.name or table.name!r} to be {expected}, but a rule makes {shown(value)}."
        evaluation.fail("table_output", table.element_id, message)
        checked.append(None)
    return tuple(checked)


def _combine_outputs(table: Table, outputs: Sequence[Value]) -> Value:
    if len(table.outputs) == 1:
        return outputs[0]
    return {output.name: value for output, value in zip(table.outputs, outputs, strict=True)}


def _record_result(
    table: Table,
    values: Sequence[Value],
    hits: Sequence[tuple[int, tuple[Value, ...]]],
    value: Value,
    evaluation: DecisionEvaluationState,
) -> Value:
    """Add the table's inputs, matching rules and result to the trace, and return the result."""
    names = [output.name or table.name for output in table.outputs]
    matched = tuple(
        MatchedRule(
            rule=index + 1,
            id=table.rules[index].id,
            outputs=dict(zip(names, hit, strict=True)),
            annotations=table.rules[index].annotations,
        )
        for index, hit in hits
    )
    labels = [column.label for column in table.columns]
    record = TableRecord(
        element_id=table.element_id,
        name=table.name,
        hit_policy=table.policy.hit_policy,
        inputs=tuple(zip(labels, values, strict=True)),
        matched=matched,
        result=value,
    )
    evaluation.record(record)
    return value
