"""Prepares the page of one statistic: a value with its source, history, targets and comparisons.

A measure is the statistic, and a series holds its values for one area and category. A figure is one version of a value,
and its batch records who entered it. A `MeasureUse` is a plan's indicator that is linked to the measure. Plans cite a
value with a URL that names its exact version.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Sequence
from decimal import Decimal
from typing import Final, NamedTuple

from flask_babel import gettext as _
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import directory
from saanphaen.web.core.pagination import int_cursor
from saanphaen.web.data import labels
from saanphaen.web.data.pages import sentences
from saanphaen.web.data.pages.calculations import calculations_of
from saanphaen.web.data.pages.selection import area_options, selected_period, series_options
from saanphaen.web.data.uses import MeasureUse
from saanphaen.workflows.core.charts import BarChart
from saanphaen.workflows.data.errors import MeasureNotFound
from saanphaen.workflows.data.models import Batch, Measure, Series
from saanphaen.workflows.data.queries import values
from saanphaen.workflows.data.queries.charts import SeriesCharts, is_yearly
from saanphaen.workflows.data.queries.comparisons import (
    AreaComparison,
    AreaFigure,
    breakdown,
    compare_areas,
    values_within_province,
)
from saanphaen.workflows.data.queries.series import count_partial_dimensions, province_around, series_in_area
from saanphaen.workflows.data.queries.values import ValueVersion
from saanphaen.workflows.data.states import AreaLevel

_CHART_PERIODS: Final = 120
_MAX_BARS: Final = 35  # No province has more districts.
_MAX_SCALE_FACTOR: Final = 2  # A national total that is many times larger would flatten the other bars.
_MAX_VERSION: Final = 2**31 - 1


class BarPanel(NamedTuple):
    """One comparison on the page."""

    code: str
    chart: BarChart
    omitted_count: int  # rows beyond `_MAX_BARS`
    totals: Sequence[AreaFigure] = ()  # wider areas that are listed without a bar


def series_context(session: Session, measure: Measure, series: Series, uses: Sequence[MeasureUse]) -> dict[str, object]:
    """Return the template context for a series."""
    figures = values.series_history(session, series)
    requested_period = selected_period(series)
    period = requested_period or series.latest_period or (figures[-1].period if figures else "")
    current = next((figure for figure in figures if figure.period == period), None) or values.figure_at(
        session, series, period
    )
    cited = _cited_figure(session, series, requested_period)
    displayed = cited or current
    versions = values.value_versions(session, series, period)
    batches = values.batches_of(session, [*versions, *filter(None, [displayed])])
    plans = _plans_with_targets(series, uses)
    charts = sentences.charts_of(measure, series)
    area_series = series_in_area(session, series)
    comparison = compare_areas(session, series, period)
    charted_figures = _chart_window(figures, period)
    has_line = sum(figure.number is not None for figure in charted_figures) > (0 if plans else 1)
    return {
        "period": period,
        "asked_period": requested_period,
        "shown": displayed,
        "current": current,
        "lacks_total": len({sibling.dimension_key for sibling in area_series}) > 1
        and all(count_partial_dimensions(sibling.dimensions) for sibling in area_series),
        "is_cited": cited is not None,
        "latest": next((figure for figure in figures if figure.period == series.latest_period), None),
        # The first later period that is recorded without a number.
        "awaited": next(
            (figure for figure in figures if figure.period > max(period, series.latest_period or "")), None
        ),
        "change": values.change_from_previous(measure, series, displayed, figures) if displayed else None,
        "target_sentence": _target_sentence(displayed, plans, measure.unit),
        "plans": plans,
        "calculations": calculations_of(session, measure, series),
        "history": charts.history(charted_figures, [plan.targets for plan in plans]) if has_line else None,
        "is_history_cut": len(charted_figures) < len(figures),
        "versions": versions,
        "batches": batches,
        "authors": _authors(session, list(batches.values())),
        "comparison": comparison,
        "province": province_around(series),
        "panels": [
            *_area_panels(session, charts, comparison, period),
            *_breakdown_panels(session, charts, area_series, period),
        ],
        "area_options": area_options(session, measure, series),
        "series_options": series_options(area_series, _("Total")),
        "periods": sorted({figure.period for figure in figures} | ({requested_period} - {""}), reverse=True),
    }


def _cited_figure(session: Session, series: Series, period: str) -> ValueVersion | None:
    """Return the version that the URL cites. A citation never falls back to another number."""
    version = int_cursor("version", strict=True)
    if version is None:
        return None
    figure = values.figure_at(session, series, period, min(version, _MAX_VERSION))
    if figure is None:
        raise MeasureNotFound(measure_id=series.measure_id)
    return figure


def _chart_window(figures: list[ValueVersion], period: str) -> list[ValueVersion]:
    """Return at most `_CHART_PERIODS` figures around a period."""
    position = bisect_left(figures, period, key=lambda figure: figure.period)
    return figures[: max(position + _CHART_PERIODS // 2, _CHART_PERIODS)][-_CHART_PERIODS:]


def _plans_with_targets(series: Series, uses: Sequence[MeasureUse]) -> list[MeasureUse]:
    """Return the newest plan and the one for the years before it, oldest first. A revision replaces its original."""
    plans: list[MeasureUse] = []
    for use in uses if is_yearly(series) else ():
        if (
            use.series_id == series.id
            and use.targets
            and all(set(use.targets).isdisjoint(plan.targets) for plan in plans)
        ):
            plans.append(use)
    return sorted(plans[:2], key=lambda plan: min(plan.targets))


def _target_sentence(figure: ValueVersion | None, plans: list[MeasureUse], unit: str) -> str:
    targets = {year: target for plan in plans for year, target in plan.targets.items()}
    if not targets or figure is None or figure.number is None:
        return ""
    year = min((year for year in targets if year >= int(figure.period)), default=max(targets))
    return sentences.against_target(figure.number, targets[year], year, unit)


def _authors(session: Session, batches: list[Batch]) -> dict[int, str]:
    """Return the name and position of the person who recorded each batch, by batch id."""
    people = directory()
    names = people.names_then(session, {batch.recorded_by for batch in batches})
    titles = {code: people.capacity_title(session, code) for code in {batch.capacity for batch in batches} if code}

    def author(batch: Batch) -> str:
        name = _("System") if batch.recorded_by == SYSTEM.id else names.shown(batch.recorded_by, batch.recorded_at)
        return " · ".join(filter(None, (name, titles.get(batch.capacity))))

    return {batch.id: author(batch) for batch in batches}


def _area_panels(session: Session, charts: SeriesCharts, comparison: AreaComparison, period: str) -> list[BarPanel]:
    """Return the bar charts that compare an area with its neighbours and that show its parts."""
    panels = []
    neighbours = comparison.neighbours
    wider = comparison.wider_areas
    if neighbours and (len(neighbours) > 1 or wider):
        limit = _MAX_SCALE_FACTOR * max(abs(row.figure.number or Decimal()) for row in neighbours)
        fits = all(abs(row.figure.number or Decimal()) <= limit for row in wider)
        rows = _top_rows(_labelled(neighbours), charts.series) + _labelled(wider if fits else [])
        chart = charts.bars(_("Compared with other areas"), _("Area"), rows)
        panels.append(BarPanel("neighbours", chart, max(len(neighbours) - _MAX_BARS, 0), () if fits else wider))
    series = charts.series
    parts = _labelled(comparison.subareas)
    if not parts and series.level == AreaLevel.PROVINCE and not count_partial_dimensions(series.dimensions):
        parts = [
            (labels.series_label(part), figure) for part, figure in values_within_province(session, series, period)
        ]
    if any(figure.number is not None for _label, figure in parts):
        chart = charts.bars(_("By area"), _("Area"), _top_rows(parts, series))
        panels.append(BarPanel("parts", chart, max(len(parts) - _MAX_BARS, 0)))
    return panels


def _breakdown_panels(session: Session, charts: SeriesCharts, area_series: list[Series], period: str) -> list[BarPanel]:
    figures = breakdown(session, charts.series, period) if len(area_series) > 1 else []
    names = {sibling.id: labels.dimensions_label(sibling.dimensions) or _("Total") for sibling in area_series}
    rows = [(names[figure.series_id], figure) for figure in figures if figure.series_id in names]
    if len(rows) <= 1:
        return []
    chart = charts.bars(_("By category"), _("Breakdown"), rows[:_MAX_BARS])
    return [BarPanel("breakdown", chart, max(len(rows) - _MAX_BARS, 0))]


def _top_rows(rows: list[tuple[str, ValueVersion]], selected: Series) -> list[tuple[str, ValueVersion]]:
    """Return the rows with the highest numbers, always including the row of the selected series."""
    ranked = sorted(rows, key=lambda row: (row[1].number is None, -(row[1].number or 0)))
    below = [row for row in ranked[_MAX_BARS:] if row[1].series_id == selected.id]
    return ranked[: _MAX_BARS - len(below)] + below


def _labelled(rows: list[AreaFigure]) -> list[tuple[str, ValueVersion]]:
    return [(labels.area_label(row.area, row.place), row.figure) for row in rows]
