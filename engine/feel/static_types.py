"""Infers the type of an expression from its syntax, without evaluating it."""

from __future__ import annotations

from typing import Final

from saanphaen.engine.feel import tree
from saanphaen.engine.feel.tree import Node
from saanphaen.engine.feel.types import SIMPLE_TYPES, UNKNOWN
from saanphaen.engine.feel.values import FeelType, FeelValueKind, kind_of

_BOOLEAN_NODES: Final = (
    tree.Comparison | tree.Conjunction | tree.Disjunction | tree.Between | tree.In | tree.InstanceOf | tree.Quantified
)


def type_of_function(node: tree.FunctionLiteral) -> FeelType:
    """Return a function's type, such as `function<number> -> string`. Untyped parameters are `Any`."""
    parameter_types = tuple(declared_type or SIMPLE_TYPES["Any"] for _, declared_type in node.parameters)
    return FeelType(
        FeelValueKind.FUNCTION.value, (*parameter_types, UNKNOWN if node.body is None else _infer_type(node.body))
    )


def _infer_type(node: Node) -> FeelType:
    if isinstance(node, tree.Literal) and node.value is not None:
        return FeelType(kind_of(node.value).value)
    if isinstance(node, tree.Context):
        members = tuple((name, _infer_type(entry)) for name, entry in node.entries)
        return FeelType(FeelValueKind.CONTEXT.value, members=members)
    if isinstance(node, tree.FunctionLiteral):
        return type_of_function(node)
    return SIMPLE_TYPES[FeelValueKind.BOOLEAN.value] if isinstance(node, _BOOLEAN_NODES) else UNKNOWN


def is_boolean_expression(node: Node) -> bool:
    """Return whether an expression always evaluates to true, false or null."""
    return isinstance(node, _BOOLEAN_NODES)
