"""Finds rules of a decision table that match the same inputs although its hit policy forbids that.

The constants of a column divide its values into a few groups, so one sample of each group stands for all of them. An
overlap is reported only with samples that both rules really match. A rule that reads other variables is left out.
A set of rules is an integer with one bit for each rule.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from decimal import Decimal
from itertools import islice, pairwise
from typing import Final

from lxml import etree

from saanphaen.engine.decisions import rules
from saanphaen.engine.decisions.cell_checks import SIMPLE_KINDS, constant_of, evaluate_constant
from saanphaen.engine.decisions.hit_policies import HitPolicy
from saanphaen.engine.decisions.parse_context import ParseContext
from saanphaen.engine.decisions.table_evaluation import InputColumn, Table, TableRule
from saanphaen.engine.decisions.trace import shown
from saanphaen.engine.decisions.vocabulary import children
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.free_names import free_names, read_names
from saanphaen.engine.feel.tree import Foreign, Literal, Name, Node, Path, walk_nodes
from saanphaen.engine.feel.values import FeelValueKind, Value, kind_of

MAX_RULES_CHECKED: Final = 2_000  # The work can grow with the square of this number.
_MAX_REPORTED: Final = 10
_TIME_FUNCTIONS: Final = frozenset({"now", "today"})
_EPOCH: Final = dt.datetime(1970, 1, 1, tzinfo=dt.UTC)

Tests = tuple[Node, ...]
"""A rule's cells for one input. There are several if columns repeat an input, as for a minimum and a maximum."""


def check_overlaps(table: Table, xml: etree._Element, parse_context: ParseContext) -> None:
    """Report each rule that overlaps an earlier one in a UNIQUE table, or contradicts one in an ANY table."""
    is_complete = all(len(rule.tests) == len(table.columns) for rule in table.rules)
    if table.policy.hit_policy in {HitPolicy.UNIQUE, HitPolicy.ANY} and is_complete:
        rows = list(children(xml, "rule"))
        for first, second, example in islice(_overlaps(table), _MAX_REPORTED):
            parse_context.report(
                rules.DECISION_OVERLAP, rows[second], first=first + 1, second=second + 1, example=example
            )


def _overlaps(table: Table) -> Iterator[tuple[int, int, str]]:
    dependent = _dependent_inputs(table.columns)
    checked = {
        index: rule
        for index, rule in enumerate(table.rules[:MAX_RULES_CHECKED])
        if all(
            test is None or (column.text not in dependent and _reads_only_its_input(test))
            for column, test in zip(table.columns, rule.tests, strict=True)
        )
    }
    inputs = [_Input(table.columns, text, checked) for text in dict.fromkeys(column.text for column in table.columns)]
    earlier = 0
    for second, rule in checked.items():
        rivals = earlier
        earlier |= 1 << second
        for table_input in inputs:
            rivals = rivals and rivals & table_input.rules_meeting(second)
        for first in _indexes(rivals):
            if table.policy.hit_policy is HitPolicy.ANY and not _disagree(checked[first], rule):
                continue
            examples = [table_input.example(first, second) for table_input in inputs]
            if None not in examples:
                yield first, second, ", ".join(filter(None, examples)) or "any values"
                break


class _Input:
    """The samples of one input, and the rules that match each of them."""

    def __init__(self, columns: Sequence[InputColumn], text: str, checked: dict[int, TableRule]) -> None:
        positions = [position for position, column in enumerate(columns) if column.text == text]
        self._column = columns[positions[0]]
        self._tests = {
            index: tuple(test for position in positions if (test := rule.tests[position]) is not None)
            for index, rule in checked.items()
        }
        rules_by_tests: dict[Tests, int] = defaultdict(int)
        for index, tests in self._tests.items():
            rules_by_tests[tests] |= 1 << index
        all_constants = {constant for tests in rules_by_tests for constant in _constants(tests)}
        self._samples = [sample for sample in _samples(all_constants, self._column) if self._can_occur(sample)]
        self._places = {Literal(_normalized(sample)): place for place, sample in enumerate(self._samples)}
        kinds = map(kind_of, self._samples)
        self._kind_starts = {place for place, (left, right) in enumerate(pairwise(kinds), start=1) if left != right}
        self._matches = {tests: self._matching_spans(tests, all_constants) for tests in rules_by_tests}
        self._rules_at = [0] * len(self._samples)
        for tests, spans in self._matches.items():
            for span in spans:
                for place in span:
                    self._rules_at[place] |= rules_by_tests[tests]
        self._meeting: dict[Tests, int] = {}

    def rules_meeting(self, index: int) -> int:
        """Return the rules that share a sample with a rule."""
        tests = self._tests[index]
        if tests not in self._meeting:
            self._meeting[tests] = 0
            for rules_here in {self._rules_at[place] for span in self._matches[tests] for place in span}:
                self._meeting[tests] |= rules_here
        return self._meeting[tests]

    def example(self, first: int, second: int) -> str | None:
        """Describe a value that two rules match. It is empty if neither tests this input, and None if there is none."""
        tests = (*self._tests[first], *self._tests[second])
        if not tests:
            return ""
        both = 1 << first | 1 << second
        shared = (sample for sample, here in zip(self._samples, self._rules_at, strict=True) if here & both == both)
        for sample in sorted(shared, key=_is_unusual):
            if _passes(tests, sample):
                value = f"{sample:,f}" if isinstance(sample, Decimal) else shown(sample)
                return f"`{self._column.label}` = {value}"
        return None

    def _can_occur(self, sample: Value) -> bool:
        if self._column.is_whole_number and isinstance(sample, Decimal) and sample != sample.to_integral_value():
            return False
        is_allowed = self._column.is_allowed
        return is_allowed is None or is_allowed(sample, Evaluation({}, _EPOCH, dt.UTC, None))

    def _matching_spans(self, tests: Tests, all_constants: set[Literal]) -> list[range]:
        """Return the places of the samples that pass. One evaluation serves all samples between two own constants."""
        own_places = [self._places.get(constant) for constant in _constants(tests) & all_constants]
        # A constant that is not an allowed value has no place, so every sample is tried.
        places = range(len(self._samples)) if None in own_places else [place or 0 for place in own_places]
        edges = sorted({0, len(self._samples), *self._kind_starts, *places, *(place + 1 for place in places)})
        return [range(start, end) for start, end in pairwise(edges) if _passes(tests, self._samples[start])]


