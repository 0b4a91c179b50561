"""Infers the type of an expression from its syntax, without evaluating it."""

from __future__ import annotations

from typing import Final

from engine.feel import tree
from engine.feel.tree import Node
from engine.feel.types import SIMPLE, UNKNOWN
from engine.feel.values import FeelType, Kind, kind_of

_TRUTHS: Final = (
    tree.Comparison | tree.Conjunction | tree.Disjunction | tree.Between | tree.In | tree.InstanceOf | tree.Quantified
)


def type_of_function(node: tree.FunctionOf) -> FeelType:
    """Return a function's type, such as `function<number> -> string`. Untyped parameters are `Any`."""
    parameter_types = tuple(declared_type or SIMPLE["Any"] for _, declared_type in node.parameters)
    return FeelType(Kind.FUNCTION.value, (*parameter_types, UNKNOWN if node.body is None else _type_of(node.body)))


def _type_of(node: Node) -> FeelType:
    if isinstance(node, tree.Literal) and node.value is not None:
        return FeelType(kind_of(node.value).value)
    if isinstance(node, tree.Context):
        members = tuple((name, _type_of(entry)) for name, entry in node.entries)
        return FeelType(Kind.CONTEXT.value, members=members)
    if isinstance(node, tree.FunctionOf):
        return type_of_function(node)
    return SIMPLE[Kind.BOOLEAN.value] if isinstance(node, _TRUTHS) else UNKNOWN


def is_truth(node: Node) -> bool:
    """Return whether an expression always evaluates to true, false or null."""
    return isinstance(node, _TRUTHS)
