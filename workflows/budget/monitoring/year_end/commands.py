"""Releases leftover money and records the year end. A correction appends the difference.

An activity releases money that it no longer needs into the year's free funds. At the year end, unpaid money is carried
over into the next year, is returned, or lapses (expires).
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence

from engine import NotAuthorized, UnitOfWork
from workflows.budget.ledger import follow_up
from workflows.budget.ledger.balances import BudgetPosition, load_year_position
from workflows.budget.ledger.command_support import check_amount, checked_text, lock_year, log_year_event, writable_year
from workflows.budget.ledger.errors import BudgetChanged, BudgetNotFound, FundsInUse, InvalidEntry
from workflows.budget.ledger.funds import Move, append_moves, move_funds
from workflows.budget.ledger.models import BudgetYear, YearActivity, YearProject
from workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from workflows.budget.ledger.states import LedgerAction, MovementKind
from workflows.budget.monitoring.year_end.errors import AlreadyCompensated, NotLeftover, SpendingUnknown
from workflows.budget.monitoring.year_end.settlement import Settlement, SettlementDecision
from workflows.budget.project_changes.compensation import compensations
from workflows.budget.project_changes.errors import ChangePending
from workflows.budget.project_changes.queries import pending_changes
from workflows.core.calendar import day_of
from workflows.core.database.entry_notes.commands import note_withdrawal
from workflows.core.database.entry_notes.errors import NothingToWithdraw


def may_release_leftover(access: BudgetAccess, year: BudgetYear, project: YearProject) -> bool:
    """Return whether a user is a planner or works in the project's office."""
    return access.may_write(year.unit) or project.owner in access.offices


def has_started(money: BudgetPosition) -> bool:
    """Return whether an activity has a payment or a commitment, and so can have leftover money.

    Giving up the money of any other activity is a project change, which a committee must approve.
    """
    return (money.paid or 0) + (money.committed or 0) > 0


def release_leftover(uow: UnitOfWork, year_id: int, totals: Mapping[int, int], reason: str) -> None:
    """Set the total that each activity releases. A lower total recovers leftover money that is still free."""
    session = uow.session
    year = lock_year(uow, year_id)
    access = budget_access_of(uow)
    position = load_year_position(session, year_id)
    pending = pending_changes(session, year_id)
    moves = []
    for activity_id, total in totals.items():
        if activity_id not in position.activities:
            raise BudgetNotFound(activity_id=activity_id)
        project = session.get_one(YearProject, session.get_one(YearActivity, activity_id).project_id)
        if not may_release_leftover(access, year, project):
            raise NotAuthorized("Only the planning office or a project's owner may do this.", act="change_project")
        if project.uid in pending:
            raise ChangePending(change_id=pending[project.uid])
        check_amount(total)
    for activity_id, total in totals.items():
        if amount := total - position.activity_or_pool(activity_id).released:
            if amount > 0 and not has_started(position.activity_or_pool(activity_id)):
                raise NotLeftover(activity_id=activity_id)
            moves.append(Move(activity_id, None, amount, MovementKind.RELEASE))
    if not totals:
        raise NotLeftover
    if position.leftover + sum(movement.amount for movement in moves) < 0:
        raise FundsInUse
    move_funds(uow, year_id, moves, basis=checked_text(reason, "reason", required=True))


def withdraw_leftover(uow: UnitOfWork, year_id: int, project_id: int, reason: str) -> None:
    """Return all released money to a project, unless other projects have used it."""
    lock_year(uow, year_id)
    position = load_year_position(uow.session, year_id)
    activity_ids = position.project_activities.get(project_id, ())
    totals = {activity_id: 0 for activity_id in activity_ids if position.activity_or_pool(activity_id).released}
    if not totals:
        raise NothingToWithdraw
    release_leftover(uow, year_id, totals, reason)
    note = note_withdrawal(uow, "leftover", project_id, reason)
    name = uow.session.get_one(YearProject, project_id).name
    log_year_event(uow, year_id, LedgerAction.LEFTOVER_WITHDRAWN, f"{name} · {note.reason}")


