"""Somebody moves to another position, and somebody follows: one holding ends where the next begins."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import or_, select, union
from sqlalchemy.orm import Session, aliased

from engine import Actor
from workflows.organization.errors import UnknownRecord
from workflows.organization.models import ActingOrder, Holding
from workflows.organization.positions.acting_orders import ActingKind
from workflows.organization.positions.appointments import appoint, get_holding, get_position
from workflows.organization.positions.endings import bring_to_end
from workflows.organization.roles import role_of
from workflows.organization.safeguards.two_person_rule import guard


def move(
    session: Session,
    holding_id: int,
    position: str,
    *,
    at: dt.datetime,
    title: str = "",
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> Holding:
    """Let a person give up one position and hold another from the same moment on.

    Raises:
        UnknownRecord: There is no such holding.
        UnknownRole: There is no such position.
        PeriodRefused: The holding is over by then, or nobody says why it ends.
        PositionTaken: The other position is not free then.
    """
    guard(session, actor, "appoint", "dismiss")
    holding = get_holding(session, holding_id)
    bring_to_end(holding, at, reason, actor, now=now)
    session.flush()
    return appoint(session, holding.person_id, position, start=at, title=title, actor=actor, now=now)


def succeed(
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
) -> Holding:
    """Let somebody follow in a position: whoever is there holds it up to that moment, and leaves the work to them.

    Args:
        session: Where.
        position: Which.
        person_id: Who comes.
        start: From when on.
        title: Of the job.
        after: The holding that ends; needed where several hold the position.
        reason: Why it ends.
        actor: Who says so.
        now: When.

    Raises:
        UnknownRecord: There is no such holding of this position.
        UnknownPerson: There is no such person.
        UnknownRole: There is no such position.
        PeriodRefused: It would end before it began, or nobody says why it ends.
        PositionTaken: Somebody else comes then, or the person is there already.
    """
    guard(session, actor, "appoint", "dismiss")
    before = get_holding(session, after) if after is not None else _last_holding(session, position, start)
    if before is not None:
        if before.position != position:
            raise UnknownRecord(f"Expected a holding of {position}, but {after} is another.", holding=after)
        if before.valid_to is None or before.valid_to > start:
            bring_to_end(before, start, reason, actor, now=now)
            session.flush()
    _end_acting(
        session, position, max(start, now), reason, actor, now=now
    )  # until today they have acted by their order
    follows = before.id if before is not None else None
    return appoint(session, person_id, position, start=start, title=title, replaces=follows, actor=actor, now=now)


def has_moved(session: Session, person_id: str, since: dt.datetime, until: dt.datetime) -> bool:
    """Tell whether somebody has gone from one position straight to another meanwhile, or that was written then."""
    left, begun = aliased(Holding), aliased(Holding)
    moved = (
        select(left.id)
        .join(begun, (begun.person_id == left.person_id) & (begun.valid_from == left.valid_to))
        .where(left.person_id == person_id, or_(left.valid_to > since, left.acted_until > since))
        .where(left.valid_to <= until)
        .where(left.valid_to > left.valid_from, or_(begun.valid_to.is_(None), begun.valid_to > begun.valid_from))
    )
    return session.scalar(moved.limit(1)) is not None


def written_since(session: Session, person_id: str, since: dt.datetime) -> set[str]:
    """Return the positions that somebody was given after a moment, whatever day they begin with."""
    later = (
        select(table.position).where(table.person_id == person_id, table.recorded_at > since)
        for table in (Holding, ActingOrder)
    )
    return set(session.scalars(union(*later)))


def _end_acting(
    session: Session, position: str, at: dt.datetime, reason: str, actor: Actor, *, now: dt.datetime
) -> None:
    """End the orders by which somebody acts in the place of a holder: from now on there is one."""
    if not role_of(get_position(session, position).role).sole:
        return
    in_place = (ActingOrder.position == position) & (ActingOrder.kind == ActingKind.IN_PLACE)
    still = or_(ActingOrder.valid_to.is_(None), ActingOrder.valid_to > at)
    for order in session.scalars(select(ActingOrder).where(in_place, still)).all():
        bring_to_end(order, max(at, order.valid_from), reason, actor, now=now)
    session.flush()


def _last_holding(session: Session, position: str, at: dt.datetime) -> Holding | None:
    """Return who holds a position up to a moment, or held it last, where only one person can."""
    if not role_of(get_position(session, position).role).sole:
        return None
    began = or_(Holding.valid_to.is_(None), Holding.valid_to > Holding.valid_from)
    before = select(Holding).where(Holding.position == position, Holding.valid_from < at, began)
    return session.scalars(before.order_by(Holding.valid_from.desc()).limit(1)).first()
