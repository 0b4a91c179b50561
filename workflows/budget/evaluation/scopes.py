"""What an evaluation covers: one fiscal year, or the period that a plan shares with its revisions."""

from __future__ import annotations

import datetime as dt
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.budget.ledger.lines import is_in_use
from workflows.budget.ledger.models import BudgetYear
from workflows.core.fiscal_years import fiscal_year
from workflows.plans.handover.file_copies import announced_last
from workflows.plans.models import Cycle, Document
from workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from workflows.plans.states import DocumentState

PLAN_YEARS: Final = 5


class Scope(NamedTuple):
    """A unit and a range of fiscal years in the Buddhist era."""

    unit: str
    first: int
    last: int

    @property
    def key(self) -> str:
        """Its name in URLs."""
        return f"{self.unit}_{self.first}-{self.last}"

    @property
    def is_year(self) -> bool:
        """Whether it covers a single year."""
        return self.first == self.last

    @property
    def years(self) -> range:
        """Its fiscal years."""
        return range(self.first, self.last + 1)

    def is_over(self, day: dt.date) -> bool:
        """Tell whether its last year has ended. Until then, an evaluation is an interim one."""
        return fiscal_year(day) > self.last


def years_of(session: Session, scope: Scope) -> list[BudgetYear]:
    """Return the recorded budget years, the oldest first."""
    wanted = select(BudgetYear).where(BudgetYear.unit == scope.unit, BudgetYear.fiscal_year.in_(scope.years))
    return list(session.scalars(wanted.where(is_in_use()).order_by(BudgetYear.fiscal_year)))


def scopes_of(session: Session, unit: str) -> list[Scope]:
    """Return everything that a unit can evaluate, the oldest first."""
    years = session.scalars(select(BudgetYear.fiscal_year).where(BudgetYear.unit == unit, is_in_use())).all()
    found = {Scope(unit, year, year) for year in years}
    plans = select(Cycle, Document.state).join(Document).where(Document.unit == unit, DEVELOPMENT_CYCLE)
    for cycle, state in session.execute(plans):
        own, before = _periods(unit, cycle)
        found.update(one for one in (own, before) if any(year in one.years for year in years))
        if state == DocumentState.ANNOUNCED:
            found.add(own)
    return sorted(found)


def previous_scope(session: Session, document: Document) -> Scope | None:
    """Return the period that a development plan follows. Budget years stand in for a plan that is not recorded."""
    if document.is_action_plan or document.is_registered:
        return None
    if last := announced_last(session, document):
        cycle = session.get_one(Cycle, session.get_one(Document, last.document_id).cycle_id)
        return _periods(document.unit, cycle)[0]
    cycle = session.get_one(Cycle, document.cycle_id)
    for scope in _periods(document.unit, cycle):
        if any(year.fiscal_year < cycle.fiscal_year for year in years_of(session, scope)):
            return scope
    return None


def _periods(unit: str, cycle: Cycle) -> tuple[Scope, Scope]:
    return Scope(unit, cycle.plan_from, cycle.plan_to), Scope(unit, cycle.plan_from - PLAN_YEARS, cycle.plan_from - 1)
