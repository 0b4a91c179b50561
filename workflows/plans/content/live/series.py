"""Chooses the series that a chart or table in a chapter compares, and the views that suit them.

A series holds a statistic's values for one area and category. `unit` is the plan's province or cluster, and `PROVINCE`
and `DISTRICT` are the lengths of those areas' codes.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE
from saanphaen.workflows.core.places.geography import CAPITAL, cluster_of, provinces, provinces_overlapping
from saanphaen.workflows.data.queries.series import wider_areas
from saanphaen.workflows.data.releases.models import ReleasedSeries
from saanphaen.workflows.plans.content.live.building import MAX_BARS, View
from saanphaen.workflows.plans.content.live.datasets import Dataset

MAX_LINES: Final = 6
DATA_QUERIES: Final[Mapping[str, tuple[View, ...]]] = {
    "trend": (View.LINE, View.TABLE),
    "groups": (View.TABLE, View.BARS, View.LINE),
    "districts": (View.MAP, View.BARS, View.TABLE),
    "nearby": (View.BARS, View.TABLE),
    "provinces": (View.MAP, View.TABLE),
}


def series_by_relevance(dataset: Dataset, unit: str) -> list[ReleasedSeries]:
    """Return all series, beginning with those of the unit and then those inside it."""
    from saanphaen.workflows.data.states import REPEAT_DIMENSION

    inside = tuple(code.removeprefix("TH-") for code in provinces_overlapping(unit))
    # Series from imported rows that repeat the labels of another row come last.
    series = sorted(dataset.series, key=lambda candidate: REPEAT_DIMENSION in candidate.dimensions)
    return sorted(
        series,
        key=lambda candidate: (candidate.area != unit, not candidate.area.removeprefix("TH-").startswith(inside)),
    )


def main_series(dataset: Dataset, unit: str, series_id: int = 0) -> ReleasedSeries | None:
    """Return the series with this id, or without an id the one that best describes the unit."""
    return next((series for series in series_by_relevance(dataset, unit) if series_id in {0, series.series_id}), None)


def series_to_compare(dataset: Dataset, unit: str, main: ReleasedSeries, query: str) -> list[ReleasedSeries]:
    """Return the series that a query shows, in the order of a table."""
    comparable = [series for series in dataset.series if series.period_kind == main.period_kind]
    if query == "groups":
        groups = (series for series in comparable if (series.area, series.area_name) == (main.area, main.area_name))
        return sorted(groups, key=lambda series: series.is_total or not series.dimensions)
    peers = {series.area: series for series in comparable if series.area and series.dimensions == main.dimensions}
    if query == "districts":
        province_codes = provinces_overlapping(unit)
        codes = sorted(code for code in peers if len(code) == DISTRICT and f"TH-{code[:PROVINCE]}" in province_codes)
    elif query == "nearby":
        codes = [*provinces_overlapping(cluster_of(unit) or unit), unit, *wider_areas(unit)]
    elif query == "provinces":
        codes = sorted({*provinces(), CAPITAL})
    else:
        return [main]
    return [peers[code] for code in dict.fromkeys(codes) if code in peers]


def views_for(query: str, unit: str, count: int) -> list[View]:
    """Return the views that can draw this many series."""
    fits = {
        View.LINE: count <= MAX_LINES,
        View.BARS: count <= MAX_BARS,
        View.MAP: query == "provinces" or unit in provinces(),
    }
    return [view for view in DATA_QUERIES[query] if fits.get(view, True)]


def available_queries(dataset: Dataset, unit: str, main: ReleasedSeries) -> dict[str, list[View]]:
    """Return the queries that have something to compare, each with its views."""
    counts = {query: len(series_to_compare(dataset, unit, main, query)) for query in DATA_QUERIES}
    return {query: views_for(query, unit, count) for query, count in counts.items() if count > 1 or query == "trend"}
