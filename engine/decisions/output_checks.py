"""Checks the results that a decision table states against the values and columns that its model declares."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from typing import Final

from lxml import etree

from saanphaen.engine.decisions import rules
from saanphaen.engine.decisions.item_types import ItemTypes, make_constraint
from saanphaen.engine.decisions.parse_context import ParseContext
from saanphaen.engine.decisions.references import type_shape
from saanphaen.engine.decisions.vocabulary import DECISION, child, children, local_name, text_of
from saanphaen.engine.feel.compiler import compile_tree
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.errors import FeelError
from saanphaen.engine.feel.free_names import free_names
from saanphaen.engine.feel.tree import If, Literal, Negation, Node, Tests
from saanphaen.engine.feel.values import Value

Cell = tuple[Node, etree._Element, str]  # noqa: SLF001 - lxml's element type
"""An output cell with its XML element and the place that a finding names."""

# An evaluation needs a current time, although constants never read it.
_PLACEHOLDER_NOW: Final = dt.datetime(1970, 1, 1, tzinfo=dt.UTC)


def check_output_values(
    column: etree._Element, tests: Node | None, cells: Sequence[Cell], types: ItemTypes, parse_context: ParseContext
) -> None:
    """Report constant outputs that are not among a column's allowed values.

    `tests` are the column's allowed values as FEEL unary tests. If it is None, those of the column's type apply.
    """
    allowed_text = text_of(child(column, "outputValues"))
    if tests is None:
        reference = column.get("typeRef") or _single_result_type(column)
        tests = types.allowed_values(reference)
        allowed_text = types.allowed_text(reference)
    # Tests that read anything but the tested value (`?`) cannot be evaluated in advance.
    if not isinstance(tests, Tests) or free_names(tests) - {"?"}:
        return
    allowed_text = allowed_text.replace('","', '", "')  # so that a long list can wrap
    is_allowed = make_constraint(compile_tree(tests))
    evaluation = Evaluation({}, _PLACEHOLDER_NOW, dt.UTC, None)
    for node, xml, place in cells:
        try:
            refused = [value for value in _constants(node, evaluation) if not is_allowed(value, evaluation)]
        except FeelError:
            return
        for value in refused:
            text = str(value).lower() if isinstance(value, bool) else value
            parse_context.report(rules.DECISION_OUTPUT_VALUE, xml, place=place, text=text, allowed=allowed_text)


def check_output_names(table: etree._Element, types: ItemTypes, parse_context: ParseContext) -> None:
    """Report a column that the declared result type lacks, if a member of that type has no column."""
    columns = list(children(table, "output"))
    members = type_shape(types.type_of(_result_type(table), None).feel).members
    if len(columns) <= 1 or members.keys() <= {column.get("name") for column in columns}:
        return
    for column in columns:
        if (name := column.get("name")) and name not in members:
            parse_context.report(rules.DECISION_OUTPUT_COLUMN, column, text=name, allowed=", ".join(members))


def _result_type(table: etree._Element) -> str | None:
    owner = table.getparent()
    variable = child(owner, "variable") if owner is not None and local_name(owner) == DECISION else None
    return table.get("typeRef") or (None if variable is None else variable.get("typeRef"))


def _single_result_type(column: etree._Element) -> str | None:
    """Return the table's result type if it describes this column's cells, and not a sum or a count of them."""
    table = column.getparent()
    if table is None or table.get("aggregation") or len(list(children(table, "output"))) > 1:
        return None
    return _result_type(table)


def _constants(node: Node, evaluation: Evaluation) -> Iterator[Value]:
    """Yield the constant results that an output cell can have, including the branches of conditionals."""
    stack = [node]
    while stack:
        match stack.pop():
            case Literal(value):
                yield value
            case Negation(Literal()) as negative:
                yield compile_tree(negative)(evaluation)
            case If(branches, otherwise):
                stack += [otherwise, *(result for _, result in reversed(branches))]
