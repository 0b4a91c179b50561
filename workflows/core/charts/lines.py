"""Draws line charts and sparklines as SVG.

A line holds either measured values or targets. A `Break` is a change in the method of measurement, across which
measured values are not connected. Colours such as "edge" and "muted" are names from the page's theme.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from itertools import pairwise
from statistics import median_low
from typing import Final

from saanphaen.workflows.core.charts.figure import (
    NARROW,
    WIDE,
    Drawing,
    Figure,
    FigureTableCell,
    Row,
    value_cell,
    with_unit,
)
from saanphaen.workflows.core.charts.labels import Labels, clip_text, label_layer, text_width
from saanphaen.workflows.core.charts.numbers import axis_ticks, label_text, tick_texts
from saanphaen.workflows.core.charts.specs import Break, Line, LineChart, Point, Sparkline
from saanphaen.workflows.core.charts.svg import Colour, canvas, element, swatch, text, theme_colour, tooltip
from saanphaen.workflows.core.charts.texts import ChartTexts
from saanphaen.workflows.core.numbers import format_trimmed

# The drawing's height, then the y coordinates of the highest tick, the lowest tick and the time axis.
_HEIGHT = 270
_TOP = 44
_BOTTOM = 218
_AXIS = 244
# The least horizontal space before the first point and after the last one.
_INSET: Final = 20
_MIN_MARKER_SPACING: Final = 9
_MANY_YEARS: Final = 4
_MAX_LABELS: Final = 20
# The colour and SVG dash pattern for each rank. The theme's status colours ("due" is brown, "partly" blue and
# "declined" purple) only distinguish the lines here and imply no status.
_STYLES: Final[Sequence[tuple[Colour, str | None]]] = (
    ("brand", None),
    ("due", "1 4"),
    ("partly", "12 4"),
    ("declined", "9 4 1 4"),
    ("edge", None),
    ("ink", "3 4"),
)
_TARGET_DASHES: Final = "5 6"

_PointWithValue = tuple[Point, Decimal]


@dataclass(frozen=True, slots=True)
class _Series:
    """A chart line, split into segments of connected points. The rank selects its colour and dashes."""

    line: Line
    segments: Sequence[Sequence[_PointWithValue]]
    rank: int  # the position among the measured lines, or among the targets; 0 is the main line

    @property
    def points_with_values(self) -> list[_PointWithValue]:
        return [pair for segment in self.segments for pair in segment]

    def stroke(self, path: str) -> str:
        """Return an SVG path in the style of this series."""
        colour, dashes = _STYLES[self.rank]
        return element(
            "path",
            d=path,
            fill="none",
            stroke=theme_colour(colour),
            stroke_linecap="round",
            stroke_linejoin="round",
            stroke_width=1.8 if self.rank or self.line.target else 2.5,
            stroke_dasharray=_TARGET_DASHES if self.line.target else dashes,
        )

    def marker(self, x: float, y: float, *children: str, provisional: bool = False) -> str:
        """Return a point's marker: a diamond for a target, or a circle that is hollow for a provisional value."""
        colour = theme_colour(_STYLES[self.rank][0])
        fill = theme_colour("surface") if provisional or self.line.target else colour
        style: dict[str, str | float] = {"fill": fill, "stroke": colour, "stroke_width": 1.8}
        if self.line.target:
            return element("path", *children, d=f"M{x:.1f} {y - 5:.1f}l5 5-5 5-5-5z", **style)
        return element("circle", *children, cx=x, cy=y, r=2 if self.rank and not provisional else 3.5, **style)


@dataclass(frozen=True, slots=True)
class _Scale:
    """Maps a range of dates and values to the coordinate ranges `xs` and `ys` of a drawing."""

    days: tuple[dt.date, dt.date]
    values: tuple[Decimal, Decimal]
    xs: tuple[float, float]
    ys: tuple[float, float]

    def x(self, day: dt.date) -> float:
        first, last = self.days
        return _interpolate(self.xs, (day - first) / (last - first) if first != last else 0.5)

    def y(self, value: Decimal) -> float:
        low, high = self.values
        return _interpolate(self.ys, float((value - low) / (high - low)) if low != high else 0.5)

    def path(self, series: _Series) -> str:
        """Return the SVG path data that connects the points of each segment."""
        subpaths: list[str] = []
        for segment in series.segments:
            coordinates = " ".join(f"{self.x(point.at):g},{self.y(value):g}" for point, value in segment)
            subpaths.append("M" + coordinates)
        return "".join(subpaths)


