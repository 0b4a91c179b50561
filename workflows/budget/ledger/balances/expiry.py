"""Separates what a year end carried over and let lapse from what lapsed later, when the carry-over expired."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import YearPosition, year_end_amounts
from saanphaen.workflows.budget.ledger.balances.lapses import YearEndAmounts, YearEndDecision
from saanphaen.workflows.budget.ledger.models import YearEnd
from saanphaen.workflows.core.calendar import day_of


def amounts_before_expiry(position: YearPosition, today: dt.date) -> dict[int | None, YearEndAmounts]:
    """Return the result of the year end while the carry-over lasts. Without a year end, assume a regular one today."""
    decision = position.year_end or YearEndDecision(today, {}, today)
    return year_end_amounts(position, decision._replace(day=min(decision.day, position.carry_until)))


def expired_amounts(position: YearPosition, project_id: int) -> tuple[int, int]:
    """Return a project's carried money that lapsed at the expiry, and the part of it that was under contract."""
    earlier = amounts_before_expiry(position, position.carry_until)
    expired = under_contract = 0
    for key, money in position.spending_positions_of(position.project_activities.get(project_id, ())).items():
        before = earlier[key]
        satang = max(0, money.lapsed - before.lapsed)
        without_contract = money.lapsed - money.lapsed_contract
        expired += satang
        under_contract += max(satang - without_contract, min(satang, money.lapsed_contract - before.lapsed_contract), 0)
    return expired, under_contract


def expiry_day(session: Session, year_id: int, position: YearPosition) -> dt.date | None:
    """Return the day on which the year end in force was first recorded after the carry-over, if it has been."""
    decision = position.year_end
    if decision is None or decision.day <= position.carry_until:
        return None
    moments = select(YearEnd.recorded_at).filter_by(year_id=year_id, first_recorded_on=decision.first_day)
    days = map(day_of, session.scalars(moments))
    return min((day for day in days if day > position.carry_until), default=decision.day)
