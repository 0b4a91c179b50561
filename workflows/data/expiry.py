"""Calculates when the next value of a measure is expected, and when its latest value expires.

A measure is a statistic in the data catalogue of a province or cluster. Its next value is expected a publication delay
after the next period ends. After a further grace period, the measure counts as expired (overdue).
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Sequence
from functools import cache
from itertools import pairwise
from statistics import median_low
from typing import Final, NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.core.typed_values.missing_values import Missing
from saanphaen.workflows.data.models import Measure, Series, SeriesValue, is_current
from saanphaen.workflows.data.periods import PeriodKind, last_day, ordinal, shift_period
from saanphaen.workflows.data.versions import chunks

DEFAULT_DELAY_DAYS: Final[dict[str, int]] = {
    PeriodKind.YEAR: 180,
    PeriodKind.FISCAL_YEAR: 180,
    PeriodKind.QUARTER: 60,
    PeriodKind.FISCAL_QUARTER: 60,
    PeriodKind.MONTH: 45,
    PeriodKind.DAY: 7,
}
_RECENT_GAPS: Final = 3
_KINDS: Final[list[str]] = list(PeriodKind)
_PeriodState = tuple[str, str | None, dt.date | None]  # period, reason for no number, expected day
_provinces_of_catalogue = cache(provinces_overlapping)


class _SeriesWithValues(NamedTuple):
    """The columns needed to calculate expiry, for a series that has at least one number."""

    id: int
    measure_id: int
    area: str
    # The code of the area that contains this series' area or place.
    within: str
    period_kind: str
    latest_period: str


def is_expired(measure: Measure, today: dt.date) -> bool:
    """Return whether the next value of a maintained measure is overdue by more than the grace period."""
    return not measure.reference_only and measure.expires_on is not None and measure.expires_on < today


def usual_gap(periods: Sequence[str], kind: str) -> int:
    """Return the median of the last gaps between sorted periods: 2 for a survey in every second year.

    It uses up to three gaps. A single monthly value for September or December counts as a year-end figure, so its gap
    is twelve months.
    """
    if kind == PeriodKind.MONTH and len(periods) == 1 and periods[0].endswith(("-09", "-12")):
        return 12  # a count at the end of the fiscal or calendar year
    numbers = [ordinal(period, kind) for period in periods[-_RECENT_GAPS - 1 :]]
    return median_low([later - earlier for earlier, later in pairwise(numbers)] or [1])


def refresh(session: Session, measures: Sequence[Measure], now: dt.datetime) -> None:
    """Recalculate the periods and dates of measures after their values or descriptions have changed."""
    session.flush()
    connection = session.connection()
    series_by_measure: dict[int, list[_SeriesWithValues]] = defaultdict(list)
    series_query = select(*(getattr(Series, name) for name in _SeriesWithValues._fields)).where(
        Series.latest_period.is_not(None)
    )
    for ids in chunks([measure.id for measure in measures]):
        for series in map(_SeriesWithValues._make, connection.execute(series_query.where(Series.measure_id.in_(ids)))):
            series_by_measure[series.measure_id].append(series)
    leading = {
        measure.id: _select_leading_series(series_by_measure[measure.id], measure.catalogue) for measure in measures
    }
    measure_of = {series.id: series.measure_id for leading_series in leading.values() for series in leading_series}
    period_states: dict[int, set[_PeriodState]] = defaultdict(set)
    values = select(SeriesValue.series_id, SeriesValue.period, SeriesValue.missing, SeriesValue.expected_on).where(
        is_current()
    )
    numbers = select(SeriesValue.period).where(
        SeriesValue.series_id == Series.id, SeriesValue.number.is_not(None), is_current()
    )
    # Load each series only from the earliest period that `usual_gap` needs.
    since = (
        numbers.order_by(SeriesValue.period.desc()).offset(_RECENT_GAPS).limit(1).correlate(Series).scalar_subquery()
    )
    for ids in chunks(list(measure_of)):
        starts = select(Series.id, func.coalesce(since, "").label("period")).where(Series.id.in_(ids))
        start = starts.cte().prefix_with("MATERIALIZED")
        recent = values.join(start, (SeriesValue.series_id == start.c.id) & (SeriesValue.period >= start.c.period))
        for series_id, period, missing, day in connection.execute(recent).all():
            period_states[measure_of[series_id]].add((period, missing, day))
    for measure in measures:
        measure.updated_at = now
        measure.latest_period = max((series.latest_period for series in leading[measure.id]), default=None)
        measure.next_period = measure.expected_on = measure.expires_on = None
        if leading[measure.id]:
            measure.period_kind = leading[measure.id][0].period_kind
            if not measure.discontinued and measure.archived_at is None:
                _schedule_next_value(measure, period_states[measure.id])
    session.flush()


def _schedule_next_value(measure: Measure, period_states: set[_PeriodState]) -> None:
    """Set a measure's next period, the day on which its value is expected and the expiry date."""
    periods_with_number = sorted({period for period, missing, _ in period_states if missing is None})
    uncollected_periods = {period for period, missing, _ in period_states if missing == Missing.NOT_COLLECTED}
    promised = [(period, day) for period, _, day in period_states if day is not None]
    kind = measure.period_kind
    last_settled = max(
        {periods_with_number[-1], *uncollected_periods}
        - {period for period, _ in promised if period > periods_with_number[-1]}
    )
    delay = DEFAULT_DELAY_DAYS[kind] if measure.delay_days is None else measure.delay_days
    # `every` is the number of periods between two values, if the owner has set it.
    gap = measure.every or usual_gap(periods_with_number, kind)
    # "Not collected" for a year between two surveys does not move the next survey.
    steps = (ordinal(last_settled, kind) - ordinal(periods_with_number[-1], kind)) // gap + 1
    period = shift_period(periods_with_number[-1], kind, steps * gap)
    usual_schedule = (period, last_day(period, kind) + dt.timedelta(days=delay))
    measure.next_period, expected_on = min(
        (promise for promise in promised if promise[0] > last_settled), default=usual_schedule
    )
    measure.expected_on = expected_on
    measure.expires_on = expected_on + dt.timedelta(days=measure.grace_days)


def _select_leading_series(candidates: list[_SeriesWithValues], catalogue: str) -> list[_SeriesWithValues]:
    """Return the series that decide when a measure expires.

    These are the series closest to the catalogue's area, with the kind of period whose latest value ends last.
    """
    nearest = [series for series in candidates if series.area == catalogue]
    if not nearest:
        members = _provinces_of_catalogue(catalogue)
        nearest = [series for series in candidates if series.area in members or series.within in members] or candidates
    ends = {(series.latest_period, series.period_kind) for series in nearest}
    _, kind = max(ends, key=lambda end: (last_day(*end), -_KINDS.index(end[1])), default=("", ""))
    return [series for series in nearest if series.period_kind == kind]