def line_figure(chart: LineChart, texts: ChartTexts) -> Figure:
    """Return a line chart in two widths, with its legend and its table."""
    lines = [line for line in chart.lines if line.points]
    headings = [texts.period, *(with_unit(line.name or texts.value, chart.unit) for line in lines)]
    ranked = [
        _Series(line, _split_into_segments(line, chart.breaks), rank)
        for target in (False, True)
        for rank, line in enumerate(line for line in lines if line.target == target)
    ]
    drawn_series = [series for series in ranked if series.segments and series.rank < len(_STYLES)]
    rows = _build_table_rows(lines, chart.breaks, texts)
    if not drawn_series:
        return Figure("line", headings, rows, notes=[texts.no_data])
    periods = sorted(
        {point.at: point.label for series in reversed(drawn_series) for point in series.line.points}.items()
    )
    breaks = [change for change in chart.breaks if periods[0][0] < change.at <= periods[-1][0]]
    drawings = [
        _draw_line_chart(chart, drawn_series, periods, breaks, texts=texts, width=width) for width in (WIDE, NARROW)
    ]
    omitted_names = ", ".join(str(series.line.name) for series in ranked if series.rank >= len(_STYLES))
    legend = [(swatch(series.stroke("M1 8H27"), series.marker(14, 8)), series.line.name) for series in drawn_series]
    if len(lines) == 1 and not lines[0].target:
        legend = []
    if any(point.provisional for series in drawn_series for point, _value in series.points_with_values):
        legend.append((swatch(drawn_series[0].marker(14, 8, provisional=True)), texts.provisional))
    if _dates_without_value(drawn_series[0]):
        reasons = (str(point.note or texts.no_data) for point in drawn_series[0].line.points if point.value is None)
        legend.append((swatch(_draw_crosses([14], 8)), " / ".join(dict.fromkeys(reasons))))
    legend += [
        (swatch(_break_line(14, 0, 16)), change.label) for change in sorted(breaks, key=lambda change: change.at)
    ]
    notes = [texts.not_drawn.format(omitted_names)] if omitted_names else []
    return Figure("line", headings, rows, drawings=drawings, legend=legend, notes=notes)


def sparkline_figure(chart: Sparkline) -> Figure:
    """Return a sparkline whose accessible name gives its first and last value."""
    width = 96
    height = 28
    line = Line(chart.title, chart.points)
    series = _Series(line, _split_into_segments(line, ()), 0)
    targets = [(point, point.value) for point in chart.targets if point.value is not None]
    points_with_values = [*series.points_with_values, *targets]
    if not points_with_values:
        return Figure("sparkline", [], [], [])
    days = [point.at for point in (*chart.points, *chart.targets)]
    values = [value for _point, value in points_with_values]
    scale = _Scale(
        days=(min(days), max(days)), values=(min(values), max(values)), xs=(6, width - 6), ys=(height - 6, 6)
    )
    parts = []
    if targets:
        target_series = _Series(
            Line(chart.title, chart.targets, target=True), [[*series.points_with_values[-1:], *targets]], 0
        )
        last, target = targets[-1]
        parts += [
            target_series.stroke(scale.path(target_series)),
            target_series.marker(scale.x(last.at), scale.y(target)),
        ]
    parts.append(series.stroke(scale.path(series)))
    marked = [*(segment[0] for segment in series.segments[:-1] if len(segment) == 1), *series.points_with_values[-1:]]
    parts += [
        series.marker(scale.x(point.at), scale.y(value), provisional=point.provisional) for point, value in marked
    ]
    ends = dict.fromkeys(
        f"{point.label}: {format_trimmed(value)}" for point, value in (points_with_values[0], points_with_values[-1])
    )
    svg = canvas(width, height, *parts, role="img", aria_label=f"{chart.title} ({'; '.join(ends)})")
    return Figure("sparkline", [], [], [Drawing(svg, width, height)])


