"""Shortens acting orders and absences that an earlier release allowed to outlast their appointments."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, or_, select, union
from sqlalchemy.orm import Session

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.notifications.acting_orders import notify_of_moved_end
from saanphaen.workflows.organization.delegation.dependent_terms import notify_if_substitute_term_changed
from saanphaen.workflows.organization.models import Absence, ActingOrder, PositionAppointment
from saanphaen.workflows.organization.positions.departures import (
    DependentTerm,
    effective_end,
    end_dependent_term,
    settle_dependent_terms,
    successor_of,
    terms_ending_with,
)
from saanphaen.workflows.organization.positions.endings import acted_until

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _outlasted_appointments(read: UnitOfWork) -> list[tuple[int, int]]:
    """Return the end and the ID of each appointment that a term outlasts. The earliest end thus shortens it first."""
    return [
        (int(appointment.valid_to.timestamp()), appointment.id)
        for appointment in _candidate_appointments(read.session, read.now)
        if appointment.valid_to and _overlong_terms(read.session, appointment, read.now)
    ]


def _candidate_appointments(session: Session, now: dt.datetime) -> Sequence[PositionAppointment]:
    """Return the appointments that end before an order or absence that names their holder."""

    def outlasts_appointment(table: type[DependentTerm]) -> ColumnElement[bool]:
        ends_later = (table.valid_to > now) & (table.valid_to > PositionAppointment.valid_to)
        return PositionAppointment.valid_to.is_not(None) & or_(table.valid_to.is_(None), ends_later)

    appointment_ids = union(
        select(PositionAppointment.id)
        .join(ActingOrder, ActingOrder.person_id == PositionAppointment.person_id)
        .where(outlasts_appointment(ActingOrder)),
        select(PositionAppointment.id)
        .join(Absence, Absence.person_id == PositionAppointment.person_id)
        .where(outlasts_appointment(Absence)),
        select(PositionAppointment.id)
        .join(Absence, Absence.substitute_id == PositionAppointment.person_id)
        .where(outlasts_appointment(Absence)),
    )
    return session.scalars(select(PositionAppointment).where(PositionAppointment.id.in_(appointment_ids))).all()


def _overlong_terms(session: Session, appointment: PositionAppointment, now: dt.datetime) -> list[DependentTerm]:
    """Return the unexpired orders and absences that should end with an appointment but last longer."""
    if (end := effective_end(appointment)) is None:
        return []
    rows = terms_ending_with(session, appointment, end, successor_of(session, appointment, max(end, now)))
    return [row for row in rows if row.valid_to is None or row.valid_to > max(end, row.valid_from, now)]


def _shorten_terms(uow: UnitOfWork, key: tuple[int, int], _installation: Installation) -> None:
    """Shorten the terms that outlast an appointment. Work already done under an order stays valid."""
    session, now = uow.session, uow.now
    _end, appointment_id = key
    appointment = session.get_one(PositionAppointment, appointment_id, with_for_update=True)
    if (end := effective_end(appointment)) is None:
        return
    for row in _overlong_terms(session, appointment, now):
        authority_end = acted_until(row, end, now) if isinstance(row, ActingOrder) and row.valid_from < now else None
        end_dependent_term(row, appointment, end, now)
        if isinstance(row, ActingOrder):
            row.acted_until = authority_end
        notify_if_substitute_term_changed(session, row, appointment, now, notify_of_moved_end)
    if end <= now:
        settle_dependent_terms(session, appointment, successor_of(session, appointment, now), now)


CONVERSION: Final = Conversion(
    "Shortening overlong acting orders", _outlasted_appointments, _shorten_terms, batch_size=1
)
