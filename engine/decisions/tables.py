"""Reads decision tables from XML into nodes of a FEEL syntax tree, and evaluates them.

Each row is a rule, whose input cells are FEEL unary tests that read their column's value as `?`. The hit policy turns
the matching rules (hits) into the result. A table becomes a `Foreign` node, which compiles itself.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import chain, repeat
from typing import Final, Protocol, cast

from lxml import etree

from saanphaen.engine.decisions import rules
from saanphaen.engine.decisions.hit_policies import (
    AGGREGATIONS,
    MULTI_HIT_POLICIES,
    RANKED_POLICIES,
    HitPolicy,
    Policy,
    Rank,
    rank_by,
)
from saanphaen.engine.decisions.item_types import ItemTypes, make_constraint
from saanphaen.engine.decisions.model import Constraint
from saanphaen.engine.decisions.output_checks import Cell, check_output_names, check_output_values
from saanphaen.engine.decisions.parse_context import ParseContext, nearest_element_id
from saanphaen.engine.decisions.trace import DecisionEvaluationState, MatchedRule, TableRecord, shown
from saanphaen.engine.decisions.vocabulary import child, children, text_of
from saanphaen.engine.feel.compiler import compile_tree
from saanphaen.engine.feel.environment import Closure, Scope
from saanphaen.engine.feel.signatures import coerce_to_type
from saanphaen.engine.feel.tree import Foreign, Literal, Name, Node, Tests
from saanphaen.engine.feel.values import FeelType, FeelValueKind, Value

_EMPTY_CELLS: Final = frozenset({"", "-"})
_CAMUNDA_INPUT_VARIABLE: Final = "{http://camunda.org/schema/1.0/dmn}inputVariable"
_NON_STRING_TYPES: Final = frozenset(
    {FeelValueKind.NUMBER.value, FeelValueKind.BOOLEAN.value, FeelValueKind.DATE.value}
)


@dataclass(frozen=True, slots=True)
class _InputColumn:
    """An input column with its label, expression and type, and the check of its allowed values."""

    label: str
    node: Node
    type: FeelType
    is_allowed: Constraint | None


@dataclass(frozen=True, slots=True)
class _OutputColumn:
    """An output column with its name, type, allowed values and the default for when no rule matches."""

    name: str
    type: FeelType
    values: Node | None
    is_allowed: Constraint | None
    # Returns a value's position among the allowed values, which is its priority.
    rank: Rank | None
    default: Node | None


@dataclass(frozen=True, slots=True)
class _Rule:
    id: str | None
    tests: tuple[Node | None, ...]  # None matches anything
    test_sources: tuple[str, ...]  # The source text of each test.
    outputs: tuple[Node, ...]
    annotations: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class _Table:
    element_id: str
    name: str
    policy: Policy
    columns: tuple[_InputColumn, ...]
    outputs: tuple[_OutputColumn, ...]
    rules: tuple[_Rule, ...]

    def parts(self) -> tuple[Node, ...]:
        """Return all expressions in the table."""
        cells = [cell for rule in self.rules for cell in (*rule.tests, *rule.outputs) if cell is not None]
        defaults = [output.default for output in self.outputs if output.default is not None]
        return (*(column.node for column in self.columns), *cells, *defaults)


class CellReader(Protocol):
    """The interface through which `read_table` parses the expressions in a table."""

    # The name of the decision or knowledge model that contains the table.
    owner: str
    types: ItemTypes
    parse_context: ParseContext
    # `read_table` appends the name and declared type of each variable that an input column reads.
    texts: list[tuple[str, FeelType]]

    def expression(self, text: str, xml: etree._Element, place: str) -> Node:
        """Parse text as a FEEL expression."""

    def tests(self, text: str, xml: etree._Element, place: str) -> Node:
        """Parse text as FEEL unary tests."""


def read_table(xml: etree._Element, reader: CellReader) -> Node:
    """Read a `decisionTable`."""
    output_columns = list(children(xml, "output"))
    input_variables = [column.get(_CAMUNDA_INPUT_VARIABLE) or "cellInput" for column in children(xml, "input")]
    table = _Table(
        element_id=nearest_element_id(xml) or "",
        name=reader.owner,
        policy=_read_hit_policy(xml, reader, output_columns),
        columns=tuple(_read_input_column(column, reader) for column in children(xml, "input")),
        outputs=(outputs := _read_output_columns(xml, output_columns, reader)),
        rules=tuple(
            _read_rule(rule, rule_number, reader, input_variables, len(outputs))
            for rule_number, rule in enumerate(children(xml, "rule"), start=1)
        ),
    )
    table = _with_output_ranks(table, xml, reader)
    _check_string_cells(table, xml, reader)
    _check_outputs(table, xml, reader)
    return Foreign(table.parts(), lambda build: _compile_table(table, build))


# -- reading ----------------------------------------------------------------------------------------------------------


def _read_hit_policy(xml: etree._Element, reader: CellReader, outputs: Sequence[etree._Element]) -> Policy:
    policy_name = (xml.get("hitPolicy") or "UNIQUE").strip()
    aggregation = (xml.get("aggregation") or "").strip() or None
    is_known = policy_name in HitPolicy.__members__.values()
    hit = HitPolicy(policy_name) if is_known else HitPolicy.UNIQUE
    if hit is not HitPolicy.COLLECT and is_known:
        # The schema allows an aggregation with any hit policy, but it has a meaning only with COLLECT.
        aggregation = None
    if not is_known or (aggregation is not None and (aggregation not in AGGREGATIONS or len(outputs) > 1)):
        description = f"{policy_name} {aggregation}" if aggregation else policy_name
        reader.parse_context.report(rules.DECISION_HIT_POLICY, xml, policy=description, outputs=len(outputs))
        aggregation = None
    return Policy(hit, aggregation)


def _read_input_column(xml: etree._Element, reader: CellReader) -> _InputColumn:
    expression_xml = child(xml, "inputExpression")
    text = text_of(expression_xml)
    if expression_xml is None or not text:
        reader.parse_context.report(rules.DECISION_EXPRESSION, xml, place="an input of the table")
        return _InputColumn("", Literal(None), FeelType("Any"), None)
    node = reader.expression(text, expression_xml, "an input of the table")
    kind = reader.types.type_of(expression_xml.get("typeRef"), expression_xml)
    match node:
        case Name(name) | Foreign((Name(name),)):  # the second is a name with dots or operators
            reader.texts.append((name, kind.feel))
    test = _read_allowed_values(xml, "inputValues", reader)
    return _InputColumn(
        xml.get("label") or text, node, kind.feel, None if test is None else make_constraint(compile_tree(test))
    )


def _read_output_columns(
    table: etree._Element, columns: Sequence[etree._Element], reader: CellReader
) -> tuple[_OutputColumn, ...]:
    if not columns:
        reader.parse_context.report(rules.DECISION_EXPRESSION, table, place="the outputs of the table")
    names = [xml.get("name") or "" for xml in columns]
    outputs = []
    for column_number, (xml, name) in enumerate(zip(columns, names, strict=True), start=1):
        if len(columns) > 1 and (not name or names.count(name) > 1):
            reader.parse_context.report(rules.DECISION_OUTPUT_NAME, xml, output=column_number, name=name)
        test = _read_allowed_values(xml, "outputValues", reader)
        default = child(xml, "defaultOutputEntry")
        text = text_of(child(xml, "defaultOutputEntry"))
        outputs.append(
            _OutputColumn(
                name=name,
                type=_rule_output_type(reader.types.type_of(xml.get("typeRef"), xml).feel, table),
                values=test,
                is_allowed=None if test is None else make_constraint(compile_tree(test)),
                rank=_rank(test),
                default=reader.expression(text, default, "a default output") if default is not None and text else None,
            )
        )
    return tuple(outputs)


def _rule_output_type(kind: FeelType, table: etree._Element) -> FeelType:
    """Return the type of one rule's output. Some tools declare the type of the whole result list instead."""
    describes_whole_list = (
        kind.name == FeelValueKind.LIST.value and kind.inner and table.get("hitPolicy") in MULTI_HIT_POLICIES
    )
    return kind.inner[0] if describes_whole_list else kind


