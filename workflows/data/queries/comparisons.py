"""Finds the values of other areas and categories with which a statistic can be compared.

All are published figures: nothing is summed or averaged. A series holds a statistic's values for one area and one set
of dimensions (categories such as sex). `area` is an area code, `place` names a location without a code, and `within` is
the code of the surrounding area.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import Final, NamedTuple

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import NATION, cluster_of, provinces_overlapping
from saanphaen.workflows.data.models import Series, SeriesValue, is_current
from saanphaen.workflows.data.queries.series import (
    MAX_CHOICES,
    inside_provinces,
    province_around,
    same_area,
    wider_areas,
)
from saanphaen.workflows.data.queries.values import FIGURE_COLUMNS, MAX_PERIODS, ValueVersion
from saanphaen.workflows.data.states import AreaLevel

_BELOW_PROVINCE: Final = (AreaLevel.DISTRICT, AreaLevel.TAMBON, AreaLevel.PLACE)
_IS_PROVINCE_OR_LARGER: Final = Series.level.not_in(_BELOW_PROVINCE) | (Series.within == NATION)
STATISTICAL_REGIONS: Final = {"CENTRAL": "ภาคกลาง", "EAST": "ภาคกลาง", "SOUTH": "ภาคใต้", "SOUTHERN_BORDER": "ภาคใต้"}
"""The place under which an import stores a planning region that the source draws differently."""


class AreaFigure(NamedTuple):
    """The current value of one area."""

    area: str
    place: str
    level: str
    within: str
    figure: ValueVersion


@dataclass(frozen=True, slots=True)
class AreaComparison:
    """The values of other areas for the same period and dimensions."""

    neighbours: list[AreaFigure]  # the area and its peers, such as the provinces of its cluster
    wider_areas: list[AreaFigure]  # the areas that contain it, smallest first
    subareas: list[AreaFigure]  # the largest areas that it contains
    rank: tuple[int, int] | None  # a province's position from the top, and the number of provinces with a number
    has_provinces: bool
    has_districts: bool


def compare_areas(session: Session, series: Series, period: str) -> AreaComparison:
    """Return what other areas reported for a period."""
    province = province_around(series)
    near = inside_provinces([province]) if province else Series.within == series.within
    figures = _area_figures(session, series, period, _IS_PROVINCE_OR_LARGER | near)
    rows = [row._replace(level=_level(row)) if row.place else row for row in figures]
    by_area = {row.area or row.place: row for row in rows if row.figure.number is not None}
    peers = [row for row in rows if row.level == _level(series)]
    if series.level == AreaLevel.PROVINCE and (cluster := cluster_of(series.area)):
        peers = [row for row in peers if cluster_of(row.area) == cluster]
    elif series.level == AreaLevel.TAMBON:
        peers = [row for row in peers if row.within == series.within]
    wider = dict.fromkeys([series.within, province, *published_wider_areas(province or series.area, by_area)])
    provinces = [row for row in by_area.values() if row.level == AreaLevel.PROVINCE]
    return AreaComparison(
        neighbours=peers if len(peers) > 1 else [row for row in peers if row.figure.series_id == series.id],
        wider_areas=[by_area[code] for code in wider if code in by_area and code != series.area],
        subareas=_subarea_figures(series, rows),
        rank=_rank(series, provinces),
        has_provinces=len(provinces) > 1,
        has_districts=sum(row.level == AreaLevel.DISTRICT for row in by_area.values()) > 1,
    )


def published_wider_areas(area: str, published: Collection[str]) -> list[str]:
    """Return the cluster, region and nation of an area, as far as they are among the published ones."""
    codes = (code if code in published else STATISTICAL_REGIONS.get(code, code) for code in wider_areas(area))
    return [code for code in codes if code in published]


def breakdown(session: Session, series: Series, period: str) -> list[ValueVersion]:
    """Return the values of all dimensions in the same area and period."""
    query = (
        select(*FIGURE_COLUMNS)
        .join(Series, Series.id == SeriesValue.series_id)
        .where(same_area(series), Series.period_kind == series.period_kind, SeriesValue.period == period, is_current())
    )
    return list(map(ValueVersion._make, session.execute(query.order_by(Series.id).limit(MAX_CHOICES))))


def values_within_province(session: Session, series: Series, period: str) -> list[tuple[Series, ValueVersion]]:
    """Return the values inside a province with any dimensions, for tables that have no subtotals by district."""
    query = (
        select(Series, *FIGURE_COLUMNS)
        .join(SeriesValue, SeriesValue.series_id == Series.id)
        .where(
            Series.measure_id == series.measure_id,
            Series.period_kind == series.period_kind,
            inside_provinces([series.area]),
        )
        .where(SeriesValue.period == period, is_current())
        .order_by(Series.id)
        .limit(MAX_CHOICES)
    )
    return [(row[0], ValueVersion._make(row[1:])) for row in session.execute(query).all()]


def map_figures(session: Session, series: Series, period: str, province: str = "") -> list[AreaFigure]:
    """Return the values of all provinces, or of one province's districts."""
    return _area_figures(session, series, period, _on_map(province))


