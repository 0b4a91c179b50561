"""Finds a case that a set of FEEL conditions does not cover, by trying combinations of typical values.

Validation uses this to warn about gateways at which no flow could be taken. A term is a non-constant operand of a
condition, and a case assigns one value to each term.

Comparisons with constants and between variables divide a variable's values into a few classes, so trying one value per
class is as good as trying all. Any other operand, such as a function call or arithmetic, is treated as an independent
variable. Full coverage can then still be proved, but a missed case cannot. Numbers have the precision of the constants,
so with 5 and 6 no value between them is tried.
"""

from __future__ import annotations

import datetime as dt
import math
from collections.abc import Hashable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from functools import lru_cache
from itertools import product
from typing import Final

from saanphaen.engine.feel import FeelError, YearsMonthsDuration, compile_expression
from saanphaen.engine.feel.compiler import compile_tree
from saanphaen.engine.feel.environment import Closure, Evaluation
from saanphaen.engine.feel.free_names import free_names, read_names
from saanphaen.engine.feel.json_values import format_literal
from saanphaen.engine.feel.tree import (
    Between,
    Call,
    Comparison,
    Conjunction,
    Disjunction,
    If,
    In,
    ListLiteral,
    Literal,
    Name,
    Node,
    Path,
    RangeLiteral,
    UnaryRange,
)
from saanphaen.engine.feel.values import FeelValueKind, Value, kind_of

Choices = Mapping[str, frozenset[str]]
"""The possible text values of each variable for which they are known."""

# An arbitrary fixed time, so that the result does not depend on the clock.
_NOW: Final = dt.datetime(2026, 1, 1, tzinfo=dt.UTC)
_MAX_COMBINATIONS: Final = 500
# Stands for any text that the conditions do not mention.
OTHER_TEXT: Final = "something else"
_EQUALITY_OPERATORS: Final = ("=", "!=")
_TRUE: Final = Literal(value=True)
_TEMPORAL_CONSTRUCTORS: Final = frozenset({"date", "time", "date and time", "duration", "years and months duration"})
_TEMPORAL_INCREMENTS: Final = {
    FeelValueKind.DATE: dt.timedelta(days=1),
    FeelValueKind.DATE_TIME: dt.timedelta(seconds=1),
    FeelValueKind.DAYS: dt.timedelta(seconds=1),
}


@dataclass(frozen=True, slots=True)
class CoverageVerdict:
    """Whether all cases are covered. If not, `missed` describes a missed case, or is empty if unknown."""

    covered: bool
    missed: str = ""


_UNKNOWN: Final = CoverageVerdict(covered=False)
_COVERED: Final = CoverageVerdict(covered=True)


# Raised when no representative values can be listed for a term, so that coverage stays unknown.
class Undecided(Exception):
    """Values of these kinds cannot be gone through."""


def find_missed_case(conditions: Sequence[str], choices: Choices) -> CoverageVerdict:
    """Find a case in which none of the conditions holds."""
    return _find_missed_case_cached(tuple(conditions), tuple(sorted(choices.items(), key=lambda entry: entry[0])))


@lru_cache(maxsize=1_000)
def _find_missed_case_cached(
    conditions: tuple[str, ...], choices: tuple[tuple[str, frozenset[str]], ...]
) -> CoverageVerdict:
    try:
        terms = ConditionOperands(dict(choices))
        closures = [compile_tree(terms.replace_terms(compile_expression(text).tree)) for text in conditions]
        return _try_all_cases(closures, terms)
    except (FeelError, Undecided, RecursionError):
        return _UNKNOWN


def _try_all_cases(closures: Sequence[Closure], terms: ConditionOperands) -> CoverageVerdict:
    values = terms.values()
    if math.prod(map(len, values.values())) > _MAX_COMBINATIONS:
        return _UNKNOWN
    is_coverage_proved = True
    for case in combinations(values):
        results = {closure(Evaluation(case, _NOW, dt.UTC, None)) for closure in closures}
        if True in results:
            continue
        if results == {False} and not terms.may_be_interdependent:
            return CoverageVerdict(covered=False, missed=_describe_case(case, values, closures, terms))
        is_coverage_proved = False
    return _COVERED if is_coverage_proved else _UNKNOWN


