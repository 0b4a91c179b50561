"""Which case conditions leave out: one value of each kind that they can tell apart is tried, in every combination.

Comparisons with constants, and of variables with each other, divide the values of a variable into a few groups, so
that trying one of each is as good as trying all. What no such comparison is (a function, arithmetic) is taken as a
value of its own: that all cases are covered can then still be shown, that one is missed cannot. Numbers are as fine as
the constants: nothing between 5 and 6 is a case.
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

from engine.feel import FeelError, YearsMonthsDuration, compile_expression
from engine.feel.compiler import compile_tree
from engine.feel.environment import Closure, Run
from engine.feel.free_names import free_names, read_names
from engine.feel.json_values import spelled
from engine.feel.tree import (
    Between,
    Call,
    Comparison,
    Conjunction,
    Disjunction,
    If,
    In,
    ListOf,
    Literal,
    Name,
    Node,
    Path,
    RangeOf,
    UnaryRange,
)
from engine.feel.values import Kind, Value, kind_of

Choices = Mapping[str, frozenset[str]]
"""The texts that a variable can have, where they are known."""

_NOW: Final = dt.datetime(2026, 1, 1, tzinfo=dt.UTC)
_MOST: Final = 500  # combinations
OTHER_TEXT: Final = "something else"
_ALIKE: Final = ("=", "!=")
_TRUE: Final = Literal(value=True)
_CONSTANT: Final = frozenset({"date", "time", "date and time", "duration", "years and months duration"})
_STEPS: Final = {
    Kind.DATE: dt.timedelta(days=1),
    Kind.DATE_TIME: dt.timedelta(seconds=1),
    Kind.DAYS: dt.timedelta(seconds=1),
}


@dataclass(frozen=True, slots=True)
class Verdict:
    """Whether all cases are covered; if not, one that is missed, or nothing where it cannot be told."""

    covered: bool
    missed: str = ""


_UNKNOWN: Final = Verdict(covered=False)
_COVERED: Final = Verdict(covered=True)


class Undecided(Exception):
    """Values of these kinds cannot be gone through."""


def missed_case(conditions: Sequence[str], choices: Choices) -> Verdict:
    """Find a case in which none of the conditions holds."""
    return _missed_case(tuple(conditions), tuple(sorted(choices.items(), key=lambda one: one[0])))


@lru_cache(maxsize=1_000)
def _missed_case(conditions: tuple[str, ...], choices: tuple[tuple[str, frozenset[str]], ...]) -> Verdict:
    try:
        terms = Terms(dict(choices))
        closures = [compile_tree(terms.boolean(compile_expression(text).tree)) for text in conditions]
        return _try_all(closures, terms)
    except (FeelError, Undecided, RecursionError):
        return _UNKNOWN


def _try_all(closures: Sequence[Closure], terms: Terms) -> Verdict:
    values = terms.values()
    if math.prod(map(len, values.values())) > _MOST:
        return _UNKNOWN
    is_sure = True
    for case in combinations(values):
        found = {closure(Run(case, _NOW, dt.UTC, None)) for closure in closures}
        if True in found:
            continue
        if found == {False} and not terms.guessed:
            return Verdict(covered=False, missed=_told(case, values, closures, terms))
        is_sure = False
    return _COVERED if is_sure else _UNKNOWN


def _told(
    case: Mapping[str, Value], values: Mapping[str, Sequence[Value]], closures: Sequence[Closure], terms: Terms
) -> str:
    """Say a case by those of its variables on which it hangs."""
    free: dict[str, Sequence[Value]] = {}
    for name in case:
        wider = {**free, name: values[name]}
        if all(
            closure(Run({**case, **other}, _NOW, dt.UTC, None)) is False
            for other in combinations(wider)
            for closure in closures
        ):
            free = wider
    told = [name for name in case if name not in free] or list(case)  # where no case has a way, any is one
    return ", ".join(f"{terms.shown(name)} = {spelled(case[name])}" for name in told)


def combinations(values: Mapping[str, Sequence[Value]]) -> Iterator[dict[str, Value]]:
    """Yield every way to give each name one of its values."""
    return (dict(zip(values, each, strict=True)) for each in product(*values.values()))


@dataclass(eq=False, slots=True)
class _Group:
    """Terms that are compared with each other, and the constants they are compared with."""

    names: set[str] = field(default_factory=set)
    constants: list[Value] = field(default_factory=list)
    ordered: bool = False


class Terms:
    """What conditions compare: each is replaced by a name of its own."""

    def __init__(self, choices: Choices) -> None:
        self.guessed = False  # whether some of them may hang together in a way that is not seen
        self._choices = choices
        self._names: dict[Node, str] = {}
        self._groups: dict[str, _Group] = {}

    def boolean(self, node: Node) -> Node:
        """Replace the terms in a condition."""
        match node:
            case Conjunction(parts):
                node = Conjunction(tuple(map(self.boolean, parts)))
            case Disjunction(parts):
                node = Disjunction(tuple(map(self.boolean, parts)))
            case Call(Name("not") as function, (part,), None):
                node = Call(function, (self.boolean(part),), None)
            case If(branches, otherwise):
                ways = tuple((self.boolean(test), self.boolean(value)) for test, value in branches)
                node = If(ways, self.boolean(otherwise))
            case Literal(bool()):
                pass
            case Comparison(sign, left, right):
                node = Comparison(sign, *self._related((left, right), ordered=sign not in _ALIKE))
            case Between(value, low, high):
                node = Between(*self._related((value, low, high), ordered=True))
            case In(value, tests):
                node = In(self._operand(value), tuple(self._test(value, test) for test in tests))
            case _:
                node = self._related((node, _TRUE), ordered=False)[0]
        return node

    def _test(self, value: Node, test: Node) -> Node:
        match test:
            case UnaryRange(sign, end):
                test = UnaryRange(sign, self._related((value, end), ordered=sign not in _ALIKE)[1])
            case RangeOf(start, end):
                _, start, end = self._related((value, start, end), ordered=True)
                test = replace(test, start=start, end=end)
            case ListOf(items):
                test = ListOf(tuple(self._test(value, item) for item in items))
            case _:
                if "?" in free_names(test):
                    raise Undecided
                test = self._related((value, test), ordered=False)[1]
        return test

    def _related(self, nodes: Sequence[Node], *, ordered: bool) -> list[Node]:
        """Replace operands that are compared with each other."""
        operands = [self._operand(node) for node in nodes]
        named = [self._groups[node.name] for node in operands if isinstance(node, Name)]
        group = named[0] if named else _Group()
        for other in named[1:]:
            if other is not group:
                group.names |= other.names
                group.constants += other.constants
                group.ordered |= other.ordered
                self._groups |= dict.fromkeys(other.names, group)
        group.constants += [node.value for node in operands if isinstance(node, Literal)]
        group.ordered |= ordered
        return operands

    def _operand(self, node: Node) -> Node:
        if isinstance(node, Literal):
            return node
        if free_names(node) <= _CONSTANT and not read_names(node):
            return Literal(compile_tree(node)(Run({}, _NOW, dt.UTC, None)))
        if node not in self._names:
            name = self._names[node] = f"{len(self._names)}"  # no variable begins with a digit
            self._groups[name] = _Group({name})
            self.guessed |= not is_variable(node)
        return Name(self._names[node])

    def compared(self) -> Iterator[tuple[str, Node, Sequence[Value], bool]]:
        """Yield each term's name, its expression, the constants it is compared with, and whether order matters."""
        for node, name in self._names.items():
            yield name, node, self._groups[name].constants, self._groups[name].ordered

    def shown(self, name: str) -> str:
        """Return a term as it is written."""
        return next(path_of(node) for node, known in self._names.items() if known == name)

    def values(self) -> dict[str, Sequence[Value]]:
        """Return for each term one value of each kind that the conditions tell apart."""
        self.guessed |= any(base in self._names for node in self._names for base in _bases(node))
        found: dict[str, Sequence[Value]] = {name: _representatives(self._groups[name]) for name in self._groups}
        for node, name in self._names.items():
            chosen = self._choices.get(path_of(node)) if is_variable(node) else None
            if chosen and not self._groups[name].ordered:
                found[name] = sorted(chosen)
        return found


