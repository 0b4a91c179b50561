"""Chooses the series and periods that a data request asks an office for, and loads their last values.

A measure is a statistic in a province's or cluster's catalogue, and a series holds its values for one area and
category. The request is a grid with a row for each series and a cell for each missing period.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from itertools import chain, islice, zip_longest
from typing import Final, NamedTuple

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import cluster_of, provinces, regions
from saanphaen.workflows.core.typed_values.missing_values import Missing
from saanphaen.workflows.data.expiry import usual_gap
from saanphaen.workflows.data.models import Measure, Series, SeriesValue, is_current, is_in_use
from saanphaen.workflows.data.periods import PeriodKind, ordinal, period_containing, shift_period
from saanphaen.workflows.plans.data_requests.models import AskedRow, DataRequest

MAX_PERIODS: Final = 60
MAX_ROWS: Final = 1_000
MAX_CELLS: Final = 3_000
_FIRST_PERIODS: Final = 3  # enough to learn how often a measure with one value is collected
_DORMANT_YEARS: Final = 3  # a series that is further behind its measure is no longer requested


@dataclass(frozen=True)
class GridRow:
    """One row of a grid."""

    measure: Measure
    # None if the measure has no values yet
    series: Series | None
    # the kind of period, such as year or month
    kind: str
    periods: Sequence[str]
    last_period: str | None
    last: Decimal | None
    omitted: Sequence[str] = ()  # the first and last missing period that did not fit

    @cached_property
    def code(self) -> str:
        """The identifier of the row in forms and workbooks."""
        return f"S{self.series.id}" if self.series else f"M{self.measure.id}"

    @cached_property
    def cells(self) -> dict[str, str]:
        """The keys of the requested cells, by period."""
        return {period: self.key(period) for period in self.periods}

    def key(self, period: str) -> str:
        """Return the key of the cell for a period."""
        return f"{self.code}:{period}"


class _Gap(NamedTuple):
    """A row of missing periods, before the grid is cut to its maximum size."""

    row: AskedRow
    older_count: int  # how many missing periods precede those of the row


def find_measures_outside_area(session: Session, catalogue: str, measures: Sequence[Measure]) -> set[int]:
    """Return the ids of the measures whose numbers all lie outside a catalogue's area, such as national ones."""
    filled = {measure.id for measure in measures if measure.latest_period}
    local = select(Series.measure_id).where(Series.measure_id.in_(filled), Series.latest_period.is_not(None))
    return filled.difference(session.scalars(local.where(_in_catalogue_area(catalogue, filled)).distinct()))


def set_measures(session: Session, request: DataRequest, measures: Sequence[Measure], today: dt.date) -> None:
    """Make a request ask for what these measures lack. A grid that is too large keeps totals and recent periods."""
    gaps_by_measure = _find_gaps(session, request.catalogue, measures, today)
    total = sum(len(gap.row["periods"]) + gap.older_count for gap in chain(*gaps_by_measure))
    # Take rows from the measures in turn, so that one large measure cannot fill the grid.
    interleaved_gaps = filter(None, chain(*zip_longest(*gaps_by_measure)))
    kept_gap_ids = set(map(id, islice(interleaved_gaps, MAX_ROWS)))
    rows = [gap.row for gap in chain(*gaps_by_measure) if id(gap) in kept_gap_ids]
    width = MAX_PERIODS
    while sum(min(len(row["periods"]), width) for row in rows) > MAX_CELLS:
        width -= 1
    for row in rows:
        if older := row["periods"][:-width]:
            row["omitted"] = [row.get("omitted", older)[0], older[-1]]
        row["periods"] = row["periods"][-width:]
    request.measure_ids = [measure.id for measure in measures]
    request.rows = rows
    request.asked = sum(len(row["periods"]) for row in rows)
    request.omitted = total - request.asked


def load_grid(session: Session, request: DataRequest) -> list[GridRow]:
    """Return the rows of a request."""
    requested_rows = request.rows
    ids = {row["series"] for row in requested_rows} - {None}
    periods = {row["last"] for row in requested_rows} - {None}
    measures = {
        measure.id: measure for measure in session.scalars(select(Measure).where(Measure.id.in_(request.measure_ids)))
    }
    series_by_id = {series.id: series for series in session.scalars(select(Series).where(Series.id.in_(ids)))}
    values = select(SeriesValue.series_id, SeriesValue.period, SeriesValue.number)
    values = values.where(SeriesValue.series_id.in_(ids), SeriesValue.period.in_(periods), is_current())
    last_numbers = {(record.series_id, record.period): record.number for record in session.execute(values)}
    return [
        GridRow(
            measure=measures[row["measure"]],
            series=series_by_id.get(row["series"] or 0),
            kind=row["kind"],
            periods=row["periods"],
            last_period=row["last"],
            last=last_numbers.get((row["series"], row["last"])),
            omitted=row.get("omitted", ()),
        )
        for row in requested_rows
    ]


