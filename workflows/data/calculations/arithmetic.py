"""The arithmetic of yearly sums, means, growth and rates per head.

A measure is a statistic in the data catalogue, and a series holds its values for one area and category. A break is a
change in the counting method or the area's boundary, across which numbers are not combined.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from decimal import ROUND_HALF_UP, Decimal, localcontext
from itertools import pairwise
from typing import Final, NamedTuple

from saanphaen.workflows.data.calculations.formulas import Formula, Result
from saanphaen.workflows.data.models import Measure, Series
from saanphaen.workflows.data.periods import first_day, last_day, ordinal, period_containing
from saanphaen.workflows.data.series_breaks import comparable
from saanphaen.workflows.data.states import Aggregation

_PRECISION: Final = 100  # Sums of stored numbers stay exact.


class Input(NamedTuple):
    """A stored number that enters a calculation."""

    period: str
    number: Decimal
    source: str = ""
    provisional: bool = False
    version: int = 0


class InputSeries(NamedTuple):
    """A series with its numbers, oldest first."""

    measure: Measure
    series: Series
    inputs: Sequence[Input]

    def by_year(self, year_kind: str) -> dict[str, list[Input]]:
        """Group the numbers by the year in which their periods end."""
        years = defaultdict(list)
        for value in self.inputs:
            years[period_containing(last_day(value.period, self.series.period_kind), year_kind)].append(value)
        return years

    def spans_break(self, first: Input, last: Input) -> bool:
        """Return whether the method or the boundary changed between two numbers."""
        return not comparable(self.measure, self.series, first.period, last.period)


@dataclass(frozen=True, slots=True)
class YearFigure:
    """The result for one year."""

    year: str
    number: Decimal
    periods: int  # how many of the year's periods have a number
    # how many periods the year has
    expected: int
    is_complete: bool
    inputs: Sequence[Input]

    @property
    def source(self) -> str:
        """The sources of all inputs."""
        return "; ".join(dict.fromkeys(value.source for value in self.inputs if value.source))

    @property
    def provisional(self) -> bool:
        """Whether any input is preliminary or an estimate."""
        return any(value.provisional for value in self.inputs)

    @property
    def version(self) -> int:
        """The figure's version, which starts at 1 and increases with each revision of an input."""
        return 1 + sum(value.version - 1 for value in self.inputs)


def calculate(formula: Formula, values: InputSeries, population: InputSeries | None = None) -> list[YearFigure]:
    """Return the figures of a formula, oldest first. Only quotients are rounded, and only at the end."""
    with localcontext(prec=_PRECISION):
        figures = _aggregate_by_year(formula, values)
        if formula.result == Result.GROWTH:
            figures = _calculate_growth(figures, values)
        elif formula.result != Result.VALUE:
            figures = _divide_by_population(figures, formula, population)
        elif formula.aggregation != Aggregation.MEAN:
            return list(figures)
        return [replace(figure, number=_round_quotient(figure.number)) for figure in figures]


def _aggregate_by_year(formula: Formula, values: InputSeries) -> Iterator[YearFigure]:
    """Yield a figure for each year. A sum or mean is skipped if the series has a break in that year.

    A mean is unweighted. A year-end value is complete as soon as the year's last period has a number.
    """
    kind = values.series.period_kind
    for year, inputs in values.by_year(formula.year_kind).items():
        first = period_containing(first_day(year, formula.year_kind), kind)
        last = period_containing(last_day(year, formula.year_kind), kind)
        expected = ordinal(last, kind) - ordinal(first, kind) + 1
        if formula.aggregation == Aggregation.LAST:
            yield YearFigure(
                year=year,
                number=inputs[-1].number,
                periods=len(inputs),
                expected=expected,
                is_complete=inputs[-1].period == last,
                inputs=inputs[-1:],
            )
        elif not values.spans_break(inputs[0], inputs[-1]):
            total = sum((value.number for value in inputs), Decimal(0))
            number = total / len(inputs) if formula.aggregation == Aggregation.MEAN else total
            yield YearFigure(
                year=year,
                number=number,
                periods=len(inputs),
                expected=expected,
                is_complete=len(inputs) == expected,
                inputs=inputs,
            )


def _calculate_growth(figures: Iterator[YearFigure], values: InputSeries) -> Iterator[YearFigure]:
    """Yield the percentage growth between consecutive years that are complete and comparable.

    The earlier year's number must be positive.
    """
    for before, after in pairwise(figure for figure in figures if figure.is_complete):
        is_consecutive = int(after.year) == int(before.year) + 1
        if is_consecutive and before.number > 0 and not values.spans_break(before.inputs[0], after.inputs[-1]):
            percent = (after.number - before.number) * 100 / before.number
            yield replace(after, number=percent, inputs=[*before.inputs, *after.inputs])


def _divide_by_population(
    figures: Iterator[YearFigure], formula: Formula, population: InputSeries | None
) -> Iterator[YearFigure]:
    """Yield each figure per head or per 100,000 people, using the year's last population count."""
    counts = population.by_year(formula.year_kind) if population else {}
    scale = 100_000 if formula.result == Result.PER_100_000 else 1
    for figure in figures:
        if figure.year in counts and (people := counts[figure.year][-1]).number > 0:
            yield replace(figure, number=figure.number * scale / people.number, inputs=[*figure.inputs, people])


def _round_quotient(number: Decimal) -> Decimal:
    """Round to two decimal places, or to three significant digits for a number below 1."""
    return number.quantize(Decimal(1).scaleb(min(-2, number.adjusted() - 2)), ROUND_HALF_UP)
