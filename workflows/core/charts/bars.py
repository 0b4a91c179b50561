"""Draws bar charts and progress bars as SVG.

Colours have the names of the page's theme: "brand" is the accent, "edge" is grey, "ink" is the colour of text and
"surface" is the background.
"""

from __future__ import annotations

from collections.abc import Iterable
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.charts.figure import (
    WIDE,
    Drawing,
    Figure,
    FigureTableCell,
    Row,
    safe_url,
    value_cell,
    with_unit,
)
from saanphaen.workflows.core.charts.labels import LINE_HEIGHT, text_width, wrap_text
from saanphaen.workflows.core.charts.numbers import label_text
from saanphaen.workflows.core.charts.specs import BarChart, Progress
from saanphaen.workflows.core.charts.svg import Colour, canvas, element, swatch, text, theme_colour
from saanphaen.workflows.core.charts.texts import ChartTexts

_MIN_BAR_WIDTH: Final = 0.4
"""The least width of a bar in per cent, so that a small value does not look like zero."""


def bar_svg(value: Decimal | float, most: Decimal | float, least: Decimal | float = 0, colour: Colour = "brand") -> str:
    """Return one bar for a table cell. Its scale includes zero, `least` and `most`; the row must show the number."""
    low, high = _extent(map(Decimal, (value, least, most)))
    parts = [_draw_bar(Decimal(value), low, high, y=0, height=10)]
    if low < 0:
        parts.append(_draw_vertical_line(_percent_of_scale(Decimal(0), low, high), 0, 10, stroke=theme_colour("ink")))
    return element(
        "svg", *parts, class_="chart-bar", width="100%", height=10, fill=theme_colour(colour), aria_hidden="true"
    )


def bar_figure(chart: BarChart, texts: ChartTexts) -> Figure:
    """Return a table with a bar in each row, so that the browser wraps long labels."""
    low, high = _extent(bar.value for bar in chart.bars)
    default_colour: Colour = "edge" if any(bar.highlighted for bar in chart.bars) else "brand"
    rows: list[Row] = []
    for bar in chart.bars:
        heading = FigureTableCell(bar.label, url=safe_url(bar.url))
        cell = value_cell(bar.value, texts, bar.note)
        colour: Colour = "brand" if bar.highlighted else default_colour
        svg = "" if bar.value is None else bar_svg(bar.value, high, low, colour)
        rows.append(Row(heading, [cell], highlighted=bar.highlighted, bar=svg))
    headings = [chart.heading or texts.item, chart.unit or texts.value]
    return Figure("bars", headings, rows, notes=[] if rows else [texts.no_data])


def bar_drawing(figure: Figure) -> Drawing:
    """Return the table of a bar chart as one drawing, for documents."""
    values = [with_unit(row.cells[0].text, row.cells[0].note) for row in figure.rows]
    value_width = min(WIDE / 3, max(map(text_width, [*values, figure.headings[1]])) + 1)
    # Each row is (label, value, whether it is bold, the bar's SVG). The headings form the first row.
    rows = [(figure.headings[0], figure.headings[1], True, "")]
    rows += [
        (row.heading.text, value, row.highlighted, row.bar) for row, value in zip(figure.rows, values, strict=True)
    ]
    parts = []
    top = 0
    width = WIDE - value_width - 16
    for label, value, bold, bar in rows:
        left = wrap_text(label, width)
        right = wrap_text(value, value_width)
        weight = 600 if bold else None
        for lines, x, anchor in ((left, 0, None), (right, WIDE, "end")):
            for index, line in enumerate(lines):
                parts.append(text(line, x, top + 17 + index * LINE_HEIGHT, text_anchor=anchor, font_weight=weight))
        top += max(len(left), len(right)) * LINE_HEIGHT + 2
        if bar:
            parts.append(canvas(width, 10, bar, y=top))
            top += 16
    return Drawing(canvas(WIDE, top, *parts), WIDE, top)


def progress_figure(chart: Progress, texts: ChartTexts) -> Figure:
    """Return a bar with marks for the target and the baseline. The legend gives all of its numbers."""
    low, high = _extent((chart.value, chart.target, chart.baseline))
    parts = [element("rect", y=6, width="100%", height=12, rx=2, fill=theme_colour("edge"), fill_opacity=0.2)]
    entries = [(element("rect", y=3, width=28, height=10, rx=2, fill=theme_colour("brand")), texts.latest, chart.value)]
    notes = []
    if chart.value is not None:
        parts.append(_draw_bar(chart.value, low, high, y=6, height=12, fill=theme_colour("brand")))
        gap = chart.value - chart.target if chart.lower_is_better else chart.target - chart.value
        notes.append(
            texts.remaining.format(f"{label_text(gap, texts)} {chart.unit}".strip()) if gap > 0 else texts.reached
        )
    for name, value, dashes in ((texts.target, chart.target, None), (texts.baseline, chart.baseline, "3 2")):
        if value is not None:
            # A mark at either end of the scale is moved inwards, so that it is not cut off.
            position = min(99.6, max(0.4, _percent_of_scale(value, low, high)))
            style = {"stroke": theme_colour("ink"), "stroke_width": "2.5", "stroke_dasharray": dashes}
            parts += [
                _draw_vertical_line(position, 6, 18, stroke=theme_colour("surface"), stroke_width=5),
                _draw_vertical_line(position, 0, 24, **style),
            ]
            entries.append((_draw_vertical_line(50, 0, 16, **style), name, value))
    svg = element("svg", *parts, width="100%", height=24, role="img", aria_label=chart.title)
    rows = [Row(FigureTableCell(name), [value_cell(value, texts)]) for _symbol, name, value in entries]
    legend = [
        (swatch(symbol), f"{name}: {value_cell(value, texts).text} {'' if value is None else chart.unit}".strip())
        for symbol, name, value in entries
    ]
    return Figure(
        "progress",
        headings=[texts.item, chart.unit or texts.value],
        rows=rows,
        drawings=[Drawing(svg, WIDE, 24)],
        legend=legend,
        notes=notes,
    )


def _extent(values: Iterable[Decimal | None]) -> tuple[Decimal, Decimal]:
    """Return the lowest and highest value of a scale that includes zero and all values."""
    known = [Decimal(0), *(value for value in values if value is not None)]
    return min(known), max(known)


def _percent_of_scale(value: Decimal, low: Decimal, high: Decimal) -> float:
    return float(100 * (value - low) / (high - low or 1))


def _draw_bar(value: Decimal, low: Decimal, high: Decimal, **attributes: str | float) -> str:
    zero = _percent_of_scale(Decimal(0), low, high)
    width = max(_MIN_BAR_WIDTH, abs(_percent_of_scale(value, low, high) - zero)) if value else 0
    return element("rect", x=f"{zero - width if value < 0 else zero:.2f}%", width=f"{width:.2f}%", rx=2, **attributes)


def _draw_vertical_line(x_percent: float, top: float, bottom: float, **attributes: str | float | None) -> str:
    return element("line", x1=f"{x_percent:.2f}%", x2=f"{x_percent:.2f}%", y1=top, y2=bottom, **attributes)
