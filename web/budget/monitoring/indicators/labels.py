"""The labels, number format and chart for an indicator's state and values."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from decimal import Decimal
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.years import year_label
from saanphaen.workflows.budget.monitoring.indicators import IndicatorState, IndicatorStatus
from saanphaen.workflows.core.charts.specs import Line, LineChart, Point
from saanphaen.workflows.core.numbers import format_trimmed

STATES: Final[Mapping[str, LazyString]] = {
    IndicatorState.BEHIND: _l("Behind target"),
    IndicatorState.ON_TRACK: _l("On target"),
    IndicatorState.NO_ACTUAL: _l("No actual value yet"),
    IndicatorState.NOT_YEARLY: _l("Needs a yearly value"),
    IndicatorState.OUTDATED: _l("Value is over two years old"),
    IndicatorState.NO_TARGET: _l("No target in the plan"),
    IndicatorState.NO_DIRECTION: _l("Better direction not stated"),
    IndicatorState.NO_BASELINE: _l("No earlier value to compare"),
}
# The CSS classes of the status badges.
TONES: Final = {IndicatorState.BEHIND: "due", IndicatorState.ON_TRACK: "done"}
FILTERS: Final = {
    "": (_l("All"), set(IndicatorState)),
    "behind": (STATES[IndicatorState.BEHIND], {IndicatorState.BEHIND}),
    "on_track": (STATES[IndicatorState.ON_TRACK], {IndicatorState.ON_TRACK}),
    "gaps": (_l("Some data is missing"), set(IndicatorState) - TONES.keys()),
}


def pace(change: Decimal | None) -> str:
    """Return a yearly change with its sign, or a dash if it is unknown."""
    if change is None:
        return "–"
    # Show at least three significant digits.
    places = max(0, 2 - change.adjusted())
    return ("+" if change > 0 else "") + format_trimmed(Decimal(f"{change:.{places}f}"))


def chart(row: IndicatorStatus) -> LineChart:
    """Return the values since the baseline, with the targets."""
    points_by_year = {
        point.year: point for point in (row.start, *row.actuals) if point and row.start and point.year >= row.start.year
    }
    actuals = tuple(
        Point(dt.date(year, 1, 1), year_label(year), point.value, point.provisional, point.source)
        for year, point in points_by_year.items()
    )
    targets = tuple(Point(dt.date(year, 1, 1), year_label(year), value) for year, value in sorted(row.targets.items()))
    lines = (Line(_("Actual value"), actuals), Line(_("Target"), targets, target=True))
    return LineChart(row.body.display_name, tuple(line for line in lines if line.points), row.body.unit)