def _representatives(group: _Group) -> list[Value]:
    if not all(isinstance(value, Hashable) for value in group.constants):
        raise Undecided
    constants = list(dict.fromkeys(value for value in group.constants if value is not None))
    kinds = {kind_of(value) for value in constants} or {Kind.NUMBER}
    kind = kinds.pop()
    if kinds:
        raise Undecided
    beside = range(1, len(group.names) + 1)
    if kind is Kind.BOOLEAN:
        found: list[Value] = [False, True]
    elif kind is Kind.STRING and not group.ordered:
        found = [*(OTHER_TEXT if number == 1 else f"{OTHER_TEXT} {number}" for number in beside), *constants]
    elif kind is Kind.NUMBER:
        numbers = constants or [0]
        finest = min(0, *(int(Decimal(number).as_tuple().exponent) for number in numbers))
        step = Decimal(1).scaleb(finest) if finest else 1
        found = [*numbers, *(number + sign * many * step for number in numbers for many in beside for sign in (1, -1))]
    else:
        found = [*constants, *_neighbours(kind, constants, beside)]
    return list(dict.fromkeys([*found, None] if None in group.constants else found))


def _neighbours(kind: Kind, constants: Sequence[Value], beside: range) -> Iterator[Value]:
    for value, many, sign in product(constants, beside, (1, -1)):
        if kind is Kind.MONTHS:
            yield YearsMonthsDuration(value.months + sign * many)
            continue
        if kind not in _STEPS:
            raise Undecided
        try:
            yield value + sign * many * _STEPS[kind]
        except (OverflowError, TypeError) as error:
            raise Undecided from error


def _bases(node: Node) -> Iterator[Node]:
    while isinstance(node, Path):
        node = node.base
        yield node


def is_variable(node: Node) -> bool:
    """Return whether an expression is a variable or a member of one."""
    return isinstance([node, *_bases(node)][-1], Name)


def path_of(node: Node) -> str:
    """Return a variable or its member as it is written."""
    if isinstance(node, Path):
        return f"{path_of(node.base)}.{node.name}"
    return node.name if isinstance(node, Name) else "…"
