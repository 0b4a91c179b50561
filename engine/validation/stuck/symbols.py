"""FEEL expressions over symbols, which stand for values that are known only at run time.

This module is part of the search that simulates a process to find where an instance can get stuck. It substitutes known
values into expressions and computes the parts that become constant. A FEEL context is a dictionary.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Hashable
from dataclasses import dataclass, fields
from enum import Enum, auto
from functools import lru_cache
from typing import Any, Final

from typing_extensions import override

from saanphaen.engine.bpmn.model import Expression
from saanphaen.engine.feel import FeelError, compile_expression, tree
from saanphaen.engine.feel.builtins import BUILTINS
from saanphaen.engine.feel.compiler import compile_tree
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.free_names import SPECIAL_FORMS, free_names, read_names
from saanphaen.engine.feel.tree import Literal, Name, Node

NULL: Final = Literal(None)
TRUE: Final = Literal(value=True)
# An arbitrary fixed time for evaluating expressions that do not read the clock.
ANY_TIME: Final = dt.datetime(2026, 1, 1, tzinfo=dt.UTC)
OTHER_MEMBERS_KEY: Final = "\0"  #: The entry of a context that stands for all members that the diagram has not set.
BOOLEAN_NODE_TYPES: Final = (tree.Comparison, tree.Conjunction, tree.Disjunction, tree.Between, tree.In)
_FOLDABLE_NODE_TYPES: Final = (
    *BOOLEAN_NODE_TYPES,
    tree.Chain,
    tree.Negation,
    tree.Path,
    tree.Filter,
    tree.If,
    tree.Quantified,
    tree.InstanceOf,
)
_VOLATILE_FUNCTIONS: Final = frozenset({"now", "today", "random number", "uuid"})


class SymbolOrigin(Enum):
    """Where a symbol's value comes from, which determines what the search may assume about it."""

    CHOICE = auto()  #: A person picks one of `Symbol.options`.
    TYPED = auto()  #: A person types any number or text.
    EXTERNAL = auto()  #: It is start data, or the result of a handler, message or decision.
    PRESUMED = auto()  #: It is `Symbol.presumed`, unless start data or a handler has set the variable.
    UNKNOWN = auto()  #: The search has lost track of it, so no path that depends on it is certain.


@dataclass(frozen=True, slots=True)
class Symbol(Name):
    """The value that step `writer` gave to a variable. `visit` distinguishes the iterations of a loop."""

    origin: SymbolOrigin = SymbolOrigin.EXTERNAL
    writer: str = ""
    visit: int = 0
    label: str = ""  #: The label of the form field.
    options: tuple[tuple[Hashable, str], ...] = ()  #: Each value with its label.
    presumed: Literal = NULL
    required: bool = False
    # Whether this is the choice with which a user completes a task, such as approve or return.
    is_outcome: bool = False

    @override
    def __hash__(self) -> int:
        """Hash only the fields that usually differ, because the search hashes symbols at every move."""
        return hash((self.name, self.writer, self.visit))


UNKNOWN: Final = Symbol("", SymbolOrigin.UNKNOWN)


def parse_expression(expression: Expression | None) -> Node:
    """Return the syntax tree of an expression in a diagram."""
    if expression is None:
        return NULL
    if not expression.is_feel:
        return Literal(expression.text)
    try:
        node = compile_expression(expression.text).tree
    except FeelError:
        return UNKNOWN
    return UNKNOWN if SPECIAL_FORMS & free_names(node) else node


def parse_condition(expression: Expression | None) -> Node:
    """Return the syntax tree of a condition. A missing condition holds."""
    if expression is None:
        return TRUE
    return parse_expression(expression) if expression.is_feel else Literal(expression.text.strip() == "true")


@lru_cache(maxsize=4096)
def external_symbol(name: str) -> Symbol:
    """Return the value of a variable that no step has set."""
    return Symbol(name)


def negated(node: Node) -> Node:
    """Return `not(node)`."""
    return tree.Call(Name("not"), (node,), None)


@lru_cache(maxsize=4096)
def symbols_in(node: Node) -> tuple[Symbol, ...]:
    """Return the symbols of an expression from left to right."""
    return tuple(dict.fromkeys(reversed([part for part in tree.walk_nodes(node) if isinstance(part, Symbol)])))


@lru_cache(maxsize=4096)
def variables_in(node: Node) -> frozenset[str]:
    """Return the variables that an expression reads."""
    return frozenset() if isinstance(node, Symbol) else read_names(node)


@lru_cache(maxsize=4096)
def reads_clock(node: Node) -> bool:
    """Return whether an expression's value can change while its variables stay the same."""
    return bool(free_names(node) & _VOLATILE_FUNCTIONS)


@lru_cache(maxsize=4096)
def substituted(node: Node, values: tuple[tuple[Name, Node], ...]) -> Node:
    """Replace variables or symbols in an expression, and compute the parts that become constant."""
    return _substituted(node, dict(values))


def _substituted(node: Node, values: dict[Name, Node]) -> Node:
    match node:
        case Literal():
            return node
        case Name():
            return values.get(node, node)
        case tree.Context(entries):
            inner = dict(values)
            for name, value in entries:
                inner[Name(name)] = _substituted(value, inner)
            return tree.Context(tuple((name, inner[Name(name)]) for name, _value in entries))
        case tree.Call(Name(name) as function, arguments, names) if name in BUILTINS:
            return _simplified(
                tree.Call(function, tuple(_substituted(argument, values) for argument in arguments), names)
            )
        case tree.For() | tree.Quantified() | tree.FunctionLiteral() | tree.Filter():
            # These constructs bind their own variables, which must not be replaced.
            free = free_names(node)
            values = {name: value for name, value in values.items() if isinstance(name, Symbol) or name.name in free}
    parts = (_map_nodes(getattr(node, field.name), lambda part: _substituted(part, values)) for field in fields(node))
    return _simplified(type(node)(*parts))


def _map_nodes(part: object, change: Callable[[Node], Node]) -> Any:
    if isinstance(part, tuple):
        return tuple(_map_nodes(item, change) for item in part)
    return change(part) if isinstance(part, Node) else part


def _simplified(node: Node) -> Node:
    match node:
        case tree.Path(tree.Context(entries), name):
            members = dict(entries)
            return members.get(name) or _simplified(tree.Path(members.get(OTHER_MEMBERS_KEY, NULL), name))
        case tree.Call(Name("list contains"), (tree.ListLiteral(items), value), None) if items and symbols_in(value):
            return tree.Disjunction(tuple(tree.Comparison("=", value, item) for item in items))
        case tree.Comparison("=" | "!=" as operator, tree.Context() | tree.ListLiteral(), Literal(None)):
            return Literal(operator == "!=")
        case tree.Conjunction(parts) | tree.Disjunction(parts):
            # One true part decides an `or`, and one false part decides an `and`.
            deciding = isinstance(node, tree.Disjunction)
            if any(isinstance(part, Literal) and part.value is deciding for part in parts):
                return Literal(deciding)
    return (
        _fold_constant(node) if isinstance(node, (*_FOLDABLE_NODE_TYPES, tree.Call)) and not symbols_in(node) else node
    )


def _fold_constant(node: Node) -> Node:
    """Evaluate an expression to a literal if it reads no variables and calls only deterministic built-ins."""
    called = free_names(node)
    if read_names(node) or called & _VOLATILE_FUNCTIONS or not called <= BUILTINS.keys():
        return node
    try:
        value = compile_tree(node)(Evaluation({}, ANY_TIME, dt.UTC, None))
    except FeelError:
        return UNKNOWN
    return Literal(value) if isinstance(value, Hashable) else node
