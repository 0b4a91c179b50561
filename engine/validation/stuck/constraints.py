"""Decides whether the conditions that a path has passed can all hold together.

This module is part of the search that simulates a process to find where an instance can get stuck. A symbol stands for
a value that is known only at run time, and a constraint is a FEEL condition over symbols. The solver tries
representative values for each operand (term) of the constraints. It prefers "expected" values, which a form or the
diagram shows to be realistic.
"""

from __future__ import annotations

import datetime as dt
import math
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import lru_cache
from itertools import permutations
from typing import Final

from saanphaen.engine.feel import FeelError
from saanphaen.engine.feel.compiler import compile_tree
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.tree import Node, walk_nodes
from saanphaen.engine.feel.values import Value
from saanphaen.engine.validation.condition_cases import ConditionOperands, Undecided, combinations, is_variable
from saanphaen.engine.validation.stuck.symbols import ANY_TIME, Symbol, SymbolOrigin, reads_clock, symbols_in

_MAX_CASES: Final = 256


@dataclass(frozen=True, slots=True)
class Solution:
    """An example in which all constraints hold. An empty `Solution()` means that the solver could not decide."""

    certain: bool = False  #: False if the constraints may exclude each other in a way that the solver cannot see.
    expected: bool = False  #: Whether a form or the diagram shows that the example's values occur.
    example: tuple[tuple[Node, Value], ...] = ()


@lru_cache(maxsize=1024)
def constrained_symbols(constraints: frozenset[Node]) -> frozenset[Symbol]:
    """Return the symbols that occur in any of the constraints."""
    return frozenset(symbol for constraint in constraints for symbol in symbols_in(constraint))


def related_constraints(constraints: frozenset[Node], expressions: Iterable[Node]) -> frozenset[Node]:
    """Return the constraints that share a symbol with these expressions, directly or through each other."""
    if not constraints:
        return frozenset()
    symbols = (symbol for node in expressions for symbol in symbols_in(node))
    return _constraints_on(constraints, constrained_symbols(constraints).intersection(symbols))


@lru_cache(maxsize=1024)
def _constraints_on(constraints: frozenset[Node], first_symbols: frozenset[Symbol]) -> frozenset[Node]:
    """Return the constraints that concern these symbols, directly or through each other."""
    symbols = set(first_symbols)
    # Constraints on the current time are always included.
    connected = {constraint for constraint in constraints if reads_clock(constraint)}
    while True:
        additions = [
            constraint
            for constraint in constraints
            if constraint not in connected and not symbols.isdisjoint(symbols_in(constraint))
        ]
        if not additions:
            break
        connected.update(additions)
        symbols.update(symbol for constraint in additions for symbol in symbols_in(constraint))
    return frozenset(connected)


@lru_cache(maxsize=4096)
def solve_constraints(constraints: frozenset[Node]) -> Solution | None:
    """Return an example that satisfies the constraints, or None if they contradict each other."""
    try:
        return _solve(sorted(constraints, key=repr))
    except (FeelError, Undecided, TypeError):  # TypeError: constants that cannot be hashed or ordered
        return Solution()


def _solve(constraints: Sequence[Node]) -> Solution | None:
    terms = ConditionOperands({})
    tests = [compile_tree(terms.replace_terms(constraint)) for constraint in constraints]
    values = terms.values()
    nodes: dict[str, Node] = {}
    expected_values: dict[str, list[Value]] = {}
    for name, node, constants, ordered in terms.compared_terms():
        if isinstance(node, Symbol) and node.required:
            values[name] = [value for value in values[name] if value not in (None, "")]
        nodes[name] = node
        expected_values[name] = [
            value for value in values[name] if _is_expected(node, value, constants, ordered=ordered)
        ]
    if math.prod(map(len, values.values())) > _MAX_CASES:
        return Solution()

    def first_satisfying(cases: Iterable[dict[str, Value]]) -> dict[str, Value] | None:
        return next(
            (
                candidate
                for candidate in cases
                if all(test(Evaluation(candidate, ANY_TIME, dt.UTC, None)) is True for test in tests)
            ),
            None,
        )

    expected_cases = list(combinations(expected_values))
    case = first_satisfying(expected_cases) or first_satisfying(combinations(values))
    if case is None:
        return None
    # "Not a" at one gateway and "not b" at another need a third value, which may not exist.
    needs_unproven_value = case not in expected_cases and all(
        any(test(Evaluation(other, ANY_TIME, dt.UTC, None)) is True for other in expected_cases) for test in tests
    )
    example = tuple((nodes[name], value) for name, value in case.items())
    return Solution(
        certain=not needs_unproven_value and _are_independent(nodes.values()),
        expected=case in expected_cases,
        example=example,
    )


def _is_expected(term: Node, value: Value, constants: Sequence[Value], *, ordered: bool) -> bool:
    """Return whether a form or the diagram's constants suggest that the term can really have this value."""
    non_null = [constant for constant in constants if constant is not None]
    if value is None:
        return False
    if isinstance(value, bool) or value in non_null or not non_null:
        return True
    # A user can type any value into a form, but negative numbers are not considered realistic.
    if isinstance(term, Symbol) and term.origin is SymbolOrigin.TYPED:
        return not isinstance(value, int | Decimal) or value >= 0
    return ordered and bool(min(non_null) <= value <= max(non_null))


def _are_independent(terms: Collection[Node]) -> bool:
    """Return whether each term can take its value regardless of the other terms."""
    if any(symbol.origin is SymbolOrigin.UNKNOWN for term in terms for symbol in symbols_in(term)):
        return False
    return not any(_may_depend(term, other) for term, other in permutations(terms, 2))


def _may_depend(term: Node, other: Node) -> bool:
    if is_variable(term) and is_variable(other):
        return term in walk_nodes(other)
    symbols = set(symbols_in(term))
    other_symbols = set(symbols_in(other))
    return symbols == other_symbols or bool(symbols & other_symbols)
