"""Finds, without evaluating an expression, which values it tests for null and which ones it cannot do without."""

from __future__ import annotations

from collections.abc import Iterator

from saanphaen.engine.feel import tree
from saanphaen.engine.feel.checked.calls import is_null_test
from saanphaen.engine.feel.checked.faults import path_text
from saanphaen.engine.feel.checked.operators import NULL, tests_for_null
from saanphaen.engine.feel.operators import TEST_INPUT_NAME
from saanphaen.engine.feel.tree import Node

_INPUT = tree.Name(TEST_INPUT_NAME)


def paths_tested_for_null(node: Node) -> frozenset[str]:
    """Return the variables and paths that an expression tests for null or gives a default. A cell's input is `?`."""
    return frozenset(path_text(tested) for part in tree.walk_nodes(node) for tested in _tested_for_null(part)) - {""}


def paths_needing_value(node: Node) -> frozenset[str]:
    """Return the variables and paths for which null is an error, unless the expression tests them for null."""
    needed = frozenset(path_text(operand) for part in tree.walk_nodes(node) for operand in _needed_operands(part))
    return needed - paths_tested_for_null(node) - {""}


def _tested_for_null(node: Node) -> Iterator[Node]:
    match node:
        case tree.Comparison("=" | "!=", left, right) if NULL in (left, right):
            yield from (left, right)
        case tree.In(value, tests) if tests_for_null(tests):
            yield value
        case tree.Tests(tests) if tests_for_null(tests):
            yield _INPUT
        case tree.InstanceOf(value):
            yield value
        case tree.Call(tree.Name(name), arguments) if is_null_test(node):
            yield from arguments[:1] if name == "get or else" else arguments


def _needed_operands(node: Node) -> tuple[Node, ...]:
    operands: tuple[Node, ...] = ()
    match node:
        case tree.Chain(first, rest):
            operands = (first, *(operand for _, operand in rest))
        case tree.Comparison("<" | "<=" | ">" | ">=", left, right) | tree.RangeLiteral(left, right):
            operands = (left, right)
        case tree.Between(value, low, high):
            operands = (value, low, high)
        case tree.Negation(value) | tree.Filter(value) | tree.Iterator(_, value) | tree.UnaryRange(_, value):
            operands = (value,)
        case tree.Conjunction(parts) | tree.Disjunction(parts):
            operands = parts
        case tree.If(branches):
            operands = tuple(test for test, _ in branches)
        case tree.In(value, tests) if any(map(_compares_size, tests)):
            operands = (value,)
        case tree.Tests(tests) if any(map(_compares_size, tests)):
            operands = (_INPUT,)
        case tree.Call(tree.Name(name), arguments) if not is_null_test(node):
            operands = arguments[:1] if name in ("list contains", "index of", "append", "context put") else arguments
    return operands


def _compares_size(test: Node) -> bool:
    return isinstance(test, tree.RangeLiteral) or (isinstance(test, tree.UnaryRange) and test.sign not in ("=", "!="))