def _describe_case(
    case: Mapping[str, Value],
    values: Mapping[str, Sequence[Value]],
    closures: Sequence[Closure],
    terms: ConditionOperands,
) -> str:
    """Describe a missed case, naming only the variables that it depends on."""
    irrelevant: dict[str, Sequence[Value]] = {}
    for name in case:
        wider = {**irrelevant, name: values[name]}
        if all(
            closure(Evaluation({**case, **other}, _NOW, dt.UTC, None)) is False
            for other in combinations(wider)
            for closure in closures
        ):
            irrelevant = wider
    # if no variable matters, name them all
    relevant_names = [name for name in case if name not in irrelevant] or list(case)
    return ", ".join(f"{terms.source_text(name)} = {format_literal(case[name])}" for name in relevant_names)


def combinations(values: Mapping[str, Sequence[Value]]) -> Iterator[dict[str, Value]]:
    """Yield every way to give each name one of its values."""
    return (dict(zip(values, combination, strict=True)) for combination in product(*values.values()))


@dataclass(eq=False, slots=True)
class _TermGroup:
    """Terms that are compared with each other, and the constants they are compared with."""

    names: set[str] = field(default_factory=set)
    constants: list[Value] = field(default_factory=list)
    # Whether a comparison depends on order, as `<` does, and not only on equality.
    ordered: bool = False


class ConditionOperands:
    """Collects the operands (terms) that conditions compare, and replaces each with a generated name."""

    def __init__(self, choices: Choices) -> None:
        self.may_be_interdependent = False  # whether some terms may depend on each other in a hidden way
        self._choices = choices
        self._names: dict[Node, str] = {}
        self._groups: dict[str, _TermGroup] = {}

    def replace_terms(self, node: Node) -> Node:
        """Replace the terms in a condition."""
        match node:
            case Conjunction(parts):
                node = Conjunction(tuple(map(self.replace_terms, parts)))
            case Disjunction(parts):
                node = Disjunction(tuple(map(self.replace_terms, parts)))
            case Call(Name("not") as function, (part,), None):
                node = Call(function, (self.replace_terms(part),), None)
            case If(branches, otherwise):
                new_branches = tuple((self.replace_terms(test), self.replace_terms(value)) for test, value in branches)
                node = If(new_branches, self.replace_terms(otherwise))
            case Literal(bool()):
                pass
            case Comparison(operator, left, right):
                node = Comparison(
                    operator, *self._replace_compared((left, right), ordered=operator not in _EQUALITY_OPERATORS)
                )
            case Between(value, low, high):
                node = Between(*self._replace_compared((value, low, high), ordered=True))
            case In(value, tests):
                node = In(self._replace_operand(value), tuple(self._replace_in_test(value, test) for test in tests))
            # Any other expression is a Boolean term, as if it were compared with true.
            case _:
                node = self._replace_compared((node, _TRUE), ordered=False)[0]
        return node

    def _replace_in_test(self, value: Node, test: Node) -> Node:
        match test:
            case UnaryRange(operator, end):
                test = UnaryRange(
                    operator, self._replace_compared((value, end), ordered=operator not in _EQUALITY_OPERATORS)[1]
                )
            case RangeLiteral(start, end):
                _, start, end = self._replace_compared((value, start, end), ordered=True)
                test = replace(test, start=start, end=end)
            case ListLiteral(items):
                test = ListLiteral(tuple(self._replace_in_test(value, item) for item in items))
            case _:
                # In a FEEL test, `?` stands for the tested value.
                if "?" in free_names(test):
                    raise Undecided
                test = self._replace_compared((value, test), ordered=False)[1]
        return test

    def _replace_compared(self, nodes: Sequence[Node], *, ordered: bool) -> list[Node]:
        """Replace operands that are compared with each other."""
        operands = [self._replace_operand(node) for node in nodes]
        groups = [self._groups[node.name] for node in operands if isinstance(node, Name)]
        group = groups[0] if groups else _TermGroup()
        for other in groups[1:]:
            if other is not group:
                group.names |= other.names
                group.constants += other.constants
                group.ordered |= other.ordered
                self._groups |= dict.fromkeys(other.names, group)
        group.constants += [node.value for node in operands if isinstance(node, Literal)]
        group.ordered |= ordered
        return operands

    def _replace_operand(self, node: Node) -> Node:
        if isinstance(node, Literal):
            return node
        if free_names(node) <= _TEMPORAL_CONSTRUCTORS and not read_names(node):
            return Literal(compile_tree(node)(Evaluation({}, _NOW, dt.UTC, None)))
        if node not in self._names:
            name = self._names[node] = f"{len(self._names)}"  # no variable begins with a digit
            self._groups[name] = _TermGroup({name})
            self.may_be_interdependent |= not is_variable(node)
        return Name(self._names[node])

    def compared_terms(self) -> Iterator[tuple[str, Node, Sequence[Value], bool]]:
        """Yield each term's name, its expression, the constants it is compared with, and whether order matters."""
        for node, name in self._names.items():
            yield name, node, self._groups[name].constants, self._groups[name].ordered

    def source_text(self, name: str) -> str:
        """Return a term as it is written."""
        return next(variable_path_text(node) for node, term_name in self._names.items() if term_name == name)

    def values(self) -> dict[str, Sequence[Value]]:
        """Return, for each term, one value of each class that the conditions distinguish."""
        self.may_be_interdependent |= any(base in self._names for node in self._names for base in _bases(node))
        values_by_term: dict[str, Sequence[Value]] = {
            name: _representatives(self._groups[name]) for name in self._groups
        }
        for node, name in self._names.items():
            choices = self._choices.get(variable_path_text(node)) if is_variable(node) else None
            if choices and not self._groups[name].ordered:
                values_by_term[name] = sorted(choices)
        return values_by_term


