"""Finds and describes in words what the rules of a decision table do not show.

It reports the cases that no rule matches and their result, values that never occur, and rules that never apply. The
constants of a column divide its values into a few groups, so trying one value of each group is as good as trying all.
The analysis claims nothing about a cell that tests more than constants.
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

from engine import FeelError, Grid, GridColumn, compile_unary_tests
from web.core.task_forms.numbers import BAHT, unit_in, with_commas
from web.core.text.formatting import long_date
from web.core.text.translated_names import translated
from web.processes.text.expressions.conditions import COMPARISONS
from web.processes.text.expressions.known_values import Known, KnownValue
from web.processes.text.tables.cells import DATE, NUMBER, TEXT, YES_NO, heading_of, shown_cell

_MOST_TRIES: Final = 30_000
_MOST_GAPS: Final = 5
_NOW: Final = dt.datetime(2026, 1, 1, tzinfo=dt.UTC)
_TEXTS: Final = re.compile(r'"(?:[^"\\]|\\["\\])*"')
_DAYS: Final = re.compile(r'(?:date\(\s*|@)"(\d{4}-\d\d-\d\d)"(?:\s*\))?')
_NUMBERS: Final = re.compile(r"-?\d{1,20}(?:\.\d{1,6})?")
_SIGNS: Final = re.compile(r"(?:[\s,()\[\]<>=!]|\.\.|not|null|true|false)*")
_KINDS: Final = {"number": NUMBER, "date": DATE, "yes-no": YES_NO, "choice": TEXT, "text": TEXT}
_LISTING: Final = frozenset({"COLLECT", "RULE ORDER", "OUTPUT ORDER"})

Fits = frozenset[int]
"""The values of a column that a cell lets pass, by their numbers."""


@dataclass(frozen=True)
class Axis:
    """A column with one value of each group that its cells tell apart, rising; `named` are those that cells write."""

    name: str
    kind: str
    values: Sequence[object]
    source: KnownValue | None
    named: frozenset[object]

    @cached_property
    def expected(self) -> frozenset[int]:
        """The values that people would miss: no part of what is counted, nothing below zero unless it is named."""
        if self.kind != NUMBER:
            return frozenset(range(len(self.values)))
        least = min([Decimal(0), *(one for one in self._marks if isinstance(one, Decimal))])
        numbers = [Decimal(str(one)) for one in self.values]
        unit = (self.source.unit if self.source else "") or unit_in(self.name)
        counted = (self.source is not None and self.source.is_whole) or (unit and BAHT not in unit and unit != "คะแนน")

        def is_there(at: int) -> bool:
            if least == 0 and (numbers[at] < 0 and (at + 1 == len(numbers) or numbers[at + 1] <= 0)):
                return False
            between = numbers[at] not in self._marks and 0 < at < len(numbers) - 1
            return not (counted and between) or floor(numbers[at - 1]) + 1 < numbers[at + 1]

        return frozenset(filter(is_there, range(len(numbers))))

    def inner(self, part: frozenset[int]) -> frozenset[int]:
        """Return those of some values that have others on both sides."""
        runs = self._runs(part) if self.kind in {NUMBER, DATE} and part else ()
        inside = (run for run in runs if min(self.expected) < run[0] and run[-1] < max(self.expected))
        return frozenset(at for run in inside for at in run)

    def words(self, part: frozenset[int]) -> str:
        """Return some of the values in words."""
        if self.kind in {NUMBER, DATE}:
            return f" {_('or')} ".join(self._span(run[0], run[-1]) for run in self._runs(part))
        return ", ".join(self._one(self.values[at]) for at in sorted(part))

    @cached_property
    def _marks(self) -> frozenset[object]:
        return self.named.union(self.source.limits if self.source else ()) - {None}

    def _runs(self, part: frozenset[int]) -> Iterator[list[int]]:
        for inside, run in groupby(sorted(self.expected), key=part.__contains__):
            if inside:
                yield list(run)

    def _span(self, first: int, last: int) -> str:
        low, high = (self.kind == DATE or self.values[at] in self._marks for at in (first, last))
        bounds = []
        if first > 0:
            bounds.append((">=", self.values[first]) if low else (">", self.values[first - 1]))
        if last < len(self.values) - 1:
            bounds.append(("<=", self.values[last]) if high else ("<", self.values[last + 1]))
        if first == last and low and (self.kind == NUMBER or len(bounds) > 1):
            return self._one(self.values[first])
        return f" {_('and')} ".join(f"{_(COMPARISONS[sign])} {self._one(value)}" for sign, value in bounds)

    def _one(self, value: object) -> str:
        if isinstance(value, dt.date):
            return long_date(value)
        if self.kind == NUMBER:
            return with_commas(f"{value:f}")
        if self.kind == YES_NO:
            return str(_("yes") if value else _("no"))
        choices = dict(self.source.choices if self.source else ())
        return choices.get(str(value)) or (str(value) if value in self.named else str(_("any other text")))


def gap_words(axes: Sequence[Axis], part: Sequence[frozenset[int]]) -> str:
    """Return a case by the columns that matter in it."""
    said = [f"“{axis.name}” {axis.words(own)}" for axis, own in zip(axes, part, strict=True) if own != axis.expected]
    return " · ".join(said) or str(_("any"))


@dataclass(frozen=True, slots=True)
class Remark:
    """Something to know of a rule, or of its cell in a column; of the whole table without either."""

    message: str
    remedy: str = ""
    rule: str = ""
    column: str = ""


class _TooLarge(Exception):
    """The table cannot be gone through while somebody waits."""


def otherwise_of(grid: Grid) -> str:
    """Say what comes of a table when no rule fits."""
    said = [(heading_of(one), shown_cell(one.otherwise, one.type, is_test=False)) for one in grid.outputs]
    if any(value for _name, value in said):
        return " · ".join(f"{name}: {value or '–'}" if len(said) > 1 else value for name, value in said)
    if grid.hit_policy in _LISTING and grid.aggregation in {"", "COUNT"}:
        return "0" if grid.aggregation else str(_("an empty list"))
    return str(_("no result: the value stays empty"))


def remarks_on(grid: Grid, known: Known) -> list[Remark]:
    """Return the values that a column's source never has, the rules that never decide, and what no rule fits."""
    found: list[Remark] = []
    try:
        found.extend(_Table(grid, known).remarks())
    except _TooLarge:
        found.append(Remark(_("The table is too large to check whether every rule can be reached.")))
    return found