def _samples(constants: Iterable[Literal], column: InputColumn) -> list[Value]:
    """Return the constants with a value between and around them, in ascending order for each type."""
    by_kind: dict[FeelValueKind, list[Value]] = defaultdict(list)
    for constant in constants:
        by_kind[kind_of(constant.value)].append(constant.value)
    samples: list[Value] = []
    for kind in SIMPLE_KINDS:
        if by_kind[kind] and (column.type.name == kind or column.type.name not in SIMPLE_KINDS):
            samples += sorted({*by_kind[kind], *_neighbours(sorted(by_kind[kind]))})
    return [*samples, None] if by_kind[FeelValueKind.NULL] or not samples else samples


def _neighbours(constants: Sequence[Value]) -> Iterable[Value]:
    first = constants[0]
    if isinstance(first, bool):
        return (False, True)
    if isinstance(first, str):
        return ("", *(f"{text}…" for text in constants))
    if isinstance(first, dt.date):
        ordinals = (day.toordinal() + offset for day in constants for offset in (-1, 1))
        return (dt.date.fromordinal(ordinal) for ordinal in ordinals if 0 < ordinal <= dt.date.max.toordinal())
    between = (low + 1 if low + 1 < high else (low + high) / 2 for low, high in pairwise(constants))
    return (first - 1, *between, constants[-1] + 1)


def _constants(tests: Tests) -> set[Literal]:
    """Return the constants as literals, which tell `true` from `1`."""
    parts = [part for test in tests for part in walk_nodes(test)]
    values = (constant_of(part) for part in parts)
    constants = {Literal(_normalized(value)) for value in values if kind_of(value) in SIMPLE_KINDS}
    return constants | ({Literal(None)} & {part for part in parts if isinstance(part, Literal)})


def _normalized(value: Value) -> Value:
    return Decimal(value) if kind_of(value) is FeelValueKind.NUMBER else value


def _is_unusual(sample: Value) -> bool:
    """Return whether a sample makes a poor example."""
    return sample is None or sample == "" or (isinstance(sample, Decimal) and sample < 0)


def _passes(tests: Tests, sample: Value) -> bool:
    return all(evaluate_constant(test, sample) is True for test in tests)


def _reads_only_its_input(test: Node) -> bool:
    is_readable = not any(isinstance(part, Foreign) for part in walk_nodes(test))
    return is_readable and read_names(test) <= {"?"} and free_names(test).isdisjoint(_TIME_FUNCTIONS)


def _dependent_inputs(columns: Sequence[InputColumn]) -> set[str]:
    """Return the calculated inputs that share a variable with another input, such as `a > 5` beside `a <= 5`."""
    nodes = {column.text: column.node for column in columns}
    readers = Counter(name for node in nodes.values() for name in read_names(node))
    return {
        text
        for text, node in nodes.items()
        if not all(isinstance(part, Name | Path | Foreign) for part in walk_nodes(node))
        and any(readers[name] > 1 for name in read_names(node))
    }


def _disagree(first: TableRule, second: TableRule) -> bool:
    results = zip(map(constant_of, first.outputs), map(constant_of, second.outputs), strict=False)
    return any(left is not None and right is not None and left != right for left, right in results)


def _indexes(rule_set: int) -> Iterator[int]:
    while rule_set:
        lowest = rule_set & -rule_set
        yield lowest.bit_length() - 1
        rule_set ^= lowest
