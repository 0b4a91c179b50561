"""Compiles a syntax tree into a Python closure.

Work that does not depend on variables is done once, at compile time.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

from saanphaen.engine.feel import calls, loops, operators, tree
from saanphaen.engine.feel.environment import Closure, Scope
from saanphaen.engine.feel.tree import Node
from saanphaen.engine.feel.values import Value

_COMPILERS: Final[dict[type[Node], Callable[[Any, Callable[[Node], Closure]], Closure]]] = {
    tree.Name: calls.compile_name,
    tree.Path: loops.compile_path,
    tree.Filter: loops.compile_filter,
    tree.Negation: operators.compile_negation,
    tree.Chain: operators.compile_chain,
    tree.Comparison: operators.compile_comparison,
    tree.Conjunction: operators.compile_and,
    tree.Disjunction: operators.compile_or,
    tree.Between: operators.compile_between,
    tree.In: operators.compile_in,
    tree.Tests: operators.compile_cell,
    tree.UnaryRange: operators.compile_unary_range,
    tree.InstanceOf: operators.compile_instance_of,
    tree.If: loops.compile_if,
    tree.For: loops.compile_for,
    tree.Quantified: loops.compile_quantified,
    tree.Context: loops.compile_context,
    tree.ListLiteral: loops.compile_list,
    tree.RangeLiteral: loops.compile_range,
    tree.FunctionLiteral: calls.compile_function_definition,
    tree.Call: calls.compile_call,
}


def compile_tree(node: Node) -> Closure:
    """Return a closure that evaluates a tree in a scope."""
    if isinstance(node, tree.Literal):
        return _compile_constant(node.value)
    if isinstance(node, tree.Foreign):
        # A node defined by another package, such as a decision table, compiles itself.
        return node.make(compile_tree)
    return _COMPILERS[type(node)](node, compile_tree)


def _compile_constant(value: Value) -> Closure:
    def evaluate(_: Scope) -> Value:
        return value

    return evaluate
