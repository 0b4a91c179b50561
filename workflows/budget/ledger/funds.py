"""Reserves, frees and moves a year's money.

These functions are steps of other commands, such as the approval of a project change, which check the permission. A
`reference` identifies the request that holds a reservation. An activity id of None means the year's pool of free money,
and a release moves money that an activity no longer needs into that pool.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from sqlalchemy import func, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import TRANSFERS, YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.command_support import (
    activity_name,
    append_entries,
    audit_columns,
    check_amount,
    checked_text,
    lock_year,
    log_year_event,
    log_year_events,
)
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound, FallUnexplained, InsufficientFunds, InvalidEntry
from saanphaen.workflows.budget.ledger.models import (
    BudgetYear,
    CheckSchedule,
    Movement,
    Reservation,
    YearActivity,
    YearEnd,
)
from saanphaen.workflows.budget.ledger.states import LedgerAction, MovementKind
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.errors import ensure_possible


class Move(NamedTuple):
    """A movement to record. Only a transfer has a target."""

    source_id: int | None
    target_id: int | None
    amount: int
    kind: MovementKind = MovementKind.TRANSFER
    # The last day of an extended carry-over.
    until: dt.date | None = None
    basis: str = ""  # The reason for this movement, if a command has one for each.


def reserved_for(session: Session, year_id: int, reference: str) -> dict[int | None, int]:
    """Return the amounts that are reserved under a reference, by activity id."""
    query = select(Reservation.activity_id, func.sum(Reservation.amount)).group_by(Reservation.activity_id)
    rows = session.execute(query.where(Reservation.year_id == year_id, Reservation.reference == reference))
    return {activity_id: int(amount) for activity_id, amount in rows if amount}


def reserve_funds(uow: Context, year_id: int, reference: str, amounts: Mapping[int | None, int]) -> None:
    """Set a reference's reservations to these amounts, or raise `InsufficientFunds` and write nothing."""
    lock_year(uow, year_id)
    for amount in amounts.values():
        check_amount(amount)
    needed = Counter(amounts)
    needed.subtract(reserved_for(uow.session, year_id, reference))
    ensure_possible(why_not_give(load_year_position(uow.session, year_id), needed))
    for activity_id, amount in needed.items():
        if amount:
            uow.session.add(
                Reservation(**audit_columns(uow, year_id), reference=reference, activity_id=activity_id, amount=amount)
            )
            log_year_event(
                uow,
                year_id,
                LedgerAction.RESERVED if amount > 0 else LedgerAction.FREED,
                activity_name(uow, activity_id),
                abs(amount),
            )


def free_reservation(uow: Context, year_id: int, reference: str) -> None:
    """Free all money that is reserved under a reference."""
    reserve_funds(uow, year_id, reference, {})
    # Freed or moved money can close an ended year, or settle a compensation of an earlier year that was too high.
    year = uow.session.get_one(BudgetYear, year_id)
    ended = (
        select(YearEnd.year_id)
        .join(BudgetYear)
        .where(BudgetYear.unit == year.unit, BudgetYear.fiscal_year <= year.fiscal_year)
    )
    uow.session.execute(update(CheckSchedule).where(CheckSchedule.year_id.in_(ended)).values(check_at=uow.now))


def move_funds(
    uow: Context,
    year_id: int,
    moves: Sequence[Move],
    *,
    reference: str = "",
    basis: str = "",
    on: dt.date | None = None,
) -> None:
    """Record transfers or releases and free the reference's reservation, or raise `InsufficientFunds`.

    `basis` is the order or reason that justifies the movements, and `on` is the day on which they take effect.
    """
    lock_year(uow, year_id)
    basis = checked_text(basis, "basis")
    needed: Counter[int | None] = Counter()
    for movement in moves:
        check_amount(movement.amount, signed=True)
        if movement.kind not in TRANSFERS or (
            movement.target_id is not None and movement.kind != MovementKind.TRANSFER
        ):
            raise InvalidEntry(field="target")
        needed[movement.source_id] += movement.amount
        needed[movement.target_id] -= movement.amount
    needed.subtract(reserved_for(uow.session, year_id, reference))
    ensure_possible(why_not_give(load_year_position(uow.session, year_id), needed))
    free_reservation(uow, year_id, reference)
    append_moves(uow, year_id, moves, reference=reference, basis=basis, on=on)


def append_moves(
    uow: Context,
    year_id: int,
    moves: Sequence[Move],
    *,
    basis: str = "",
    reference: str = "",
    on: dt.date | None = None,
) -> None:
    """Write movements that the caller has checked under the year's lock. `basis` is for those without their own."""
    if not moves:
        return
    moves = [move._replace(basis=move.basis or basis) for move in moves]
    activity_ids = {key for move in moves for key in (move.source_id, move.target_id) if key}
    query = select(YearActivity.id, YearActivity.name).where(YearActivity.id.in_(activity_ids))
    names = {None: "", **{activity.id: activity.name for activity in uow.session.execute(query)}}
    common = {"reference": reference, "effective_on": on or day_of(uow.now)}
    append_entries(uow, Movement, year_id, [common | move._asdict() for move in moves])
    log_year_events(uow, year_id, [_event_of(move, names) for move in moves])


def _event_of(move: Move, names: Mapping[int | None, str]) -> tuple[LedgerAction, str, int | None]:
    source = names[move.source_id]
    if move.kind == MovementKind.TRANSFER:
        return LedgerAction.MOVED, f"{source} → {names[move.target_id]}".strip(), move.amount
    return LedgerAction(move.kind), " · ".join(filter(None, (source, move.basis))), move.amount or None


def why_not_give(
    position: YearPosition, needed: Mapping[int | None, int], *, may_use_reserved: bool = False
) -> InsufficientFunds | FallUnexplained | None:
    """Return the refusal for the first giver that does not have its amount free. It does not check permission."""
    for activity_id, amount in needed.items():
        if activity_id is not None and activity_id not in position.activities:
            raise BudgetNotFound(activity_id=activity_id)
        if amount > 0 and position.may_be_recalled(activity_id):
            return FallUnexplained(activity_id=activity_id)
        source = position.activity_or_pool(activity_id)
        # Negative (reversed) payments raise `available`, but must not add budget.
        unspent = (source.budget or 0) - source.reserved - source.lapsed - source.returned
        available = max(0, min(source.available or 0, unspent) + (source.reserved if may_use_reserved else 0))
        if amount > available:
            name = position.activity_names[activity_id] if activity_id else ""
            return InsufficientFunds(
                activity_id=activity_id, name=name, available=available, missing=amount - available
            )
    # Spending that belongs to no activity yet still limits what the year as a whole can give up.
    total_needed = sum(max(0, amount) for amount in needed.values())
    total_available = max(0, (position.total.available or 0) + (position.total.reserved if may_use_reserved else 0))
    if (position.unassigned.paid or position.unassigned.committed) and total_needed > total_available:
        return InsufficientFunds(
            activity_id=None, name="", available=total_available, missing=total_needed - total_available
        )
    return None
