"""Undoes a mistaken end, transfer, departure or appointment, and corrects job titles and dates.

A term is an appointment or an acting order. Terms are never deleted: a cancelled term ends at its own start. A transfer
has no record of its own. It is recognised by one user having ended one appointment and begun another at the same
moment.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from sqlalchemy import and_, or_, select, true
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.errors import OfficeRefused, PeriodRefused, PositionTaken
from saanphaen.workflows.organization.models import (
    ActingOrder,
    Person,
    PositionAppointment,
    RegisterCorrection,
    overlaps,
)
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, acts_in_place_of
from saanphaen.workflows.organization.positions.appointments import (
    REAPPOINTMENT_REASON,
    ProposedAppointment,
    check_position_free,
    clear_departures,
    get_appointment,
    get_person,
    record_departure,
)
from saanphaen.workflows.organization.positions.cluster_head import (
    headships_cancelled_with,
    headships_ended_with,
    headships_of,
)
from saanphaen.workflows.organization.positions.corrections import apply_corrections
from saanphaen.workflows.organization.positions.endings import acted_until, end_term
from saanphaen.workflows.organization.positions.term_history import TermChangeKind, logging_term_change, was_ended_once
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule


def correct_appointment(
    session: Session,
    appointment_id: int,
    *,
    title: str,
    start: dt.datetime,
    end: dt.datetime | None,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> PositionAppointment:
    """Correct the job title and the dates of an appointment. The history keeps the previous values.

    A predecessor whose appointment ended at the old start now holds the position until the new start, or until they
    leave the service. A governor's appointment as head of a cluster gets the same dates.

    Raises:
        UnknownRecord: There is no such appointment.
        OfficeRefused: The office is closed, and the appointment would continue.
        PeriodRefused: The appointment would end before it begins.
        PositionTaken: Somebody else holds the position then.
    """
    enforce_two_person_rule(session, actor, "appoint", "dismiss")
    appointment = get_appointment(session, appointment_id)
    attribution: dict[str, Any] = {"reason": reason, "actor": actor, "now": now}
    if (start, end) != (appointment.valid_from, appointment.valid_to):
        with moving_headships(session, [appointment], **attribution):
            _correct_dates(session, appointment, start, end, **attribution)
        proposal = ProposedAppointment(appointment.person_id, appointment.position, start, end)
        clear_departures(session, [proposal], actor, now)
    apply_corrections(session, appointment, {"title": " ".join(title.split())}, **attribution)
    return appointment


def _correct_dates(
    session: Session,
    appointment: PositionAppointment,
    start: dt.datetime,
    end: dt.datetime | None,
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> None:
    attribution: dict[str, Any] = {"reason": reason, "actor": actor, "now": now}
    predecessor = direct_predecessor(session, appointment)
    if predecessor is not None and appointment.valid_from != start:
        move_handover(session, predecessor, start, **attribution)
    proposal = ProposedAppointment(appointment.person_id, appointment.position, start, end)
    check_position_free(session, proposal, appointment_id=appointment.id, now=now)
    with logging_term_change(appointment, TermChangeKind.DAYS, **attribution):
        _set_end(session, appointment, end, **attribution)
        apply_corrections(session, appointment, {"valid_from": start}, **attribution)


@contextmanager
def moving_headships(
    session: Session, appointments: Iterable[PositionAppointment], *, reason: str, actor: Actor, now: dt.datetime
) -> Iterator[None]:
    """Give the heads of clusters the dates that their governorships get in the `with` block.

    A date that the two shared moves, and a headship loses the time that the governorship loses. It gains no time in
    which somebody else heads the cluster, because the correction of the governorship must not depend on that.
    """
    corrected = list(appointments)
    predecessors = filter(None, (direct_predecessor(session, appointment) for appointment in corrected))
    headships = [
        (governorship, governorship.valid_from, governorship.valid_to, headship)
        for governorship in dict.fromkeys((*corrected, *predecessors))
        for headship in headships_of(session, governorship)
    ]
    yield
    for governorship, old_start, old_end, headship in headships:
        if headship.valid_to == headship.valid_from or governorship.valid_to == governorship.valid_from:
            continue  # `end_term` has dealt with a cancellation.
        start, end = headship.valid_from, headship.valid_to
        if start == old_start or old_start < start < governorship.valid_from:
            start = governorship.valid_from
        if end == old_end:
            end = governorship.valid_to
        elif governorship.valid_to is not None and governorship.valid_to != old_end:
            end = min(end or governorship.valid_to, governorship.valid_to)
        _move_headship(session, headship, start, end, reason=reason, actor=actor, now=now)


def _move_headship(
    session: Session,
    headship: PositionAppointment,
    start: dt.datetime,
    end: dt.datetime | None,
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> None:
    """Move both dates of a headship, or else the one that can move. Cancel it if no time is left."""
    if end is not None and end <= start:
        end_term(headship, headship.valid_from, reason or "–", actor, now=now)
        return
    for period in ((start, end), (headship.valid_from, end), (start, headship.valid_to)):
        if period != (headship.valid_from, headship.valid_to) and _may_move(session, headship, *period):
            _correct_dates(session, headship, *period, reason=reason, actor=actor, now=now)
            return


def _may_move(session: Session, appointment: PositionAppointment, start: dt.datetime, end: dt.datetime | None) -> bool:
    """Return whether a period is free of other holders, apart from a predecessor whose end moves with its start."""
    predecessor = direct_predecessor(session, appointment)
    others = select(PositionAppointment).where(
        PositionAppointment.position == appointment.position,
        PositionAppointment.id != appointment.id,
        overlaps(PositionAppointment, start, end),
    )
    is_free = all(other is predecessor for other in session.scalars(others))
    return is_free and (end is None or start < end) and (predecessor is None or predecessor.valid_from < start)


def move_handover(
    session: Session,
    predecessor: PositionAppointment,
    start: dt.datetime,
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> None:
    """Let a predecessor hold the position until the successor's new start, or until they leave the service.

    Raises:
        PositionTaken: The successor would start before the predecessor.
    """
    if start <= predecessor.valid_from:
        raise _position_taken_error(predecessor)
    handover = min(start, get_person(session, predecessor.person_id).left_at or start)
    with logging_term_change(predecessor, TermChangeKind.DAYS, reason=reason, actor=actor, now=now):
        _set_end(session, predecessor, handover, reason=reason, actor=actor, now=now)


def direct_predecessor(session: Session, appointment: PositionAppointment) -> PositionAppointment | None:
    """Return the appointment that this one replaces without a gap. Its end moves with this one's start."""
    predecessor = session.get(PositionAppointment, appointment.replaces) if appointment.replaces is not None else None
    return predecessor if predecessor is not None and predecessor.valid_to == appointment.valid_from else None


