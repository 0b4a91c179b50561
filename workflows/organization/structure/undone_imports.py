"""Recognises the rows that an undone import leaves in the register, so that later imports can reuse them."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.imports.undo import UNDO_REASON
from saanphaen.workflows.organization.models import Person, Position, PositionAppointment, RegisterCorrection, Unit


def is_undone_term() -> ColumnElement[bool]:
    """Return the condition that an undo has cancelled a term."""
    return (PositionAppointment.end_reason == UNDO_REASON) & PositionAppointment.valid_to.is_not_distinct_from(
        PositionAppointment.valid_from
    )


def is_undone_office() -> ColumnElement[bool]:
    """Return the condition that an undo has closed an office."""
    closing = select(RegisterCorrection.id).filter_by(what="closed_at", reason=UNDO_REASON, by_list=True)
    return closing.where(
        RegisterCorrection.unit == Unit.code, RegisterCorrection.recorded_at == Unit.closed_at
    ).exists()


def undone_people(session: Session, province: str) -> Sequence[Person]:
    """Return the people whom an undo has removed from a province or the country, and who never held another term."""
    terms = select(PositionAppointment.id).where(PositionAppointment.person_id == Person.id).correlate(Person)
    in_province = terms.join(Position, Position.code == PositionAppointment.position).join(
        Unit, Unit.code == Position.unit
    )
    if province != NATION:
        in_province = in_province.where((Unit.parent == province) | (Unit.code == province))
    removal = in_province.where(PositionAppointment.ended_at == Person.left_at)
    removed = select(Person).where(Person.email.is_(None), removal.exists(), ~terms.where(~is_undone_term()).exists())
    return session.scalars(removed.order_by(Person.id)).all()
