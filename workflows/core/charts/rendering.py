"""Renders any chart, for a page or as a standalone SVG file."""

from __future__ import annotations

import re
from dataclasses import replace

from saanphaen.workflows.core.charts.bars import bar_drawing, bar_figure, progress_figure
from saanphaen.workflows.core.charts.figure import WIDE, Drawing, Figure
from saanphaen.workflows.core.charts.labels import LINE_HEIGHT, text_width, wrap_text
from saanphaen.workflows.core.charts.lines import line_figure, sparkline_figure
from saanphaen.workflows.core.charts.maps import map_figure
from saanphaen.workflows.core.charts.specs import AreaMap, BarChart, Chart, LineChart, Progress, Sparkline
from saanphaen.workflows.core.charts.svg import canvas, element, text, tooltip, with_print_colours
from saanphaen.workflows.core.charts.texts import ENGLISH, THAI


def render(chart: Chart, language: str = "th") -> Figure:
    """Return the drawings, legend and table of a chart."""
    figure = _build_figure(chart, language)
    if isinstance(chart, Sparkline) or not chart.unit.lower().startswith(("บาท", "baht")):
        return figure
    rows = [
        replace(row, cells=[replace(cell, text=_pad_satang(cell.text)) for cell in row.cells]) for row in figure.rows
    ]
    return replace(figure, rows=rows)


def _pad_satang(cell: str) -> str:
    """Write a fraction of a baht with both of its digits."""
    return f"{cell}0" if re.fullmatch(r"-?[\d,]+\.\d", cell) else cell


def _build_figure(chart: Chart, language: str) -> Figure:
    texts = ENGLISH if language == "en" else THAI
    match chart:
        case LineChart():
            return line_figure(chart, texts)
        case Sparkline():
            return sparkline_figure(chart)
        case BarChart():
            return bar_figure(chart, texts)
        case Progress():
            return progress_figure(chart, texts)
        case AreaMap():
            return map_figure(chart, texts)


def standalone_svg(chart: Chart, language: str = "th") -> str:
    """Return an SVG file with the drawing, legend and credits. It needs only the Sarabun font."""
    figure = render(chart, language)
    drawing = bar_drawing(figure) if isinstance(chart, BarChart) else next(iter(figure.drawings), Drawing("", WIDE, 1))
    parts = [tooltip(chart.title), drawing.svg]
    width = drawing.width
    x = width
    top = drawing.height
    bottom = drawing.height
    # The legend flows in rows below the drawing. A symbol and the gap after it are 34 units wide.
    for symbol, label in figure.legend:
        needed = 34 + text_width(label)
        if x + needed > width:
            x = 0
            top = bottom + 4
        lines = wrap_text(label, width - 34)
        parts.append(element("g", symbol, transform=f"translate({x:g} {top + 3:g})"))
        parts += [text(line, x + 34, top + 16 + index * LINE_HEIGHT) for index, line in enumerate(lines)]
        x = x + needed + 12
        bottom = top + len(lines) * LINE_HEIGHT
    for note in figure.notes:
        for line in wrap_text(note, width):
            parts.append(text(line, 0, bottom + 17, "muted", font_size=12))
            bottom += LINE_HEIGHT
    svg = canvas(width, bottom, *parts, xmlns="http://www.w3.org/2000/svg", font_family="Sarabun")
    # Typst, which renders the PDFs, draws the next letter on top of the Thai vowel SARA AM (U+0E33) in an SVG file. The
    # vowel is therefore replaced by its two parts, which Typst sets correctly.
    return re.sub("([\u0e48-\u0e4b]?)\u0e33", "\u0e4d\\1\u0e32", with_print_colours(svg))