def settle_year(
    uow: UnitOfWork,
    year_id: int,
    decisions: Mapping[int | None, SettlementDecision] | None = None,
    *,
    seen_digest: str | None = None,
    unknown_is_zero: bool = False,
) -> None:
    """Record the year-end list, using the suggestion for each row that has no decision.

    `seen_digest` identifies the list that the user saw.
    """
    year, settlement = _lock_settlement(uow, year_id)
    decisions = decisions or {}
    if seen_digest not in {None, settlement.digest} or decisions.keys() - {row.key for row in settlement.rows}:
        raise BudgetChanged
    entries = []
    for row in settlement.rows:
        decision = decisions.get(row.key, row.suggestion)
        moves = settlement.moves(row, decision)
        if moves and row.is_unknown and not unknown_is_zero:
            raise SpendingUnknown
        entries.append((moves, checked_text(decision.reason, "reason")))
    _ensure_compensations_covered(uow, year, settlement, [movement for moves, _reason in entries for movement in moves])
    for moves, reason in entries:
        append_moves(uow, year_id, moves, basis=reason)
    follow_up.synchronize_year_process(uow, year)


def extend_carry_over(uow: UnitOfWork, year_id: int, until: dt.date, reason: str) -> None:
    """Set the last day of the year's carry-over, on the basis of the Finance Ministry's agreement."""
    year, settlement = _lock_settlement(uow, year_id)
    reason = checked_text(reason, "reason", required=True)
    if (
        not settlement.has_year_ended
        or not settlement.carry_over_date_limits[0] <= until <= settlement.carry_over_date_limits[1]
    ):
        raise InvalidEntry(field="until")
    if until != settlement.until:
        append_moves(uow, year_id, [Move(None, None, 0, MovementKind.EXTENSION, until)], basis=reason)
    follow_up.synchronize_year_process(uow, year)


def reverse_year_end(uow: UnitOfWork, year_id: int, reason: str) -> None:
    """Reverse every carry-over and lapse, so that the budget can be corrected and the list recorded again."""
    year, settlement = _lock_settlement(uow, year_id)
    moves = [
        Move(row.key, None, -amount, kind)
        for row in settlement.rows
        for kind, amount in (
            (MovementKind.CARRY_OVER, row.money.carried),
            (MovementKind.CONTRACT_LAPSE, row.money.lapsed_contract),
            (MovementKind.LAPSE, row.money.lapsed - row.money.lapsed_contract),
        )
        if amount
    ]
    _ensure_compensations_covered(uow, year, settlement, moves)
    with follow_up.asking_again(uow, year):
        append_moves(uow, year_id, moves, basis=checked_text(reason, "reason", required=True))
    if moves:
        note_withdrawal(uow, "year-end", year_id, reason)


def _lock_settlement(uow: UnitOfWork, year_id: int) -> tuple[BudgetYear, Settlement]:
    follow_up.lock_year_process(uow, year_id)
    year = writable_year(uow, year_id)
    return year, Settlement(uow.session, year, day_of(uow.now))


def _ensure_compensations_covered(
    uow: UnitOfWork, year: BudgetYear, settlement: Settlement, moves: Sequence[Move]
) -> None:
    """Raise `AlreadyCompensated` if the moves reduce a lapsed contract below its compensation in a later year."""
    changes = {
        movement.source_id: movement.amount for movement in moves if movement.kind == MovementKind.CONTRACT_LAPSE
    }
    for activity_id, change in compensations(uow.session, year.unit, year.fiscal_year).items():
        compensation = change.proposal.compensation
        if (
            compensation
            and activity_id in changes
            and settlement.position.activity_or_pool(activity_id).lapsed_contract + changes[activity_id]
            < compensation.amount
        ):
            raise AlreadyCompensated(activity_id=activity_id)
