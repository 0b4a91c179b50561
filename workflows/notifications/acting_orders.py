"""Tells whoever holds a position that an order lets somebody else act in it, and who acts by it; and when that ends."""

from __future__ import annotations

import datetime as dt
import uuid

from sqlalchemy import Select, or_, select
from sqlalchemy.orm import Session

from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.organization.delegation.absences import held_by, orders_of
from workflows.organization.models import Absence, ActingOrder, Holding
from workflows.organization.positions.capacities import holders_of_any
from workflows.organization.positions.term_history import Cut
from workflows.organization.roles import running_office


def tell_of_order(session: Session, order: ActingOrder, *, now: dt.datetime) -> None:
    """Tell at once all who hold the position while the order lasts, and who acts by it; not who wrote it.

    Of an order for somebody who is away only that person and the substitute hear. Nobody is told twice.
    """
    facts = {
        "name": order.number,
        "group": order.position,
        "as": "concerned",
        "person": order.person_id,
        "by": order.recorded_by,
        "how": order.kind,
        "from": order.valid_from.isoformat(),
        "until": order.valid_to.isoformat() if order.valid_to is not None else None,
    }
    people = {*session.scalars(_whose(order, now, order.valid_to)), order.person_id} - {order.recorded_by}
    notices = [
        Notice(
            person_id=one,
            kind=MessageKind.ACTED_FOR,
            key=f"order:{order.id}",
            facts=facts | {"own": one == order.person_id},
            urgent=True,
        )
        for one in sorted(people)
    ]
    notify(session, notices, now=now)


def tell_of_end(session: Session, row: ActingOrder | Absence, *, by: str, now: dt.datetime) -> None:
    """Tell at once who stands in that somebody has ended that before its time, or has called it off."""
    if isinstance(row, Absence):
        person, order = row.substitute_id, next(iter(orders_of(session, [row.id])), None)
    else:
        person, order = row.person_id, row
    facts: dict[str, object] = {"as": "concerned", "ended": True, "by": by, "from": row.valid_from.isoformat()}
    facts["until"] = (row.valid_to or now).isoformat()
    if order is not None:
        facts |= {"name": order.number, "group": order.position, "how": order.kind}
    elif isinstance(row, Absence):
        facts["away"] = row.person_id
    if person != by:
        key = f"ended:{uuid.uuid4().hex}"
        notify(
            session, [Notice(person_id=person, kind=MessageKind.ACTED_FOR, key=key, facts=facts, urgent=True)], now=now
        )


def tell_of_other_end(session: Session, row: ActingOrder | Absence, cut: Cut | None, now: dt.datetime) -> None:
    """Tell at once who is away, or holds the position, that the term of who stands in has moved the end of that.

    Who stands in hears of their own order, and the office of somebody who is away of the days without anybody.
    """
    until = row.valid_to.isoformat() if row.valid_to is not None else None
    facts: dict[str, object] = {
        "as": "concerned",
        "from": row.valid_from.isoformat(),
        "until": until,
        "lost": cut is not None,
    }
    if isinstance(row, Absence):
        facts |= {"person": row.substitute_id, "absence": row.id}
        offices = set(filter(None, map(running_office, held_by(session, row.person_id, now))))
        runs = holders_of_any(session, offices, now) if cut is not None else ()
        told = {one.person: facts | {"away": row.person_id} for one in runs} | {row.person_id: facts}
    else:
        facts |= {"person": row.person_id, "name": row.number, "group": row.position, "how": row.kind}
        whose = session.scalars(_whose(row, now, cut.planned if cut else row.valid_to)).all()
        told = dict.fromkeys(whose if row.absence_id is None else (), facts)  # else its absence tells
        told[row.person_id] = facts | {"own": True}
    key, kind = f"other-end:{uuid.uuid4().hex}", MessageKind.ACTED_FOR
    notices = [Notice(person_id=one, kind=kind, key=key, facts=told[one], urgent=True) for one in sorted(told)]
    notify(session, notices, now=now)


def _whose(order: ActingOrder, now: dt.datetime, end: dt.datetime | None) -> Select[str]:
    """Return whose rights the order hands on, up to a moment."""
    if order.absence_id is not None:
        return select(Absence.person_id).where(Absence.id == order.absence_id)
    lasts = or_(Holding.valid_to.is_(None), Holding.valid_to > max(order.valid_from, now))
    held = select(Holding.person_id).where(Holding.position == order.position, lasts)
    return held if end is None else held.where(Holding.valid_from < end)