def _representatives(group: _TermGroup) -> list[Value]:
    """Return the group's constants, and enough other values for all its terms to differ."""
    if not all(isinstance(value, Hashable) for value in group.constants):
        raise Undecided
    constants = list(dict.fromkeys(value for value in group.constants if value is not None))
    kinds = {kind_of(value) for value in constants} or {FeelValueKind.NUMBER}
    kind = kinds.pop()
    if kinds:
        raise Undecided
    distances = range(1, len(group.names) + 1)
    if kind is FeelValueKind.BOOLEAN:
        values: list[Value] = [False, True]
    elif kind is FeelValueKind.STRING and not group.ordered:
        values = [*(OTHER_TEXT if number == 1 else f"{OTHER_TEXT} {number}" for number in distances), *constants]
    elif kind is FeelValueKind.NUMBER:
        numbers = constants or [0]
        finest_exponent = min(0, *(int(Decimal(number).as_tuple().exponent) for number in numbers))
        step = Decimal(1).scaleb(finest_exponent) if finest_exponent else 1
        values = [
            *numbers,
            *(number + sign * distance * step for number in numbers for distance in distances for sign in (1, -1)),
        ]
    else:
        values = [*constants, *_neighbours(kind, constants, distances)]
    return list(dict.fromkeys([*values, None] if None in group.constants else values))


def _neighbours(kind: FeelValueKind, constants: Sequence[Value], distances: range) -> Iterator[Value]:
    for value, distance, sign in product(constants, distances, (1, -1)):
        if kind is FeelValueKind.MONTHS:
            yield YearsMonthsDuration(value.months + sign * distance)
            continue
        if kind not in _TEMPORAL_INCREMENTS:
            raise Undecided
        try:
            yield value + sign * distance * _TEMPORAL_INCREMENTS[kind]
        except (OverflowError, TypeError) as error:
            raise Undecided from error


def _bases(node: Node) -> Iterator[Node]:
    """Yield the expressions that a member access is based on: `a.b` and `a` for `a.b.c`."""
    while isinstance(node, Path):
        node = node.base
        yield node


def is_variable(node: Node) -> bool:
    """Return whether an expression is a variable or a member of one."""
    return isinstance([node, *_bases(node)][-1], Name)


def variable_path_text(node: Node) -> str:
    """Return a variable or its member as it is written."""
    if isinstance(node, Path):
        return f"{variable_path_text(node.base)}.{node.name}"
    return node.name if isinstance(node, Name) else "…"