def why_not_resume(session: Session, appointment: PositionAppointment, now: dt.datetime) -> DomainError | None:
    """Return why an ended appointment cannot continue, for example because somebody else now holds the position.

    It does not check permission.
    """
    resumed = ProposedAppointment(
        appointment.person_id, appointment.position, appointment.valid_from, appointment.was_until
    )
    try:
        check_position_free(session, resumed, appointment_id=appointment.id, now=now)
    except DomainError as refusal:
        return refusal
    return None


def undo_appointment_end(
    session: Session, appointment_id: int, *, actor: Actor, now: dt.datetime
) -> PositionAppointment:
    """Undo the end of an appointment. If the end was part of a transfer, undo the transfer too.

    A governor heads the cluster again, unless somebody else has become its head.

    Raises:
        UnknownRecord: There is no such appointment.
        PeriodRefused: Nobody has ended the appointment.
        OfficeRefused: The office is closed.
        PositionTaken: Somebody else has taken the position in the meantime.
    """
    enforce_two_person_rule(session, actor, "appoint")
    appointment = get_appointment(session, appointment_id)
    if appointment.ended_by is None or appointment.valid_to is None:
        raise PeriodRefused(f"Expected an appointment that somebody has ended, but {appointment_id} is not one.")
    for new_appointment in transfer_destinations(session, appointment):
        end_term(new_appointment, new_appointment.valid_from, appointment.end_reason or "–", actor, now=now)
    session.flush()
    headships = headships_ended_with(session, appointment)
    _resume_term(session, appointment, actor, now)
    for headship in headships:
        if why_not_resume(session, headship, now) is None:
            _resume_term(session, headship, actor, now)
    person = get_person(session, appointment.person_id)
    if person.left_at is not None:
        apply_corrections(session, person, {"left_at": None}, reason="", actor=actor, now=now)
    return appointment


def transfer_destinations(session: Session, appointment: PositionAppointment) -> Sequence[PositionAppointment]:
    """Return the appointments that began with the transfer that ended this one. Undoing the end cancels them.

    A person who was transferred on their first day never held the first position. In that case the time of recording
    identifies the transfer.
    """
    if appointment.valid_to is None:
        return ()
    took_effect = appointment.valid_to > appointment.valid_from
    query = select(PositionAppointment).where(
        PositionAppointment.person_id == appointment.person_id,
        PositionAppointment.id != appointment.id,
        PositionAppointment.valid_from == appointment.valid_to,
        PositionAppointment.recorded_by == appointment.ended_by,
        true() if took_effect else PositionAppointment.recorded_at == appointment.acted_until,
        or_(PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > PositionAppointment.valid_from),
    )
    return session.scalars(query).all()


