"""Draws charts and maps as SVG, each with its table, for pages and PDF documents (docs/development/charts.md)."""

from workflows.core.charts.bars import bar_svg
from workflows.core.charts.figure import Figure
from workflows.core.charts.geometry import has_outline
from workflows.core.charts.rendering import render, standalone_svg
from workflows.core.charts.specs import (
    Area,
    AreaMap,
    Bar,
    BarChart,
    Break,
    Category,
    Chart,
    Line,
    LineChart,
    Point,
    Progress,
    Sparkline,
    from_json,
    to_json,
)

__all__ = [
    "Area",
    "AreaMap",
    "Bar",
    "BarChart",
    "Break",
    "Category",
    "Chart",
    "Figure",
    "Line",
    "LineChart",
    "Point",
    "Progress",
    "Sparkline",
    "bar_svg",
    "from_json",
    "has_outline",
    "render",
    "standalone_svg",
    "to_json",
]
