"""Draws charts and maps as SVG, each with its table, for pages and PDF documents.

A line stops at a missing value, at a `Break`, and where the series skips its usual interval. A drawing may shorten
numbers and omit labels, but its table is exact. A map's classes depend on its values, so pass `categories` to make two
maps comparable. There are no licensed district boundaries, so a district is a circle at its seat.

An SVG image cannot continue on the next page of a PDF, so split a long bar chart. Add a sample of each new feature to
tests/support/core/charts.py.
"""

from saanphaen.workflows.core.charts.bars import bar_svg
from saanphaen.workflows.core.charts.figure import Figure
from saanphaen.workflows.core.charts.geometry import has_outline
from saanphaen.workflows.core.charts.rendering import render, standalone_svg
from saanphaen.workflows.core.charts.specs import (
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
