"""Raises a compensation again if it was lowered, or committed only in part, because of a withdrawn entry."""

from __future__ import annotations

from collections import Counter

from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.project_changes.compensation import compensating_activity, debt_of
from saanphaen.workflows.budget.project_changes.funding import move_contract_shares
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.values import ChangeState, Compensation
from saanphaen.workflows.budget.withdrawals.errors import PlannerMustWithdraw


class CompensatedDebts:
    """The debts of earlier years that a year has compensated. Create it before the entry is withdrawn."""

    def __init__(self, uow: UnitOfWork, year: BudgetYear) -> None:
        self._uow = uow
        self._year = year
        applied = uow.session.scalars(select(ProjectChange).filter_by(year_id=year.id, state=ChangeState.APPLIED))
        self._before = [
            (change, compensation, self._payable(compensation))
            for change in applied.all()
            if (compensation := change.proposal.compensation)
        ]

    def settle(self) -> Counter[int]:
        """Commit the debts that have risen, and return the budget that each compensating activity then lacks."""
        uow = self._uow
        missing: Counter[int] = Counter()
        for change, compensation, before in self._before:
            if (payable := self._payable(compensation)) <= before:
                continue
            if not budget_access_of(uow).may_write(self._year.unit):
                raise PlannerMustWithdraw
            move_contract_shares(uow, lock_year(uow, self._year.id), change, compensation)
            activity_id = compensating_activity(uow.session, change).id
            budget = load_year_position(uow.session, self._year.id).activities[activity_id].budget or 0
            missing[activity_id] = min(payable - before, payable - budget)
        return +missing

    def _payable(self, compensation: Compensation) -> int:
        return min(compensation.amount, debt_of(self._uow.session, compensation))
