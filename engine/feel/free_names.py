"""Finds the free names of an expression: the names that it uses but does not define."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any, Final

from engine.feel import tree
from engine.feel.tree import Node

Bound = frozenset[str]
# The children of a node, each with the names that the node defines for it.
Parts = Iterator[tuple[object, Bound]]
Rules = Mapping[type, Callable[[Any], Parts]]
_NOTHING: Final[Bound] = frozenset()

FORMS: Final = frozenset({"is defined"})
"""Constructs that are written like functions but inspect their argument's name instead of its value."""


def free_names(node: Node) -> frozenset[str]:
    """Return the names that the expression does not define, including fields of items in a filter."""
    return frozenset(_free(node, frozenset(), _RULES))


def read_names(node: Node) -> frozenset[str]:
    """Return the free names whose values are read, without those that are only called."""
    return frozenset(_free(node, frozenset(), _READING))


def _free(node: object, bound: Bound, rules: Rules) -> Iterator[str]:
    if isinstance(node, tree.Name):
        if node.name not in bound:
            yield node.name
    elif isinstance(node, tuple):
        for child in node:
            yield from _free(child, bound, rules)
    elif isinstance(node, Node):
        for child, names in rules.get(type(node), _plain)(node):
            yield from _free(child, bound | names, rules)


def _plain(node: Any) -> Parts:
    for field in type(node).__dataclass_fields__:
        yield getattr(node, field), _NOTHING


def _context(node: tree.Context) -> Parts:
    names: Bound = _NOTHING
    for name, value in node.entries:
        yield value, names
        names |= {name}


def _function(node: tree.FunctionOf) -> Parts:
    yield node.body, frozenset(name for name, _ in node.parameters)


def _filter(node: tree.Filter) -> Parts:
    yield node.base, _NOTHING
    yield node.condition, frozenset({"item"})


def _in(node: tree.In) -> Parts:
    yield node.value, _NOTHING
    yield node.tests, frozenset({"?"})


def _loop(node: tree.For | tree.Quantified) -> Parts:
    names: Bound = _NOTHING
    for iterator in node.iterators:
        yield (iterator.source, iterator.last), names
        names |= {iterator.name}
    if isinstance(node, tree.For):
        yield node.body, names | {"partial"}
    else:
        yield node.condition, names


def _call(node: tree.Call) -> Parts:
    if not isinstance(node.function, tree.Name):
        yield node.function, _NOTHING
    elif node.function.name in FORMS:
        return  # a special form does not read its argument's value
    yield node.arguments, _NOTHING


_RULES: Final[Rules] = {
    tree.Context: _context,
    tree.FunctionOf: _function,
    tree.Filter: _filter,
    tree.In: _in,
    tree.For: _loop,
    tree.Quantified: _loop,
}
_READING: Final[Rules] = {**_RULES, tree.Call: _call}
