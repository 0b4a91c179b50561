"""Builds chart specifications from statistical series.

The caller supplies the labels, so pages and documents can share the charts. A break is a change in the counting method
or the area's boundary, across which values are not comparable.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal

from saanphaen.workflows.core.charts import Area, AreaMap, Bar, BarChart, Break, Line, LineChart, Point, Sparkline
from saanphaen.workflows.data.models import Measure, Series
from saanphaen.workflows.data.periods import PeriodKind, first_day, period_containing
from saanphaen.workflows.data.queries.comparisons import AreaFigure
from saanphaen.workflows.data.queries.values import ValueVersion
from saanphaen.workflows.data.series_breaks import breaks_of, comparable
from saanphaen.workflows.data.states import Status


@dataclass(frozen=True, slots=True)
class ChartLabels:
    """The texts and links of charts, in the reader's language."""

    period: Callable[[str, str], str]  # takes a period and its kind
    area: Callable[[str, str], str]  # takes an area code and the name of a place
    note: Callable[[ValueVersion], str]
    url: Callable[[ValueVersion], str]
    break_label: Callable[[str], str]  # takes the cause of a break
    # The legend text for a plan's target line.
    target: str


def is_yearly(series: Series) -> bool:
    """Return whether a series can be compared with a plan's yearly targets."""
    return series.period_kind in {PeriodKind.YEAR, PeriodKind.FISCAL_YEAR}


@dataclass(frozen=True, slots=True)
class SeriesCharts:
    """The charts about one series."""

    measure: Measure
    series: Series
    labels: ChartLabels

    def history(self, figures: Sequence[ValueVersion], targets: Sequence[Mapping[int, Decimal]] = ()) -> LineChart:
        """Draw one or more values over time, with their breaks and, for a yearly series, each plan's targets."""
        kind = self.series.period_kind
        labels = self.labels
        points = tuple(
            Point(
                first_day(figure.period, kind),
                labels.period(figure.period, kind),
                figure.number,
                provisional=figure.status != Status.FINAL,
                note=labels.note(figure),
                url=labels.url(figure),
            )
            for figure in figures
        )
        lines = [Line(labels.area(self.series.area, self.series.place), points)]
        for by_year in targets if is_yearly(self.series) else ():
            target_points = tuple(self._point(str(year), by_year[year]) for year in sorted(by_year))
            years = "–".join(dict.fromkeys((target_points[0].label, target_points[-1].label)))
            lines.append(Line(f"{labels.target} {years}", target_points, target=True))
        breaks = (
            Break(first_day(period_containing(series_break.on, kind), kind), labels.break_label(series_break.cause))
            for series_break in breaks_of(self.measure, self.series)
        )
        visible_breaks = tuple(
            series_break for series_break in breaks if points[0].at < series_break.at <= points[-1].at
        )
        return LineChart(self.measure.name, tuple(lines), self.measure.unit, visible_breaks)

    def trend(self, figures: Sequence[ValueVersion]) -> Sparkline | None:
        """Draw the values since the last break as a small line, if they include at least two numbers."""
        since_break = figures
        if not comparable(self.measure, self.series, figures[0].period, figures[-1].period):
            since_break = [
                figure for figure in figures if comparable(self.measure, self.series, figure.period, figures[-1].period)
            ]
        if sum(figure.number is not None for figure in since_break) <= 1:
            return None
        return Sparkline(self.measure.name, tuple(self._point(figure.period, figure.number) for figure in since_break))

    def bars(self, title: str, heading: str, figures: Sequence[tuple[str, ValueVersion]]) -> BarChart:
        """Draw labelled values in the given order, and highlight this series."""
        labels = self.labels
        bars = tuple(
            Bar(label, figure.number, figure.series_id == self.series.id, labels.note(figure), labels.url(figure))
            for label, figure in figures
        )
        return BarChart(title, bars, self.measure.unit, heading)

    def map(self, title: str, rows: Sequence[AreaFigure], province: str = "") -> AreaMap:
        """Draw the provinces of the country, or the districts of a province."""
        labels = self.labels
        areas = tuple(
            Area(
                code,
                labels.area(code, ""),
                figure.number,
                code == self.series.area,
                labels.note(figure),
                labels.url(figure),
            )
            for code, figure in ((row.area, row.figure) for row in rows)
        )
        return AreaMap(title, areas, self.measure.unit, province)

    def _point(self, period: str, number: Decimal | None) -> Point:
        kind = self.series.period_kind
        return Point(first_day(period, kind), self.labels.period(period, kind), number)
