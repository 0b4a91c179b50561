"""Undoes a mistaken end, transfer, departure or appointment, and corrects job titles and dates."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Any

from sqlalchemy import and_, or_, select, true
from sqlalchemy.orm import Session

from engine import Actor
from workflows.organization.errors import OfficeRefused, PeriodRefused, PositionTaken
from workflows.organization.models import ActingOrder, Holding, Person
from workflows.organization.positions.acting_orders import ActingKind, in_the_place
from workflows.organization.positions.appointments import Appointment, check_free, get_holding, get_person
from workflows.organization.positions.corrections import correct
from workflows.organization.positions.endings import acted_until, bring_to_end
from workflows.organization.positions.term_history import How, changing
from workflows.organization.safeguards.two_person_rule import guard


def correct_holding(
    session: Session,
    holding_id: int,
    *,
    title: str,
    start: dt.datetime,
    end: dt.datetime | None,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> Holding:
    """Correct the job title and the dates of an appointment. The history keeps the previous values.

    A predecessor whose appointment ended at the old start now holds the position until the new start.

    Raises:
        UnknownRecord: There is no such appointment.
        OfficeRefused: The office is closed, and the appointment would continue.
        PeriodRefused: The appointment would end before it begins.
        PositionTaken: Somebody else holds the position then.
    """
    guard(session, actor, "appoint", "dismiss")
    appointment = get_holding(session, holding_id)
    attribution: dict[str, Any] = {"reason": reason, "actor": actor, "now": now}
    if (start, end) != (appointment.valid_from, appointment.valid_to):
        predecessor = gives_way_to(session, appointment)
        if predecessor is not None and appointment.valid_from != start:
            if start <= predecessor.valid_from:
                raise _taken_by(predecessor)
            with changing(predecessor, How.DAYS, **attribution):
                _set_end(session, predecessor, start, **attribution)
        proposal = Appointment(appointment.person_id, appointment.position, start, end)
        check_free(session, proposal, beside=appointment.id, now=now)
        with changing(appointment, How.DAYS, **attribution):
            _set_end(session, appointment, end, **attribution)
            correct(session, appointment, {"valid_from": start}, **attribution)
    correct(session, appointment, {"title": " ".join(title.split())}, **attribution)
    return appointment


def gives_way_to(session: Session, appointment: Holding) -> Holding | None:
    """Return the appointment that this one replaces without a gap. Its end moves with this one's start."""
    predecessor = session.get(Holding, appointment.replaces) if appointment.replaces is not None else None
    return predecessor if predecessor is not None and predecessor.valid_to == appointment.valid_from else None


def take_back_end(session: Session, appointment_id: int, *, actor: Actor, now: dt.datetime) -> Holding:
    """Undo the end of an appointment. If the end was part of a transfer, undo the transfer too.

    Raises:
        UnknownRecord: There is no such appointment.
        PeriodRefused: Nobody has ended the appointment.
        OfficeRefused: The office is closed.
        PositionTaken: Somebody else has taken the position in the meantime.
    """
    guard(session, actor, "appoint")
    appointment = get_holding(session, appointment_id)
    if appointment.ended_by is None or appointment.valid_to is None:
        raise PeriodRefused(f"Expected a holding that somebody has ended, but {appointment_id} is none.")
    for new_appointment in moved_to(session, appointment):
        bring_to_end(new_appointment, new_appointment.valid_from, appointment.end_reason or "–", actor, now=now)
    session.flush()
    _go_on(session, appointment, actor, now)
    person = get_person(session, appointment.person_id)
    if person.left_at is not None:
        correct(session, person, {"left_at": None}, reason="", actor=actor, now=now)
    return appointment


def moved_to(session: Session, appointment: Holding) -> Sequence[Holding]:
    """Return the appointments that began with the transfer that ended this one. Undoing the end cancels them.

    A person who was transferred on their first day never held the first position. In that case the time of recording
    identifies the transfer.
    """
    if appointment.valid_to is None:
        return ()
    took_effect = appointment.valid_to > appointment.valid_from
    query = select(Holding).where(
        Holding.person_id == appointment.person_id,
        Holding.id != appointment.id,
        Holding.valid_from == appointment.valid_to,
        Holding.recorded_by == appointment.ended_by,
        true() if took_effect else Holding.recorded_at == appointment.acted_until,
        or_(Holding.valid_to.is_(None), Holding.valid_to > Holding.valid_from),
    )
    return session.scalars(query).all()


def take_back_leave(session: Session, person_id: str, *, actor: Actor, now: dt.datetime) -> Sequence[str]:
    """Undo a departure and resume the terms that it ended. Return the positions that others have taken since.

    Raises:
        UnknownPerson: There is no such person.
        PeriodRefused: The person has not left.
    """
    guard(session, actor, "appoint", "acting_order")
    person = get_person(session, person_id)
    if person.left_at is None:
        raise PeriodRefused(f"Expected somebody who has left, but {person_id} has not.")
    occupied_positions = []
    for term in ended_by_leave(session, person):
        try:
            _go_on(session, term, actor, now)
        except PositionTaken:
            occupied_positions.append(term.position)
    correct(session, person, {"left_at": None}, reason="", actor=actor, now=now)
    return occupied_positions


