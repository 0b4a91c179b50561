"""Records transfers and successions, in which one appointment ends at the moment when the next begins."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import or_, select, union
from sqlalchemy.orm import Session, aliased

from saanphaen.engine import Actor
from saanphaen.workflows.organization.errors import UnknownRecord
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind
from saanphaen.workflows.organization.positions.appointments import appoint, get_appointment, get_position
from saanphaen.workflows.organization.positions.endings import end_term
from saanphaen.workflows.organization.roles import role_of
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule


def transfer_person(
    session: Session,
    appointment_id: int,
    position: str,
    *,
    at: dt.datetime,
    title: str = "",
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> PositionAppointment:
    """End a person's appointment and appoint them to another position at the same moment.

    Raises:
        UnknownRecord: There is no such appointment.
        UnknownRole: There is no such position.
        PeriodRefused: The appointment is over by then, or no reason is given.
        PositionTaken: The other position is not free then.
    """
    enforce_two_person_rule(session, actor, "appoint", "dismiss")
    appointment = get_appointment(session, appointment_id)
    end_term(appointment, at, reason, actor, now=now)
    session.flush()
    return appoint(session, appointment.person_id, position, start=at, title=title, actor=actor, now=now)


def appoint_successor(
    session: Session,
    position: str,
    person_id: str,
    *,
    start: dt.datetime,
    title: str = "",
    after: int | None = None,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> PositionAppointment:
    """Appoint a successor to a position. The predecessor's appointment ends then, and their tasks pass on.

    Args:
        session: The database session.
        position: The position to fill.
        person_id: The successor.
        start: When the successor takes over.
        title: The successor's job title.
        after: The id of the appointment that ends. It is needed if several people can hold the position.
        reason: Why the predecessor's appointment ends.
        actor: The person who records the succession.
        now: The current time.

    Raises:
        UnknownRecord: The position has no such appointment.
        UnknownPerson: There is no such person.
        UnknownRole: There is no such position.
        PeriodRefused: The predecessor's appointment would end before it began, or no reason is given.
        PositionTaken: Somebody else is appointed for that time, or the person already holds the position.
    """
    enforce_two_person_rule(session, actor, "appoint", "dismiss")
    predecessor = (
        get_appointment(session, after) if after is not None else _latest_appointment(session, position, start)
    )
    if predecessor is not None:
        if predecessor.position != position:
            raise UnknownRecord(f"Expected an appointment of {position}, but {after} is not one.", holding=after)
        if predecessor.valid_to is None or predecessor.valid_to > start:
            end_term(predecessor, start, reason, actor, now=now)
            session.flush()
    # Orders do not end retroactively, because the substitutes have acted under them until now.
    _end_acting(session, position, max(start, now), reason, actor, now=now)
    predecessor_id = predecessor.id if predecessor is not None else None
    return appoint(
        session, person_id, position, start=start, title=title, replaces=predecessor_id, actor=actor, now=now
    )


def was_transferred(session: Session, person_id: str, since: dt.datetime, until: dt.datetime) -> bool:
    """Return whether a person's direct transfer between positions took effect, or was recorded, in a period."""
    origin = aliased(PositionAppointment)
    destination = aliased(PositionAppointment)
    transfers = (
        select(origin.id)
        .join(destination, (destination.person_id == origin.person_id) & (destination.valid_from == origin.valid_to))
        .where(origin.person_id == person_id, or_(origin.valid_to > since, origin.acted_until > since))
        .where(origin.valid_to <= until)
        .where(
            origin.valid_to > origin.valid_from,
            or_(destination.valid_to.is_(None), destination.valid_to > destination.valid_from),
        )
    )
    return session.scalar(transfers.limit(1)) is not None


def positions_recorded_since(session: Session, person_id: str, since: dt.datetime) -> set[str]:
    """Return the positions that were recorded for a person after a moment, whatever their start date."""
    queries = (
        select(table.position).where(table.person_id == person_id, table.recorded_at > since)
        for table in (PositionAppointment, ActingOrder)
    )
    return set(session.scalars(union(*queries)))


def _end_acting(
    session: Session, position: str, at: dt.datetime, reason: str, actor: Actor, *, now: dt.datetime
) -> None:
    """End the orders to act in place of a position's holder, because the position now has a holder."""
    if not role_of(get_position(session, position).role).has_single_holder:
        return
    in_place = (ActingOrder.position == position) & (ActingOrder.kind == ActingKind.IN_PLACE)
    is_unexpired = or_(ActingOrder.valid_to.is_(None), ActingOrder.valid_to > at)
    for order in session.scalars(select(ActingOrder).where(in_place, is_unexpired)).all():
        end_term(order, max(at, order.valid_from), reason, actor, now=now)
    session.flush()


def _latest_appointment(session: Session, position: str, at: dt.datetime) -> PositionAppointment | None:
    """Return the last appointment to a single-holder position that began before a moment."""
    if not role_of(get_position(session, position).role).has_single_holder:
        return None
    is_not_cancelled = or_(
        PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > PositionAppointment.valid_from
    )
    earlier = select(PositionAppointment).where(
        PositionAppointment.position == position, PositionAppointment.valid_from < at, is_not_cancelled
    )
    return session.scalars(earlier.order_by(PositionAppointment.valid_from.desc()).limit(1)).first()
