"""Finds the free names of an expression: the names that it uses but does not define.

FEEL defines three names implicitly: `item` in a filter, `?` in unary tests and `partial` in a `for` loop.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any, Final

from saanphaen.engine.feel import tree
from saanphaen.engine.feel.tree import Node

BoundNames = frozenset[str]
# The children of a node, each with the names that the node defines for it.
ScopedChildren = Iterator[tuple[object, BoundNames]]
ScopingRules = Mapping[type, Callable[[Any], ScopedChildren]]
_NO_NAMES: Final[BoundNames] = frozenset()

SPECIAL_FORMS: Final = frozenset({"is defined"})
"""Constructs that are written like functions but inspect their argument's name instead of its value."""


def free_names(node: Node) -> frozenset[str]:
    """Return the names that the expression does not define, including fields of items in a filter."""
    return frozenset(_find_free_names(node, frozenset(), _FREE_NAME_RULES))


def read_names(node: Node) -> frozenset[str]:
    """Return the free names whose values are read, without those that are only called."""
    return frozenset(_find_free_names(node, frozenset(), _READ_NAME_RULES))


def _find_free_names(node: object, bound: BoundNames, rules: ScopingRules) -> Iterator[str]:
    if isinstance(node, tree.Name):
        if node.name not in bound:
            yield node.name
    elif isinstance(node, tuple):
        for child in node:
            yield from _find_free_names(child, bound, rules)
    elif isinstance(node, Node):
        for child, names in rules.get(type(node), _default_children)(node):
            yield from _find_free_names(child, bound | names, rules)


def _default_children(node: Any) -> ScopedChildren:
    for field in type(node).__dataclass_fields__:
        yield getattr(node, field), _NO_NAMES


def _context_children(node: tree.Context) -> ScopedChildren:
    names: BoundNames = _NO_NAMES
    for name, value in node.entries:
        yield value, names
        names |= {name}


def _function_children(node: tree.FunctionLiteral) -> ScopedChildren:
    yield node.body, frozenset(name for name, _ in node.parameters)


def _filter_children(node: tree.Filter) -> ScopedChildren:
    yield node.base, _NO_NAMES
    yield node.condition, frozenset({"item"})


def _membership_children(node: tree.In) -> ScopedChildren:
    yield node.value, _NO_NAMES
    yield node.tests, frozenset({"?"})


def _loop_children(node: tree.For | tree.Quantified) -> ScopedChildren:
    names: BoundNames = _NO_NAMES
    for iterator in node.iterators:
        yield (iterator.source, iterator.last), names
        names |= {iterator.name}
    if isinstance(node, tree.For):
        yield node.body, names | {"partial"}
    else:
        yield node.condition, names


def _call_children(node: tree.Call) -> ScopedChildren:
    if not isinstance(node.function, tree.Name):
        yield node.function, _NO_NAMES
    elif node.function.name in SPECIAL_FORMS:
        return  # a special form does not read its argument's value
    yield node.arguments, _NO_NAMES


_FREE_NAME_RULES: Final[ScopingRules] = {
    tree.Context: _context_children,
    tree.FunctionLiteral: _function_children,
    tree.Filter: _filter_children,
    tree.In: _membership_children,
    tree.For: _loop_children,
    tree.Quantified: _loop_children,
}
_READ_NAME_RULES: Final[ScopingRules] = {**_FREE_NAME_RULES, tree.Call: _call_children}