def undo_departure(session: Session, person_id: str, *, actor: Actor, now: dt.datetime) -> Sequence[str]:
    """Undo a departure and resume the terms that it ended. Return the positions that others have taken since.

    Raises:
        UnknownPerson: There is no such person.
        PeriodRefused: The person has not left.
    """
    enforce_two_person_rule(session, actor, "appoint", "acting_order")
    person = get_person(session, person_id)
    if person.left_at is None:
        raise PeriodRefused(f"Expected somebody who has left, but {person_id} has not.")
    occupied_positions = []
    for term in terms_ended_by_departure(session, person):
        try:
            _resume_term(session, term, actor, now)
        except PositionTaken:
            occupied_positions.append(term.position)
    apply_corrections(session, person, {"left_at": None}, reason="", actor=actor, now=now)
    return occupied_positions


def terms_ended_by_departure(session: Session, person: Person) -> Sequence[PositionAppointment | ActingOrder]:
    """Return the terms that a person's departure ended. Undoing the departure resumes them."""
    left_at = person.left_at
    terms: list[PositionAppointment | ActingOrder] = []
    for table in (PositionAppointment, ActingOrder) if left_at is not None else ():
        ended_by_departure = or_(
            table.valid_to == left_at, and_(table.valid_to == table.valid_from, table.valid_from > left_at)
        )
        query = select(table).where(table.person_id == person.id, table.ended_by.is_not(None), ended_by_departure)
        terms += session.scalars(query.order_by(table.id))
    return [term for term in terms if isinstance(term, PositionAppointment) or term.absence_id is None]


def undo_appointment(
    session: Session, appointment_id: int, *, reason: str, actor: Actor, now: dt.datetime
) -> tuple[Sequence[PositionAppointment], Sequence[PositionAppointment]]:
    """Cancel a mistaken appointment. A person who was transferred to it returns to their previous positions.

    The `displaced_predecessor` returns too, and a departure that the appointment cleared applies again.

    The predecessor's acting orders are not restored. A governor's appointment as head of a cluster is undone too.

    Returns:
        The previous appointments that were resumed, and those whose position is no longer available.

    Raises:
        UnknownRecord: There is no such appointment.
        PeriodRefused: No reason is given.
    """
    enforce_two_person_rule(session, actor, "dismiss", "appoint")
    appointment = get_appointment(session, appointment_id)
    origins = terms_ended_by_appointment(session, appointment)
    cancel_appointment(session, appointment_id, reason=reason, actor=actor, now=now)
    person = get_person(session, appointment.person_id)
    departure = _departure_cleared_by(session, appointment, person)
    # A term that ended with the departure only looks like the origin of a transfer.
    origins = [origin for origin in origins if (origin.person_id, origin.valid_to) != (person.id, departure)]
    unavailable = []
    for origin in origins:
        try:
            _resume_term(session, origin, actor, now)
        except (PositionTaken, OfficeRefused):
            unavailable.append(origin)
    if departure is not None:
        apply_corrections(session, person, {"left_at": departure}, reason=reason, actor=actor, now=now)
        record_departure(session, person.id, at=departure, reason=reason, actor=actor, now=now)
    return [origin for origin in origins if origin not in unavailable], unavailable


def _departure_cleared_by(session: Session, cancelled: PositionAppointment, person: Person) -> dt.datetime | None:
    """Return the departure that a cancelled appointment cleared, unless another appointment lasts beyond it."""
    corrections = select(RegisterCorrection).filter_by(person_id=person.id, what="left_at")
    latest = session.scalar(corrections.order_by(RegisterCorrection.id.desc()).limit(1))
    if person.left_at is not None or latest is None or latest.reason != REAPPOINTMENT_REASON:
        return None
    if (latest.recorded_by, latest.recorded_at) != (cancelled.recorded_by, cancelled.recorded_at):
        return None
    departure = dt.datetime.fromisoformat(latest.before)
    later = select(PositionAppointment.id).filter_by(person_id=person.id)
    return None if session.scalar(later.where(overlaps(PositionAppointment, departure, None)).limit(1)) else departure


def terms_ended_by_appointment(session: Session, appointment: PositionAppointment) -> Sequence[PositionAppointment]:
    """Return the appointments that resume when this one is undone."""
    undone = (appointment, *headships_cancelled_with(session, appointment))
    predecessors = filter(None, (displaced_predecessor(session, term) for term in undone))
    return [*transfer_origins(session, appointment), *predecessors]