def ended_by_leave(session: Session, person: Person) -> Sequence[Holding | ActingOrder]:
    """Return the terms that a person's departure ended. Undoing the departure resumes them."""
    left_at = person.left_at
    terms: list[Holding | ActingOrder] = []
    for table in (Holding, ActingOrder) if left_at is not None else ():
        ended_by_departure = or_(
            table.valid_to == left_at, and_(table.valid_to == table.valid_from, table.valid_from > left_at)
        )
        query = select(table).where(table.person_id == person.id, table.ended_by.is_not(None), ended_by_departure)
        terms += session.scalars(query.order_by(table.id))
    return [term for term in terms if isinstance(term, Holding) or term.absence_id is None]


def take_back_appointment(
    session: Session, appointment_id: int, *, reason: str, actor: Actor, now: dt.datetime
) -> tuple[Sequence[Holding], Sequence[Holding]]:
    """Cancel a mistaken appointment. A person who was transferred to it returns to their previous positions.

    Returns:
        The previous appointments that were resumed, and those whose position is no longer available.

    Raises:
        UnknownRecord: There is no such appointment.
        PeriodRefused: No reason is given.
    """
    guard(session, actor, "dismiss", "appoint")
    origins = moved_from(session, get_holding(session, appointment_id))
    call_off(session, appointment_id, reason=reason, actor=actor, now=now)
    unavailable = []
    for origin in origins:
        try:
            _go_on(session, origin, actor, now)
        except (PositionTaken, OfficeRefused):
            unavailable.append(origin)
    return [origin for origin in origins if origin not in unavailable], unavailable


def moved_from(session: Session, appointment: Holding) -> Sequence[Holding]:
    """Return the appointments that the person gave up in the transfer to this one.

    The result is empty if the transfer also began other appointments, or if somebody has ended this one.
    """
    if appointment.ended_by is not None:
        return []
    gave_up = select(Holding).where(
        Holding.person_id == appointment.person_id,
        Holding.id != appointment.id,
        Holding.valid_to == appointment.valid_from,
        or_(Holding.valid_to > Holding.valid_from, Holding.acted_until == appointment.recorded_at),
        Holding.ended_by == appointment.recorded_by,
    )
    return [row for row in session.scalars(gave_up).all() if list(moved_to(session, row)) == [appointment]]


def call_off(session: Session, holding_id: int, *, reason: str, actor: Actor, now: dt.datetime) -> Holding:
    """Cancel a mistaken appointment from its start. What the person has done in it stays valid.

    Raises:
        UnknownRecord: There is no such appointment.
        PeriodRefused: No reason is given.
    """
    guard(session, actor, "dismiss")
    appointment = get_holding(session, holding_id)
    bring_to_end(appointment, appointment.valid_from, reason, actor, now=now)
    session.flush()
    return appointment


def _go_on(session: Session, term: Holding | ActingOrder, actor: Actor, now: dt.datetime) -> None:
    """Restore the end that a term had before somebody ended it.

    Raises:
        PositionTaken: Somebody else has taken the position in the meantime.
    """
    end = term.was_until
    logged_change = changing(term, How.TAKEN_BACK, reason="", actor=actor, now=now)
    if isinstance(term, Holding):
        check_free(session, Appointment(term.person_id, term.position, term.valid_from, end), beside=term.id, now=now)
        with logged_change:
            _set_end(session, term, end, reason="", actor=actor, now=now)
    else:
        is_same_kind = and_(ActingOrder.position == term.position, ActingOrder.kind == term.kind)
        others = select(ActingOrder).where(
            in_the_place(term.position) if term.kind == ActingKind.IN_PLACE else is_same_kind,
            ActingOrder.id != term.id,
            or_(ActingOrder.valid_to.is_(None), ActingOrder.valid_to > now),
        )
        if (other := session.scalars(others.limit(1)).first()) is not None:
            raise _taken_by(other)
        with logged_change:
            term.valid_to = end
            term.acted_until = None
            term.settled_at = None
    term.ended_by = None
    term.ended_at = None
    term.end_reason = ""
    term.was_until = None
    session.flush()


def _set_end(
    session: Session, row: Holding, end: dt.datetime | None, *, reason: str, actor: Actor, now: dt.datetime
) -> None:
    """Correct an appointment's end. If the appointment now continues, its tasks are reassigned at the new end."""
    row.acted_until = acted_until(row, end, now)
    correct(session, row, {"valid_to": end}, reason=reason, actor=actor, now=now)
    if end is None or end > now:
        row.settled_at = None
    if end is None:
        row.ended_by = None
        row.ended_at = None
        row.end_reason = ""
        row.was_until = None
    session.flush()


def _taken_by(row: Holding | ActingOrder) -> PositionTaken:
    return PositionTaken(
        f"Expected {row.position} to be free, but {row.person_id} is in it.",
        position=row.position,
        by=row.person_id,
        since=row.valid_from,
        until=row.valid_to,
    )
