"""Analyses a decision table for problems that its rules do not make obvious.

The analysis reports the cases that no rule matches and their result, values that never occur, and rules that never
apply. The constants of a column divide its values into a few groups, so testing one sample of each group is as good as
testing all. The analysis claims nothing about a cell that tests more than constants.

Each input column is an axis, and a rule is one set of sample indexes for each axis. Subtracting such rules from one
another shows which cases remain uncovered.
"""

from __future__ import annotations

import datetime as dt
import json
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from itertools import groupby, pairwise
from math import floor
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import FeelError, Grid, GridColumn, compile_unary_tests
from saanphaen.web.core.task_forms.numbers import unit_from_label, with_commas
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.expressions.conditions import COMPARISONS
from saanphaen.web.processes.text.expressions.known_values import KnownValue, KnownValuesByName
from saanphaen.web.processes.text.tables.cells import (
    DATE,
    NUMBER,
    TEXT,
    TYPES_BY_KIND,
    YES_NO,
    column_heading,
    column_type,
    format_cell,
)
from saanphaen.workflows.core.typed_values.numbers import BAHT

_MAX_CHECKS: Final = 30_000
_MAX_GAPS_LISTED: Final = 5
# Evaluation needs a time, but constant cells do not depend on it.
_NOW: Final = dt.datetime(2026, 1, 1, tzinfo=dt.UTC)
_TEXTS: Final = re.compile(r'"(?:[^"\\]|\\["\\])*"')
_DAYS: Final = re.compile(r'(?:date\(\s*|@)"(\d{4}-\d\d-\d\d)"(?:\s*\))?')
_NUMBERS: Final = re.compile(r"-?\d{1,20}(?:\.\d{1,6})?")
_OPERATORS_ONLY: Final = re.compile(r"(?:[\s,()\[\]<>=!]|\.\.|not|null|true|false)*")
_LIST_HIT_POLICIES: Final = frozenset({"COLLECT", "RULE ORDER", "OUTPUT ORDER"})

MatchSet = frozenset[int]
"""The indexes of the column's sample values that a cell matches."""


@dataclass(frozen=True)
class ColumnSamples:
    """A column with one sample value from each group that its cells distinguish, in ascending order.

    `constants` holds the constants that appear in the cells.
    """

    name: str
    kind: str
    values: Sequence[object]
    # The process variable that the column reads, if it is known.
    source: KnownValue | None
    constants: frozenset[object]

    @cached_property
    def expected(self) -> frozenset[int]:
        """The indexes of the values that the rules should cover.

        Fractions of counted things are excluded, and so are negative numbers unless a cell or a limit has one.
        """
        if self.kind != NUMBER:
            return frozenset(range(len(self.values)))
        least = min([Decimal(0), *(boundary for boundary in self._boundaries if isinstance(boundary, Decimal))])
        numbers = [Decimal(str(sample)) for sample in self.values]
        unit = (self.source.unit if self.source else "") or unit_from_label(self.name)
        # Any unit except baht and points ("คะแนน") counts whole things.
        is_count = (self.source is not None and self.source.is_whole) or (unit and BAHT not in unit and unit != "คะแนน")

        def can_occur(index: int) -> bool:
            if least == 0 and (numbers[index] < 0 and (index + 1 == len(numbers) or numbers[index + 1] <= 0)):
                return False
            between = numbers[index] not in self._boundaries and 0 < index < len(numbers) - 1
            return not (is_count and between) or floor(numbers[index - 1]) + 1 < numbers[index + 1]

        return frozenset(filter(can_occur, range(len(numbers))))

    def interior_indexes(self, part: frozenset[int]) -> frozenset[int]:
        """Return the indexes in `part` that have other expected values on both sides."""
        spans = self._consecutive_spans(part) if self.kind in {NUMBER, DATE} and part else ()
        inside = (span for span in spans if min(self.expected) < span[0] and span[-1] < max(self.expected))
        return frozenset(index for span in inside for index in span)

    def describe(self, part: frozenset[int]) -> str:
        """Describe the values at the given indexes."""
        if self.kind in {NUMBER, DATE}:
            return f" {_('or')} ".join(self._describe_span(span[0], span[-1]) for span in self._consecutive_spans(part))
        return ", ".join(self._format_value(self.values[index]) for index in sorted(part))

    @cached_property
    def _boundaries(self) -> frozenset[object]:
        return self.constants.union(self.source.limits if self.source else ()) - {None}

    def _consecutive_spans(self, part: frozenset[int]) -> Iterator[list[int]]:
        for inside, span in groupby(sorted(self.expected), key=part.__contains__):
            if inside:
                yield list(span)

    def _describe_span(self, first: int, last: int) -> str:
        includes_first, includes_last = (
            self.kind == DATE or self.values[index] in self._boundaries for index in (first, last)
        )
        bounds = []
        if first > 0:
            bounds.append((">=", self.values[first]) if includes_first else (">", self.values[first - 1]))
        if last < len(self.values) - 1:
            bounds.append(("<=", self.values[last]) if includes_last else ("<", self.values[last + 1]))
        if first == last and includes_first and (self.kind == NUMBER or len(bounds) > 1):
            return self._format_value(self.values[first])
        return f" {_('and')} ".join(
            f"{_(COMPARISONS[operator])} {self._format_value(value)}" for operator, value in bounds
        )

    def _format_value(self, value: object) -> str:
        if isinstance(value, dt.date):
            return long_date(value)
        if self.kind == NUMBER:
            return with_commas(f"{value:f}")
        if self.kind == YES_NO:
            return str(_("yes") if value else _("no"))
        choices = dict(self.source.choices if self.source else ())
        return choices.get(str(value)) or (str(value) if value in self.constants else str(_("any other text")))


