"""Finds the value in the statistics catalogues that fits an indicator as its baseline.

A measure is something that is counted, and a series holds its values for one area. A value is either used as published
or calculated with a formula, such as growth.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import fold
from saanphaen.workflows.data.calculations.aggregation import aggregation_of
from saanphaen.workflows.data.calculations.formulas import Formula, Result
from saanphaen.workflows.data.calculations.queries import find_population_series, formulas_for, offered_formulas
from saanphaen.workflows.data.measures import name_key
from saanphaen.workflows.data.models import Measure, MeasureName, Series, SeriesValue
from saanphaen.workflows.data.periods import YEARLY, PeriodKind
from saanphaen.workflows.data.queries.series import count_partial_dimensions, leading_series, series_order
from saanphaen.workflows.plans.content.baselines.catalogue import (
    CatalogueValue,
    calculated_values,
    current_values,
    formula_of,
    latest_values,
)
from saanphaen.workflows.plans.content.objects.kinds import Indicator

_MIN_SIMILARITY: Final = 0.6
_MAX_SUGGESTIONS: Final = 3


def ranked_measures(session: Session, catalogues: Collection[str], indicator: Indicator, search: str = "") -> list[int]:
    """Return the ids of the measures whose names contain the search words, those most like the indicator first."""
    words = fold(search).split()
    return [
        measure_id
        for _score, name, measure_id in _score_measures(session, catalogues, indicator)
        if all(word in fold(name) for word in words)
    ]


def suggest_baselines(
    session: Session, catalogues: Collection[str], indicator: Indicator, area: str
) -> list[CatalogueValue]:
    """Return a yearly value from the linked series, or else from each of the measures most like an indicator."""
    if indicator.measure and indicator.measure.catalogue in catalogues:
        if formula := formula_of(indicator.measure):
            return calculated_values(session, [formula])[formula][:1]
        latest = latest_values_in_order(session, [indicator.measure.series])
    else:
        series_ids = series_by_name(session, next(iter(catalogues), ""), area).get(
            name_key(indicator.name, indicator.unit)
        )
        if series_ids and (exact := latest_values_in_order(session, sorted(series_ids))):
            return exact[:1]
        best = [
            key
            for score, _name, key in _score_measures(session, catalogues, indicator)[:_MAX_SUGGESTIONS]
            if score >= _MIN_SIMILARITY
        ]
        latest = [value for value in representative_values(session, best, area) if value.series.area == area]
    return [
        value
        for value in fit_values_to_indicators(session, [(indicator, value) for value in latest])
        if not value.is_part_year
    ]


def fit_values_to_indicators(
    session: Session, pairs: Sequence[tuple[Indicator, CatalogueValue]]
) -> list[CatalogueValue]:
    """Replace each published value with the calculated figure that its indicator needs, if there is one.

    The figure is that of the last complete year.
    """
    if not pairs:
        return []
    catalogues = {value.measure.catalogue for _, value in pairs}
    populations = find_population_series(session, catalogues, {value.series.area for _, value in pairs})
    candidates = [
        _fitting_formulas(indicator, value, populations.get((value.measure.catalogue, value.series.area), 0))
        for indicator, value in pairs
    ]
    calculated = calculated_values(session, {formula for formulas in candidates for formula in formulas})
    chosen = []
    for (_, published), formulas in zip(pairs, candidates, strict=True):
        # If years tie, the first formula wins. It uses the fiscal year, as the targets do.
        best = max(
            (formula for formula in formulas if calculated[formula]),
            key=lambda formula: (formula.result != Result.VALUE, calculated[formula][0].citation.period),
            default=None,
        )
        chosen.append(calculated[best][0] if best else published)
    return chosen


def values_by_formula(session: Session, measure: Measure, series_id: int) -> dict[Formula | None, list[CatalogueValue]]:
    """Return a series' possible baselines by formula, the usual choice first.

    The key None holds the published values.
    """
    series = session.get_one(Series, series_id)
    offered: dict[Formula | None, list[CatalogueValue]] = {None: []} if series.period_kind in YEARLY else {}
    offered.update(calculated_values(session, offered_formulas(session, measure, series)).items())
    offered[None] = current_values(session, Series.id == series_id)
    return {formula: values for formula, values in offered.items() if values}


def _fitting_formulas(indicator: Indicator, value: CatalogueValue, population_id: int) -> list[Formula]:
    from saanphaen.workflows.plans.content.baselines.names import required_result

    results = {Result.VALUE, required_result(indicator, value.measure)}
    aggregations = {"", aggregation_of(value.measure)}
    formulas = formulas_for(value.measure, value.series, population_id)
    return [formula for formula in formulas if formula.result in results and formula.aggregation in aggregations]


def ranked_series(session: Session, measure_id: int, area: str) -> Sequence[int]:
    """Return the ids of a measure's series with numbers. Those of the area, totals and years come first."""
    query = select(Series).where(Series.measure_id == measure_id, Series.latest_period.is_not(None))
    return [series.id for series in sorted(session.scalars(query), key=series_order(area, PeriodKind.YEAR))]


