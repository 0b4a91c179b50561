"""Calculates on-time rates: the share of each month's due dates that each unit met."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, Integer, bindparam, case, func, literal, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.deadlines.due_dates.extensions import OrderKind
from saanphaen.workflows.deadlines.due_dates.models import ARRIVED_OVERDUE, IS_RUNNING, DeadlineOrder, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.states import DeadlineState
from saanphaen.workflows.deadlines.overview.visibility import DeadlineBoardUnit, VisibleUnits, board_unit_of
from saanphaen.workflows.plans.queries.provenance import tasks_before_adoption

MONTHS: Final = 12
_DEADLINE: Final = TaskDeadline.__table__.c
_COUNTS_FOR_RATE: Final = or_(_DEADLINE.state.in_((DeadlineState.MET, DeadlineState.MISSED)), IS_RUNNING)
# Extensions are few. A query of their own lets the main count read nothing but its index.
_NEEDED_EXTENSION: Final = _DEADLINE.id.in_(
    select(DeadlineOrder.clock_id)
    .join(TaskDeadline)
    .where(DeadlineOrder.kind == OrderKind.EXTEND, _DEADLINE.ended_at > DeadlineOrder.old_due)
    .correlate(None)
)


@dataclass(frozen=True, slots=True)
class Rate:
    """The number of deadlines that fell due, and the number that were met."""

    due: int
    met: int
    extended: int = 0  # Those of `met` that were met only because they had been extended.

    @property
    def percent(self) -> int:
        """The percentage of deadlines met, rounded down so that 100 means all of them."""
        return self.met * 100 // self.due if self.due else 0

    def __add__(self, other: Rate) -> Rate:
        return Rate(self.due + other.due, self.met + other.met, self.extended + other.extended)


EMPTY_RATE: Final = Rate(0, 0)


@dataclass(frozen=True, slots=True)
class UnitRates:
    """A unit's rates by month. Months in which nothing was due are omitted."""

    place: DeadlineBoardUnit
    months: Mapping[dt.date, Rate]

    @property
    def overall(self) -> Rate:
        """The rate over all months."""
        return sum(self.months.values(), EMPTY_RATE)


def months_until(now: dt.datetime, count: int = MONTHS) -> tuple[dt.date, ...]:
    """Return the first days of the latest months in Thailand, the present one last."""
    today = now.astimezone(BANGKOK).date()
    last = today.year * 12 + today.month - 1
    return tuple(dt.date(index // 12, index % 12 + 1, 1) for index in range(last - count + 1, last + 1))


def on_time_rates(
    session: Session, extent: VisibleUnits, months: Sequence[dt.date], *, now: dt.datetime
) -> tuple[UnitRates, ...]:
    """Return the on-time rates of the visible units for consecutive months.

    A deadline belongs to the month of its current due date, so an extended one counts in the later month. An overdue
    open step counts as not met. Future, paused and cancelled deadlines are excluded, as are those that had passed
    before their task arrived, and work done before the office adopted this application.

    Only orders and granted requests count as extensions. A new holiday or a rescheduled cycle does not.
    """
    month_starts = [_month_start(month) for month in months]
    is_counted = ~ARRIVED_OVERDUE & _COUNTS_FOR_RATE
    if earlier := tasks_before_adoption(session):
        is_counted &= _DEADLINE.task_id.not_in(earlier)
    bucket = _month_index_column(month_starts[1:])
    query = (
        select(_DEADLINE.unit, bucket, func.count(), func.sum(case((_DEADLINE.state == DeadlineState.MET, 1), else_=0)))
        .where(
            _DEADLINE.due >= month_starts[0],
            _DEADLINE.due < bindparam("now", type_=_DEADLINE.due.type),
            is_counted,
            extent.unit_condition(session, _DEADLINE.unit),
        )
        .group_by(_DEADLINE.unit, bucket)
    )
    sums: dict[str, dict[dt.date, Rate]] = {}
    for unit, month_index, due, met in session.connection().execute(query, {"now": now}):
        unit_rates = sums.setdefault(board_unit_of(unit), {})
        unit_rates[months[month_index]] = unit_rates.get(months[month_index], EMPTY_RATE) + Rate(due, met)
    for unit, month_index, _due, met in session.connection().execute(query.where(_NEEDED_EXTENSION), {"now": now}):
        unit_rates = sums.setdefault(board_unit_of(unit), {})
        unit_rates[months[month_index]] = unit_rates.get(months[month_index], EMPTY_RATE) + Rate(0, 0, met)
    return tuple(UnitRates(place, sums[place.code]) for place in extent.places if place.code in sums)


def count_arrived_overdue(
    session: Session, extent: VisibleUnits, months: Sequence[dt.date], *, now: dt.datetime
) -> int:
    """Count the due dates that the rates exclude because they had passed before their tasks arrived."""
    in_period = (_DEADLINE.due >= _month_start(months[0]), _DEADLINE.due < now)
    return (
        session.scalar(
            select(func.count()).where(
                *in_period, ARRIVED_OVERDUE, _COUNTS_FOR_RATE, extent.unit_condition(session, _DEADLINE.unit)
            )
        )
        or 0
    )


def _month_index_column(ends: Sequence[dt.datetime]) -> ColumnElement[int]:
    """Return the number of the month that a due date falls into."""
    steps = [(_DEADLINE.due < end, literal(number, Integer)) for number, end in enumerate(ends)]
    return case(*steps, else_=literal(len(ends), Integer)).label("month") if steps else literal(0, Integer)


def _month_start(month: dt.date) -> dt.datetime:
    return dt.datetime(month.year, month.month, 1, tzinfo=BANGKOK).astimezone(dt.UTC)
