"""Checks that the constants in a decision table's cells suit their columns and mean what they show."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator
from contextlib import suppress
from typing import Final

from lxml import etree

from saanphaen.engine.decisions import rules
from saanphaen.engine.decisions.parse_context import ParseContext
from saanphaen.engine.decisions.table_evaluation import Table
from saanphaen.engine.decisions.trace import shown
from saanphaen.engine.decisions.vocabulary import children, text_of
from saanphaen.engine.feel.compiler import compile_tree
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.errors import FeelError
from saanphaen.engine.feel.far_dates import FarDate
from saanphaen.engine.feel.free_names import free_names, read_names
from saanphaen.engine.feel.tree import Call, Literal, Name, Negation, Node, RangeLiteral, Tests, UnaryRange
from saanphaen.engine.feel.values import FeelValueKind, Value, kind_of

SIMPLE_KINDS: Final = (FeelValueKind.NUMBER, FeelValueKind.DATE, FeelValueKind.STRING, FeelValueKind.BOOLEAN)
# An evaluation needs a current time, although constants never read it.
_PLACEHOLDER_NOW: Final = dt.datetime(1970, 1, 1, tzinfo=dt.UTC)
# Conditions that FEEL reads otherwise than people do: `500,000` and `< 1,500` are two tests each, and `5-10` is -5.
_MISREAD: Final = re.compile(r'[^"()]*(?:\d,0\d\d|[<>]=?\s*\d{1,3},\d{3})(?!\d)[^"()]*|[\d.,]+\s*-\s*[\d.,]+')
# A phrase such as `more than 1 million`, or Thai digits, which FEEL takes for the name of a variable.
_PHRASE: Final = re.compile(r"\d.*|.* .*")


def evaluate_constant(node: Node, tested_value: Value = None) -> Value:
    """Evaluate a cell that reads nothing but `?`. An error gives null."""
    with suppress(FeelError):
        return compile_tree(node)(Evaluation({"?": tested_value}, _PLACEHOLDER_NOW, dt.UTC, None))
    return None


def constant_of(node: Node) -> Value:
    """Return the value of `5`, `-5`, `"a"`, `true` or `date("2027-10-01")`, and null for any other expression."""
    value: Value = None
    match node:
        case Literal():
            value = node.value
        case Negation(Literal()) | Call(Name("date")) if free_names(node) <= {"date"} and not read_names(node):
            value = evaluate_constant(node)
    return None if isinstance(value, FarDate) else value  # The checks cannot count in years outside 1 to 9999.


def check_cells(table: Table, xml: etree._Element, parse_context: ParseContext) -> None:
    """Report cells that can never match, results that become null, and conditions that FEEL misreads."""
    types = [*(column.type.name for column in table.columns), *(output.type.name for output in table.outputs)]
    declared = {element.get("name", "") for element in xml.getroottree().iter("*")}
    declared.update(*(read_names(column.node) for column in table.columns))
    for number, (rule, row) in enumerate(zip(table.rules, children(xml, "rule"), strict=True), start=1):
        entries = (*children(row, "inputEntry"), *children(row, "outputEntry"))
        for cell, kind, entry in zip((*rule.tests, *rule.outputs), types, entries, strict=False):
            if isinstance(cell, Tests) and _MISREAD.fullmatch(text_of(entry)):
                parse_context.report(rules.DECISION_CELL_MISREAD, entry, place=f"rule {number}", text=text_of(entry))
            elif text := next(_unsuitable_parts(cell, kind, declared), None):
                parse_context.report(rules.DECISION_CELL, entry, place=f"rule {number}", type=kind, text=text)
    for output, column in zip(table.outputs, children(xml, "output"), strict=True):
        if text := next(_unsuitable_parts(output.default, output.type.name, declared), None):
            parse_context.report(
                rules.DECISION_CELL, column, place="a default output", type=output.type.name, text=text
            )


def _unsuitable_parts(cell: Node | None, kind: str, declared: set[str]) -> Iterator[str]:
    """Yield the constants of another type than the column's, phrases, and ranges that end before they begin."""
    if kind not in SIMPLE_KINDS:
        return
    match cell:
        case Tests(tests):
            for test in tests:
                yield from _unsuitable_parts(test, kind, declared)
        case UnaryRange(_, end):
            yield from _unsuitable_parts(end, kind, declared)
        case RangeLiteral(start, end):
            yield from _unsuitable_parts(Tests((start, end), negated=False), kind, declared)
            low, high = constant_of(start), constant_of(end)
            if kind_of(low) == kind_of(high) == kind and low > high:
                yield f"{shown(low)}..{shown(high)}"
        case Name(name) if _PHRASE.fullmatch(name) and name not in declared:
            yield name
        case Node() if (value := constant_of(cell)) is not None:
            if kind_of(value) in SIMPLE_KINDS and kind_of(value) != kind:
                yield value if value and isinstance(value, str) else shown(value)
