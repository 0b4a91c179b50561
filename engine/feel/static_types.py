"""What the text of an expression tells of its type before it has a value."""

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
    """Return `function<number> -> string`; a parameter without a type takes anything."""
    takes = tuple(kind or SIMPLE["Any"] for _, kind in node.parameters)
    return FeelType(Kind.FUNCTION.value, (*takes, UNKNOWN if node.body is None else _type_of(node.body)))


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
    """Tell whether an expression is true, false or null whatever its names stand for."""
    return isinstance(node, _TRUTHS)
