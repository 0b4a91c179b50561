"""Shortens acting orders and absences that an earlier release allowed to outlast their appointments.

This runs at start-up and needs no worker.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import TYPE_CHECKING

from sqlalchemy import ColumnElement, or_, select, union
from sqlalchemy.orm import Session

from workflows.organization.delegation.dependent_terms import NotifyOfNewEnd, notify_if_substitute_term_changed
from workflows.organization.models import Absence, ActingOrder, PositionAppointment
from workflows.organization.positions.departures import (
    DependentTerm,
    effective_end,
    end_dependent_term,
    settle_dependent_terms,
    successor_of,
    terms_ending_with,
)
from workflows.organization.positions.endings import acted_until

if TYPE_CHECKING:
    from engine import ProcessEngine


def shorten_overlong_terms(engine: ProcessEngine, notify: NotifyOfNewEnd) -> None:
    """End each overlong order and absence with its appointment. Nothing is written if there are none."""
    with engine.reading() as read:
        appointment_ids = [
            appointment.id
            for appointment in _candidate_appointments(read.session, read.now)
            if _overlong_terms(read.session, appointment, read.now)
        ]
    for appointment_id in appointment_ids:
        with engine.unit_of_work() as uow:
            _shorten_terms(
                uow.session,
                uow.session.get_one(PositionAppointment, appointment_id, with_for_update=True),
                uow.now,
                notify,
            )


def _candidate_appointments(session: Session, now: dt.datetime) -> Sequence[PositionAppointment]:
    """Return the appointments that end before an order or absence that names their holder, earliest end first."""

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
    return session.scalars(
        select(PositionAppointment)
        .where(PositionAppointment.id.in_(appointment_ids))
        .order_by(PositionAppointment.valid_to, PositionAppointment.id)
    ).all()


def _overlong_terms(session: Session, appointment: PositionAppointment, now: dt.datetime) -> list[DependentTerm]:
    """Return the unexpired orders and absences that should end with an appointment but last longer."""
    if (end := effective_end(appointment)) is None:
        return []
    rows = terms_ending_with(session, appointment, end, successor_of(session, appointment, max(end, now)))
    return [row for row in rows if row.valid_to is None or row.valid_to > max(end, row.valid_from, now)]


def _shorten_terms(
    session: Session, appointment: PositionAppointment, now: dt.datetime, notify: NotifyOfNewEnd
) -> None:
    """Shorten the terms that outlast an appointment. Work already done under an order stays valid."""
    if (end := effective_end(appointment)) is None:
        return
    for row in _overlong_terms(session, appointment, now):
        authority_end = acted_until(row, end, now) if isinstance(row, ActingOrder) and row.valid_from < now else None
        end_dependent_term(row, appointment, end, now)
        if isinstance(row, ActingOrder):
            row.acted_until = authority_end
        notify_if_substitute_term_changed(session, row, appointment, now, notify)
    if end <= now:
        settle_dependent_terms(session, appointment, successor_of(session, appointment, now), now)