def _read_allowed_values(xml: etree._Element, tag: str, reader: CellReader) -> Node | None:
    values_xml = child(xml, tag)
    text = text_of(values_xml)
    if values_xml is None or text in _EMPTY_CELLS:
        return None
    return reader.tests(text, values_xml, "the allowed values of a column")


def _rank(tests: Node | None) -> Rank | None:
    """Return a function that ranks a value by its position in the allowed values, if they are a list."""
    if not isinstance(tests, Tests) or tests.negated:
        return None
    return rank_by([compile_tree(Tests((test,), negated=False)) for test in tests.tests])


def _with_output_ranks(table: _Table, xml: etree._Element, reader: CellReader) -> _Table:
    """Add the output priorities that the hit policies PRIORITY and OUTPUT ORDER need.

    They follow the order of a column's output values, or else of its type's allowed values.
    """
    if table.policy.hit_policy not in RANKED_POLICIES:
        return table
    owner = None if len(table.outputs) > 1 else xml.getparent()
    variable = None if owner is None else child(owner, "variable")
    result_type = None if variable is None else variable.get("typeRef")
    ranks = [
        output.rank or _rank(reader.types.allowed_values(column.get("typeRef") or xml.get("typeRef") or result_type))
        for output, column in zip(table.outputs, children(xml, "output"), strict=True)
    ]
    if not any(ranks):
        reader.parse_context.report(rules.DECISION_OUTPUT_VALUES, xml, policy=table.policy.hit_policy)
    policy = Policy(table.policy.hit_policy, None, tuple(ranks))
    return _Table(
        element_id=table.element_id,
        name=table.name,
        policy=policy,
        columns=table.columns,
        outputs=table.outputs,
        rules=table.rules,
    )


