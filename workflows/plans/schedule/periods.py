"""Finds the period of the plan that a cycle of one province or cluster revises."""

from __future__ import annotations

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.plans.models import Cycle, Document
from workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from workflows.plans.states import VOID_STATES, DocumentState


def nearest_period(session: Session, unit: str, year: int) -> tuple[int, int] | None:
    """Return the first and last year of the unit's plan that covers a fiscal year, or of its latest plan."""
    covers = (Cycle.plan_from <= year) & (Cycle.plan_to >= year)
    period = session.execute(
        select(Cycle.plan_from, Cycle.plan_to)
        .join(Document, Document.cycle_id == Cycle.id)
        .where(Document.unit == unit, Document.state.not_in((*VOID_STATES, DocumentState.REJECTED)))
        .where(DEVELOPMENT_CYCLE)
        .order_by(covers.desc(), Cycle.fiscal_year.desc(), Cycle.id.desc())
        .limit(1)
    ).first()
    return (period.plan_from, period.plan_to) if period else None
