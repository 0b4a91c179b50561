"""Tells whoever holds a position that an order lets somebody else act in it, and who acts by it."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import Select, or_, select
from sqlalchemy.orm import Session

from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.organization.models import Absence, ActingOrder, Holding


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
    people = {*session.scalars(_whose(order, now)), order.person_id} - {order.recorded_by}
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


def _whose(order: ActingOrder, now: dt.datetime) -> Select[str]:
    """Return whose rights the order hands on."""
    if order.absence_id is not None:
        return select(Absence.person_id).where(Absence.id == order.absence_id)
    lasts = or_(Holding.valid_to.is_(None), Holding.valid_to > max(order.valid_from, now))
    held = select(Holding.person_id).where(Holding.position == order.position, lasts)
    return held if order.valid_to is None else held.where(Holding.valid_from < order.valid_to)