def representative_values(session: Session, measure_ids: Sequence[int], area: str) -> list[CatalogueValue]:
    """Return the latest value of the series that best represents each measure."""
    measures = session.scalars(select(Measure).where(Measure.id.in_(measure_ids))).all()
    leading = leading_series(session, measures, area=area, kind=PeriodKind.YEAR)
    return latest_values_in_order(
        session, [leading[measure_id][0].id for measure_id in measure_ids if measure_id in leading]
    )


def latest_values_in_order(session: Session, series_ids: Sequence[int]) -> list[CatalogueValue]:
    """Return the latest values of some series, in their order."""
    latest = latest_values(session, series_ids)
    return [latest[series_id] for series_id in series_ids if series_id in latest]


def series_by_name(session: Session, catalogue: str, area: str) -> dict[str, set[int]]:
    """Return an area's series by the `name_key` of their label. Totals are also under their measure's names."""
    query = (
        select(Series.id, Series.label, Series.dimensions, Measure.unit, MeasureName.key)
        .join(Measure, Measure.id == Series.measure_id)
        .join(MeasureName, MeasureName.measure_id == Measure.id)
        .where(MeasureName.catalogue == catalogue, Series.area == area, Series.period_kind.in_(YEARLY))
    )
    series_ids: dict[str, set[int]] = {}
    for row in session.execute(query):
        if row.label:
            series_ids.setdefault(name_key(row.label, row.unit), set()).add(row.id)
        if not count_partial_dimensions(row.dimensions):
            series_ids.setdefault(row.key, set()).add(row.id)
    return series_ids


def find_matching_value(
    session: Session, series_ids_by_name: Mapping[str, set[int]], indicator: Indicator
) -> CatalogueValue | None:
    """Return the value with the name, unit, year and number of a typed baseline, among `series_by_name`."""
    baseline = indicator.baseline
    series = series_ids_by_name.get(name_key(indicator.name, indicator.unit))
    if baseline is None or not series:
        return None
    candidates = current_values(session, Series.id.in_(series), SeriesValue.period == str(baseline.year))
    return next((candidate for candidate in candidates if candidate.citation.value == baseline.value), None)


def _score_measures(
    session: Session, catalogues: Collection[str], indicator: Indicator
) -> list[tuple[float, str, int]]:
    """Return each measure's similarity to an indicator with its name and ID, the most similar first."""
    from saanphaen.workflows.plans.content.baselines.names import measure_similarity

    query = select(Measure.id, Measure.name, Measure.unit).where(
        Measure.catalogue.in_(catalogues), Measure.archived_at.is_(None), Measure.latest_period.is_not(None)
    )
    scored = [
        (measure_similarity(indicator, name, unit), name, measure_id)
        for measure_id, name, unit in session.execute(query)
    ]
    return sorted(scored, key=lambda row: (-row[0], row[1]))