def _find_gaps(session: Session, catalogue: str, measures: Sequence[Measure], today: dt.date) -> list[list[_Gap]]:
    """Return the rows to request for each measure, starting with the totals for the catalogue's own area."""
    measure_ids = {measure.id for measure in measures}
    local = select(Series).where(Series.measure_id.in_(measure_ids), _in_catalogue_area(catalogue, measure_ids))
    series_by_measure: dict[int, list[Series]] = defaultdict(list)
    order = (Series.area != catalogue, Series.is_total.desc(), Series.id)
    for series in session.scalars(local.where(is_in_use()).order_by(*order)):
        series_by_measure[series.measure_id].append(series)
    values = local.join(SeriesValue, SeriesValue.series_id == Series.id).where(is_current())
    filled_periods: dict[int, dict[str, list[str]]] = defaultdict(dict)
    periods = values.with_only_columns(Series.measure_id, Series.period_kind, SeriesValue.period).where(
        SeriesValue.missing.is_(None)
    )
    for measure_id, kind, period in session.execute(periods.distinct().order_by(SeriesValue.period)):
        filled_periods[measure_id].setdefault(kind, []).append(period)
    not_collected_query = values.with_only_columns(Series.id, SeriesValue.period).where(
        SeriesValue.missing == Missing.NOT_COLLECTED
    )
    not_collected = {(series_id, period) for series_id, period in session.execute(not_collected_query)}
    return [
        _find_measure_gaps(measure, series_by_measure[measure.id], filled_periods[measure.id], not_collected, today)
        for measure in measures
    ]


def _in_catalogue_area(catalogue: str, measure_ids: set[int]) -> ColumnElement[bool]:
    """Return the condition that a series lies in a catalogue's area.

    A place of unknown location counts only if its measure lists no other province and no region.
    """
    members = [code for code in provinces() if catalogue in {code, cluster_of(code)}]
    inside = Series.area.in_([catalogue, *members]) | ((Series.area == "") & Series.within.in_(members))
    outside = sorted({*provinces(), *regions()} - {catalogue, *members})
    wider = select(Series.measure_id).where(Series.measure_id.in_(measure_ids), Series.area.in_(outside))
    inside |= (Series.area == "") & (Series.within == "") & Series.measure_id.not_in(wider.correlate(None))
    for prefix in (code.removeprefix("TH-") for code in members):
        inside |= Series.area.startswith(prefix) | Series.within.startswith(prefix)
    return inside


def _find_measure_gaps(
    measure: Measure,
    all_series: Sequence[Series],
    filled_periods: Mapping[str, Sequence[str]],
    not_collected: Collection[tuple[int, str]],
    today: dt.date,
) -> list[_Gap]:
    """Ask for each period that has ended since the last value. If there is none, ask to confirm that value.

    Series that are more than three years behind their measure are left out, unless no series would remain.
    """
    oldest = int((measure.latest_period or "0")[:4]) - _DORMANT_YEARS
    active = [
        series for series in all_series if series.latest_period and int(series.latest_period[:4]) >= oldest
    ] or all_series

    def find_gap(series_id: int | None, last: str | None, kind: str) -> _Gap:
        known_periods = filled_periods.get(kind, ())
        # `every` is the number of periods between two values, if the measure states it.
        interval = measure.every if kind == measure.period_kind else None
        ended = shift_period(period_containing(today, kind), kind, -1)
        step = interval or usual_gap(known_periods, kind)
        is_guess = len(known_periods) == 1 and not interval and kind not in {PeriodKind.YEAR, PeriodKind.FISCAL_YEAR}
        width = _FIRST_PERIODS if is_guess else MAX_PERIODS
        periods = [last or ended]
        older = range(0)
        if last and (steps := range(step, ordinal(ended, kind) - ordinal(last, kind) + 1, step)):
            periods = [shift_period(last, kind, count) for count in steps[-width:]]
            older = steps[:-width]
        periods = [period for period in periods if (series_id, period) not in not_collected] or periods[-1:]
        requested_row: AskedRow = {
            "measure": measure.id,
            "series": series_id,
            "kind": kind,
            "last": last,
            "periods": periods,
        }
        if last and older:
            requested_row["omitted"] = [shift_period(last, kind, older[0]), shift_period(last, kind, older[-1])]
        return _Gap(requested_row, len(older))

    return [find_gap(series.id, series.latest_period, series.period_kind) for series in active] or [
        find_gap(None, None, measure.period_kind)
    ]
