"""The FEEL syntax tree, which the parser builds and the compiler reads."""

from __future__ import annotations

from collections import abc
from dataclasses import dataclass
from typing import Any

from typing_extensions import override

from saanphaen.engine.feel.environment import Closure
from saanphaen.engine.feel.values import FeelType


@dataclass(frozen=True, slots=True)
class Node:
    """A part of an expression."""


@dataclass(frozen=True, slots=True)
class Literal(Node):
    """A literal value."""

    value: Any

    @override
    def __eq__(self, other: object) -> bool:
        """Compare the types too, because `true` is not `1` in FEEL."""
        return isinstance(other, Literal) and (type(self.value), self.value) == (type(other.value), other.value)

    @override
    def __hash__(self) -> int:
        return hash(self.value)


@dataclass(frozen=True, slots=True)
class Name(Node):
    """A reference to a variable or function."""

    name: str


@dataclass(frozen=True, slots=True)
class Path(Node):
    """A member of a context, or a property of a date, time, duration or range."""

    base: Node
    name: str


@dataclass(frozen=True, slots=True)
class Filter(Node):
    """A selection from a list, by position or by condition."""

    base: Node
    condition: Node
    # whether a number selects a position; in a boxed filter it is an invalid condition
    by_position: bool = True


@dataclass(frozen=True, slots=True)
class Negation(Node):
    """A unary minus."""

    operand: Node


@dataclass(frozen=True, slots=True)
class Chain(Node):
    """Arithmetic operations of equal precedence, applied from left to right."""

    first: Node
    rest: tuple[tuple[str, Node], ...]


@dataclass(frozen=True, slots=True)
class Comparison(Node):
    """A comparison, whose `sign` is `=`, `!=`, `<`, `<=`, `>` or `>=`."""

    sign: str
    left: Node
    right: Node


@dataclass(frozen=True, slots=True)
class Conjunction(Node):
    """Operands joined by `and`."""

    parts: tuple[Node, ...]


@dataclass(frozen=True, slots=True)
class Disjunction(Node):
    """Operands joined by `or`."""

    parts: tuple[Node, ...]


@dataclass(frozen=True, slots=True)
class Between(Node):
    """`value between low and high`, which includes both bounds."""

    value: Node
    low: Node
    high: Node


@dataclass(frozen=True, slots=True)
class In(Node):
    """`value in tests`, which is true if the value passes any of the unary tests."""

    value: Node
    tests: tuple[Node, ...]


@dataclass(frozen=True, slots=True)
class Tests(Node):
    """The unary tests of a decision table cell, applied to `?`. A cell without tests (`-`) always matches."""

    tests: tuple[Node, ...]
    negated: bool


@dataclass(frozen=True, slots=True)
class InstanceOf(Node):
    """`value instance of type`."""

    value: Node
    type: FeelType


@dataclass(frozen=True, slots=True)
class If(Node):
    """An `if` expression, with a (condition, value) branch for the `if` and for each `else if`."""

    branches: tuple[tuple[Node, Node], ...]
    otherwise: Node


@dataclass(frozen=True, slots=True)
class Iterator(Node):
    """`name in list`, or `name in first..last`."""

    name: str
    source: Node
    last: Node | None


@dataclass(frozen=True, slots=True)
class For(Node):
    """A `for` loop, which builds a list from every combination of its iterators."""

    iterators: tuple[Iterator, ...]
    body: Node


@dataclass(frozen=True, slots=True)
class Quantified(Node):
    """`some` or `every`."""

    every: bool
    iterators: tuple[Iterator, ...]
    condition: Node


@dataclass(frozen=True, slots=True)
class Context(Node):
    """A context literal, in which each entry can refer to earlier entries."""

    entries: tuple[tuple[str, Node], ...]


@dataclass(frozen=True, slots=True)
class ListLiteral(Node):
    """A list literal."""

    items: tuple[Node, ...]


@dataclass(frozen=True, slots=True)
class RangeLiteral(Node):
    """A range literal, such as `[1..5]`."""

    start: Node
    end: Node
    start_included: bool
    end_included: bool


@dataclass(frozen=True, slots=True)
class UnaryRange(Node):
    """A range written as a comparison, such as `< 5`."""

    sign: str
    end: Node


@dataclass(frozen=True, slots=True)
class FunctionLiteral(Node):
    """A function literal. `body` is None for an external function, which this engine never calls."""

    parameters: tuple[tuple[str, FeelType | None], ...]
    body: Node | None


@dataclass(frozen=True, slots=True)
class Call(Node):
    """A function call, whose arguments are either all positional or all named."""

    function: Node
    arguments: tuple[Node, ...]
    names: tuple[str, ...] | None


@dataclass(frozen=True, slots=True)
class Foreign(Node):
    """A node that another package defines, such as a decision table.

    `make` receives the compiler and builds the node's closure from the closures of `parts`.
    """

    parts: tuple[Node, ...]
    make: abc.Callable[[abc.Callable[[Node], Closure]], Closure]


def walk_nodes(node: Node) -> abc.Iterator[Node]:
    """Yield a node and all its descendants."""
    stack: list[object] = [node]
    while stack:
        part = stack.pop()
        if isinstance(part, tuple):
            stack.extend(part)
        elif isinstance(part, Node):
            yield part
            stack.extend(getattr(part, field) for field in type(part).__dataclass_fields__)


def step_cost(node: Node) -> int:
    """Return how many steps one evaluation of a tree counts as."""
    return 1 + sum(1 for _ in walk_nodes(node)) // 8


def mentions(node: Node, name: str) -> bool:
    """Return whether a name occurs anywhere in a tree."""
    return any(isinstance(part, Name) and part.name == name for part in walk_nodes(node))
