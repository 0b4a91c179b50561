"""Reads the series and period that the URL of a statistic asks for, and lists the alternatives.

A series holds the values of a measure (a statistic) for one area and one set of dimensions, such as sex.
"""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy.orm import Session

from saanphaen.web.core.inputs import Code, Flag, Parameter, Query
from saanphaen.web.core.pagination import int_cursor
from saanphaen.web.data import labels
from saanphaen.web.data.pages.sentences import LEVELS
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.data.errors import InvalidPeriod, PeriodMismatch
from saanphaen.workflows.data.models import Measure, Series
from saanphaen.workflows.data.periods import require_period_kind
from saanphaen.workflows.data.queries.series import area_choices, counterpart_series, default_series, get_series

Options = list[tuple[int, str]]


class MeasureQuery(Query):
    """The arguments of a measure's page, map and download."""

    period = Code()
    has_series = Flag(name="series")
    map_level = Code(name="by")
    file_format = Parameter(str, default="csv", name="format")


def selected_series(session: Session, measure: Measure) -> Series | None:
    """Return the requested series, or the default. The parameter `area` names any series of the area to switch to."""
    series_id = int_cursor("series", strict=True)
    area_id = int_cursor("area", strict=True)
    series = default_series(session, measure) if series_id is None else get_series(session, measure, series_id)
    if series is None or area_id is None:
        return series
    return counterpart_series(session, series, get_series(session, measure, area_id))


def selected_period(series: Series) -> str:
    """Return the requested period. It is ignored if it does not fit, as after a switch from months to years."""
    period = MeasureQuery().period
    try:
        require_period_kind(period, series.period_kind)
    except (InvalidPeriod, PeriodMismatch):
        return ""
    return period


def area_options(session: Session, measure: Measure, series: Series) -> dict[str, Options]:
    """Return the areas to choose from, grouped by level; empty if there is only one."""
    choices = area_choices(session, measure, series)
    groups = {}
    for level, heading in LEVELS.items():
        options = [
            (choice.series_id, labels.area_label(choice.area, choice.place))
            for choice in choices
            if choice.level == level
        ]
        if options:
            groups[str(heading)] = sorted(options, key=lambda option: name_order(option[1]))
    return groups if len(choices) > 1 else {}


def series_options(siblings: Sequence[Series], total_label: str) -> Options:
    """Name the series of one area by their dimensions, and by their kind of period where that differs."""
    has_kinds = len({sibling.period_kind for sibling in siblings}) > 1

    def name(series: Series) -> str:
        parts = (labels.dimensions_label(series.dimensions), labels.kind_label(series.period_kind) if has_kinds else "")
        return " · ".join(filter(None, parts)) or total_label

    return [(sibling.id, name(sibling)) for sibling in siblings]
