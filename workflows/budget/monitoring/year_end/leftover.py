"""Says which money is left over, and whether a user can release it or take a release back."""

from __future__ import annotations

from functools import cached_property

from sqlalchemy.orm import Session

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition
from saanphaen.workflows.budget.ledger.errors import FundsInUse
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.monitoring.year_end.errors import (
    BudgetUsedUp,
    FiguresDisagree,
    ProjectHasNoLeftover,
    ProjectIsShort,
    YearEndRecorded,
)
from saanphaen.workflows.budget.project_changes.queries import pending_changes, why_not_change_project
from saanphaen.workflows.core.database.entry_notes.errors import NothingToWithdraw
from saanphaen.workflows.core.errors import DomainError


class LeftoverRules:
    """What one user can do with the leftover money of a year's projects. It runs one query at most."""

    def __init__(self, session: Session, access: BudgetAccess, year: BudgetYear, position: YearPosition) -> None:
        self._session = session
        self._access = access
        self._year = year
        self._position = position

    def why_not_change(self, project: YearProject) -> DomainError | NotAuthorized | None:
        """Return why the user can neither raise nor lower what a project has released. It checks permission."""
        if refusal := self._access.why_not_report(self._year.unit, project.owner):
            return refusal
        position = self._position
        if not any(is_releasable(position.activities[key]) for key in position.project_activities.get(project.id, ())):
            money = self._money(project)
            if missing_money(money):
                return ProjectIsShort()
            return FiguresDisagree() if money.disputes else ProjectHasNoLeftover()
        if position.has_year_end:
            return YearEndRecorded()
        if position.balanced and not position.leftover:
            return BudgetUsedUp()
        return why_not_change_project(self._pending_changes.get(project.uid))

    def why_not_release(self, project: YearProject) -> DomainError | NotAuthorized | None:
        """Return why the user cannot release money. A project that is short can only recover what it has released.

        It checks permission.
        """
        return self.why_not_change(project) or (ProjectIsShort() if missing_money(self._money(project)) else None)

    def why_not_withdraw(self, project: YearProject) -> DomainError | NotAuthorized | None:
        """Return why the user cannot take back all that a project has released. It checks permission."""
        refusal = self.why_not_change(project)
        released = self._money(project).released
        if not released and not isinstance(refusal, NotAuthorized):
            return NothingToWithdraw()
        return refusal or (FundsInUse() if released > self._position.leftover else None)

    def _money(self, project: YearProject) -> BudgetPosition:
        return self._position.projects.get(project.id, BudgetPosition())

    @cached_property
    def _pending_changes(self) -> dict[str, int]:
        return pending_changes(self._session, self._year.id)


def has_started(money: BudgetPosition) -> bool:
    """Return whether an activity has a payment or a commitment, and so can have leftover money.

    Giving up the money of any other activity is a project change, which a committee must approve.
    """
    return money.used + money.own_undivided > 0


def is_releasable(money: BudgetPosition) -> bool:
    """Return whether an activity has money to release, or a release to correct."""
    return bool(money.released) or (has_started(money) and (money.available or 0) > 0 and not money.disputes)


def missing_money(money: BudgetPosition) -> int:
    """Return the payments and commitments that exceed the budget."""
    return money.overspent + money.shortfall


def recoverable_leftover(position: YearPosition, project_id: int) -> dict[int, int]:
    """Return what each short activity of a project can take back from its released money, as far as that is free."""
    amounts: dict[int, int] = {}
    for activity_id in position.project_activities.get(project_id, ()):
        money = position.activities[activity_id]
        if amount := min(missing_money(money), money.released, position.leftover - sum(amounts.values())):
            amounts[activity_id] = amount
    return amounts
