"""Calculates figures from past releases as well as current ones.

A release is a snapshot of a statistic that was published as open data. Past releases matter because a submitted plan
keeps a figure even if its inputs are revised later.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from itertools import product

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.data.calculations.arithmetic import Input, InputSeries, YearFigure, calculate
from saanphaen.workflows.data.calculations.formulas import Formula
from saanphaen.workflows.data.models import Measure, Series
from saanphaen.workflows.data.releases.models import ReleasedValue
from saanphaen.workflows.data.releases.queries import unwithdrawn_releases


def figures_ever_released(
    session: Session, formulas: Collection[Formula], years: Collection[int]
) -> dict[Formula, list[YearFigure]]:
    """Return every figure for these years that results from releases which have not been withdrawn."""
    if not formulas:
        return {}
    series_ids = {key for formula in formulas for key in (formula.series_id, formula.population_id)}
    versions = _released_versions(session, series_ids, years)
    figures = {}
    for formula in formulas:
        populations: list[InputSeries | None] = [*versions.get(formula.population_id, ())] or [None]
        figures[formula] = [
            figure
            for values, population in product(versions.get(formula.series_id, ()), populations)
            for figure in calculate(formula, values, population)
            if int(figure.year) in years
        ]
    return figures


def _released_versions(
    session: Session, series_ids: Collection[int], years: Collection[int]
) -> dict[int, list[InputSeries]]:
    """Return the different sets of numbers with which each series was released."""
    rows = session.execute(select(Measure, Series).join_from(Series, Measure).where(Series.id.in_(series_ids))).all()
    releases = unwithdrawn_releases(session, {measure.id for measure, _ in rows})
    first_year = min(years) - 2  # Growth needs the previous fiscal year, which begins in the year before that.
    query = (
        select(ReleasedValue.series_id, ReleasedValue.release_id, ReleasedValue.period, ReleasedValue.number)
        .where(ReleasedValue.release_id.in_(releases), ReleasedValue.series_id.in_(series_ids))
        .where(ReleasedValue.period >= str(first_year), ReleasedValue.period < str(max(years) + 2))
        .order_by(ReleasedValue.period)
    )
    inputs: dict[int, dict[int, list[Input]]] = defaultdict(dict)
    for series_id, release_id, period, number in session.execute(query):
        if number is not None:
            inputs[series_id].setdefault(release_id, []).append(Input(period, number))
    return {
        series.id: [InputSeries(measure, series, values) for values in set(map(tuple, inputs[series.id].values()))]
        for measure, series in rows
    }
