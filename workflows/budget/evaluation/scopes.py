"""Defines the scope of an evaluation: one fiscal year, or the period of a plan and its revisions."""

from __future__ import annotations

import datetime as dt
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.lines import year_is_in_use
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.plans.handover.file_copies import last_announced_edition
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import DocumentState

PLAN_YEARS: Final = 5


class EvaluationScope(NamedTuple):
    """A unit and a range of fiscal years in the Buddhist era."""

    unit: str
    first: int
    last: int

    @property
    def key(self) -> str:
        """The scope's identifier in URLs."""
        return f"{self.unit}_{self.first}-{self.last}"

    @property
    def is_year(self) -> bool:
        """Whether the scope covers a single year."""
        return self.first == self.last

    @property
    def years(self) -> range:
        """The fiscal years that the scope covers."""
        return range(self.first, self.last + 1)

    def is_over(self, day: dt.date) -> bool:
        """Return whether the scope's last year ended before `day`. Until then, an evaluation is interim."""
        return fiscal_year(day) > self.last


def budget_years_in_scope(session: Session, scope: EvaluationScope) -> list[BudgetYear]:
    """Return the recorded budget years, the oldest first."""
    query = select(BudgetYear).where(BudgetYear.unit == scope.unit, BudgetYear.fiscal_year.in_(scope.years))
    return list(session.scalars(query.where(year_is_in_use()).order_by(BudgetYear.fiscal_year)))


def evaluation_scopes(session: Session, unit: str) -> list[EvaluationScope]:
    """Return all years and plan periods that a unit can evaluate, oldest first."""
    years = session.scalars(select(BudgetYear.fiscal_year).where(BudgetYear.unit == unit, year_is_in_use())).all()
    scopes = {EvaluationScope(unit, year, year) for year in years}
    plans = select(Cycle, Document.state).join(Document).where(Document.unit == unit, DEVELOPMENT_CYCLE)
    for cycle, state in session.execute(plans.where(Document.state != DocumentState.CANCELLED)):
        plan_period, previous_period = _periods(unit, cycle)
        scopes.update(
            period for period in (plan_period, previous_period) if any(year in period.years for year in years)
        )
        if state == DocumentState.ANNOUNCED:
            scopes.add(plan_period)
    return sorted(scopes)


def previous_scope(session: Session, document: Document) -> EvaluationScope | None:
    """Return the period whose results a development plan builds on.

    If no earlier plan was announced, the recorded budget years determine the period.
    """
    if document.is_action_plan or document.is_registered:
        return None
    if last_announced := last_announced_edition(session, document):
        cycle = session.get_one(Cycle, session.get_one(Document, last_announced.document_id).cycle_id)
        return _periods(document.unit, cycle)[0]
    cycle = session.get_one(Cycle, document.cycle_id)
    for scope in _periods(document.unit, cycle):
        if any(year.fiscal_year < cycle.fiscal_year for year in budget_years_in_scope(session, scope)):
            return scope
    return None


def _periods(unit: str, cycle: Cycle) -> tuple[EvaluationScope, EvaluationScope]:
    """Return the period of the cycle's plan, and the five years before it."""
    plan_period = EvaluationScope(unit, cycle.plan_from, cycle.plan_to)
    previous_period = EvaluationScope(unit, cycle.plan_from - PLAN_YEARS, cycle.plan_from - 1)
    return plan_period, previous_period
