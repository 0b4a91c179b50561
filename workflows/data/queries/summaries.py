"""Summarises many measures in a fixed number of queries, for the catalogue and the province profile.

A measure is one statistic, and a series holds its values for one area and category. The leading series are those that
best represent a measure, usually the total of the catalogue's province.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from typing import Final

from sqlalchemy import Executable, Select, bindparam, exists, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.data.models import Batch, Measure, Series, SeriesValue, is_current
from saanphaen.workflows.data.queries.comparisons import STATISTICAL_REGIONS, published_wider_areas
from saanphaen.workflows.data.queries.series import leading_series, wider_areas
from saanphaen.workflows.data.queries.values import (
    FIGURE_COLUMNS,
    ChangeFromPrevious,
    ValueVersion,
    batches_of,
    change_from_previous,
)

RECENT_PERIODS: Final = 12


@dataclass(frozen=True, slots=True)
class SeriesSummary:
    """The latest number of a series, with its context."""

    series: Series
    # Ends with the latest number. If the series never had one, it ends with the latest missing value.
    recent: list[ValueVersion]
    source: Batch
    change: ChangeFromPrevious | None
    wider: dict[str, ValueVersion]  # the same period in the cluster, region and nation, by code or name

    @property
    def latest(self) -> ValueVersion:
        """The value that the summary is about."""
        return self.recent[-1]


@dataclass(frozen=True, slots=True)
class MeasureWithSeries:
    """A measure with the series that represent it."""

    measure: Measure
    lines: list[SeriesSummary]
    has_more: bool  # further series of equal rank were left out

    @property
    def is_about_wider_area(self) -> bool:
        """Whether the measure has numbers only for the cluster, region or nation around the catalogue's area."""
        return any(summary.series.area in wider_areas(self.measure.catalogue) for summary in self.lines)


def summarise_measures(
    session: Session, measure_ids: Sequence[int], *, max_series: int = 1, with_wider_areas: bool = False
) -> list[MeasureWithSeries]:
    """Summarise one page of a catalogue's measures in the given order, each with up to `max_series` series.

    `with_wider_areas` adds the figures of the cluster, region and nation.
    """
    rows = session.execute(_measures_statement(), {"measures": list(measure_ids)}).all()
    by_id = {measure.id: measure for measure, _has_series in rows}
    with_series = [measure for measure, has_series in rows if has_series]
    measures = [by_id[measure_id] for measure_id in measure_ids]
    leading = leading_series(session, with_series, area=measures[0].catalogue) if with_series else {}
    ids = [series.id for equals in leading.values() for series in equals[:max_series]]
    recent = _load_recent_figures(session, ids) if ids else {}
    sources = batches_of(session, (figures[-1] for figures in recent.values())) if recent else {}
    wider = _load_wider_figures(session, measures, ids) if with_wider_areas and ids else {}

    def summarise_series(measure: Measure, series: Series) -> SeriesSummary:
        figures = recent[series.id]
        around = wider.get(series.id, {})
        change = change_from_previous(measure, series, figures[-1], figures)
        ordered = {area: around[area] for area in published_wider_areas(measure.catalogue, around)}
        return SeriesSummary(series, figures, sources[figures[-1].batch_id], change, ordered)

    return [
        MeasureWithSeries(
            measure,
            [
                summarise_series(measure, series)
                for series in leading.get(measure.id, [])[:max_series]
                if series.id in recent
            ],
            len(leading.get(measure.id, ())) > max_series,
        )
        for measure in measures
    ]


@cache
def _measures_statement() -> Select[Measure, bool]:
    has_series = exists().where(Series.measure_id == Measure.id)
    return select(Measure, has_series).where(Measure.id.in_(bindparam("measures", expanding=True)))


@cache
def _recent_figures_statement() -> Executable:
    position = (
        func.row_number().over(partition_by=SeriesValue.series_id, order_by=SeriesValue.period.desc()).label("position")
    )
    ranked = (
        select(*FIGURE_COLUMNS, position)
        .join(Series, Series.id == SeriesValue.series_id)
        .where(Series.id.in_(bindparam("series", expanding=True)), is_current())
        .where(Series.latest_period.is_(None) | (SeriesValue.period <= Series.latest_period))
        .subquery()
    )
    return select(ranked).where(ranked.c.position <= RECENT_PERIODS).order_by(ranked.c.period)


def _load_recent_figures(session: Session, series_ids: list[int]) -> dict[int, list[ValueVersion]]:
    figures = defaultdict(list)
    for row in session.execute(_recent_figures_statement(), {"series": series_ids}).all():
        figures[row[0]].append(ValueVersion._make(row[:-1]))
    return figures


def _load_wider_figures(
    session: Session, measures: list[Measure], series_ids: list[int]
) -> dict[int, dict[str, ValueVersion]]:
    """Return the figures of the cluster, region and nation for the latest period of each series."""
    areas = wider_areas(measures[0].catalogue)
    places = [STATISTICAL_REGIONS[area] for area in areas if area in STATISTICAL_REGIONS]
    summarised = Series.__table__.alias("own")
    query = (
        select(summarised.c.id, Series.area, Series.place, *FIGURE_COLUMNS)
        .select_from(summarised)
        .join(Series, (Series.measure_id == summarised.c.measure_id) & Series.area.in_([*areas, ""]))
        .join(SeriesValue, (SeriesValue.series_id == Series.id) & (SeriesValue.period == summarised.c.latest_period))
        .where(
            summarised.c.id.in_(series_ids), Series.id != summarised.c.id, SeriesValue.number.is_not(None), is_current()
        )
        .where((Series.area != "") | Series.place.in_(places))
        # The concatenation stops the databases from using `ix_data_series_peers`, which would read every area.
        .where(Series.dimension_key + "" == summarised.c.dimension_key, Series.period_kind == summarised.c.period_kind)
    )
    figures: dict[int, dict[str, ValueVersion]] = defaultdict(dict)
    for series_id, area, place, *columns in session.execute(query).all():
        figures[series_id][area or place] = ValueVersion._make(columns)
    return figures
