"""Finds the period of the plan that a cycle writes or revises."""

from __future__ import annotations

from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import VOID_STATES, CycleKind, DocumentState

PLAN_YEARS: Final = 5
_PERIOD_START: Final = 2566  # The first year of one national plan period. The others follow without gaps.


def complete_period(
    session: Session, unit: str, kind: CycleKind, year: int, *, first: int | None = None, last: int | None = None
) -> tuple[int, int]:
    """Return the first and last year of a cycle's plan. Years that are not given follow from its kind and year.

    A revision belongs to the nearest period of the unit's plans or, if it has none, to the year's national period.
    """
    if first or kind is CycleKind.NEW_PLAN:
        first = first or year
        return first, last or first + PLAN_YEARS - 1
    national_first = year - (year - _PERIOD_START) % PLAN_YEARS
    known_first, known_last = nearest_period(session, unit, year) or (national_first, national_first + PLAN_YEARS - 1)
    return known_first, last or known_last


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
