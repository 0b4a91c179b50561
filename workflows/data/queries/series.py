"""Chooses the series that represent a measure, and lists the others that a reader can switch to.

A measure is a statistic in the catalogue of a province or cluster, whose area code is `measure.catalogue`. A series
holds the measure's values for one area and one set of dimensions (categories such as sex). `Series.place` names a
location without an area code, and `Series.within` is the code of the surrounding area.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from functools import cache
from typing import Final, NamedTuple

from sqlalchemy import ColumnElement, Select, bindparam, case, false, func, or_, select
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.core.places.geography import NATION, cluster_of, clusters, provinces_overlapping
from saanphaen.workflows.data.errors import MeasureNotFound
from saanphaen.workflows.data.models import Measure, Series, is_in_use
from saanphaen.workflows.data.periods import PeriodKind
from saanphaen.workflows.data.states import AreaLevel
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL

MAX_CHOICES: Final = 1_000
LEVEL_ORDER: Final = {level.value: position for position, level in enumerate(AreaLevel)}
_MAX_CANDIDATES: Final = 50  # series per measure that are ranked in Python
_BELOW_PROVINCE: Final = (AreaLevel.DISTRICT, AreaLevel.TAMBON, AreaLevel.PLACE)
_KIND_ORDER: Final = {kind.value: position for position, kind in enumerate(PeriodKind)}
_TOTAL: Final = re.compile(f"{TOTAL.pattern}|ภาพรวม.*|all|", re.IGNORECASE)


class AreaChoice(NamedTuple):
    """An area for which a measure has a series, with one such series."""

    series_id: int
    area: str
    place: str
    level: str


def province_around(series: Series) -> str:
    """Return the province that is or contains the area of a series; empty for larger areas."""
    digits = (series.area or series.within).removeprefix("TH-")[:2]
    return f"TH-{digits}" if digits.isdecimal() else ""


def wider_areas(area: str) -> list[str]:
    """Return the cluster, region and nation that contain a province or a larger area."""
    cluster = cluster_of(area)
    codes = [cluster, clusters()[cluster].region, NATION] if cluster else [NATION]
    return [code for code in codes if code != area]


def inside_provinces(provinces: Sequence[str]) -> ColumnElement[bool]:
    """Return the condition that a series describes a district, tambon or place in one of these provinces."""
    if not provinces:
        return false()
    digits = [code.removeprefix("TH-") for code in provinces]
    return or_(Series.within.in_(provinces), func.substr(Series.within, 1, 2).in_(digits))


def count_partial_dimensions(dimensions: Mapping[str, str]) -> int:
    """Count the dimensions in which a series is a part, such as "women", and not the total."""
    return sum(not _TOTAL.fullmatch(value) for value in dimensions.values())


def dimensions_label(dimensions: Mapping[str, str]) -> str:
    """Return the values of a series' dimensions; empty if it has none. A grand total says "total" once."""
    values = list(filter(None, dimensions.values()))
    return " · ".join(values if count_partial_dimensions(dimensions) else dict.fromkeys(values))


def default_series(session: Session, measure: Measure) -> Series | None:
    """Return the series that best represents a measure: the total of the catalogue's own area, if there is one."""
    return next(iter(leading_series(session, [measure]).get(measure.id, ())), None)


def leading_series(
    session: Session, measures: Sequence[Measure], *, area: str = "", kind: str = ""
) -> dict[int, list[Series]]:
    """Return the series that represent some measures of one catalogue, the default first.

    A measure with a total is represented by that one series. Without a total it has several of equal rank, such as one
    for each district. `area` and `kind` are preferred to the catalogue's area and the measure's kind of period.
    """
    leading: dict[int, list[Series]] = {}
    if not measures:
        return leading
    kinds = {measure.id: kind or measure.period_kind for measure in measures}
    for query in _leading_series_queries(area or measures[0].catalogue):
        if missing := sorted(kinds.keys() - leading.keys()):
            candidates = defaultdict(list)
            for series in session.scalars(query, {"measures": missing}):
                candidates[series.measure_id].append(series)
            leading |= {
                measure_id: _best_ranked(measure_series, kinds[measure_id])
                for measure_id, measure_series in candidates.items()
            }
    return leading


def series_order(catalogue_area: str, kind: str) -> Callable[[Series], tuple[int, ...]]:
    """Return a sort key for the series of a measure, with the same preferences as `leading_series`."""
    members = provinces_overlapping(catalogue_area)
    wider = wider_areas(catalogue_area)

    def key(series: Series) -> tuple[int, ...]:
        nearness = (
            series.area != catalogue_area,
            province_around(series) not in members,
            *(series.area != area for area in wider),
        )
        return series.latest_period is None, *nearness, *_rank(series, kind), series.id

    return key


