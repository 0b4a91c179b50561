"""Ends the acting orders and absences that depend on an appointment, or finds the absences a new substitute.

A person may substitute for somebody only while they hold a qualifying position, so these "dependent terms" lapse when
that appointment ends. A position's home unit is the province, cluster or national body to which it belongs.

The command that changes a term sets their ends (`dependent_terms.py`).
On that day, a periodic job reassigns the tasks (`task_reassignment.py`).
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from itertools import groupby
from typing import Final, TypeAlias

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.places.geography import province_of
from saanphaen.workflows.organization.errors import OrderRefused
from saanphaen.workflows.organization.models import Absence, ActingOrder, Period, PositionAppointment, covers, overlaps
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order
from saanphaen.workflows.organization.positions.endings import end_term
from saanphaen.workflows.organization.positions.substitutes import eligible_positions, holders_at, substitute_ranks_of
from saanphaen.workflows.organization.positions.term_history import TermChangeKind, logging_term_change
from saanphaen.workflows.organization.roles import role_of, split_group
from saanphaen.workflows.organization.safeguards.unchecked_addresses import needs_address_check

DEFAULT_END_REASON: Final = "วาระการดำรงตำแหน่งสิ้นสุด"
"""The end reason of a dependent term when the end of its appointment has no reason."""

DependentTerm: TypeAlias = ActingOrder | Absence
"""An acting order or absence. It lasts no longer than the appointments that allow it."""


def home_unit_of(position: str) -> str:
    """Return the province that contains a position's office, or else the position's own unit."""
    unit = split_group(position)[1]
    return province_of(unit) or unit


def successor_of(session: Session, term: PositionAppointment | ActingOrder, at: dt.datetime) -> str | None:
    """Return who takes over a term's tasks: the named successor, or the holder of a single-holder position.

    Return None if nobody does. Tasks done on behalf of the holder go back to the position.
    """
    if isinstance(term, PositionAppointment):
        successors = select(PositionAppointment.person_id).where(
            PositionAppointment.replaces == term.id, covers(PositionAppointment, at)
        )
        successor = session.scalar(successors.order_by(PositionAppointment.id).limit(1))
        if successor is not None:
            return successor
    elif term.kind != ActingKind.IN_PLACE:
        return None
    if not role_of(split_group(term.position)[0]).has_single_holder:
        return None
    return session.scalar(
        select(PositionAppointment.person_id).where(
            PositionAppointment.position == term.position, covers(PositionAppointment, at)
        )
    )


def orders_ending_with(session: Session, appointment: PositionAppointment, end: dt.datetime) -> Sequence[ActingOrder]:
    """Return the acting orders that end with an appointment: those based on it, and those of its substitutes."""
    is_unexpired = overlaps(ActingOrder, end, None)
    own_absences = select(Absence.id).where(Absence.person_id == appointment.person_id)
    is_substitute_order = (ActingOrder.position == appointment.position) & ActingOrder.absence_id.in_(own_absences)
    is_own_order = ActingOrder.person_id == appointment.person_id
    orders = session.scalars(
        select(ActingOrder).where(is_unexpired, is_substitute_order | is_own_order).order_by(ActingOrder.id)
    ).all()
    was_held = end > appointment.valid_from
    leaves_home_unit = _leaves_home_unit(session, appointment, end, end)

    def must_end(order: ActingOrder) -> bool:
        # A substitute's order ends when the absent person no longer holds the position.
        if order.person_id != appointment.person_id:
            return was_held and order.position not in _positions_held(
                session, appointment.person_id, max(end, order.valid_from)
            )
        absence = session.get(Absence, order.absence_id) if order.absence_id is not None else None
        unavailable_people = {absence.person_id} if absence else holders_at(session, order.position, order.valid_from)
        qualifying = _qualifying_positions(
            session, [order.position], order, appointment, end, unavailable_people=unavailable_people
        )
        is_last = (
            leaves_home_unit
            and order.valid_from < end
            and home_unit_of(order.position) == home_unit_of(appointment.position)
        )
        return _lapses(session, appointment, order, end, qualifying=qualifying, is_last=is_last)

    return [order for order in orders if must_end(order)]


def effective_end(appointment: PositionAppointment) -> dt.datetime | None:
    """Return when an appointment's dependent terms end. For a backdated end, that is when its authority ceased."""
    return appointment.acted_until or appointment.valid_to


def terms_ending_with(
    session: Session, appointment: PositionAppointment, end: dt.datetime, successor: str | None
) -> list[DependentTerm]:
    """Return the acting orders and absences that end with an appointment.

    An absence that nobody covers any more also ends, so that somebody is notified of the work.
    """
    own_absences = select(Absence).where(Absence.person_id == appointment.person_id, overlaps(Absence, end, None))
    terms: list[DependentTerm] = [*orders_ending_with(session, appointment, end)]
    terms += [
        absence
        for absence in session.scalars(own_absences).all()
        if _leaves_home_unit(session, appointment, end, absence.valid_from)
    ]
    for absence in _absences_left_uncovered(session, appointment, end):
        orders = select(ActingOrder).where(ActingOrder.absence_id == absence.id, overlaps(ActingOrder, end, None))
        terms += session.scalars(orders.order_by(ActingOrder.id))
        if not _takes_over(session, successor, absence):
            terms.append(absence)
    return list(dict.fromkeys(terms))


def _takes_over(session: Session, successor: str | None, absence: Absence) -> bool:
    """Return whether a substitute's successor covers an absence. An unchecked address inherits no signer's powers."""
    if successor is None or successor == absence.person_id:
        return False
    positions = session.scalars(select(ActingOrder.position).filter_by(absence_id=absence.id)).all()
    return not needs_address_check(session, successor, positions)


