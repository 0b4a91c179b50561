"""Finds the rows that make up a release of leftover money or a year end, each of which is withdrawn as one entry."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.models import LedgerRecord, Movement, YearEnd
from saanphaen.workflows.budget.ledger.states import MovementKind


def release_records(session: Session, activity_ids: Collection[int]) -> Sequence[LedgerRecord]:
    """Return the movements by which these activities have released the money that they have not taken back."""
    return _standing(session, Movement.source_id.in_(activity_ids) & (Movement.kind == MovementKind.RELEASE))


def year_end_records(session: Session, year_id: int) -> Sequence[LedgerRecord]:
    """Return a year's decisions since its last reversal, or else the amounts that an earlier version stored."""
    decisions: list[YearEnd] = []
    for row in session.scalars(select(YearEnd).filter_by(year_id=year_id).order_by(YearEnd.id)):
        decisions = [] if row.is_reversal else [*decisions, row]
    kinds = (MovementKind.CARRY_OVER, MovementKind.LAPSE, MovementKind.CONTRACT_LAPSE)
    return decisions or _standing(session, (Movement.year_id == year_id) & Movement.kind.in_(kinds))


def _standing(session: Session, condition: ColumnElement[bool]) -> list[Movement]:
    """Return some movements, without the first ones that add up to zero."""
    movements: list[Movement] = []
    for movement in session.scalars(select(Movement).where(condition).order_by(Movement.id)):
        movements.append(movement)
        if not sum(row.amount for row in movements):
            movements = []
    return movements
