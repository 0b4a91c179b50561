"""Calculates yearly values or growth for a chart or table in a chapter.

It uses only published (released) numbers, and only complete years.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from saanphaen.workflows.data.calculations.arithmetic import Input, InputSeries, calculate
from saanphaen.workflows.data.calculations.formulas import Formula
from saanphaen.workflows.data.calculations.queries import formulas_for
from saanphaen.workflows.data.errors import MeasureNotFound
from saanphaen.workflows.data.models import Measure, Series
from saanphaen.workflows.data.periods import YEARLY
from saanphaen.workflows.data.releases.models import ReleasedSeries
from saanphaen.workflows.data.releases.queries import PublicValue
from saanphaen.workflows.data.states import Status
from saanphaen.workflows.plans.content.live.datasets import Dataset


def yearly_formulas(dataset: Dataset, measure: Measure, main: ReleasedSeries) -> list[Formula]:
    """Return the formulas that suit a series and give at least one figure."""
    values = list(dataset.values([main]))
    # The 0 means that there is no population series for rates per head.
    formulas = formulas_for(measure, Series(id=main.series_id, period_kind=main.period_kind), 0)
    return [formula for formula in formulas if any(_figures(formula, main, values))]


def calculated_dataset(dataset: Dataset, main: ReleasedSeries, code: str) -> Dataset:
    """Return the figures of a formula as a dataset. It has no series if the formula does not suit `main`."""
    try:
        formula = Formula.parse(main.series_id, code)
    except MeasureNotFound:
        return dataset._replace(series=[])
    suits = formula.year_kind == main.period_kind if main.period_kind in YEARLY else bool(formula.aggregation)
    originals = {
        _yearly_series(series, formula.year_kind): series
        for series in dataset.series
        if suits and series.period_kind == main.period_kind
    }

    def values(selected: Sequence[ReleasedSeries]) -> Iterator[PublicValue]:
        inputs = defaultdict(list)
        for value in dataset.values([originals[series] for series in selected]):
            inputs[value.series.series_id].append(value)
        for series in selected:
            for figure in _figures(formula, originals[series], inputs[series.series_id]):
                yield figure._replace(series=series)

    name = f"{dataset.description.name} ({formula.thai_name})"
    description = replace(dataset.description, name=name, unit=formula.result_unit(dataset.description.unit))
    return Dataset(description, list(originals), values)


def _yearly_series(series: ReleasedSeries, year_kind: str) -> ReleasedSeries:
    fields = {column.name: getattr(series, column.name) for column in ReleasedSeries.__table__.columns}
    return ReleasedSeries(**fields | {"period_kind": year_kind})


def _figures(formula: Formula, series: ReleasedSeries, values: Sequence[PublicValue]) -> Iterator[PublicValue]:
    """Yield a value for each year from the first complete one to the last. An incomplete year has no number."""
    inputs = sorted(
        Input(value.period, value.number, value.source.name, value.status != Status.FINAL)
        for value in values
        if value.number is not None
    )
    # The date of a change of method comes from the release, so that a later edit of the measure has no effect.
    method_days = (dt.date.fromisoformat(day) for day, cause in series.breaks.items() if cause == "method")
    measure = Measure(method_since=next(method_days, None))
    numbers = InputSeries(measure, Series(area=series.area, period_kind=series.period_kind), inputs)
    figures = {int(figure.year): figure for figure in calculate(formula, numbers) if figure.is_complete}
    if not figures:
        return
    source = values[0].source
    for year in range(min(figures), max(figures) + 1):
        if figure := figures.get(year):
            source = replace(source, name=figure.source)
            status = Status.PROVISIONAL if figure.provisional else Status.FINAL
            yield PublicValue(series, figure.year, figure.number, status, source)
        else:
            yield PublicValue(series, str(year), None, "", source)
