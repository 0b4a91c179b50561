"""Compiles a syntax tree into a closure whose value may be or contain a `Fault`."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

from saanphaen.engine.feel import loops as feel_loops
from saanphaen.engine.feel import operators as feel_operators
from saanphaen.engine.feel import tree
from saanphaen.engine.feel.checked import calls, loops, operators
from saanphaen.engine.feel.compiler import compile_tree
from saanphaen.engine.feel.environment import Closure
from saanphaen.engine.feel.tree import Node

_COMPILERS: Final[dict[type[Node], Callable[[Any, Callable[[Node], Closure]], Closure]]] = {
    tree.Literal: lambda node, _build: compile_tree(node),
    tree.Foreign: lambda node, build: node.make(build),
    tree.Name: loops.compile_name,
    tree.Path: loops.compile_path,
    tree.Filter: loops.compile_filter,
    tree.Negation: loops.needing_all_parts(feel_operators.compile_negation, "`-`", is_null=True),
    tree.Chain: operators.compile_chain,
    tree.Comparison: operators.compile_comparison,
    tree.Conjunction: operators.compile_logic,
    tree.Disjunction: operators.compile_logic,
    tree.Between: operators.compile_between,
    tree.In: operators.compile_in,
    tree.Tests: operators.compile_cell,
    tree.UnaryRange: loops.needing_all_parts(feel_operators.compile_unary_range, "a range", is_null=False),
    tree.InstanceOf: operators.compile_instance_of,
    tree.If: loops.compile_if,
    tree.For: loops.compile_for,
    tree.Quantified: loops.compile_quantified,
    tree.Context: feel_loops.compile_context,
    tree.ListLiteral: feel_loops.compile_list,
    tree.RangeLiteral: loops.needing_all_parts(feel_loops.compile_range, "a range", is_null=False),
    tree.FunctionLiteral: calls.compile_function_definition,
    tree.Call: calls.compile_call,
}


def compile_checked(node: Node) -> Closure:
    """Return a closure that evaluates a tree in a scope, and gives a fault where an error affects the value."""
    return _COMPILERS[type(node)](node, compile_checked)
