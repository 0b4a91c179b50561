"""Gives macros/charts.html access to the chart module."""

from __future__ import annotations

from flask import Flask
from flask_babel import get_locale
from markupsafe import Markup

from saanphaen.workflows.core.charts import Chart, Figure, bar_svg, render


def install_charts(app: Flask) -> None:
    """Register the template functions that the chart macros call."""
    app.jinja_env.globals.update(chart_figure=_figure, chart_bar=bar_svg, chart_markup=_markup)


def _figure(chart: Chart) -> Figure:
    return render(chart, get_locale().language)


def _markup(svg: str) -> Markup:
    return Markup(svg)  # noqa: S704 (workflows.core.charts.svg escapes every text and attribute)
