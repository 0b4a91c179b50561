"""Supports entering one value by hand: the series on offer, the value to correct, and typed periods."""

from __future__ import annotations

from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.data.errors import InvalidPeriod
from workflows.data.imports.reader.periods import FISCAL, split_period
from workflows.data.models import Measure, Series, Value, is_current, is_in_use
from workflows.data.periods import require_fit
from workflows.data.queries.series import series_order
from workflows.organization.geography import NATION, cluster_of, provinces_around
from workflows.organization.structure.districts import districts_of

_MAX_OFFERED: Final = 300


def offered_series(session: Session, measure: Measure, wanted: int = 0) -> list[Series]:
    """Return the first series of a measure: the wanted one, those of the own area, and then others."""
    is_wanted = Series.id == (wanted if 0 < wanted < 2**31 else 0)
    first = (
        is_wanted,
        Series.area == measure.catalogue,
        Series.within == measure.catalogue,
        Series.period_kind == measure.period_kind,
        Series.is_total,
    )
    query = select(Series).where(Series.measure_id == measure.id, is_wanted | is_in_use())
    found = session.scalars(query.order_by(*(one.desc() for one in first), Series.id).limit(_MAX_OFFERED))
    order = series_order(measure.catalogue, measure.period_kind)
    return sorted(found, key=lambda one: (one.id != wanted, order(one)))


def areas_without_series(session: Session, measure: Measure) -> list[str]:
    """Return the areas in and above a catalogue's own for which a measure has no series yet."""
    own = measure.catalogue
    districts = [one.code.rpartition("-")[2] for one in districts_of(own)]
    areas = dict.fromkeys([own, *provinces_around(own), *districts, cluster_of(own) or own, NATION])
    query = select(Series.area).where(Series.measure_id == measure.id, Series.area.in_(areas), is_in_use())
    used = set(session.scalars(query))
    return [area for area in areas if area not in used]


def current_value(session: Session, series_id: int, period: str) -> Value | None:
    """Return the version in use for one period of a series."""
    return session.scalar(select(Value).where(Value.series_id == series_id, Value.period == period, is_current()))


def typed_period(text: str, kind: str) -> str:
    """Read a period in either era, such as `2567` or `ธ.ค. 67`. Raise `InvalidPeriod` or `PeriodMismatch`."""
    period, rest = split_period(text)
    if rest.strip():
        raise InvalidPeriod(field="period", period=text)
    require_fit(period.text, kind, fiscal=bool(FISCAL.search(text)))
    return period.text
