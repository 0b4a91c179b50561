"""Helpers for the form in which a user enters one statistical value by hand.

A measure is a statistic, and a series holds its values for one area and category. A measure's `catalogue` is the code
of the province or cluster that keeps it.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.districts import districts_of
from saanphaen.workflows.core.places.geography import NATION, cluster_of, provinces_overlapping
from saanphaen.workflows.data.errors import InvalidPeriod
from saanphaen.workflows.data.models import Measure, Series, SeriesValue, is_current, is_in_use
from saanphaen.workflows.data.periods import require_period_kind
from saanphaen.workflows.data.queries.series import series_order
from saanphaen.workflows.imports.readers.kinds.statistics.periods import FISCAL, split_period

_MAX_OFFERED: Final = 300


def offered_series(session: Session, measure: Measure, selected_id: int = 0) -> list[Series]:
    """Return the series to offer: the selected one, those of the catalogue's area, and then others."""
    # An id outside the range of an SQL integer selects nothing.
    is_selected = Series.id == (selected_id if 0 < selected_id < 2**31 else 0)
    priorities = (
        is_selected,
        Series.area == measure.catalogue,
        Series.within == measure.catalogue,
        Series.period_kind == measure.period_kind,
        Series.is_total,
    )
    query = select(Series).where(Series.measure_id == measure.id, is_selected | is_in_use())
    candidates = session.scalars(
        query.order_by(*(priority.desc() for priority in priorities), Series.id).limit(_MAX_OFFERED)
    )
    order = series_order(measure.catalogue, measure.period_kind)
    return sorted(candidates, key=lambda series: (series.id != selected_id, order(series)))


def areas_without_series(session: Session, measure: Measure) -> list[str]:
    """Return the areas within and above the catalogue's area for which a measure has no series yet."""
    catalogue = measure.catalogue
    districts = [district.code.rpartition("-")[2] for district in districts_of(catalogue)]
    areas = dict.fromkeys(
        [catalogue, *provinces_overlapping(catalogue), *districts, cluster_of(catalogue) or catalogue, NATION]
    )
    query = select(Series.area).where(Series.measure_id == measure.id, Series.area.in_(areas), is_in_use())
    used = set(session.scalars(query))
    return [area for area in areas if area not in used]


def current_value(session: Session, series_id: int, period: str) -> SeriesValue | None:
    """Return the version in use for one period of a series."""
    return session.scalar(
        select(SeriesValue).where(SeriesValue.series_id == series_id, SeriesValue.period == period, is_current())
    )


def parse_typed_period(text: str, kind: str) -> str:
    """Parse a Buddhist or Common Era period, such as `2567` or `ธ.ค. 67` (December 2567).

    Raise `InvalidPeriod` or `PeriodMismatch` if the text is not a period of this kind.
    """
    period, rest = split_period(text)
    if rest.strip():
        raise InvalidPeriod(field="period", period=text)
    require_period_kind(period.text, kind, fiscal=bool(FISCAL.search(text)))
    return period.text
