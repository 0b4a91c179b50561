"""Withdraws the releases of leftover money that rested on an entry, and refuses if other uses of its money did.

A use of money rests on an entry if it was recorded later, and the money would not have been there without the entry.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterable, Sequence
from typing import Final

from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.command_support import lock_year, log_year_event
from saanphaen.workflows.budget.ledger.contracts.committed import ActivitySpending
from saanphaen.workflows.budget.ledger.contracts.whole_project import ProjectSpending
from saanphaen.workflows.budget.ledger.funds import Move, move_funds, reserved_for
from saanphaen.workflows.budget.ledger.models import BudgetYear, Movement, YearProject
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.ledger.states import LedgerAction, MovementKind
from saanphaen.workflows.budget.monitoring.year_end.leftover import has_started
from saanphaen.workflows.budget.monitoring.year_end.review import excess_compensations
from saanphaen.workflows.budget.project_changes.compensation import compensations
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.queries import pending_changes
from saanphaen.workflows.budget.project_changes.values import ChangeState
from saanphaen.workflows.budget.withdrawals.compensations import CompensatedDebts
from saanphaen.workflows.budget.withdrawals.errors import (
    EntryInUse,
    PlannerMustWithdraw,
    RequestRestsOnEntry,
    ReturnRestsOnEntry,
    TransferRestsOnEntry,
    YearEndRestsOnEntry,
)
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal

_STORED_YEAR_END: Final = (MovementKind.CARRY_OVER, MovementKind.LAPSE, MovementKind.CONTRACT_LAPSE)


class MoneyUses:
    """What has been done with a year's money since an entry. Create it before the entry is withdrawn."""

    def __init__(self, uow: UnitOfWork, year: BudgetYear, since: dt.datetime) -> None:
        self._uow = uow
        self._year = year
        self._since = since
        self._before = load_year_position(uow.session, year.id)
        self._excesses = excess_compensations(uow.session, year, self._before)
        self._debts = CompensatedDebts(uow, year)

    def settle(self, reason: str) -> None:
        """Take back the releases that have lost their basis, or raise `EntryInUse`."""
        session = self._uow.session
        owed_again = self._debts.settle()
        after = load_year_position(session, self._year.id)
        later = select(Movement).where(Movement.year_id == self._year.id, Movement.recorded_at >= self._since)
        movements = session.scalars(later.order_by(Movement.id)).all()
        if releases := self._baseless_releases(after, movements, owed_again):
            self._withdraw_money(after, releases, movements, reason)
            after = load_year_position(session, self._year.id)
        for activity_id in after.activities:
            if self._has_become_short(after, activity_id):
                self._refuse_later_use(after, activity_id, movements)
            if self._undercuts_year_end(after, activity_id, movements):
                raise YearEndRestsOnEntry(name=after.activity_names[activity_id])
        is_pool_short = _pool_lack(after) > _pool_lack(self._before)
        if is_pool_short and (change := self._last_change_using(None, movements)):
            raise self._refusal_for(change)
        for activity_id, excess in excess_compensations(session, self._year, after).items():
            change = compensations(session, self._year.unit, self._year.fiscal_year)[activity_id]
            if excess > self._excesses.get(activity_id, 0) and change.recorded_at >= self._since:
                raise self._refusal_for(change)

    def _has_become_short(self, after: YearPosition, activity_id: int) -> bool:
        return _lack(after.activities[activity_id]) > _lack(self._before.activities[activity_id])

    def _baseless_releases(
        self, after: YearPosition, movements: Sequence[Movement], owed_again: Counter[int]
    ) -> dict[int, int]:
        """Return the satang to take back by activity id."""
        released_since = _given_up(movements, MovementKind.RELEASE)
        amounts = {}
        for activity_id, money in after.activities.items():
            if has_started(self._before.activities[activity_id]) and not has_started(money):
                amounts[activity_id] = money.released
            elif owed_again[activity_id]:
                amounts[activity_id] = min(money.released, owed_again[activity_id])
            elif self._has_become_short(after, activity_id):
                amounts[activity_id] = min(money.released, released_since[activity_id])
        return {activity_id: amount for activity_id, amount in amounts.items() if amount > 0}

    def _withdraw_money(
        self, after: YearPosition, releases: dict[int, int], movements: Sequence[Movement], reason: str
    ) -> None:
        uow = self._uow
        year = lock_year(uow, self._year.id)
        name = after.activity_names[next(iter(releases))]
        if after.has_year_end:
            raise YearEndRestsOnEntry(name=name)
        if sum(releases.values()) > after.leftover:
            change = self._last_change_using(None, movements)
            raise self._refusal_for(change) if change else EntryInUse(name=name)
        pending = pending_changes(uow.session, year.id)
        for project_id in sorted({after.activity_projects[activity_id] for activity_id in releases}):
            project = uow.session.get_one(YearProject, project_id)
            if budget_access_of(uow).why_not_report(year.unit, project.owner):
                raise PlannerMustWithdraw
            if project.uid in pending:  # The request shows the budget that the release left.
                raise self._refusal_for(uow.session.get_one(ProjectChange, pending[project.uid]))
            note_withdrawal(uow, "leftover", project.id, reason)
            log_year_event(uow, year.id, LedgerAction.LEFTOVER_WITHDRAWN, f"{project.name} · {reason}")
        moves = [Move(activity_id, None, -amount, MovementKind.RELEASE) for activity_id, amount in releases.items()]
        move_funds(uow, year.id, moves, basis=reason)

    def _refuse_later_use(self, after: YearPosition, activity_id: int, movements: Sequence[Movement]) -> None:
        has_transferred = _given_up(movements, MovementKind.TRANSFER)[activity_id] > 0
        if change := self._last_change_using(activity_id, movements if has_transferred else ()):
            raise self._refusal_for(change)
        if _given_up(movements, MovementKind.RETURN)[activity_id] > 0:
            raise ReturnRestsOnEntry(name=after.activity_names[activity_id])

    def _last_change_using(self, source_id: int | None, movements: Iterable[Movement]) -> ProjectChange | None:
        """Return the last change that has since reserved the money of an activity or the pool, or else moved it."""
        session = self._uow.session
        query = select(ProjectChange).filter_by(year_id=self._year.id).order_by(ProjectChange.id.desc())
        changes = session.scalars(query).all()
        for change in changes:
            is_later_request = change.state == ChangeState.PENDING and change.recorded_at >= self._since
            if is_later_request and source_id in reserved_for(session, self._year.id, change.reference):
                return change
        references = {movement.reference for movement in movements if movement.source_id == source_id}
        return next((change for change in changes if change.reference in references), None)

    def _undercuts_year_end(self, after: YearPosition, activity_id: int, movements: Sequence[Movement]) -> bool:
        """Return whether a planner decided an activity's carry-over on figures that the withdrawal changes.

        A regular carry-over is derived and follows, unless an earlier version stored it as an amount.
        """
        before = self._before
        if (decision := after.year_end) is None:
            old, new = before.activities[activity_id], after.activities[activity_id]
            has_changed = (old.paid, old.stated_committed) != (new.paid, new.stated_committed)
            return has_changed and any(_given_up(movements, kind)[activity_id] > 0 for kind in _STORED_YEAR_END)
        whole, remaining = before.whole_projects.get(activity_id), after.whole_projects.get(activity_id)
        key = activity_id
        sources: tuple[ActivitySpending | ProjectSpending, ...] = before.spending_of(key), after.spending_of(key)
        if whole and whole.decision_key in decision.exceptions:
            if remaining is None:  # The exception is for a line that only the project's row makes.
                return True
            key, sources = whole.decision_key, (whole.spending, remaining.spending)
        if (exception := decision.exceptions.get(key)) is None:
            return False
        paid_before, paid_after = (max(0, source.on(exception.day).figure.paid or 0) for source in sources)
        dispute_before, dispute_after = (
            source.closing(after.last_day, decision.first_day).dispute for source in sources
        )
        decided = decision.disputes.get(key)
        return paid_before == exception.paid != paid_after or dispute_before == decided != dispute_after

    def _refusal_for(self, change: ProjectChange) -> EntryInUse:
        error = RequestRestsOnEntry if change.state == ChangeState.PENDING else TransferRestsOnEntry
        return error(number=f"{change.number}/{self._uow.session.get_one(BudgetYear, change.year_id).fiscal_year}")


def _lack(money: BudgetPosition) -> int:
    return max(0, -(money.available or 0))


def _pool_lack(position: YearPosition) -> int:
    """Return the money outside activities that is both recalled and given to a change."""
    money = position.outside_activities
    return max(0, money.reserved + money.returned - (money.budget or 0))


def _given_up(movements: Iterable[Movement], kind: MovementKind) -> Counter[int | None]:
    """Return what each activity has given up through one kind of movement, less what it has received."""
    amounts: Counter[int | None] = Counter()
    for movement in movements:
        if movement.kind == kind:
            amounts[movement.source_id] += movement.amount
            amounts[movement.target_id] -= movement.amount
    return amounts