def displaced_predecessor(session: Session, appointment: PositionAppointment) -> PositionAppointment | None:
    """Return the predecessor's appointment if only the naming of this successor ended it.

    The result is None if the predecessor has left or got another position, or if somebody has ended this appointment.
    """
    predecessor = direct_predecessor(session, appointment) if appointment.ended_by is None else None
    if predecessor is None or get_person(session, predecessor.person_id).left_at is not None:
        return None
    if (predecessor.ended_by, predecessor.ended_at) != (appointment.recorded_by, appointment.recorded_at):
        return None
    later_positions = select(PositionAppointment.id).where(
        PositionAppointment.person_id == predecessor.person_id,
        PositionAppointment.id != predecessor.id,
        PositionAppointment.valid_from >= appointment.valid_from,
        PositionAppointment.valid_to.is_distinct_from(PositionAppointment.valid_from),
    )
    return None if session.scalar(later_positions.limit(1)) or not was_ended_once(session, predecessor) else predecessor


def transfer_origins(session: Session, appointment: PositionAppointment) -> Sequence[PositionAppointment]:
    """Return the appointments that the person gave up in the transfer to this one.

    The result is empty if somebody has ended this one, or if the transfer also began other appointments than a
    governor's headship.
    """
    if appointment.ended_by is not None:
        return []
    gave_up = select(PositionAppointment).where(
        PositionAppointment.person_id == appointment.person_id,
        PositionAppointment.id != appointment.id,
        PositionAppointment.valid_to == appointment.valid_from,
        or_(
            PositionAppointment.valid_to > PositionAppointment.valid_from,
            PositionAppointment.acted_until == appointment.recorded_at,
        ),
        PositionAppointment.ended_by == appointment.recorded_by,
    )
    origins = session.scalars(gave_up).all()
    headships = set(headships_cancelled_with(session, appointment) if origins else ())
    return [row for row in origins if set(transfer_destinations(session, row)) - headships == {appointment}]


def cancel_appointment(
    session: Session, appointment_id: int, *, reason: str, actor: Actor, now: dt.datetime
) -> PositionAppointment:
    """Cancel a mistaken appointment from its start. What the person has done in it stays valid.

    Raises:
        UnknownRecord: There is no such appointment.
        PeriodRefused: No reason is given.
    """
    enforce_two_person_rule(session, actor, "dismiss")
    appointment = get_appointment(session, appointment_id)
    end_term(appointment, appointment.valid_from, reason, actor, now=now)
    session.flush()
    return appointment


def _resume_term(session: Session, term: PositionAppointment | ActingOrder, actor: Actor, now: dt.datetime) -> None:
    """Restore the end that a term had before somebody ended it.

    Raises:
        PositionTaken: Somebody else has taken the position in the meantime.
    """
    end = term.was_until
    logged_change = logging_term_change(term, TermChangeKind.TAKEN_BACK, reason="", actor=actor, now=now)
    if isinstance(term, PositionAppointment):
        if refusal := why_not_resume(session, term, now):
            raise refusal
        with logged_change:
            _set_end(session, term, end, reason="", actor=actor, now=now)
    else:
        is_same_kind = and_(ActingOrder.position == term.position, ActingOrder.kind == term.kind)
        others = select(ActingOrder).where(
            acts_in_place_of(term.position) if term.kind == ActingKind.IN_PLACE else is_same_kind,
            ActingOrder.id != term.id,
            or_(ActingOrder.valid_to.is_(None), ActingOrder.valid_to > now),
        )
        if (other := session.scalars(others.limit(1)).first()) is not None:
            raise _position_taken_error(other)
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
    session: Session,
    appointment: PositionAppointment,
    end: dt.datetime | None,
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> None:
    """Correct an appointment's end. If the appointment now continues, its tasks are reassigned at the new end."""
    appointment.acted_until = acted_until(appointment, end, now)
    apply_corrections(session, appointment, {"valid_to": end}, reason=reason, actor=actor, now=now)
    if end is None or end > now:
        appointment.settled_at = None
    if end is None:
        appointment.ended_by = None
        appointment.ended_at = None
        appointment.end_reason = ""
        appointment.was_until = None
    session.flush()


def _position_taken_error(row: PositionAppointment | ActingOrder) -> PositionTaken:
    return PositionTaken(
        f"Expected {row.position} to be free, but {row.person_id} is in it.",
        position=row.position,
        by=row.person_id,
        since=row.valid_from,
        until=row.valid_to,
    )