def _read_rule(
    xml: etree._Element, rule_number: int, reader: CellReader, input_variables: Sequence[str], output_count: int
) -> _Rule:
    conditions = list(children(xml, "inputEntry"))
    results = list(children(xml, "outputEntry"))
    for kind, expected, entries in (("input", len(input_variables), conditions), ("output", output_count, results)):
        if len(entries) != expected:
            facts = {"kind": kind, "expected": expected, "rule": rule_number, "size": len(entries)}
            reader.parse_context.report(rules.DECISION_ENTRIES, xml, **facts)
    location = f"rule {rule_number}"
    tests: list[Node | None] = []
    for entry, name in zip(conditions, chain(input_variables, repeat("")), strict=False):
        text = text_of(entry)
        tests.append(
            None if text in _EMPTY_CELLS else reader.tests(_replace_input_variable(text, name), entry, location)
        )
    output_nodes: list[Node] = []
    for entry in results:
        text = text_of(entry)
        output_nodes.append(Literal(None) if text in _EMPTY_CELLS else reader.expression(text, entry, location))
    return _Rule(
        id=xml.get("id"),
        tests=tuple(tests),
        test_sources=tuple(text_of(entry) for entry in conditions),
        outputs=tuple(output_nodes),
        annotations=tuple(text_of(entry) for entry in children(xml, "annotationEntry")),
    )


def _replace_input_variable(cell: str, name: str) -> str:
    """Replace Camunda 7's input variable `name` with `?` in a cell's text, except inside string literals."""
    if not name or name not in cell:
        return cell
    string_or_name = rf'("(?:\\.|[^"\\])*")|(?<!\w)(?<![^.]\.){re.escape(name)}(?!\w|\s*:)'
    return re.sub(string_or_name, lambda match: match[1] or "?", cell)


def _check_string_cells(table: _Table, xml: etree._Element, reader: CellReader) -> None:
    """Report strings in number, date or Boolean columns. Such a cell never matches, or its output is null."""
    types = [*(column.type for column in table.columns), *(output.type for output in table.outputs)]
    for rule_number, (rule, row) in enumerate(zip(table.rules, children(xml, "rule"), strict=True), start=1):
        entries = (*children(row, "inputEntry"), *children(row, "outputEntry"))
        for cell, kind, entry in zip((*rule.tests, *rule.outputs), types, entries, strict=False):
            values = cell.tests if isinstance(cell, Tests) else (cell,)
            texts = [value.value for value in values if isinstance(value, Literal) and isinstance(value.value, str)]
            if texts and kind.name in _NON_STRING_TYPES:
                reader.parse_context.report(rules.DECISION_CELL, entry, type=kind.name, rule=rule_number, text=texts[0])


