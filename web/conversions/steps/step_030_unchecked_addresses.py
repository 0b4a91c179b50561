"""Marks the email addresses that heads supplied as unchecked. Everybody keeps their positions."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM
from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.web.organization.accounts.models import AccountAction
from saanphaen.workflows.imports.undo import UNDO_REASON
from saanphaen.workflows.organization.approvals.authors import registering_appointments, was_in_force
from saanphaen.workflows.organization.models import Person, PositionAppointment, RegisterCorrection
from saanphaen.workflows.organization.roles import ADMIN

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _people_with_addresses(read: UnitOfWork) -> Iterable[str]:
    return read.session.scalars(select(Person.id).where(Person.email.is_not(None), Person.email_supplied_by == ""))


def _entry_of_address(session: Session, person: str) -> PositionAppointment | RegisterCorrection | None:
    """Return the record with which somebody else entered a person's present address."""
    appointments = select(PositionAppointment).filter_by(person_id=person).order_by(PositionAppointment.id)
    entries: list[PositionAppointment | RegisterCorrection] = [
        *registering_appointments(session.scalars(appointments).all())[-1:]
    ]
    corrections = select(RegisterCorrection).filter_by(person_id=person, what="email").order_by(RegisterCorrection.id)
    for correction in session.scalars(corrections):
        if correction.reason == UNDO_REASON and len(entries) > 1:
            entries.pop()
        elif correction.recorded_by != person:
            entries.append(correction)
    return entries[-1] if entries else None


def _mark_address(uow: UnitOfWork, person: str, _installation: Installation) -> None:
    session = uow.session
    entry = _entry_of_address(session, person)
    if entry is None or entry.recorded_by in {SYSTEM.id, person}:
        return
    terms = session.scalars(select(PositionAppointment).filter_by(person_id=entry.recorded_by, position=ADMIN)).all()
    was_administrator = any(was_in_force(term, entry.recorded_at) for term in terms)
    # An administrator who also heads a unit may have worked in that capacity.
    as_head = select(AccountAction.id).filter_by(
        person_id=person, actor=entry.recorded_by, kind="invited_by_unit", at=entry.recorded_at
    )
    if not was_administrator or session.scalar(as_head.limit(1)) is not None:
        session.get_one(Person, person).email_supplied_by = entry.recorded_by


CONVERSION: Final = Conversion("Marking the addresses that heads supplied", _people_with_addresses, _mark_address)
