"""The cases that no rule of a table fits, in words."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from itertools import groupby
from math import floor

from flask_babel import gettext as _

from web.processes.text.cells import DATE, NUMBER, YES_NO
from web.processes.text.conditions import COMPARISONS
from web.processes.text.known_values import KnownValue
from web.task_forms.numbers import BAHT, unit_in, with_commas
from web.text.formatting import long_date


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