def _split_into_segments(line: Line, breaks: Sequence[Break]) -> list[list[_PointWithValue]]:
    """Split a line at missing values, at changes of method, and where it skips its usual interval."""
    points = sorted(line.points, key=lambda point: point.at)
    usual_interval = median_low(
        [(later.at - earlier.at).days for earlier, later in pairwise(points) if earlier.at != later.at] or [0]
    )
    segments: list[list[_PointWithValue]] = []
    for previous, point in zip([None, *points], points, strict=False):
        if point.value is None:
            continue
        if previous is None or previous.value is None:
            segments.append([])
        elif not line.target:
            skipped = (point.at - previous.at).days > 1.5 * usual_interval
            if skipped or any(previous.at < change.at <= point.at for change in breaks):
                segments.append([])
        segments[-1].append((point, point.value))
    return segments


def _build_table_rows(lines: Sequence[Line], breaks: Sequence[Break], texts: ChartTexts) -> list[Row]:
    columns = [{(point.at, point.label): point for point in line.points} for line in lines]
    periods = sorted({period for column in columns for period in column})
    rows = []
    for index, (day, label) in enumerate(periods):
        changes = "; ".join(
            str(change.label) for change in breaks if index and periods[index - 1][0] < change.at <= day
        )
        rows.append(
            Row(FigureTableCell(label, changes), [_point_cell(column.get((day, label)), texts) for column in columns])
        )
    return rows


def _point_cell(point: Point | None, texts: ChartTexts) -> FigureTableCell:
    if point is None:
        return FigureTableCell("–")
    status = texts.provisional if point.provisional and point.value is not None else ""
    return value_cell(point.value, texts, point.note or status, point.url)


def _draw_line_chart(
    chart: LineChart,
    drawn_series: Sequence[_Series],
    periods: Sequence[tuple[dt.date, str]],
    breaks: Sequence[Break],
    *,
    texts: ChartTexts,
    width: int,
) -> Drawing:
    ticks = axis_ticks([value for series in drawn_series for _point, value in series.points_with_values])
    tick_labels = tick_texts(ticks, texts)
    left = max(map(text_width, tick_labels)) + 8
    # The first and last period labels are centred on their points, so half of each sticks out.
    overhang = [text_width(clip_text(periods[end][1], width / 3)) / 2 for end in (0, -1)]
    xs = (max(left + _INSET, overhang[0]), width - max(_INSET, overhang[1]))
    scale = _Scale(days=(periods[0][0], periods[-1][0]), values=(ticks[0], ticks[-1]), xs=xs, ys=(_BOTTOM, _TOP))
    parts = [text(clip_text(chart.unit, width), 0, 15, "muted")] if chart.unit else []
    for tick, content in zip(ticks, tick_labels, strict=True):
        y = scale.y(tick)
        rule = element("line", x1=left, x2=width, y1=y, y2=y, stroke=theme_colour("line" if tick else "edge"))
        parts.append(
            element("g", rule, text(content, left - 6, y + 5, "muted", text_anchor="end"), class_="chart-tick")
        )
    parts += _time_axis(periods, scale, width)
    for change in breaks:
        before = max(day for day, _label in periods if day < change.at)
        parts.append(_break_line((scale.x(before) + scale.x(change.at)) / 2, _TOP - 12, _AXIS))
    if missing := _dates_without_value(drawn_series[0]):
        parts.append(_draw_crosses([scale.x(day) for day in missing], _AXIS - 9))
    labels = Labels((left, 19.5, width, _AXIS))
    for series in reversed(drawn_series):
        marks = _markers(series, scale, labels)
        parts.append(element("g", series.stroke(scale.path(series)), *marks, data_line=series.line.name))
    parts.append(label_layer(_value_labels(drawn_series, scale, labels, texts)))
    return Drawing(canvas(width, _HEIGHT, *parts, role="img", aria_label=chart.title), width, _HEIGHT)


