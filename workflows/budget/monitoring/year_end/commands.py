"""Releases leftover money and records the year end. The ledger derives the lapses from that decision.

An activity releases money that it no longer needs into the year's free funds. At the year end, unpaid money is carried
over into the next year, is returned, or lapses (expires).
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import contextmanager

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.workflows.budget.ledger import follow_up
from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.command_support import (
    audit_columns,
    check_amount,
    checked_text,
    lock_year,
    log_year_event,
    log_year_events,
    writable_year,
)
from saanphaen.workflows.budget.ledger.errors import BudgetChanged, BudgetNotFound, FundsInUse, InvalidEntry
from saanphaen.workflows.budget.ledger.funds import Move, append_moves, move_funds
from saanphaen.workflows.budget.ledger.models import BudgetYear, Movement, YearActivity, YearEnd, YearProject
from saanphaen.workflows.budget.ledger.notifications import announce_year_end
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from saanphaen.workflows.budget.ledger.states import LedgerAction, MovementKind
from saanphaen.workflows.budget.ledger.withdrawing import withdrawing
from saanphaen.workflows.budget.monitoring.year_end.errors import (
    AlreadyCompensated,
    FiguresDisagree,
    NoBudget,
    NotLeftover,
    ProjectIsShort,
    SpendingUnknown,
    YearNotEnded,
)
from saanphaen.workflows.budget.monitoring.year_end.leftover import LeftoverRules, has_started, missing_money
from saanphaen.workflows.budget.monitoring.year_end.records import release_records, year_end_records
from saanphaen.workflows.budget.monitoring.year_end.review import excess_compensations, update_review_task
from saanphaen.workflows.budget.monitoring.year_end.settlement import Settlement, SettlementDecision
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.entry_notes.errors import NothingToWithdraw
from saanphaen.workflows.core.errors import DomainError, NothingToChange


def why_not_settle_year(
    access: BudgetAccess, year: BudgetYear, position: YearPosition
) -> DomainError | NotAuthorized | None:
    """Return why a user cannot record the year-end list. It checks permission."""
    return access.why_not_write(year.unit) or (None if position.basis else NoBudget())


def why_not_extend_carry_over(
    access: BudgetAccess, year: BudgetYear, today: dt.date
) -> DomainError | NotAuthorized | None:
    """Return why a user cannot record an extension of the carry-over. It checks permission."""
    return access.why_not_write(year.unit) or (None if today > follow_up.last_day(year) else YearNotEnded())


def why_not_withdraw_year_end(
    session: Session, access: BudgetAccess, year: BudgetYear, position: YearPosition
) -> DomainError | NotAuthorized | None:
    """Return why a user cannot withdraw the year end. That would revive the lapsed money of every activity.

    It checks permission.
    """
    if refusal := access.why_not_write(year.unit):
        return refusal
    if not position.has_year_end:
        return NothingToWithdraw()
    if position.total.lapsed:
        for activity_id in excess_compensations(session, year, position, nothing_lapses=True):
            if position.spending_position(activity_id).lapsed:
                return AlreadyCompensated(activity_id=activity_id)
    return None


def release_leftover(uow: UnitOfWork, year_id: int, totals: Mapping[int, int], reason: str) -> bool:
    """Set the total that each activity releases. A lower total recovers leftover money that is still free.

    Return whether any money moved. A new reason for the same totals raises `NothingToChange`.
    """
    session = uow.session
    year = lock_year(uow, year_id)
    position = load_year_position(session, year_id)
    rules = LeftoverRules(session, budget_access_of(uow), year, position)
    moves = []
    for activity_id, total in totals.items():
        if activity_id not in position.activities:
            raise BudgetNotFound(activity_id=activity_id)
        project = session.get_one(YearProject, session.get_one(YearActivity, activity_id).project_id)
        if refusal := rules.why_not_change(project):
            raise refusal
        _check_release(total, position.activities[activity_id], position.projects[project.id])
    for activity_id, total in totals.items():
        if amount := total - position.activity_or_pool(activity_id).released:
            if amount > 0 and not has_started(position.activity_or_pool(activity_id)):
                raise NotLeftover(activity_id=activity_id)
            moves.append(Move(activity_id, None, amount, MovementKind.RELEASE))
    if not totals:
        raise NotLeftover
    if position.leftover + sum(movement.amount for movement in moves) < 0:
        raise FundsInUse
    reason = checked_text(reason, "reason", required=True)
    if moves:
        move_funds(uow, year_id, moves, basis=reason)
    else:
        _require_reason_on_record(uow, year_id, reason)
    return bool(moves)


def withdraw_leftover(uow: UnitOfWork, year_id: int, project_id: int, reason: str) -> None:
    """Return all released money to a project, unless other projects have used it."""
    year = lock_year(uow, year_id)
    position = load_year_position(uow.session, year_id)
    project = uow.session.get_one(YearProject, project_id)
    if refusal := LeftoverRules(uow.session, budget_access_of(uow), year, position).why_not_withdraw(project):
        raise refusal
    activity_ids = position.project_activities.get(project_id, ())
    totals = {activity_id: 0 for activity_id in activity_ids if position.activity_or_pool(activity_id).released}
    with withdrawing(uow, release_records(uow.session, totals), reason):
        release_leftover(uow, year_id, totals, reason)
    note = note_withdrawal(uow, "leftover", project_id, reason)
    log_year_event(uow, year_id, LedgerAction.LEFTOVER_WITHDRAWN, f"{project.name} · {note.reason}")


def settle_year(
    uow: UnitOfWork,
    year_id: int,
    decisions: Mapping[int | None, SettlementDecision] | None = None,
    *,
    seen_digest: str | None = None,
    unknown_is_zero: bool = False,
) -> bool:
    """Record the year-end list, using the suggestion for each row that has no decision.

    `seen_digest` identifies the list that the user saw. Return False if the list is already on record.
    """
    year, settlement = _lock_settlement(uow, year_id)
    if refusal := why_not_settle_year(budget_access_of(uow), year, settlement.position):
        raise refusal
    decisions = decisions or {}
    if seen_digest not in {None, settlement.digest} or decisions.keys() - {row.key for row in settlement.rows}:
        raise BudgetChanged
    decisions = {row.key: decisions.get(row.key, row.suggestion) for row in settlement.rows}
    reasons = {key: checked_text(decision.reason, "reason") for key, decision in decisions.items()}
    position = settlement.position
    returns = []
    explained: set[int | None] = set()  # The rows whose reason is stored.
    for row in settlement.rows:
        decision = decisions[row.key]
        settlement.check(row, decision)
        returned = decision.returned - row.money.returned
        if (returned or settlement.has_year_ended) and row.is_unknown and not unknown_is_zero:
            raise SpendingUnknown
        if returned:
            explained.add(row.key)
            source_id = decision.returned_by if row.whole else row.key
            returns.append(Move(source_id, None, returned, MovementKind.RETURN, basis=reasons[row.key]))
    decided = [row for row in settlement.rows if settlement.needs_decision(row)]
    is_changed = decided or any(row.is_changed_by(decisions[row.key]) for row in settlement.rows)
    is_due = is_changed or position.outdated_lapses or not position.has_year_end
    stores_decision = bool(settlement.has_year_ended and settlement.rows and is_due)
    with _changing_year_end(uow, year, position):
        append_moves(uow, year_id, returns)
        if stores_decision:
            explained |= _append_decision(uow, position, _year_end_row(uow, year_id, settlement, decisions), reasons)
            explained -= {row.key for row in decided if not row.is_changed_by(decisions[row.key])}
        # The history keeps the reason for an amount that stays as it is.
        remarks = [key for key, reason in reasons.items() if reason and key not in explained]
        if remarks and not settlement.has_year_ended:
            raise NothingToChange(activity_id=remarks[0])
        if remarks:
            names = _line_names(uow, year_id, position)
            events = [(LedgerAction.CARRY_OVER, f"{names[key]} · {reasons[key]}", None) for key in remarks]
            log_year_events(uow, year_id, events)
    return bool(returns or stores_decision or remarks)


def extend_carry_over(uow: UnitOfWork, year_id: int, until: dt.date, reason: str) -> bool:
    """Set the last day of the year's carry-over, on the basis of the Finance Ministry's agreement.

    Return whether the day changed. A new reason for the same day raises `NothingToChange`.
    """
    year, settlement = _lock_settlement(uow, year_id)
    if refusal := why_not_extend_carry_over(budget_access_of(uow), year, day_of(uow.now)):
        raise refusal
    reason = checked_text(reason, "reason", required=True)
    first_day, last_day = settlement.carry_over_date_limits
    if not first_day <= until <= last_day:
        raise InvalidEntry(field="until")
    if until == settlement.until:
        _require_reason_on_record(uow, year_id, reason)
        return False
    with _changing_year_end(uow, year, settlement.position):
        append_moves(uow, year_id, [Move(None, None, 0, MovementKind.EXTENSION, until)], basis=reason)
    return True


def reverse_year_end(uow: UnitOfWork, year_id: int, reason: str) -> None:
    """Withdraw the year-end decision with its exceptions, so that nothing is carried over or lapses."""
    follow_up.lock_year_process(uow, year_id)
    year = writable_year(uow, year_id)
    position = load_year_position(uow.session, year_id)
    reasons = dict.fromkeys(position.year_end_positions, checked_text(reason, "reason", required=True))
    refusal = why_not_withdraw_year_end(uow.session, budget_access_of(uow), year, position)
    if isinstance(refusal, NothingToWithdraw):  # Repeating a withdrawal changes nothing.
        return
    if refusal:
        raise refusal
    decisions = year_end_records(uow.session, year_id)
    with (
        withdrawing(uow, decisions, reason),
        _changing_year_end(uow, year, position),
        follow_up.asking_again(uow, year),
    ):
        _append_decision(uow, position, YearEnd(**audit_columns(uow, year_id), is_reversal=True), reasons)
    note_withdrawal(uow, "year-end", year_id, reason)


def _year_end_row(
    uow: UnitOfWork, year_id: int, settlement: Settlement, decisions: Mapping[int | None, SettlementDecision]
) -> YearEnd:
    exceptions = settlement.exceptions(decisions).items()
    return YearEnd(
        **audit_columns(uow, year_id),
        first_recorded_on=settlement.first_recorded_on,
        exceptions=[[key, day.isoformat(), *amounts] for key, (day, *amounts) in exceptions],
        disputes=[[key, dispute] for key, dispute in settlement.disputes.items()],
    )


def _check_release(total: int, activity: BudgetPosition, project: BudgetPosition) -> None:
    check_amount(total)
    if total > activity.released and missing_money(project):
        raise ProjectIsShort
    if total > activity.released and activity.disputes:
        raise FiguresDisagree


def _lock_settlement(uow: UnitOfWork, year_id: int) -> tuple[BudgetYear, Settlement]:
    follow_up.lock_year_process(uow, year_id)
    year = writable_year(uow, year_id)
    return year, Settlement(uow.session, year, day_of(uow.now))


@contextmanager
def _changing_year_end(uow: UnitOfWork, year: BudgetYear, before: YearPosition) -> Iterator[None]:
    """Update tasks and notify the offices, or raise `AlreadyCompensated` if the block revives compensated money."""
    yield
    after = load_year_position(uow.session, year.id)
    for activity_id in excess_compensations(uow.session, year, after):
        if after.spending_position(activity_id).outstanding > max(0, before.spending_position(activity_id).outstanding):
            raise AlreadyCompensated(activity_id=activity_id)
    follow_up.synchronize_year_process(uow, year)
    update_review_task(uow, year)
    announce_year_end(uow, year.id, before, after)


def _append_decision(
    uow: UnitOfWork, before: YearPosition, row: YearEnd, reasons: Mapping[int | None, str]
) -> set[int | None]:
    """Store a decision and log its effect. It replaces the amounts that an earlier version stored.

    Return the keys of the rows whose amounts changed.
    """
    previous = _carried_and_lapsed(before.year_end_positions)
    if before.year_end is None:
        stored = _carried_and_lapsed(before.year_end_positions | dict(before.activities.items()))
        reversals = [
            Move(key, None, -amount, kind, basis=reasons.get(key, "")) for (key, kind), amount in (+stored).items()
        ]
        append_moves(uow, row.year_id, reversals)
        previous.clear()
    uow.session.add(row)
    differences = _carried_and_lapsed(load_year_position(uow.session, row.year_id).year_end_positions)
    differences.subtract(previous)
    names = _line_names(uow, row.year_id, before)
    events = [
        (LedgerAction(kind), " · ".join(filter(None, (names[key], reasons.get(key)))), amount)
        for (key, kind), amount in differences.items()
        if amount
    ]
    log_year_events(uow, row.year_id, events)
    return {key for (key, _kind), amount in differences.items() if amount}


def _line_names(uow: UnitOfWork, year_id: int, position: YearPosition) -> dict[int | None, str]:
    """Return the name of the activity or the whole project that each line of the list stands for."""
    query = select(YearProject.id, YearProject.name).filter_by(year_id=year_id)
    projects = {project.id: project.name for project in uow.session.execute(query)}
    of_projects = {key: projects[whole.project_id] for key, whole in position.whole_projects.items()}
    return dict([(None, ""), *position.activity_names.items(), *of_projects.items()])


def _carried_and_lapsed(positions: Mapping[int | None, BudgetPosition]) -> Counter[tuple[int | None, MovementKind]]:
    amounts: Counter[tuple[int | None, MovementKind]] = Counter()
    for key, money in positions.items():
        amounts[key, MovementKind.CARRY_OVER] = money.carried
        amounts[key, MovementKind.CONTRACT_LAPSE] = money.lapsed_contract
        amounts[key, MovementKind.LAPSE] = money.lapsed - money.lapsed_contract
    return amounts


def _require_reason_on_record(uow: UnitOfWork, year_id: int, reason: str) -> None:
    """Refuse a reason that comes with no movement to store it, unless an earlier movement has it."""
    if not uow.session.scalar(select(Movement.id).filter_by(year_id=year_id, basis=reason).limit(1)):
        raise NothingToChange