def map_periods(session: Session, series: Series, province: str = "") -> list[str]:
    """Return the periods for which a map has at least one number, newest first."""
    mapped = select(Series.id).where(_peers(series), _on_map(province))
    query = select(SeriesValue.period).where(
        SeriesValue.series_id.in_(mapped), SeriesValue.number.is_not(None), is_current()
    )
    return list(session.scalars(query.distinct().order_by(SeriesValue.period.desc()).limit(MAX_PERIODS)))


def _level(row: Series | AreaFigure) -> str:
    """Treat the regions of a source, which have no code, like planning regions."""
    return AreaLevel.REGION if row.within == NATION else row.level


def _peers(series: Series) -> ColumnElement[bool]:
    """Return the SQL condition for series with the same measure, dimensions and kind of period."""
    same_kind = (Series.dimension_key == series.dimension_key) & (Series.period_kind == series.period_kind)
    return (Series.measure_id == series.measure_id) & same_kind


def _on_map(province: str) -> ColumnElement[bool]:
    """Return the SQL condition for a province's districts, or for all provinces if `province` is empty."""
    return (
        (Series.level == AreaLevel.DISTRICT) & inside_provinces([province])
        if province
        else Series.level == AreaLevel.PROVINCE
    )


def _area_figures(session: Session, series: Series, period: str, areas: ColumnElement[bool]) -> list[AreaFigure]:
    query = (
        select(Series.area, Series.place, Series.level, Series.within, *FIGURE_COLUMNS)
        .join(SeriesValue, SeriesValue.series_id == Series.id)
        .where(_peers(series), areas, SeriesValue.period == period, is_current())
        .order_by(Series.level.in_(_BELOW_PROVINCE), Series.level, Series.id)  # The limit drops small areas first.
        .limit(MAX_CHOICES)
    )
    return [AreaFigure._make((*row[:4], ValueVersion._make(row[4:]))) for row in session.execute(query).all()]


def _subarea_figures(series: Series, rows: list[AreaFigure]) -> list[AreaFigure]:
    """Return the figures of the largest areas within the area of a series."""
    if series.level == AreaLevel.NATION:
        return [row for row in rows if row.level == AreaLevel.REGION]
    if not series.area:
        return []
    if series.level in {AreaLevel.REGION, AreaLevel.CLUSTER}:
        members = provinces_overlapping(series.area)
        return [row for row in rows if row.area in members]
    within = [row for row in rows if series.level == AreaLevel.PROVINCE or row.within == series.area]
    return next(filter(None, ([row for row in within if row.level == level] for level in _BELOW_PROVINCE)), [])


def _rank(series: Series, provinces: list[AreaFigure]) -> tuple[int, int] | None:
    """Return a province's rank from the top and the number of ranked provinces, if it has a rank."""
    numbers = {row.area: row.figure.number for row in provinces if row.figure.number is not None}
    if series.area not in numbers or len(numbers) == 1:
        return None
    return 1 + sum(number > numbers[series.area] for number in numbers.values()), len(numbers)