def describe_gap(axes: Sequence[ColumnSamples], part: Sequence[frozenset[int]]) -> str:
    """Describe an unmatched case by the columns that restrict it."""
    restrictions = [
        f"“{axis.name}” {axis.describe(indexes)}"
        for axis, indexes in zip(axes, part, strict=True)
        if indexes != axis.expected
    ]
    return " · ".join(restrictions) or str(_("any"))


@dataclass(frozen=True, slots=True)
class Remark:
    """A finding about a rule or one of its cells. Without `rule` and `column`, it is about the whole table."""

    message: str
    remedy: str = ""
    rule: str = ""
    column: str = ""


class _TooLarge(Exception):
    """The table cannot be gone through while somebody waits."""


def describe_default_result(grid: Grid) -> str:
    """Describe the result of a table when no rule matches."""
    defaults = [
        (column_heading(column), format_cell(column.otherwise, column.type, is_test=False)) for column in grid.outputs
    ]
    if any(value for _name, value in defaults):
        return " · ".join(f"{name}: {value or '–'}" if len(defaults) > 1 else value for name, value in defaults)
    if grid.hit_policy in _LIST_HIT_POLICIES and grid.aggregation in {"", "COUNT"}:
        return "0" if grid.aggregation else str(_("an empty list"))
    return str(_("no result: the value stays empty"))


def analyse_table(grid: Grid, known_values: KnownValuesByName) -> list[Remark]:
    """Return remarks on impossible values, rules that never decide, and cases that no rule matches."""
    remarks: list[Remark] = []
    try:
        remarks.extend(_TableAnalysis(grid, known_values).remarks())
    except _TooLarge:
        remarks.append(Remark(_("The table is too large to check whether every rule can be reached.")))
    return remarks


