"""Reads the current values of a statistical series, their earlier versions and their sources.

A figure is one version of a value. Its batch records who entered it and from which source.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Sequence
from decimal import Decimal, localcontext
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.data.comparison import is_jump
from saanphaen.workflows.data.models import Batch, Measure, Series, SeriesValue, is_current
from saanphaen.workflows.data.series_breaks import comparable

MAX_PERIODS: Final = 1_000
MAX_VERSIONS: Final = 50


class ValueVersion(NamedTuple):
    """One version of a value. It is much cheaper to load than a `SeriesValue`."""

    series_id: int
    period: str
    version: int
    number: Decimal | None
    # The reason why there is no number.
    missing: str | None
    expected_on: dt.date | None
    status: str
    batch_id: int
    kind: str
    # Whether the value arrived after it was due.
    late: bool
    # The batch of the undo, or of the choice between sources, that created this version.
    decision_id: int | None


FIGURE_COLUMNS: Final = tuple(getattr(SeriesValue, name) for name in ValueVersion._fields)


class ChangeFromPrevious(NamedTuple):
    """How much a number differs from the previous one."""

    amount: Decimal
    previous_period: str
    previous_number: Decimal

    @property
    def needs_check(self) -> bool:
        """Whether the change is so large that one of the two numbers may be a mistake."""
        return is_jump(self.previous_number, self.previous_number + self.amount)

    @property
    def percent(self) -> Decimal | None:
        """The size of the change in per cent, unless it starts from zero or involves a negative number."""
        return (
            abs(self.amount) * 100 / self.previous_number
            if self.previous_number > 0 and self.previous_number + self.amount >= 0
            else None
        )


def series_history(session: Session, series: Series, limit: int | None = MAX_PERIODS) -> list[ValueVersion]:
    """Return the current values of the last periods, oldest first."""
    query = select(*FIGURE_COLUMNS).where(SeriesValue.series_id == series.id, is_current())
    return list(map(ValueVersion._make, session.execute(query.order_by(SeriesValue.period.desc()).limit(limit))))[::-1]


def figure_at(session: Session, series: Series, period: str, version: int | None = None) -> ValueVersion | None:
    """Return one version of a value, by default the current one."""
    query = select(*FIGURE_COLUMNS).where(SeriesValue.series_id == series.id, SeriesValue.period == period)
    row = session.execute(query.where(is_current() if version is None else SeriesValue.version == version)).first()
    return ValueVersion._make(row) if row else None


def value_versions(session: Session, series: Series, period: str) -> list[ValueVersion]:
    """Return the last `MAX_VERSIONS` versions of a value, newest first."""
    query = select(*FIGURE_COLUMNS).where(SeriesValue.series_id == series.id, SeriesValue.period == period)
    return list(
        map(ValueVersion._make, session.execute(query.order_by(SeriesValue.version.desc()).limit(MAX_VERSIONS)))
    )


def batches_of(session: Session, figures: Iterable[ValueVersion]) -> dict[int, Batch]:
    """Return the sources of some values, and the choices and undos behind them, by ID."""
    ids = {batch_id for figure in figures for batch_id in (figure.batch_id, figure.decision_id) if batch_id is not None}
    return {batch.id: batch for batch in session.scalars(select(Batch).where(Batch.id.in_(ids)))}


def exact_difference(first: Decimal, second: Decimal) -> Decimal:
    """Subtract without rounding: stored numbers can have more digits than the default precision."""
    with localcontext(prec=60):
        return first - second


def change_from_previous(
    measure: Measure, series: Series, figure: ValueVersion, figures: Sequence[ValueVersion]
) -> ChangeFromPrevious | None:
    """Return the change since the previous number, unless the method or the area changed in between."""
    for earlier in reversed(figures):
        if earlier.period < figure.period and earlier.number is not None:
            if figure.number is None or not comparable(measure, series, earlier.period, figure.period):
                return None
            return ChangeFromPrevious(exact_difference(figure.number, earlier.number), earlier.period, earlier.number)
    return None
