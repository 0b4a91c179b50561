"""Chooses the series and periods that a request asks for, and loads them with their last values."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from itertools import chain, islice, zip_longest
from typing import Final

from sqlalchemy import ColumnElement, Select, or_, select
from sqlalchemy.orm import Session

from workflows.data.expiry import usual_gap
from workflows.data.models import Measure, Series, Value, is_current, is_in_use
from workflows.data.periods import PeriodKind, containing, ordinal, shifted
from workflows.data.states import Missing
from workflows.organization.geography import NATION, cluster_of, provinces, regions
from workflows.plans.data_requests.models import AskedRow, DataRequest

MAX_PERIODS: Final = 25
MAX_ROWS: Final = 1_000
MAX_CELLS: Final = 3_000
_FIRST_PERIODS: Final = 3  # enough to learn how often a measure with one value is collected
_DORMANT_YEARS: Final = 3  # a series that is further behind its measure is no longer requested


@dataclass(frozen=True)
class Row:
    """One row of a grid."""

    measure: Measure
    series: Series | None
    kind: str
    periods: Sequence[str]
    last_period: str | None
    last: Decimal | None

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


def set_measures(session: Session, request: DataRequest, measures: Sequence[Measure], today: dt.date) -> None:
    """Make a request ask for what these measures lack. A grid that is too large keeps totals and recent periods."""
    wanted = _wanted_rows(session, request.catalogue, measures, today)
    total = sum(len(row["periods"]) for row in chain(*wanted))
    kept = set(map(id, islice(filter(None, chain(*zip_longest(*wanted))), MAX_ROWS)))
    rows = [row for row in chain(*wanted) if id(row) in kept]
    width = MAX_PERIODS
    while sum(min(len(row["periods"]), width) for row in rows) > MAX_CELLS:
        width -= 1
    for row in rows:
        row["periods"] = row["periods"][-width:]
    request.measure_ids, request.rows = [measure.id for measure in measures], rows
    request.asked = sum(len(row["periods"]) for row in rows)
    request.omitted = total - request.asked


def load_grid(session: Session, request: DataRequest) -> list[Row]:
    """Return the rows of a request."""
    asked = request.rows
    ids, periods = {row["series"] for row in asked} - {None}, {row["last"] for row in asked} - {None}
    measures = {one.id: one for one in session.scalars(select(Measure).where(Measure.id.in_(request.measure_ids)))}
    series = {one.id: one for one in session.scalars(select(Series).where(Series.id.in_(ids)))}
    values = select(Value.series_id, Value.period, Value.number)
    values = values.where(Value.series_id.in_(ids), Value.period.in_(periods), is_current())
    last = {(one.series_id, one.period): one.number for one in session.execute(values)}
    return [
        Row(
            measures[row["measure"]], series.get(row["series"] or 0), row["kind"], row["periods"], row["last"],
            last.get((row["series"], row["last"])),
        )
        for row in asked
    ]  # fmt: skip


def _wanted_rows(session: Session, catalogue: str, measures: Sequence[Measure], today: dt.date) -> list[list[AskedRow]]:
    """Return the rows of each measure, with the totals of the own area first."""
    local = _asked_series(session, catalogue, {measure.id for measure in measures})
    series: dict[int, list[Series]] = defaultdict(list)
    order = (Series.area != catalogue, Series.is_total.desc(), Series.id)
    for one in session.scalars(local.where(is_in_use()).order_by(*order)):
        series[one.measure_id].append(one)
    values = local.join(Value, Value.series_id == Series.id).where(is_current())
    numbered: dict[int, dict[str, list[str]]] = defaultdict(dict)
    periods = values.with_only_columns(Series.measure_id, Series.period_kind, Value.period).where(
        Value.missing.is_(None)
    )
    for measure_id, kind, period in session.execute(periods.distinct().order_by(Value.period)):
        numbered[measure_id].setdefault(kind, []).append(period)
    never = values.with_only_columns(Series.id, Value.period).where(Value.missing == Missing.NOT_COLLECTED)
    not_collected = {(series_id, period) for series_id, period in session.execute(never)}
    return [_rows_of(one, series[one.id], numbered[one.id], not_collected, today) for one in measures]


def _asked_series(session: Session, catalogue: str, measure_ids: set[int]) -> Select[Series]:
    """Select each measure's series in the nearest area that has numbers: the own one, the nation, or any other."""
    inside, filled, scopes = _inside(catalogue, measure_ids), Series.latest_period.is_not(None), []
    for scope in (inside, Series.area == NATION, filled):
        leading = select(Measure.id).join(Series).where(Series.period_kind == Measure.period_kind, scope, filled)
        found = set(session.scalars(leading.where(Measure.id.in_(measure_ids)).distinct()))
        scopes.append(scope & Series.measure_id.in_(found))
        measure_ids = measure_ids - found
    return select(Series).where(or_(*scopes, inside & Series.measure_id.in_(measure_ids)))


def _inside(catalogue: str, measure_ids: set[int]) -> ColumnElement[bool]:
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


def _rows_of(
    measure: Measure,
    series: Sequence[Series],
    numbered: Mapping[str, Sequence[str]],
    not_collected: Collection[tuple[int, str]],
    today: dt.date,
) -> list[AskedRow]:
    """Ask for each period that has ended since the last value. If there is none, ask to confirm that value."""
    oldest = int((measure.latest_period or "0")[:4]) - _DORMANT_YEARS
    active = [one for one in series if one.latest_period and int(one.latest_period[:4]) >= oldest] or series

    def row(series_id: int | None, last: str | None, kind: str) -> AskedRow:
        known, every = numbered.get(kind, ()), measure.every if kind == measure.period_kind else None
        ended, step = shifted(containing(today, kind), kind, -1), every or usual_gap(known, kind)
        is_guess = len(known) == 1 and not every and kind not in {PeriodKind.YEAR, PeriodKind.FISCAL_YEAR}
        width = _FIRST_PERIODS if is_guess else MAX_PERIODS
        periods = [last or ended]
        if last and (steps := range(step, ordinal(ended, kind) - ordinal(last, kind) + 1, step)):
            periods = [shifted(last, kind, count) for count in steps[-width:]]
        periods = [period for period in periods if (series_id, period) not in not_collected] or periods[-1:]
        return {"measure": measure.id, "series": series_id, "kind": kind, "last": last, "periods": periods}

    return [row(one.id, one.latest_period, one.period_kind) for one in active] or [row(None, None, measure.period_kind)]