class _TableAnalysis:
    """The analysis of one table, with a limit on the work that it may do."""

    def __init__(self, grid: Grid, known_values: KnownValuesByName) -> None:
        self._grid = grid
        self._rules = [rule for rule in grid.rules if len(rule.inputs) == len(grid.inputs)]
        self._sources = [known_values.get(column.text) for column in grid.inputs]
        self._checks_done = 0
        self._axes: list[ColumnSamples] = []

    def remarks(self) -> Iterator[Remark]:
        columns = [self._analyse_column(index, column) for index, column in enumerate(self._grid.inputs)]
        numbers = {rule.id: number for number, rule in enumerate(self._grid.rules, start=1)}
        cells = [[matches[rule.inputs[index]] for index, (_all, matches) in enumerate(columns)] for rule in self._rules]
        constant_rules = {
            index: [cell for cell in row if cell is not None] for index, row in enumerate(cells) if None not in row
        }
        policy = self._grid.hit_policy
        for index, (rule, row) in enumerate(zip(self._rules, cells, strict=True)):
            number = numbers[rule.id]
            for column, source, text, matches in zip(self._grid.inputs, self._sources, rule.inputs, row, strict=True):
                if impossible := _impossible_values(text, column, source, matches):
                    facts = {
                        "number": number,
                        "name": translated(column.label) or (source.label if source else column.text),
                    }
                    message = _("Rule %(number)s: “%(name)s” is never %(value)s.", value=impossible, **facts)
                    yield Remark(message, _("Write a value that it can have."), rule.id, column.id)
            # A cell that cannot be analysed is assumed to match every value.
            widest = [
                all_values if matches is None else matches
                for matches, (all_values, _matches) in zip(row, columns, strict=True)
            ]
            rivals = [rival for other, rival in constant_rules.items() if other < index]
            if not all(widest):
                message = _("Rule %(number)s is never reached: no value matches it.", number=number)
                yield Remark(message, _("Correct its cells, or remove it."), rule.id)
            elif policy == "FIRST" and self._is_covered(widest, rivals):
                message = _("Rule %(number)s is never reached: the rules above it cover all its cases.", number=number)
                yield Remark(message, _("Move it up, or remove it."), rule.id)
        input_expressions = {column.text for column in self._grid.inputs}
        if (
            policy not in _LIST_HIT_POLICIES
            and len(constant_rules) == len(cells) > 0
            and len(input_expressions) == len(columns)
        ):
            yield from self._gaps(list(constant_rules.values()))

    def _gaps(self, rules: Sequence[Sequence[MatchSet]]) -> Iterator[Remark]:
        """Yield the cases that no rule matches. If the table has a default, yield only gaps between its rules."""
        gaps = self._uncovered([axis.expected for axis in self._axes], rules)
        if any(output.otherwise for output in self._grid.outputs):
            gaps = [
                [*part[:index], between, *part[index + 1 :]]
                for part in gaps
                for index, axis in enumerate(self._axes)
                if (between := axis.interior_indexes(part[index]))
            ]
        descriptions = list(dict.fromkeys(describe_gap(self._axes, part) for part in gaps if all(part)))
        remedy = _("Add a rule for this, or widen one. Otherwise, the default result applies.")
        for description in descriptions[:_MAX_GAPS_LISTED]:
            yield Remark(_("No rule matches this case: %(case)s", case=description), remedy)
        if len(descriptions) > _MAX_GAPS_LISTED:
            yield Remark(
                _("More cases that no rule matches: %(number)s", number=len(descriptions) - _MAX_GAPS_LISTED), remedy
            )

    def _analyse_column(self, index: int, column: GridColumn) -> tuple[MatchSet, dict[str, MatchSet | None]]:
        """Return the indexes of all sample values of a column, and those that each cell matches.

        A cell that cannot be analysed gets None.
        """
        texts = list(dict.fromkeys(rule.inputs[index] for rule in self._rules))
        source = self._sources[index]
        kind = column_type(column, {source.name: source} if source else {})
        constants = [text for text in (*texts, column.values) if _is_constant(text, kind)]
        values = _sample_values(constants, kind, source)
        self._count_work(len(values) * len(constants))
        if column.values and column.values in constants and (allowed := _matching_indexes(column.values, values)):
            values = [value for number, value in enumerate(values) if number in allowed or value is None]
        all_values = frozenset(range(len(values)))
        numbers = (
            {Decimal(literal) for cell in constants for literal in _NUMBERS.findall(cell)} if kind == NUMBER else set()
        )
        name = translated(column.label) or (source.label if source else column.text)
        named = {literal for cell in constants for literal in _texts_in(cell)} if kind == TEXT else set()
        # The last sample is None, for an empty input, which is not reported as a gap.
        self._axes.append(ColumnSamples(name, kind, values[:-1], source, frozenset({*numbers, *named})))
        matches: dict[str, MatchSet | None] = {}
        for text in texts:
            if text in {"", "-"}:
                matches[text] = all_values
            elif text in constants:
                matches[text] = _matching_indexes(text, values)
            else:
                matches[text] = None
        return all_values, matches

    def _is_covered(self, rule: Sequence[MatchSet], rivals: Sequence[Sequence[MatchSet]]) -> bool:
        """Return whether other rules together match all cases of a rule."""
        return not self._uncovered(rule, rivals)

    def _uncovered(self, rule: Sequence[MatchSet], rivals: Sequence[Sequence[MatchSet]]) -> list[list[MatchSet]]:
        """Return the cases of a rule that remain after subtracting those of each rival rule."""
        remaining = [list(rule)]
        for rival in rivals:
            if any(cell.isdisjoint(other) for cell, other in zip(rule, rival, strict=True)):
                continue
            self._count_work(len(remaining))
            remaining = [rest for part in remaining for rest in _subtract(part, rival)]
            if not remaining:
                break
        return remaining

    def _count_work(self, check_count: int) -> None:
        """Count work towards the limit, and stop the analysis if it would keep the user waiting."""
        self._checks_done += check_count
        if self._checks_done > _MAX_CHECKS or len(self._rules) ** 2 > 10 * _MAX_CHECKS:
            raise _TooLarge


