"""Issues and withdraws acting orders, which let a person act in another position for a period."""

from __future__ import annotations

import datetime as dt
from enum import StrEnum
from typing import Final

from sqlalchemy import ColumnElement, Select, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.organization.errors import OrderRefused, UnknownRecord
from saanphaen.workflows.organization.models import ActingOrder, Position, PositionAppointment, overlaps
from saanphaen.workflows.organization.positions.appointments import check_period, get_person, get_position
from saanphaen.workflows.organization.positions.endings import end_term
from saanphaen.workflows.organization.positions.substitutes import eligible_from, eligible_until, holders_at
from saanphaen.workflows.organization.roles import find_role, split_group
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule
from saanphaen.workflows.organization.safeguards.unchecked_addresses import needs_address_check


class ActingKind(StrEnum):
    """The legal ways of acting in another person's position.

    The first two are defined by the State Administration Act 2534, sections 41–50 and 38–40.
    """

    IN_PLACE = "in_place"  # รักษาราชการแทน: nobody holds the office, or the holder cannot perform it
    ON_BEHALF = "on_behalf"  # ปฏิบัติราชการแทน: the holder delegates
    AWAY = "away"  # ปฏิบัติหน้าที่แทน: the holder is away for some days


KIND_NAMES: Final = {
    ActingKind.IN_PLACE: "รักษาราชการแทน",
    ActingKind.ON_BEHALF: "ปฏิบัติราชการแทน",
    ActingKind.AWAY: "ปฏิบัติหน้าที่แทน",
}
KIND_NAMES_EN: Final = {
    ActingKind.IN_PLACE: "Acting in the place of",
    ActingKind.ON_BEHALF: "Acting on behalf of",
    ActingKind.AWAY: "Substituting for",
}


def displayed_acting_kind(kind: str, position: str) -> ActingKind:
    """Return the kind of acting to display. A substitute for an absent head is shown as รักษาราชการแทน."""
    role = find_role(split_group(position)[0])
    is_head_away = kind == ActingKind.AWAY and role is not None and role.has_single_holder
    return ActingKind.IN_PLACE if is_head_away else ActingKind(kind)


def acts_in_place_of(position: str) -> ColumnElement[bool]:
    """Return the SQL condition for a position's รักษาราชการแทน orders, including those from an absence."""
    kinds = [kind for kind in ActingKind if displayed_acting_kind(kind, position) is ActingKind.IN_PLACE]
    return (ActingOrder.position == position) & ActingOrder.kind.in_(kinds)


def issue_acting_order(
    session: Session,
    person_id: str,
    position: str,
    *,
    kind: ActingKind,
    number: str,
    dated: dt.date | None,
    start: dt.datetime,
    end: dt.datetime | None = None,
    actor: Actor,
    now: dt.datetime,
) -> ActingOrder:
    """Record an acting order.

    Raises:
        UnknownPerson: There is no such person.
        UnknownRole: There is no such position.
        PeriodRefused: The order ends before it begins.
        DateInFuture: The order is dated after today.
        OrderRefused: The order has no number, the person already has authority in the position or belongs to another
            office, there is no holder to delegate, or somebody else already acts in the holder's place.
    """
    # Holders need no approval to name their own substitute for an absence.
    if kind is not ActingKind.AWAY or actor.id not in holders_at(session, position, start):
        enforce_two_person_rule(session, actor, "acting_order")
    if needs_address_check(session, person_id, [position]):
        enforce_two_person_rule(session, actor, "acting_order", "unchecked_address")
    get_person(session, person_id)
    get_position(session, position)
    lock_rows(session, select(Position.code).where(Position.code == position))
    check_period(start, end)
    if dated and actor is not SYSTEM:  # The system only hands a stored order on to a successor.
        ensure_recorded_date(dated, day_of(now), field="dated")
    if not number.strip() and kind is not ActingKind.AWAY:
        raise OrderRefused("Expected the number of the order, but there is none.")
    conflicts = [select(PositionAppointment.id).where(overlaps(PositionAppointment, start, end))]
    if kind is not ActingKind.AWAY:  # The order of an absence exists beside the person's other orders.
        conflicts.append(
            select(ActingOrder.id).where(ActingOrder.kind != ActingKind.AWAY, overlaps(ActingOrder, start, end))
        )
    for terms in conflicts:
        if session.scalar(terms.filter_by(person_id=person_id, position=position).limit(1)) is not None:
            raise OrderRefused(
                f"Expected a person who has no authority in {position} yet, but {person_id} has.",
                position=position,
                person=person_id,
                why="there",
            )
    _check_kind(session, position, kind, start, end, person_id=person_id)
    if actor is not SYSTEM:
        require_eligible(session, person_id, position, start, end)
    order = ActingOrder(
        person_id=person_id,
        position=position,
        kind=kind,
        number=number.strip(),
        dated=dated,
        valid_from=start,
        valid_to=end,
        recorded_at=now,
        recorded_by=actor.id,
        end_reason="",
    )
    session.add(order)
    session.flush()
    return order


