"""Decides whether the conditions that a path has passed can all hold together."""

from __future__ import annotations

import datetime as dt
import math
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import lru_cache
from itertools import permutations
from typing import Final

from engine.feel import FeelError
from engine.feel.compiler import compile_tree
from engine.feel.environment import Run
from engine.feel.tree import Node, parts_of
from engine.feel.values import Value
from engine.validation.condition_cases import Terms, Undecided, combinations, is_variable
from engine.validation.stuck.symbols import ANY_TIME, Origin, Symbol, reads_clock, symbols_in

_MAX_CASES: Final = 256


@dataclass(frozen=True, slots=True)
class Solution:
    """An example in which all constraints hold."""

    certain: bool = False  #: False if the constraints may exclude each other in a way that the solver cannot see.
    expected: bool = False  #: Whether a form or the diagram shows that the example's values occur.
    example: tuple[tuple[Node, Value], ...] = ()


def related(constraints: Collection[Node], to: Iterable[Node]) -> frozenset[Node]:
    """Return the constraints that share a symbol with these expressions, directly or through each other."""
    if not constraints:
        return frozenset()
    symbols = {symbol for node in to for symbol in symbols_in(node)}
    found = {one for one in constraints if reads_clock(one)}
    while more := [one for one in constraints if one not in found and not symbols.isdisjoint(symbols_in(one))]:
        found.update(more)
        symbols.update(symbol for one in more for symbol in symbols_in(one))
    return frozenset(found)


@lru_cache(maxsize=4096)
def solve(constraints: frozenset[Node]) -> Solution | None:
    """Return an example that satisfies the constraints, or None if they contradict each other."""
    try:
        return _solve(sorted(constraints, key=repr))
    except (FeelError, Undecided, TypeError):  # TypeError: constants that cannot be hashed or ordered
        return Solution()


def _solve(constraints: Sequence[Node]) -> Solution | None:
    terms = Terms({})
    tests = [compile_tree(terms.boolean(one)) for one in constraints]
    values = terms.values()
    nodes: dict[str, Node] = {}
    expected: dict[str, list[Value]] = {}
    for name, node, constants, ordered in terms.compared():
        if isinstance(node, Symbol) and node.required:
            values[name] = [value for value in values[name] if value not in (None, "")]
        nodes[name] = node
        expected[name] = [value for value in values[name] if _is_expected(node, value, constants, ordered=ordered)]
    if math.prod(map(len, values.values())) > _MAX_CASES:
        return Solution()

    def first(cases: Iterable[dict[str, Value]]) -> dict[str, Value] | None:
        return next((c for c in cases if all(test(Run(c, ANY_TIME, dt.UTC, None)) is True for test in tests)), None)

    usual = list(combinations(expected))
    case = first(usual) or first(combinations(values))
    if case is None:
        return None
    # "Not a" at one gateway and "not b" at another need a third value, which may not exist.
    invented = case not in usual and all(
        any(test(Run(other, ANY_TIME, dt.UTC, None)) is True for other in usual) for test in tests
    )
    example = tuple((nodes[name], value) for name, value in case.items())
    return Solution(not invented and _are_independent(nodes.values()), case in usual, example)


def _is_expected(term: Node, value: Value, constants: Sequence[Value], *, ordered: bool) -> bool:
    named = [constant for constant in constants if constant is not None]
    if value is None:
        return False
    if isinstance(value, bool) or value in named or not named:
        return True
    if isinstance(term, Symbol) and term.origin is Origin.TYPED:
        return not isinstance(value, int | Decimal) or value >= 0
    return ordered and bool(min(named) <= value <= max(named))


def _are_independent(terms: Collection[Node]) -> bool:
    if any(symbol.origin is Origin.UNKNOWN for term in terms for symbol in symbols_in(term)):
        return False
    return not any(_may_depend(one, other) for one, other in permutations(terms, 2))


def _may_depend(one: Node, other: Node) -> bool:
    if is_variable(one) and is_variable(other):
        return one in parts_of(other)
    own, others = set(symbols_in(one)), set(symbols_in(other))
    return own == others or bool(own & others)
