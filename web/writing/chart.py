"""Charts the actual values and targets of an indicator in a plan."""

from __future__ import annotations

import datetime as dt
from decimal import Decimal

from flask_babel import gettext as _

from workflows.charts import Line, LineChart, Point
from workflows.content.kinds import Indicator
from workflows.core.fiscal_years import to_buddhist_year


def chart_of(body: Indicator) -> LineChart | None:
    """Return the chart of an indicator, or None until it has values for two years."""
    actual = {one.year: _point(one.year, one.actual) for one in body.values if one.actual is not None}
    if (baseline := body.baseline) is not None and baseline.year is not None:
        actual.setdefault(baseline.year, _point(baseline.year, baseline.value, provisional=baseline.provisional))
    targets = {one.year: _point(one.year, one.target) for one in body.values if one.target is not None}
    if len({*actual, *targets}) <= 1:
        return None
    lines = (
        Line(_("Actual values"), tuple(actual.values())),
        Line(_("Target values"), tuple(targets.values()), target=True),
    )
    return LineChart(_("Actual values and targets by year; the fields below have the numbers"), lines, body.unit)


def _point(year: int, value: Decimal, *, provisional: bool = False) -> Point:
    day = dt.date(min(max(year, dt.MINYEAR), dt.MAXYEAR), 1, 1)
    return Point(day, str(to_buddhist_year(year)), value, provisional)
