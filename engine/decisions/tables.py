"""Reads decision tables from XML into nodes of a FEEL syntax tree.

Each row is a rule, whose input cells are FEEL unary tests that read their column's value as `?`. The hit policy turns
the matching rules (hits) into the result. A table becomes a `Foreign` node, which compiles itself.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import chain, repeat
from typing import Final, Protocol

from lxml import etree

from saanphaen.engine.decisions import rules
from saanphaen.engine.decisions.cell_checks import check_cells
from saanphaen.engine.decisions.hit_policies import (
    AGGREGATIONS,
    MULTI_HIT_POLICIES,
    RANKED_POLICIES,
    HitPolicy,
    Policy,
    Rank,
    rank_by,
)
from saanphaen.engine.decisions.item_types import ItemTypes, add_constraint, make_constraint
from saanphaen.engine.decisions.model import Constraint, ItemType
from saanphaen.engine.decisions.output_checks import Cell, check_output_names, check_output_values
from saanphaen.engine.decisions.overlaps import check_overlaps
from saanphaen.engine.decisions.parse_context import ParseContext, nearest_element_id
from saanphaen.engine.decisions.table_evaluation import InputColumn, OutputColumn, Table, TableRule, compile_table
from saanphaen.engine.decisions.vocabulary import child, children, text_of
from saanphaen.engine.feel.compiler import compile_tree
from saanphaen.engine.feel.tree import Foreign, Literal, Name, Node, Tests
from saanphaen.engine.feel.values import FeelType, FeelValueKind

_EMPTY_CELLS: Final = frozenset({"", "-"})
_WHOLE_NUMBER_TYPES: Final = frozenset({"integer", "long"})
_CAMUNDA_INPUT_VARIABLE: Final = "{http://camunda.org/schema/1.0/dmn}inputVariable"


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
    table = Table(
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
    check_cells(table, xml, reader.parse_context)
    if xml.get("hitPolicy", "UNIQUE").strip() == table.policy.hit_policy:  # An unknown policy has its own finding.
        check_overlaps(table, xml, reader.parse_context)
    _check_outputs(table, xml, reader)
    return Foreign(table.parts(), lambda build: compile_table(table, build))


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


def _read_input_column(xml: etree._Element, reader: CellReader) -> InputColumn:
    expression_xml = child(xml, "inputExpression")
    text = text_of(expression_xml)
    if expression_xml is None or not text:
        reader.parse_context.report(rules.DECISION_EXPRESSION, xml, place="an input of the table")
        return InputColumn("", Literal(None), FeelType("Any"), None)
    node = reader.expression(text, expression_xml, "an input of the table")
    kind = reader.types.type_of(expression_xml.get("typeRef"), expression_xml)
    match node:
        case Name(name) | Foreign((Name(name),)):  # the second is a name with dots or operators
            reader.texts.append((name, kind.feel))
    test = _read_allowed_values(xml, "inputValues", reader)
    is_whole_number = expression_xml.get("typeRef", "").strip() in _WHOLE_NUMBER_TYPES
    return InputColumn(xml.get("label") or text, node, kind.feel, _column_constraint(kind, test), text, is_whole_number)


def _column_constraint(kind: ItemType, own_values: Node | None) -> Constraint | None:
    """Return the check of both the values that a column lists and those that its type allows."""
    return add_constraint(kind, None if own_values is None else make_constraint(compile_tree(own_values))).holds


def _read_output_columns(
    table: etree._Element, columns: Sequence[etree._Element], reader: CellReader
) -> tuple[OutputColumn, ...]:
    if not columns:
        reader.parse_context.report(rules.DECISION_EXPRESSION, table, place="the outputs of the table")
    names = [xml.get("name") or "" for xml in columns]
    outputs = []
    for column_number, (xml, name) in enumerate(zip(columns, names, strict=True), start=1):
        if len(columns) > 1 and (not name or names.count(name) > 1):
            reader.parse_context.report(rules.DECISION_OUTPUT_NAME, xml, output=column_number, name=name)
        test = _read_allowed_values(xml, "outputValues", reader)
        kind = reader.types.type_of(xml.get("typeRef"), xml)
        default = child(xml, "defaultOutputEntry")
        text = text_of(child(xml, "defaultOutputEntry"))
        outputs.append(
            OutputColumn(
                name=name,
                type=_rule_output_type(kind.feel, table),
                values=test,
                is_allowed=_column_constraint(kind, test),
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


def _with_output_ranks(table: Table, xml: etree._Element, reader: CellReader) -> Table:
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
    return Table(
        element_id=table.element_id,
        name=table.name,
        policy=policy,
        columns=table.columns,
        outputs=table.outputs,
        rules=table.rules,
    )


def _read_rule(
    xml: etree._Element, rule_number: int, reader: CellReader, input_variables: Sequence[str], output_count: int
) -> TableRule:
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
    return TableRule(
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


def _check_outputs(table: Table, xml: etree._Element, reader: CellReader) -> None:
    check_output_names(xml, reader.types, reader.parse_context)
    cells: list[list[Cell]] = [[] for _ in table.outputs]
    for number, (rule, row) in enumerate(zip(table.rules, children(xml, "rule"), strict=True), start=1):
        for column_cells, node, entry in zip(cells, rule.outputs, children(row, "outputEntry"), strict=False):
            column_cells.append((node, entry, f"rule {number}"))
    for output, column, column_cells in zip(table.outputs, children(xml, "output"), cells, strict=True):
        if output.default is not None:
            column_cells.append((output.default, column, "a default output"))
        check_output_values(column, output.values, column_cells, reader.types, reader.parse_context)
