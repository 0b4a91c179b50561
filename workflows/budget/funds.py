"""Reserves, frees and moves a year's money.

These functions are steps of other commands, such as the approval of a project change, which check the permission.
An activity id of None stands for the year's pool of free money.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.budget.context import Context
from workflows.budget.errors import BudgetNotFound, InsufficientFunds, InvalidEntry
from workflows.budget.models import Movement, Reservation
from workflows.budget.positions import MARKS, YearPosition, position_of
from workflows.budget.states import Action, MovementKind
from workflows.budget.writing import activity_name, check_amount, checked_text, lock_year, log, stamp
from workflows.calendar import day_of


class Move(NamedTuple):
    """A movement to record. Only a transfer has a target."""

    source_id: int | None
    target_id: int | None
    amount: int
    kind: MovementKind = MovementKind.TRANSFER
    until: dt.date | None = None


def reserved_for(session: Session, year_id: int, reference: str) -> dict[int | None, int]:
    """Return what is held under a reference, by activity id."""
    wanted = select(Reservation.activity_id, func.sum(Reservation.amount)).group_by(Reservation.activity_id)
    rows = session.execute(wanted.where(Reservation.year_id == year_id, Reservation.reference == reference))
    return {activity_id: int(amount) for activity_id, amount in rows if amount}


def reserve(uow: Context, year_id: int, reference: str, amounts: Mapping[int | None, int]) -> None:
    """Hold exactly these amounts under a reference, or raise `InsufficientFunds` before anything is written."""
    lock_year(uow, year_id)
    for amount in amounts.values():
        check_amount(amount)
    needed = Counter(amounts)
    needed.subtract(reserved_for(uow.session, year_id, reference))
    _require(uow, position_of(uow.session, year_id), needed)
    for key, amount in needed.items():
        if amount:
            uow.session.add(Reservation(**stamp(uow, year_id), reference=reference, activity_id=key, amount=amount))
            log(uow, year_id, Action.RESERVED if amount > 0 else Action.FREED, activity_name(uow, key), abs(amount))


def free(uow: Context, year_id: int, reference: str) -> None:
    """Free whatever is held under a reference."""
    reserve(uow, year_id, reference, {})


def move(
    uow: Context,
    year_id: int,
    moves: Sequence[Move],
    *,
    reference: str = "",
    basis: str = "",
    on: dt.date | None = None,
) -> None:
    """Record movements and free the reference's reservation, or raise `InsufficientFunds` before any is written."""
    lock_year(uow, year_id)
    basis = checked_text(basis, "basis")
    needed: Counter[int | None] = Counter()
    for one in moves:
        check_amount(one.amount, signed=True)
        if one.target_id is not None and one.kind != MovementKind.TRANSFER:
            raise InvalidEntry(field="target")
        needed[one.source_id] += 0 if one.kind == MovementKind.CARRY_OVER else one.amount
        if one.kind not in MARKS:
            needed[one.target_id] -= one.amount
    needed.subtract(reserved_for(uow.session, year_id, reference))
    position = position_of(uow.session, year_id)
    for one in moves:
        if one.kind == MovementKind.LAPSE and one.source_id in position.activities:
            position.of(one.source_id).committed = None  # a contract does not stop money from lapsing
    _require(uow, position, needed)
    _check_marks(position, moves)
    free(uow, year_id, reference)
    common = stamp(uow, year_id) | {"reference": reference, "basis": basis, "effective_on": on or day_of(uow.now)}
    for one in moves:
        uow.session.add(Movement(**common, **one._asdict()))
        names = (activity_name(uow, key) for key in (one.source_id, one.target_id))
        log(uow, year_id, Action.MOVED, " → ".join(names).strip(), one.amount)


def _require(uow: Context, position: YearPosition, needed: Mapping[int | None, int]) -> None:
    for key, amount in needed.items():
        if key is not None and key not in position.activities:
            raise BudgetNotFound(activity_id=key)
        one = position.of(key)
        unspent = (one.budget or 0) - one.reserved - one.lapsed - one.returned  # reversed payments add no budget
        available = max(0, min(one.available or 0, unspent))
        if amount > available:
            name = activity_name(uow, key)
            raise InsufficientFunds(activity_id=key, name=name, available=available, missing=amount - available)
    # Spending that belongs to no activity yet still limits what the year as a whole can give up.
    taken, left = sum(max(0, amount) for amount in needed.values()), max(0, position.total.available or 0)
    if (position.unassigned.paid or position.unassigned.committed) and taken > left:
        raise InsufficientFunds(activity_id=None, name="", available=left, missing=taken - left)


def _check_marks(position: YearPosition, moves: Iterable[Move]) -> None:
    """Refuse to reverse more than was recorded, or to carry over more than the budget."""
    changes: Counter[tuple[int | None, str]] = Counter()
    for one in moves:
        if one.kind in MARKS:
            changes[one.source_id, MARKS[one.kind]] += one.amount
    for (key, name), amount in changes.items():
        if not 0 <= getattr(position.of(key), name) + amount <= (position.of(key).budget or 0):
            raise InvalidEntry(field="amount")