def _check_outputs(table: _Table, xml: etree._Element, reader: CellReader) -> None:
    check_output_names(xml, reader.types, reader.parse_context)
    cells: list[list[Cell]] = [[] for _ in table.outputs]
    for number, (rule, row) in enumerate(zip(table.rules, children(xml, "rule"), strict=True), start=1):
        for column_cells, node, entry in zip(cells, rule.outputs, children(row, "outputEntry"), strict=False):
            column_cells.append((node, entry, f"rule {number}"))
    for output, column, column_cells in zip(table.outputs, children(xml, "output"), cells, strict=True):
        if output.default is not None:
            column_cells.append((output.default, column, "a default output"))
        check_output_values(column, output.values, column_cells, reader.types, reader.parse_context)


# -- evaluation -------------------------------------------------------------------------------------------------------


def _compile_table(table: _Table, build: Callable[[Node], Closure]) -> Closure:
    columns = [build(column.node) for column in table.columns]
    tests, tests_by_rule = _distinct_tests(table, build)
    results = [tuple(build(output) for output in rule.outputs) for rule in table.rules]
    defaults = [None if output.default is None else build(output.default) for output in table.outputs]
    has_default = any(default is not None for default in defaults)

    def evaluate(scope: Scope) -> Value:
        evaluation = cast("DecisionEvaluationState", scope.evaluation)
        raw_inputs = [column(scope) for column in columns]
        values = _coerce_inputs(table, raw_inputs, evaluation)
        if values is None:
            return _record_result(table, raw_inputs, [], None, evaluation)
        column_scopes = [scope.inner({"?": value}) for value in values]
        matched = []
        evaluation.spend(1 + len(tests_by_rule))
        # A test that several rules share is evaluated only once.
        passed: list[bool | None] = [None] * len(tests)
        for rule_index, cells in enumerate(tests_by_rule):
            for test_index in cells:
                passes = passed[test_index]
                if passes is None:
                    column, test = tests[test_index]
                    passes = passed[test_index] = test(column_scopes[column]) is True
                if not passes:
                    break
            else:
                matched.append(rule_index)
                if table.policy.stops_at_first:
                    break
        hits = [
            _coerce_outputs(table, [output(scope) for output in results[rule_index]], evaluation)
            for rule_index in matched
        ]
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


def _distinct_tests(
    table: _Table, build: Callable[[Node], Closure]
) -> tuple[list[tuple[int, Closure]], list[tuple[int, ...]]]:
    """Compile each distinct test once, and return the (column, test) pairs and each rule's indexes into them."""
    tests: list[tuple[int, Closure]] = []
    numbers: dict[tuple[int, str], int] = {}
    tests_by_rule: list[tuple[int, ...]] = []
    for rule in table.rules:
        cells = []
        for column, (test, text) in enumerate(zip(rule.tests, rule.test_sources, strict=True)):
            if test is None:
                continue
            if (column, text) not in numbers:
                numbers[column, text] = len(tests)
                tests.append((column, build(test)))
            cells.append(numbers[column, text])
        tests_by_rule.append(tuple(cells))
    return tests, tests_by_rule


def _coerce_inputs(
    table: _Table, raw_inputs: Sequence[Value], evaluation: DecisionEvaluationState
) -> list[Value] | None:
    """Coerce the inputs to their columns' types. Return None if one has the wrong type or is not allowed."""
    values = []
    for column, value in zip(table.columns, raw_inputs, strict=True):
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
    table: _Table, raw_outputs: Sequence[Value], evaluation: DecisionEvaluationState
) -> tuple[Value, ...]:
    """Coerce the outputs to their columns' types. An output of the wrong type or a disallowed one becomes null."""
    checked = []
    for output, value in zip(table.outputs, raw_outputs, strict=True):
        fits, coerced = coerce_to_type(value, output.type)
        if fits and (output.is_allowed is None or output.is_allowed(coerced, evaluation)):
            checked.append(coerced)
            continue
        expected = "one of its output values" if fits else output.type.name
        message = f"Expected output {output.name or table.name!r} to be {expected}, but a rule makes {shown(value)}."
        evaluation.fail("table_output", table.element_id, message)
        checked.append(None)
    return tuple(checked)


def _combine_outputs(table: _Table, outputs: Sequence[Value]) -> Value:
    if len(table.outputs) == 1:
        return outputs[0]
    return {output.name: value for output, value in zip(table.outputs, outputs, strict=True)}


def _record_result(
    table: _Table,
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
