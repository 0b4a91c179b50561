"""Finds the measure, series and value that fit an indicator."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import fold
from workflows.data.measures import name_key
from workflows.data.models import Measure, MeasureName, Series, Value
from workflows.data.periods import PeriodKind
from workflows.data.queries.series import leading_series, parts_named, series_order
from workflows.plans.content.baselines.catalogue import CatalogueValue, current_values, latest_values
from workflows.plans.content.objects.kinds import Indicator

_SIMILAR: Final = 0.6
_YEARLY: Final = (PeriodKind.YEAR, PeriodKind.FISCAL_YEAR)


def ranked_measures(session: Session, catalogues: Collection[str], body: Indicator, search: str = "") -> list[int]:
    """Return the ids of the measures whose names contain the search words, those most like the indicator first."""
    words = fold(search).split()
    return [one for _score, name, one in _scored(session, catalogues, body) if all(w in fold(name) for w in words)]


def suggestion(session: Session, catalogues: Collection[str], body: Indicator, area: str) -> CatalogueValue | None:
    """Return the latest value for an area of the measure that most resembles an indicator, if one is close."""
    named = series_by_name(session, next(iter(catalogues), ""), area).get(name_key(body.name, body.unit))
    if named and (exact := latest_of(session, sorted(named))):
        return exact[0]
    best = [one for score, _name, one in _scored(session, catalogues, body)[:1] if score >= _SIMILAR]
    return next((one for one in first_choices(session, best, area) if one.series.area == area), None) if best else None


def ranked_series(session: Session, measure_id: int, area: str) -> Sequence[int]:
    """Return the ids of a measure's series with numbers. Those of the area, totals and years come first."""
    query = select(Series).where(Series.measure_id == measure_id, Series.latest_period.is_not(None))
    return [one.id for one in sorted(session.scalars(query), key=series_order(area, PeriodKind.YEAR))]


def first_choices(session: Session, measure_ids: Sequence[int], area: str) -> list[CatalogueValue]:
    """Return the latest value of the series that best represents each measure."""
    measures = session.scalars(select(Measure).where(Measure.id.in_(measure_ids))).all()
    leading = leading_series(session, measures, area=area, kind=PeriodKind.YEAR)
    return latest_of(session, [leading[one][0].id for one in measure_ids if one in leading])


def latest_of(session: Session, series_ids: Sequence[int]) -> list[CatalogueValue]:
    """Return the latest values of some series, in their order."""
    found = latest_values(session, series_ids)
    return [found[one] for one in series_ids if one in found]


def series_by_name(session: Session, catalogue: str, area: str) -> dict[str, set[int]]:
    """Return an area's series by the `name_key` of their label. Totals are also under their measure's names."""
    query = (
        select(Series.id, Series.label, Series.dimensions, Measure.unit, MeasureName.key)
        .join(Measure, Measure.id == Series.measure_id)
        .join(MeasureName, MeasureName.measure_id == Measure.id)
        .where(MeasureName.catalogue == catalogue, Series.area == area, Series.period_kind.in_(_YEARLY))
    )
    found: dict[str, set[int]] = {}
    for row in session.execute(query):
        if row.label:
            found.setdefault(name_key(row.label, row.unit), set()).add(row.id)
        if not parts_named(row.dimensions):
            found.setdefault(row.key, set()).add(row.id)
    return found


def equal_value(session: Session, named: Mapping[str, set[int]], body: Indicator) -> CatalogueValue | None:
    """Return the value with the name, unit, year and number of a typed baseline, among `series_by_name`."""
    base, series = body.baseline, named.get(name_key(body.name, body.unit))
    if base is None or not series:
        return None
    found = current_values(session, Series.id.in_(series), Value.period == str(base.year))
    return next((one for one in found if one.citation.value == base.value), None)


def _scored(session: Session, catalogues: Collection[str], body: Indicator) -> list[tuple[float, str, int]]:
    query = select(Measure.id, Measure.name, Measure.unit).where(
        Measure.catalogue.in_(catalogues), Measure.archived_at.is_(None), Measure.latest_period.is_not(None)
    )
    wanted, found = _trigrams(body.name), []
    for measure_id, name, unit in session.execute(query):
        own = _trigrams(name)
        score = 2 * len(wanted & own) / (len(wanted) + len(own))
        found.append((score * (0.8 if body.unit and fold(body.unit) != fold(unit) else 1), name, measure_id))
    return sorted(found, key=lambda one: (-one[0], one[1]))


def _trigrams(name: str) -> set[str]:
    text = "".join(fold(name).split())
    return {text[at : at + 3] for at in range(max(len(text) - 2, 1))}
