"""Tracks the symbolic values of the variables on one path, and branches them on conditions.

This module is part of the search that simulates a process to find where an instance can get stuck. A symbol stands for
a value that is known only at run time, and a constraint is a condition that is assumed to hold for symbols. A presumed
symbol has a known value, unless start data or a handler overwrites it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache

from saanphaen.engine.feel.tree import Conjunction, Literal, Name, Node
from saanphaen.engine.validation.stuck.constraints import constrained_symbols, related_constraints, solve_constraints
from saanphaen.engine.validation.stuck.symbols import (
    Symbol,
    SymbolOrigin,
    external_symbol,
    negated,
    substituted,
    symbols_in,
    variables_in,
)

# The symbol of a form field, and the option that the user is assumed to pick.
ChosenOption = tuple[Symbol, object]


@dataclass(frozen=True, slots=True)
class PathData:
    """The variables as expressions over symbols, and the constraints that earlier gateways put on the symbols."""

    variables: tuple[tuple[str, Node], ...] = ()
    constraints: frozenset[Node] = frozenset()
    certain: bool = True  #: False once the path depends on something that the search cannot decide.
    answers: tuple[ChosenOption, ...] = field(default=(), compare=False)  #: The options picked during the current move.

    def value(self, expression: Node) -> Node:
        """Evaluate an expression as far as possible. A variable that nothing has set is external data."""
        variables = dict(self.variables)
        values = tuple(
            (Name(name), variables.get(name) or external_symbol(name)) for name in sorted(variables_in(expression))
        )
        return substituted(expression, values)

    def updated(self, values: Mapping[str, Node]) -> PathData:
        """Return the data with these variables set."""
        return self._with_variables(tuple(sorted({**dict(self.variables), **values}.items()))) if values else self

    def filter_variables(self, keep: Callable[[str], bool]) -> PathData:
        """Return the data with only the variables whose name `keep` accepts."""
        return self._with_variables(tuple(variable for variable in self.variables if keep(variable[0])))

    def with_constraints(self, *constraints: Node) -> PathData:
        """Return the data with further constraints."""
        return PathData(self.variables, self.constraints.union(constraints), self.certain, self.answers)

    def as_uncertain(self) -> PathData:
        """Return the data of a path that may be impossible."""
        return replace(self, certain=False)

    def fresh_symbol(self, symbol: Symbol) -> Symbol:
        """Return a copy of a symbol that is distinct from the symbols of earlier loop iterations."""
        in_variables = {used for _name, node in self.variables for used in symbols_in(node)}
        while symbol in in_variables or symbol in constrained_symbols(self.constraints):
            symbol = replace(symbol, visit=symbol.visit + 1)
        return symbol

    def with_symbol_replaced(self, symbol: Symbol, value: Node) -> PathData:
        """Replace a symbol in all variables."""
        variables = tuple(
            (name, substituted(node, ((symbol, value),)) if symbol in symbols_in(node) else node)
            for name, node in self.variables
        )
        return self._with_variables(variables)

    def _with_variables(self, variables: tuple[tuple[str, Node], ...]) -> PathData:
        return PathData(variables, self.constraints, self.certain, self.answers)


@dataclass(frozen=True, slots=True)
class Branch:
    """One possible result of testing conditions in order."""

    data: PathData
    true_conditions: tuple[int, ...] = ()  #: The positions of the conditions that are true.
    failed: bool = False  #: Whether a condition was neither true nor false.
    assumed: tuple[Node, ...] = ()  # The constraints that this result puts on the symbols.
    narrows: bool = False  #: Whether that is more than the earlier constraints imply.


def branch_on_conditions(
    data: PathData, conditions: Sequence[Node], *, first_only: bool = True, has_default: bool = True
) -> Iterator[Branch]:
    """Yield the possible results of testing conditions in order.

    With `first_only`, testing stops at the first true condition. `has_default` says that the process continues if none
    of them holds.
    """
    symbols = {symbol for condition in conditions for symbol in symbols_in(data.value(condition))}
    presumed = [symbol for symbol in symbols if symbol.origin is SymbolOrigin.PRESUMED]
    presumed_data = data
    for symbol in presumed:
        presumed_data = presumed_data.with_symbol_replaced(symbol, symbol.presumed)
        data = data.with_symbol_replaced(symbol, data.fresh_symbol(replace(symbol, origin=SymbolOrigin.EXTERNAL)))
    # If the gateway cannot work with the presumed values, the author expects something else to set them.
    for branch in _evaluate_conditions(presumed_data, conditions, first_only=first_only) if presumed else ():
        if not branch.failed and (has_default or branch.true_conditions):
            data = data.as_uncertain()
            yield branch
    yield from _evaluate_conditions(data, conditions, first_only=first_only)


def _evaluate_conditions(data: PathData, conditions: Sequence[Node], *, first_only: bool) -> Iterator[Branch]:
    """Test the conditions in order, branching on each form option and each undecided result."""
    waiting = [(0, Branch(data))]
    while waiting:
        position, branch = waiting.pop()
        if position == len(conditions) or branch.failed or (first_only and branch.true_conditions):
            yield _apply_assumptions(branch, first_only=first_only)
            continue
        value = branch.data.value(conditions[position])
        choice = next((symbol for symbol in symbols_in(value) if symbol.origin is SymbolOrigin.CHOICE), None)
        if choice is None:
            waiting += [(position + 1, result) for result in _split_on_condition(branch, position, value)]
            continue
        for option, _label in reversed(choice.options):
            answers = (*branch.data.answers, (choice, option))
            picked = replace(branch.data.with_symbol_replaced(choice, Literal(option)), answers=answers)
            waiting.append((position, replace(branch, data=picked)))


def _split_on_condition(branch: Branch, position: int, value: Node) -> Iterator[Branch]:
    holds = replace(branch, true_conditions=(*branch.true_conditions, position))
    if isinstance(value, Literal):
        yield holds if value.value is True else replace(branch, failed=value.value is not False)
        return
    possible = _possible_results(value, branch.data.constraints, branch.assumed)
    for is_true, constraint in possible:
        result = holds if is_true else branch
        is_implied = len(possible) == 1
        yield replace(result, assumed=(*branch.assumed, constraint), narrows=branch.narrows or not is_implied)


@lru_cache(maxsize=1024)
def _possible_results(
    test: Node, constraints: frozenset[Node], assumed: tuple[Node, ...]
) -> tuple[tuple[bool, Node], ...]:
    """Return the results that a test can still have, each with the constraint that it adds."""
    context = related_constraints(constraints.union(assumed), [test])
    both = ((False, negated(test)), (True, test))
    return tuple(
        (result, constraint) for result, constraint in both if solve_constraints(context | {constraint}) is not None
    )


@lru_cache(maxsize=1024)
def _group_assumptions(assumptions: tuple[Node, ...]) -> tuple[Node, ...]:
    """Return one conjunction for each group of assumptions that share symbols."""
    constraints = frozenset(assumptions)
    groups = dict.fromkeys(related_constraints(constraints, [assumption]) | {assumption} for assumption in assumptions)
    return tuple(Conjunction(tuple(node for node in assumptions if node in group)) for group in groups)


def _apply_assumptions(branch: Branch, *, first_only: bool) -> Branch:
    """Add a branch's assumptions to its data, as one constraint for each group that shares symbols."""
    if not branch.narrows:
        return branch
    data = branch.data
    for constraint in _group_assumptions(branch.assumed):
        earlier = related_constraints(data.constraints, [constraint])
        solution = solve_constraints(earlier | {constraint})
        # A flow that the author drew is assumed to be possible, unless the path so far constrains its data.
        is_unconstrained = (
            first_only
            and not earlier
            and all(symbol.origin is not SymbolOrigin.UNKNOWN for symbol in symbols_in(constraint))
        )
        if not (is_unconstrained or (solution and solution.certain)):
            data = data.as_uncertain()
        data = data.with_constraints(constraint)
    return replace(branch, data=data)
