"""Loads the inputs of calculations, and lists the formulas that suit a series.

A formula turns a statistical series into yearly figures, such as sums or growth rates. Released numbers are those
published as open data. Callers must check who may see the results.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.data.calculations.aggregation import aggregation_of
from saanphaen.workflows.data.calculations.arithmetic import Input, InputSeries, YearFigure, calculate
from saanphaen.workflows.data.calculations.formulas import Formula, Result
from saanphaen.workflows.data.models import Batch, Measure, Series, SeriesValue, is_current
from saanphaen.workflows.data.periods import YEARLY
from saanphaen.workflows.data.queries.series import count_partial_dimensions
from saanphaen.workflows.data.releases.models import ReleasedValue
from saanphaen.workflows.data.releases.queries import public_releases
from saanphaen.workflows.data.states import Aggregation, Status

# Matches the name of a measure that counts the whole population, such as `จำนวนประชากรกลางปี` (mid-year population) or
# `total population`, but not `ประชากรชาย` (male population).
_POPULATION: Final = re.compile(
    r"(?:(?:จำนวน)?ประชากร ?(?:รวม|ทั้งหมด|ทั้งสิ้น|กลางปี|(?:ตาม|จาก)(?:การ)?ทะเบียน(?:ราษฎร์?)?)?"
    r"|(?:total[ _])?pop(?:ulation)?)"
    # the subject of the source table, in parentheses
    r"(?: \((?:.*ทะเบียน(?:ราษฎร์?)?|ประชากร(?:(?: |และ).*)?)\))?",
    re.IGNORECASE,
)
_POPULATION_UNITS: Final = ("", "คน", "ราย", "people", "persons")


def calculate_figures(
    session: Session, formulas: Collection[Formula], *, released: bool = False
) -> dict[Formula, list[YearFigure]]:
    """Calculate the figures of each formula from the current numbers, or from the `released` ones.

    A formula that no longer suits its series has no figures.
    """
    series_ids = {key for formula in formulas for key in (formula.series_id, formula.population_id) if key}
    inputs_by_series = load_inputs(session, series_ids, released=released) if series_ids else {}
    figures: dict[Formula, list[YearFigure]] = {formula: [] for formula in formulas}
    for formula in formulas:
        values = inputs_by_series.get(formula.series_id)
        if values and formula.aggregation in _allowed_aggregations(values.measure, values.series):
            figures[formula] = calculate(formula, values, inputs_by_series.get(formula.population_id))
    return figures


def load_inputs(session: Session, series_ids: Collection[int], *, released: bool = False) -> dict[int, InputSeries]:
    """Return the numbers of the given series, by series id."""
    rows = session.execute(select(Measure, Series).join_from(Series, Measure).where(Series.id.in_(series_ids))).all()
    inputs = (
        _load_released_inputs(session, [series for _, series in rows])
        if released
        else _load_current_inputs(session, series_ids)
    )
    return {series.id: InputSeries(measure, series, inputs[series.id]) for measure, series in rows}


def find_population_series(
    session: Session, catalogues: Collection[str], areas: Collection[str]
) -> dict[tuple[str, str], int]:
    """Return the id of the most recent series of the total population, by catalogue and area."""
    query = (
        select(Measure.catalogue, Measure.name, Series.area, Series.id, Series.dimensions)
        .join_from(Series, Measure)
        .where(Measure.catalogue.in_(catalogues), Measure.archived_at.is_(None), Measure.unit.in_(_POPULATION_UNITS))
        .where(Measure.name.contains("ประชากร") | Measure.name.icontains("pop"))
        .where(Series.area.in_(areas), Series.area != "", Series.latest_period.is_not(None))
        .order_by(Series.latest_period, Series.id)
    )
    return {
        (row.catalogue, row.area): row.id
        for row in session.execute(query)
        if _POPULATION.fullmatch(row.name) and not count_partial_dimensions(row.dimensions)
    }


def offered_formulas(session: Session, measure: Measure, series: Series) -> list[Formula]:
    """Return the formulas that suit one series."""
    populations = find_population_series(session, [measure.catalogue], [series.area])
    return formulas_for(measure, series, populations.get((measure.catalogue, series.area), 0))


def formulas_for(measure: Measure, series: Series, population_id: int) -> list[Formula]:
    """Return the formulas that suit a series, fiscal years first. A rate is not divided by the population again."""
    is_yearly = series.period_kind in YEARLY
    aggregations = _allowed_aggregations(measure, series)
    default_aggregation = aggregation_of(measure)
    formulas = []
    for year_kind in [series.period_kind] if is_yearly else YEARLY:
        yearly = [Formula(series.id, year_kind, aggregation) for aggregation in aggregations]
        if not is_yearly:
            formulas += yearly
        if is_yearly or default_aggregation:
            formulas.append(yearly[0]._replace(result=Result.GROWTH))
            if population_id not in {0, series.id} and default_aggregation != Aggregation.MEAN:
                rates = (Result.PER_HEAD, Result.PER_100_000)
                formulas += [yearly[0]._replace(result=rate, population_id=population_id) for rate in rates]
    return formulas


def _allowed_aggregations(measure: Measure, series: Series) -> list[str]:
    """Return the aggregations that suit a series, with the default first. A yearly series needs none."""
    if series.period_kind in YEARLY:
        return [""]
    return list(dict.fromkeys([aggregation_of(measure) or Aggregation.MEAN, Aggregation.MEAN]))


def _load_current_inputs(session: Session, series_ids: Collection[int]) -> dict[int, list[Input]]:
    query = (
        select(
            SeriesValue.series_id,
            SeriesValue.period,
            SeriesValue.number,
            SeriesValue.status,
            SeriesValue.version,
            Batch.source,
            Batch.file_name,
        )
        .join(Batch, Batch.id == SeriesValue.batch_id)
        .where(SeriesValue.series_id.in_(series_ids), is_current(), SeriesValue.number.is_not(None))
        .order_by(SeriesValue.period)
    )
    inputs = defaultdict(list)
    for row in session.execute(query):
        source = row.source or row.file_name
        inputs[row.series_id].append(Input(row.period, row.number, source, row.status != Status.FINAL, row.version))
    return inputs


def _load_released_inputs(session: Session, series_list: Collection[Series]) -> dict[int, list[Input]]:
    releases = public_releases(session, {series.measure_id for series in series_list})
    sources = {release.id: release.description.sources for release in releases}
    query = select(ReleasedValue).where(
        ReleasedValue.release_id.in_(sources), ReleasedValue.series_id.in_([series.id for series in series_list])
    )
    inputs = defaultdict(list)
    for value in session.scalars(query.order_by(ReleasedValue.period)):
        if value.number is not None:
            source = sources[value.release_id][value.source].name
            inputs[value.series_id].append(Input(value.period, value.number, source, value.status != Status.FINAL))
    return inputs