def _subtract(part: Sequence[MatchSet], rival: Sequence[MatchSet]) -> Iterator[list[MatchSet]]:
    """Yield disjoint sets of cases that together cover `part` minus `rival`."""
    shared = [cell & other for cell, other in zip(part, rival, strict=True)]
    if not all(shared):
        yield list(part)
        return
    for index, cell in enumerate(part):
        if rest := cell - shared[index]:
            yield [*shared[:index], rest, *part[index + 1 :]]


def _impossible_values(text: str, column: GridColumn, source: KnownValue | None, matches: MatchSet | None) -> str:
    """Return the values in a cell that its input can never have, or an empty string."""
    if source is not None and source.kind == "choice" and source.choices and _is_constant(text, TEXT):
        return ", ".join(f"“{literal}”" for literal in _texts_in(text) if literal not in dict(source.choices))
    return format_cell(text, column.type, is_test=True) if matches is not None and not matches else ""


def _is_constant(text: str, kind: str) -> bool:
    """Return whether a cell only compares with constants of its column's kind, and does not order texts."""
    if kind == TEXT:
        rest = _TEXTS.sub("", text)
        return bool(_OPERATORS_ONLY.fullmatch(rest)) and not re.search(r"[<>]|\.\.", rest)
    constants = {NUMBER: _NUMBERS, DATE: _DAYS}.get(kind)
    return kind in TYPES_BY_KIND.values() and bool(
        _OPERATORS_ONLY.fullmatch(constants.sub("", text) if constants else text)
    )


def _texts_in(cell: str) -> list[str]:
    return [json.loads(literal, strict=False) for literal in _TEXTS.findall(cell)]


def _sample_values(cells: Sequence[str], kind: str, source: KnownValue | None) -> list[object]:
    """Return one possible value from each group that the cells distinguish, and None for an empty input."""
    samples: list[object] = [True, False]
    if kind == TEXT:
        named = {text for cell in cells for text in _texts_in(cell)}
        is_choice = source is not None and source.kind == "choice" and source.choices
        # The joined text with "…" differs from every constant, so it stands for any other text.
        samples = [*dict(source.choices)] if source and is_choice else [*sorted(named), "".join(named) + "…"]
    elif kind == NUMBER:
        minimum, maximum = source.limits if source else (None, None)
        limits = {limit for limit in (minimum, maximum) if limit is not None}
        boundaries = sorted({Decimal(literal) for cell in cells for literal in _NUMBERS.findall(cell)} | limits) or [
            Decimal(0)
        ]
        candidates = [
            boundaries[0] - 1,
            *boundaries,
            *((low + high) / 2 for low, high in pairwise(boundaries)),
            boundaries[-1] + 1,
        ]
        samples = [
            number
            for number in sorted(candidates)
            if (minimum is None or number >= minimum) and (maximum is None or number <= maximum)
        ]
    elif kind == DATE:
        days = {dt.date.min}
        for iso_date in (day for cell in cells for day in _DAYS.findall(cell)):
            with suppress(ValueError, OverflowError):
                days.update(dt.date.fromisoformat(iso_date) + dt.timedelta(days=offset) for offset in (-1, 0, 1))
        samples = [*sorted(days)]
    return [*samples, None]


def _matching_indexes(cell: str, values: Sequence[object]) -> MatchSet | None:
    try:
        test = compile_unary_tests(cell)
        results = (test.evaluate({"?": value}, now=_NOW, zone=dt.UTC) is True for value in values)
        return frozenset(number for number, passes in enumerate(results) if passes)
    except FeelError:  # Validation reports this.
        return None
