"""Records an indicator's actual value in the data catalogue, because an announced plan cannot be edited."""

from __future__ import annotations

from decimal import Decimal
from typing import NamedTuple

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.command_support import checked_text
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound, InvalidEntry
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.monitoring.indicators import (
    IndicatorPoint,
    IndicatorStatus,
    catalogue_area,
    catalogue_name,
    indicators_for,
)
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.fiscal_years import common_fiscal_year
from saanphaen.workflows.data.calculations.aggregation import aggregation_of
from saanphaen.workflows.data.calculations.arithmetic import calculate
from saanphaen.workflows.data.calculations.formulas import Formula
from saanphaen.workflows.data.calculations.queries import load_inputs
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.observations import Observation, ObservationOrigin
from saanphaen.workflows.data.periods import PeriodKind
from saanphaen.workflows.data.recording import record
from saanphaen.workflows.data.states import Aggregation, Channel, Status


class YearSummary(NamedTuple):
    """The summary of one fiscal year of a quarterly, monthly or daily series."""

    year: int
    # The number of quarters, months or days that have a value.
    periods: int
    # The number of periods in a complete year.
    expected: int
    total: Decimal | None  # None for a rate or stock
    mean: Decimal
    last: Decimal


def year_summaries(session: Session, indicator: IndicatorStatus) -> list[YearSummary]:
    """Summarize an indicator's sub-annual series for each year since the one before the plan, newest first."""
    if indicator.shorter_series_id is None:
        return []
    values = load_inputs(session, [indicator.shorter_series_id])[indicator.shorter_series_id]
    sums, means, lasts = (
        {figure.year: figure for figure in calculate(Formula(values.series.id, PeriodKind.FISCAL_YEAR, step), values)}
        for step in (Aggregation.SUM, Aggregation.MEAN, Aggregation.LAST)
    )
    may_sum = aggregation_of(values.measure) in {"", Aggregation.SUM}
    return [
        YearSummary(
            year=int(year),
            periods=mean.periods,
            expected=mean.expected,
            total=sums[year].number if may_sum else None,
            mean=mean.number,
            last=lasts[year].number,
        )
        for year, mean in reversed(means.items())
        if indicator.first_year - 1 <= int(year) <= indicator.year
    ]


def find_indicator(session: Session, unit: str, fiscal_year: int, uid: str) -> IndicatorStatus | None:
    """Return an indicator of the plan in force."""
    for plan in indicators_for(session, [unit], fiscal_year).values():
        for indicator in plan.rows:
            if indicator.uid == uid:
                return indicator
    return None


def recordable_years(context: Context, indicator: IndicatorStatus) -> range:
    """Return the years that can have an actual value, newest first. The year before the plan gives a baseline."""
    return range(min(indicator.year, common_fiscal_year(day_of(context.now))), indicator.first_year - 2, -1)


def record_actual(
    uow: Context, unit: str, fiscal_year: int, uid: str, point: IndicatorPoint, *, confirmed: bool = False
) -> bool:
    """Add or correct a value. An indicator without a measure in the unit's catalogue gets one.

    Return whether anything changed.

    Raises:
        UnconfirmedJump: The value differs more than tenfold from a stored one, and `confirmed` is false.
    """
    budget_access_of(uow).require_write(unit)
    indicator = find_indicator(uow.session, unit, fiscal_year, uid)
    if indicator is None:
        raise BudgetNotFound(uid=uid)
    if point.year not in recordable_years(uow, indicator):
        raise InvalidEntry(field="year")
    is_in_unit_catalogue = (
        indicator.measure_id is not None and uow.session.get_one(Measure, indicator.measure_id).catalogue == unit
    )
    observation = Observation(
        str(point.year),
        point.value,
        catalogue_name(indicator.body),
        indicator.body.unit,
        catalogue_area(indicator.body, unit),
        status=Status.PROVISIONAL if point.provisional else Status.FINAL,
        series_id=indicator.series_id if is_in_unit_catalogue else None,
        by_owner=True,
    )
    origin = ObservationOrigin(Channel.MANUAL, checked_text(point.source, "source"))
    changes = record(uow.session, unit, [observation], origin, actor=uow.actor, now=uow.now, confirmed=confirmed)
    return bool(changes.written_count)