def get_series(session: Session, measure: Measure, series_id: int) -> Series:
    """Return a series of this measure, or raise `MeasureNotFound`."""
    series = session.get(Series, series_id)
    if series is None or series.measure_id != measure.id:
        raise MeasureNotFound(measure_id=measure.id)
    return series


def series_in_area(session: Session, series: Series) -> list[Series]:
    """Return the series of the same measure and area, in the order of their source."""
    query = select(Series).where(same_area(series), is_in_use()).order_by(Series.id).limit(MAX_CHOICES)
    area_series = list(session.scalars(query))
    return area_series if series in area_series else [*area_series, series]


def counterpart_series(session: Session, series: Series, other_series: Series) -> Series:
    """Return the series with the same dimensions in the area of `other_series`, or else that area's total."""
    if (series.area, series.place) == (other_series.area, other_series.place):
        return series
    candidates = series_in_area(session, other_series)
    same_dimensions = [candidate for candidate in candidates if candidate.dimension_key == series.dimension_key]
    return _best_ranked(same_dimensions or candidates, series.period_kind)[0]


def area_choices(session: Session, measure: Measure, current: Series) -> list[AreaChoice]:
    """Return the areas for which a measure has series.

    Areas below a province are listed only for the catalogue's provinces and for the province of the `current` series.
    """
    near = list(filter(None, [*provinces_overlapping(measure.catalogue), province_around(current)]))
    query = (
        select(func.min(Series.id), Series.area, Series.place, Series.level)
        .where(Series.measure_id == measure.id, ~same_area(current), is_in_use())
        .where(
            Series.level.not_in(_BELOW_PROVINCE)
            | Series.within.in_(["", NATION, current.within])
            | inside_provinces(near)
        )
        .group_by(Series.area, Series.place, Series.level)
        .order_by(func.min(Series.id))
        .limit(MAX_CHOICES)
    )
    rows = session.execute(query).all()
    return [AreaChoice(current.id, current.area, current.place, current.level), *map(AreaChoice._make, rows)]


def same_area(series: Series) -> ColumnElement[bool]:
    """Return the condition that a series has the measure and area of this one."""
    return (Series.measure_id == series.measure_id) & (Series.area == series.area) & (Series.place == series.place)


@cache
def _leading_series_queries(catalogue_area: str) -> list[Select[Series]]:
    """Return the queries for a catalogue's leading series, from the most to the least relevant area."""
    members = provinces_overlapping(catalogue_area)
    has_number = Series.latest_period.is_not(None)
    conditions = (
        has_number & (Series.area == catalogue_area),
        has_number & (Series.area.in_(members) | inside_provinces(members)),
        *(has_number & (Series.area == area) for area in wider_areas(catalogue_area)),
        has_number,
        is_in_use() & (Series.area == catalogue_area),
        is_in_use(),
    )
    return [_candidates_query(condition) for condition in conditions]


def _candidates_query(condition: ColumnElement[bool]) -> Select[Series]:
    """Return the query for each measure's first matching series, largest areas and totals first."""
    order = (case(LEVEL_ORDER, value=Series.level), Series.dimension_key != "", Series.is_total.desc(), Series.id)
    position = func.row_number().over(partition_by=Series.measure_id, order_by=order).label("position")
    ranked = select(Series, position).where(Series.measure_id.in_(bindparam("measures")), condition).subquery()
    # Totals are never cut off, because the grand total often comes after all subtotals.
    return select(aliased(Series, ranked)).where((ranked.c.position <= _MAX_CANDIDATES) | ranked.c.is_total)


def _rank(series: Series, kind: str) -> tuple[int, ...]:
    """Return a sort key that prefers large areas, totals and this kind of period."""
    is_part_of_places = series.level == AreaLevel.PLACE and not series.is_total
    kinds = (series.period_kind != kind, _KIND_ORDER[series.period_kind])
    return LEVEL_ORDER[series.level], is_part_of_places, count_partial_dimensions(series.dimensions), *kinds


def _best_ranked(candidates: Sequence[Series], kind: str) -> list[Series]:
    """Return the series that share the best rank, with the most recent data first."""
    best = min(_rank(series, kind) for series in candidates)
    equals = (series for series in candidates if _rank(series, kind) == best)
    return sorted(equals, key=lambda series: (series.latest_period or "", -series.id), reverse=True)