class _Table:
    def __init__(self, grid: Grid, known: Known) -> None:
        self._grid = grid
        self._rules = [rule for rule in grid.rules if len(rule.inputs) == len(grid.inputs)]
        self._sources = [known.get(column.text) for column in grid.inputs]
        self._tries = 0
        self._axes: list[Axis] = []

    def remarks(self) -> Iterator[Remark]:
        columns = [self._column(place, column) for place, column in enumerate(self._grid.inputs)]
        numbers = {rule.id: number for number, rule in enumerate(self._grid.rules, start=1)}
        cells = [[fits[rule.inputs[place]] for place, (_all, fits) in enumerate(columns)] for rule in self._rules]
        sure = {at: [cell for cell in row if cell is not None] for at, row in enumerate(cells) if None not in row}
        policy = self._grid.hit_policy
        for at, (rule, row) in enumerate(zip(self._rules, cells, strict=True)):
            number = numbers[rule.id]
            for column, source, text, fits in zip(self._grid.inputs, self._sources, rule.inputs, row, strict=True):
                if never := _never(text, column, source, fits):
                    facts = {
                        "number": number,
                        "name": translated(column.label) or (source.label if source else column.text),
                    }
                    message = _("Rule %(number)s: “%(name)s” is never %(value)s.", value=never, **facts)
                    yield Remark(message, _("Write a value that it can have."), rule.id, column.id)
            widest = [whole if fits is None else fits for fits, (whole, _fits) in zip(row, columns, strict=True)]
            rivals = [one for other, one in sure.items() if other < at or (policy == "UNIQUE" and other > at)]
            if not all(widest):
                message = _("Rule %(number)s is never reached: no value matches it.", number=number)
                yield Remark(message, _("Correct its cells, or remove it."), rule.id)
            elif policy == "FIRST" and self._is_covered(widest, rivals):
                message = _("Rule %(number)s is never reached: the rules above it cover all its cases.", number=number)
                yield Remark(message, _("Move it up, or remove it."), rule.id)
            elif policy == "UNIQUE" and self._is_covered(widest, rivals):
                message = _("Rule %(number)s never decides: another one always matches, too.", number=number)
                yield Remark(message, _("Correct its cells, or remove it."), rule.id)
        looked_at = {column.text for column in self._grid.inputs}
        if policy not in _LISTING and len(sure) == len(cells) > 0 and len(looked_at) == len(columns):
            yield from self._gaps(list(sure.values()))

    def _gaps(self, rules: Sequence[Sequence[Fits]]) -> Iterator[Remark]:
        """Yield what no rule fits; where the table has a result for that, only what lies between its rules."""
        left = self._uncovered([axis.expected for axis in self._axes], rules)
        if any(one.otherwise for one in self._grid.outputs):
            left = [
                [*part[:at], between, *part[at + 1 :]]
                for part in left
                for at, axis in enumerate(self._axes)
                if (between := axis.inner(part[at]))
            ]
        said = list(dict.fromkeys(gap_words(self._axes, part) for part in left if all(part)))
        remedy = _("Add a rule for this, or widen one. Otherwise, the default result applies.")
        for words in said[:_MOST_GAPS]:
            yield Remark(_("No rule matches this case: %(case)s", case=words), remedy)
        if len(said) > _MOST_GAPS:
            yield Remark(_("More cases that no rule matches: %(number)s", number=len(said) - _MOST_GAPS), remedy)

    def _column(self, place: int, column: GridColumn) -> tuple[Fits, dict[str, Fits | None]]:
        """Return all values of a column, and for each of its cells those that fit; None where that is not known."""
        texts = list(dict.fromkeys(rule.inputs[place] for rule in self._rules))
        source = self._sources[place]
        kind = column.type or (_KINDS.get(source.kind, "") if source else "")
        plain = [text for text in (*texts, column.values) if _is_constant(text, kind)]
        values = _values(plain, kind, source)
        self._spend(len(values) * len(plain))
        if column.values and column.values in plain and (allowed := _fitting(column.values, values)):
            values = [value for number, value in enumerate(values) if number in allowed or value is None]
        whole = frozenset(range(len(values)))
        marks = {Decimal(one) for cell in plain for one in _NUMBERS.findall(cell)} if kind == NUMBER else set()
        name = translated(column.label) or (source.label if source else column.text)
        named = {one for cell in plain for one in _texts_in(cell)} if kind == TEXT else set()
        self._axes.append(Axis(name, kind, values[:-1], source, frozenset({*marks, *named})))
        return whole, {
            text: whole if text in {"", "-"} else _fitting(text, values) if text in plain else None for text in texts
        }

    def _is_covered(self, rule: Sequence[Fits], rivals: Sequence[Sequence[Fits]]) -> bool:
        """Tell whether other rules together fit all cases of a rule."""
        return not self._uncovered(rule, rivals)

    def _uncovered(self, rule: Sequence[Fits], rivals: Sequence[Sequence[Fits]]) -> list[list[Fits]]:
        """Return the cases of a rule that no other one fits: each takes its part away from what is left."""
        left = [list(rule)]
        for rival in rivals:
            if any(own.isdisjoint(other) for own, other in zip(rule, rival, strict=True)):
                continue
            self._spend(len(left))
            left = [rest for part in left for rest in _without(part, rival)]
            if not left:
                break
        return left

    def _spend(self, tries: int) -> None:
        self._tries += tries
        if self._tries > _MOST_TRIES or len(self._rules) ** 2 > 10 * _MOST_TRIES:
            raise _TooLarge


