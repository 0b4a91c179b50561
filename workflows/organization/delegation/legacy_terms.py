"""Shortens acting orders and absences that an earlier release allowed to outlast their appointments.

This runs at start-up and needs no worker.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import TYPE_CHECKING

from sqlalchemy import ColumnElement, or_, select, union
from sqlalchemy.orm import Session

from workflows.organization.delegation.dependent_terms import Tell, tell_of_own_term
from workflows.organization.models import Absence, ActingOrder, Holding
from workflows.organization.positions.departures import Resting, end_with, ending_with, let_go, over_at, successor_of
from workflows.organization.positions.endings import acted_until

if TYPE_CHECKING:
    from engine import ProcessEngine


def cut_what_outlasts(engine: ProcessEngine, tell: Tell) -> None:
    """End each overlong order and absence with its appointment. Nothing is written if there are none."""
    with engine.reading() as read:
        appointment_ids = [
            appointment.id
            for appointment in _suspects(read.session, read.now)
            if _outlasting(read.session, appointment, read.now)
        ]
    for appointment_id in appointment_ids:
        with engine.unit_of_work() as uow:
            _cut(uow.session, uow.session.get_one(Holding, appointment_id, with_for_update=True), uow.now, tell)


def _suspects(session: Session, now: dt.datetime) -> Sequence[Holding]:
    """Return the appointments that end before an order or absence that names their holder, earliest end first."""

    def outlasts_appointment(table: type[Resting]) -> ColumnElement[bool]:
        ends_later = (table.valid_to > now) & (table.valid_to > Holding.valid_to)
        return Holding.valid_to.is_not(None) & or_(table.valid_to.is_(None), ends_later)

    appointment_ids = union(
        select(Holding.id)
        .join(ActingOrder, ActingOrder.person_id == Holding.person_id)
        .where(outlasts_appointment(ActingOrder)),
        select(Holding.id).join(Absence, Absence.person_id == Holding.person_id).where(outlasts_appointment(Absence)),
        select(Holding.id)
        .join(Absence, Absence.substitute_id == Holding.person_id)
        .where(outlasts_appointment(Absence)),
    )
    return session.scalars(
        select(Holding).where(Holding.id.in_(appointment_ids)).order_by(Holding.valid_to, Holding.id)
    ).all()


def _outlasting(session: Session, appointment: Holding, now: dt.datetime) -> list[Resting]:
    """Return the unexpired orders and absences that should end with an appointment but last longer."""
    if (end := over_at(appointment)) is None:
        return []
    rows = ending_with(session, appointment, end, successor_of(session, appointment, max(end, now)))
    return [row for row in rows if row.valid_to is None or row.valid_to > max(end, row.valid_from, now)]


def _cut(session: Session, appointment: Holding, now: dt.datetime, notify: Tell) -> None:
    """Shorten the terms that outlast an appointment. Work already done under an order stays valid."""
    if (end := over_at(appointment)) is None:
        return
    for row in _outlasting(session, appointment, now):
        authority_end = acted_until(row, end, now) if isinstance(row, ActingOrder) and row.valid_from < now else None
        end_with(row, appointment, end, now)
        if isinstance(row, ActingOrder):
            row.acted_until = authority_end
        tell_of_own_term(session, row, appointment, now, notify)
    if end <= now:
        let_go(session, appointment, successor_of(session, appointment, now), now)
