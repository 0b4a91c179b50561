"""Builds chart specifications from series. The caller supplies the wording, so pages and documents share them."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal

from workflows.core.charts import Area, AreaMap, Bar, BarChart, Break, Line, LineChart, Point, Sparkline
from workflows.data.models import Measure, Series
from workflows.data.periods import PeriodKind, containing, first_day
from workflows.data.queries.comparisons import AreaFigure
from workflows.data.queries.values import Figure
from workflows.data.series_breaks import breaks_of, comparable
from workflows.data.states import Status


@dataclass(frozen=True, slots=True)
class Wording:
    """The texts and links of charts, in the reader's language."""

    period: Callable[[str, str], str]  # from a period and its kind
    area: Callable[[str, str], str]  # from a code and the name of a place
    note: Callable[[Figure], str]
    url: Callable[[Figure], str]
    break_label: Callable[[str], str]  # from the cause of a break
    target: str


def is_yearly(series: Series) -> bool:
    """Tell whether a series can be compared with a plan's yearly targets."""
    return series.period_kind in {PeriodKind.YEAR, PeriodKind.FISCAL_YEAR}


@dataclass(frozen=True, slots=True)
class SeriesCharts:
    """The charts about one series."""

    measure: Measure
    series: Series
    wording: Wording

    def history(self, figures: Sequence[Figure], targets: Sequence[Mapping[int, Decimal]] = ()) -> LineChart:
        """Draw one or more values over time, with their breaks and, for a yearly series, each plan's targets."""
        kind, words = self.series.period_kind, self.wording
        points = tuple(
            Point(
                first_day(one.period, kind),
                words.period(one.period, kind),
                one.number,
                provisional=one.status != Status.FINAL,
                note=words.note(one),
                url=words.url(one),
            )
            for one in figures
        )
        lines = [Line(words.area(self.series.area, self.series.place), points)]
        for by_year in targets if is_yearly(self.series) else ():
            aims = tuple(self._point(str(year), by_year[year]) for year in sorted(by_year))
            years = "–".join(dict.fromkeys((aims[0].label, aims[-1].label)))
            lines.append(Line(f"{words.target} {years}", aims, target=True))
        breaks = (
            Break(first_day(containing(one.on, kind), kind), words.break_label(one.cause))
            for one in breaks_of(self.measure, self.series)
        )
        shown = tuple(one for one in breaks if points[0].at < one.at <= points[-1].at)
        return LineChart(self.measure.name, tuple(lines), self.measure.unit, shown)

    def trend(self, figures: Sequence[Figure]) -> Sparkline | None:
        """Draw the values since the last break as a small line, if they include at least two numbers."""
        since = figures
        if not comparable(self.measure, self.series, figures[0].period, figures[-1].period):
            since = [one for one in figures if comparable(self.measure, self.series, one.period, figures[-1].period)]
        if sum(one.number is not None for one in since) <= 1:
            return None
        return Sparkline(self.measure.name, tuple(self._point(one.period, one.number) for one in since))

    def bars(self, title: str, heading: str, figures: Sequence[tuple[str, Figure]]) -> BarChart:
        """Draw labelled values in the given order, and highlight this series."""
        words = self.wording
        bars = tuple(
            Bar(label, one.number, one.series_id == self.series.id, words.note(one), words.url(one))
            for label, one in figures
        )
        return BarChart(title, bars, self.measure.unit, heading)

    def map(self, title: str, rows: Sequence[AreaFigure], province: str = "") -> AreaMap:
        """Draw the provinces of the country, or the districts of a province."""
        words = self.wording
        areas = tuple(
            Area(code, words.area(code, ""), one.number, code == self.series.area, words.note(one), words.url(one))
            for code, one in ((row.area, row.figure) for row in rows)
        )
        return AreaMap(title, areas, self.measure.unit, province)

    def _point(self, period: str, number: Decimal | None) -> Point:
        kind = self.series.period_kind
        return Point(first_day(period, kind), self.wording.period(period, kind), number)