def _without(part: Sequence[Fits], rival: Sequence[Fits]) -> Iterator[list[Fits]]:
    shared = [own & other for own, other in zip(part, rival, strict=True)]
    if not all(shared):
        yield list(part)
        return
    for place, own in enumerate(part):
        if rest := own - shared[place]:
            yield [*shared[:place], rest, *part[place + 1 :]]


def _never(text: str, column: GridColumn, source: KnownValue | None, fits: Fits | None) -> str:
    """Return what a cell names that its value can never be; empty where there is nothing."""
    if source is not None and source.kind == "choice" and source.choices and _is_constant(text, TEXT):
        return ", ".join(f"“{one}”" for one in _texts_in(text) if one not in dict(source.choices))
    return shown_cell(text, column.type, is_test=True) if fits is not None and not fits else ""


def _is_constant(text: str, kind: str) -> bool:
    """Tell whether a cell only compares with constants of its column's kind; texts have no order here."""
    if kind == TEXT:
        rest = _TEXTS.sub("", text)
        return bool(_SIGNS.fullmatch(rest)) and not re.search(r"[<>]|\.\.", rest)
    constants = {NUMBER: _NUMBERS, DATE: _DAYS}.get(kind)
    return kind in _KINDS.values() and bool(_SIGNS.fullmatch(constants.sub("", text) if constants else text))


def _texts_in(cell: str) -> list[str]:
    return [json.loads(one, strict=False) for one in _TEXTS.findall(cell)]


def _values(cells: Sequence[str], kind: str, source: KnownValue | None) -> list[object]:
    """Return one value of each group that the cells tell apart and the source can have; any may be left empty."""
    found: list[object] = [True, False]
    if kind == TEXT:
        named = {one for cell in cells for one in _texts_in(cell)}
        is_chosen = source is not None and source.kind == "choice" and source.choices
        found = [*dict(source.choices)] if source and is_chosen else [*sorted(named), "".join(named) + "…"]
    elif kind == NUMBER:
        least, most = source.limits if source else (None, None)
        limits = {limit for limit in (least, most) if limit is not None}
        marks = sorted({Decimal(one) for cell in cells for one in _NUMBERS.findall(cell)} | limits) or [Decimal(0)]
        every = [marks[0] - 1, *marks, *((low + high) / 2 for low, high in pairwise(marks)), marks[-1] + 1]
        found = [one for one in sorted(every) if (least is None or one >= least) and (most is None or one <= most)]
    elif kind == DATE:
        days = {dt.date.min}
        for written in (one for cell in cells for one in _DAYS.findall(cell)):
            with suppress(ValueError, OverflowError):
                days.update(dt.date.fromisoformat(written) + dt.timedelta(days=away) for away in (-1, 0, 1))
        found = [*sorted(days)]
    return [*found, None]


def _fitting(cell: str, values: Sequence[object]) -> Fits | None:
    try:
        test = compile_unary_tests(cell)
        fits = (test.evaluate({"?": value}, now=_NOW, zone=dt.UTC) is True for value in values)
        return frozenset(number for number, passes in enumerate(fits) if passes)
    except FeelError:  # the check says so
        return None