def lock_rows(session: Session, rows: Select[str]) -> None:
    """Lock the selected rows, so that concurrent transactions that name substitutes see each other's changes."""
    session.execute(rows.order_by(rows.selected_columns[0]).with_for_update(key_share=True))


def withdraw_order(
    session: Session, order_id: int, *, end: dt.datetime, reason: str, actor: Actor, now: dt.datetime | None = None
) -> ActingOrder:
    """End an acting order early, either now or at another moment. The row is kept.

    Raises:
        UnknownRecord: There is no such order.
        PeriodRefused: The new end is before the order's start or after its current end, or no reason is given.
    """
    enforce_two_person_rule(session, actor, "dismiss")
    order = session.get(ActingOrder, order_id)
    if order is None:
        raise UnknownRecord(f"Expected an acting order, but {order_id} was not found.", order=order_id)
    end_term(order, end, reason, actor, now=now)
    session.flush()
    return order


def require_eligible(
    session: Session, person_id: str, position: str, start: dt.datetime, end: dt.datetime | None
) -> None:
    """Check that a person is eligible to act in a position for the whole period of an order.

    Raises:
        OrderRefused: The person is eligible only later (`why` is "date", with `since`), not for long enough ("beyond",
            with `until`), or not at all ("office").
    """
    since = eligible_from(session, person_id, position, start)
    if since is None:
        raise OrderRefused(
            f"Expected somebody of the office of {position} or, where it has nobody else, of the one above it, but "
            f"{person_id} is neither.",
            position=position,
            person=person_id,
            why="office",
        )
    if since > start:
        raise OrderRefused(
            f"Expected an order for {person_id} that begins at {since.isoformat()} or later, but it begins before.",
            position=position,
            person=person_id,
            why="date",
            since=since.isoformat(),
        )
    until = eligible_until(session, person_id, position, start, unavailable_people=holders_at(session, position, start))
    if until is not None and (end is None or end > until):
        raise OrderRefused(
            f"Expected an order that ends with the position of {person_id}, at {until.isoformat()}, but it ends later.",
            position=position,
            person=person_id,
            why="beyond",
            until=until.isoformat(),
        )


def _check_kind(
    session: Session, position: str, kind: ActingKind, start: dt.datetime, end: dt.datetime | None, *, person_id: str
) -> None:
    """Check that a delegation has a holder, and that only one person at a time acts in a holder's place."""
    if kind is not ActingKind.IN_PLACE:
        delegators = select(PositionAppointment.id).where(
            PositionAppointment.position == position, overlaps(PositionAppointment, start, end)
        )
        if session.scalar(delegators.limit(1)) is None:
            raise OrderRefused(
                f"Expected a holder of {position} who delegates, but there is none.", position=position, why="vacant"
            )
    if displayed_acting_kind(kind, position) is not ActingKind.IN_PLACE:
        return
    others = select(ActingOrder).where(
        acts_in_place_of(position), ActingOrder.person_id != person_id, overlaps(ActingOrder, start, end)
    )
    other = session.scalars(others.limit(1)).first()
    if other is not None:
        raise OrderRefused(
            f"Expected one person in the place of {position} at a time, but {other.person_id} is, by {other.number}.",
            position=position,
            by=other.person_id,
            why="taken",
            order=other.id,
        )