def _time_axis(periods: Sequence[tuple[dt.date, str]], scale: _Scale, width: int) -> Iterator[str]:
    """Label the latest period, and earlier ones at even distances."""
    # If monthly or quarterly data spans many years, label the same month of each year.
    same_month = [period for period in periods if period[0].month == periods[-1][0].month]
    if len({day.year for day, _label in same_month}) >= _MANY_YEARS and len(periods) > 2 * len(same_month):
        periods = same_month
    names = [(scale.x(day), clip_text(label, width / 3)) for day, label in periods]
    space = max(text_width(name) for _x, name in names) + 6
    last_label_x = float("inf")
    for x, name in reversed(names):
        if last_label_x - x >= space and text_width(name) / 2 <= min(x, width - x) + 1:
            last_label_x = x
            yield element("path", d=f"M{x:g} {_AXIS - 2}v6", stroke=theme_colour("edge"))
            yield text(name, x, _AXIS + 20, "muted", text_anchor="middle", class_="chart-period")


def _markers(series: _Series, scale: _Scale, labels: Labels) -> Iterator[str]:
    """Mark every point if there is space, and otherwise only the last, isolated and provisional ones."""
    points = series.points_with_values
    spacious = scale.x(points[-1][0].at) - scale.x(points[0][0].at) >= _MIN_MARKER_SPACING * (len(points) - 1)
    for segment in series.segments:
        for point, value in segment:
            x = scale.x(point.at)
            y = scale.y(value)
            if not series.rank and spacious:
                labels.avoid(x, y, 4)
            if spacious or point.provisional or len(segment) == 1 or point is points[-1][0]:
                tips = [tooltip(f"{point.label}: {format_trimmed(value)}")] if spacious else []
                yield series.marker(x, y, *tips, provisional=point.provisional)


def _value_labels(drawn_series: Sequence[_Series], scale: _Scale, labels: Labels, texts: ChartTexts) -> Iterator[str]:
    """Label the last value of the main line and of its targets, and the others if there is space between them."""

    def label(points: Sequence[_PointWithValue], index: int, *, bold: bool = False) -> str:
        point, value = points[index]
        around = [other for _point, other in points[max(0, index - 1) : index + 2]]
        # The label goes below a local minimum, and above any other point.
        offset = 14.5 if value == min(around) < max(around) else -14.5
        x = scale.x(point.at)
        y = scale.y(value)
        return labels.place(label_text(value, texts), [(x, y + offset), (x, y - offset)], bold=bold)

    main = [series for series in drawn_series if not series.rank]
    for series in main:
        yield label(series.points_with_values, len(series.points_with_values) - 1, bold=not series.line.target)
    for series in main:
        points = series.points_with_values
        if len(points) > _MAX_LABELS or (len(main) < len(drawn_series) and not series.line.target):
            continue  # between several lines, a label could belong to any of them
        space = max(text_width(label_text(value, texts)) for _point, value in points) + 4
        if all(scale.x(later.at) - scale.x(earlier.at) >= space for (earlier, _), (later, _) in pairwise(points)):
            yield from (label(points, index) for index in range(len(points) - 1))
        else:
            yield label(points, 0)


def _dates_without_value(series: _Series) -> list[dt.date]:
    return [point.at for point in series.line.points if point.value is None and not series.line.target]


def _draw_crosses(xs: Sequence[float], y: float) -> str:
    path = "".join(f"M{x - 3:g} {y - 3:g}l6 6m0-6l-6 6" for x in xs)
    return element("path", d=path, stroke=theme_colour("muted"), stroke_width=1.4, class_="chart-missing")


def _break_line(x: float, top: float, bottom: float) -> str:
    return element(
        "path", d=f"M{x - 1.5:g} {top}V{bottom}m3 0V{top}", stroke=theme_colour("edge"), class_="chart-break"
    )


def _interpolate(ends: tuple[float, float], share: float) -> float:
    return round(ends[0] + share * (ends[1] - ends[0]), 1)