def end_dependent_term(
    row: DependentTerm, appointment: PositionAppointment, end: dt.datetime, now: dt.datetime
) -> None:
    """End an acting order or absence because an appointment ends."""
    end_term(
        row,
        max(end, row.valid_from),
        appointment.end_reason or DEFAULT_END_REASON,
        SYSTEM,
        logged_at=now,
        cause=appointment,
    )


def settle_dependent_terms(
    session: Session, appointment: PositionAppointment, successor: str | None, now: dt.datetime
) -> None:
    """End the terms that depend on an ended appointment, and make the successor the substitute in its place."""
    end = effective_end(appointment)
    if end is None:
        return
    for row in terms_ending_with(session, appointment, end, successor):
        end_dependent_term(row, appointment, end, now)
    if successor is not None:
        for absence in _absences_left_uncovered(session, appointment, end):
            _replace_substitute(session, absence, successor, appointment, start=max(end, absence.valid_from), now=now)
    session.flush()


def _absences_left_uncovered(session: Session, appointment: PositionAppointment, end: dt.datetime) -> list[Absence]:
    """Return the absences that a person can no longer cover when their appointment ends."""
    leaves_home_unit = _leaves_home_unit(session, appointment, end, end)

    def lapses(absence: Absence) -> bool:
        positions = _positions_held(session, absence.person_id, max(end, absence.valid_from))
        qualifying = _qualifying_positions(
            session, positions, absence, appointment, end, unavailable_people={absence.person_id}
        )
        return _lapses(session, appointment, absence, end, qualifying=qualifying, is_last=leaves_home_unit)

    covered = select(Absence).where(Absence.substitute_id == appointment.person_id, overlaps(Absence, end, None))
    return list(filter(lapses, session.scalars(covered.order_by(Absence.id)).all()))


def _qualifying_positions(
    session: Session,
    positions: Collection[str],
    row: Period,
    appointment: PositionAppointment,
    end: dt.datetime,
    *,
    unavailable_people: Collection[str],
) -> set[str]:
    """Return the positions whose holders may act in `positions`, at the start of `row` or at `end`.

    The ending appointment also counts if its position is a fallback substitute from the office above. It may have been
    eligible only while the office's own people were barred from signing.
    """
    moments = {row.valid_from, max(end, row.valid_from)}
    qualifying: set[str] = set()
    for position in positions:
        for at in moments:
            qualifying.update(eligible_positions(session, position, at, unavailable_people=unavailable_people))
    fallback_positions: set[str] = set()
    for position in positions:
        fallback_positions.update(substitute_ranks_of(session, position, row.valid_from)[1])
    return qualifying | (fallback_positions & {appointment.position})


def _lapses(
    session: Session,
    appointment: PositionAppointment,
    row: DependentTerm,
    end: dt.datetime,
    *,
    qualifying: set[str],
    is_last: bool,
) -> bool:
    """Return whether an appointment was the last one that qualified its holder for an order or absence.

    A term that no rule allows, because it is older than the rules, ends with the person's last position in that
    province, cluster or body (`is_last`).
    """
    if end <= appointment.valid_from and row.valid_from < end:
        return False  # The term began without this appointment, which never took effect.
    if row.recorded_at > end and row.valid_from >= end:
        return False  # The term was recorded after this appointment was over.
    still_qualifies = not qualifying.isdisjoint(
        _positions_held(session, appointment.person_id, max(end, row.valid_from))
    )
    return not still_qualifies and (appointment.position in qualifying or is_last)


def _positions_held(session: Session, person: str, at: dt.datetime) -> Sequence[str]:
    return session.scalars(
        select(PositionAppointment.position).where(
            PositionAppointment.person_id == person, covers(PositionAppointment, at)
        )
    ).all()


def _leaves_home_unit(session: Session, appointment: PositionAppointment, end: dt.datetime, then: dt.datetime) -> bool:
    """Return whether an appointment was the person's last in its province, cluster or body.

    The result is false if they hold a position there again at `then`.
    """
    homes = map(home_unit_of, _positions_held(session, appointment.person_id, max(end, then)))
    return end > appointment.valid_from and home_unit_of(appointment.position) not in homes


def _replace_substitute(
    session: Session,
    absence: Absence,
    successor: str,
    ended_appointment: PositionAppointment,
    *,
    start: dt.datetime,
    now: dt.datetime,
) -> None:
    """Make the successor the substitute for an absence."""
    orders = session.scalars(
        select(ActingOrder).where(ActingOrder.absence_id == absence.id).order_by(ActingOrder.position, ActingOrder.id)
    ).all()
    with logging_term_change(
        absence,
        TermChangeKind.SUBSTITUTE,
        reason=ended_appointment.end_reason or DEFAULT_END_REASON,
        actor=SYSTEM,
        now=now,
        cause=ended_appointment,
    ):
        absence.substitute_id = successor
    absence.handed_at = None  # The tasks move again.
    for position, position_orders in groupby(orders, key=lambda order: order.position):
        latest_order = list(position_orders)[-1]
        try:
            order = issue_acting_order(
                session,
                successor,
                position,
                kind=ActingKind.AWAY,
                number=latest_order.number,
                dated=latest_order.dated,
                start=start,
                end=absence.valid_to,
                actor=SYSTEM,
                now=now,
            )
        except OrderRefused:
            continue  # The successor holds this position.
        order.absence_id = absence.id
