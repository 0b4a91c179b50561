"""Tells a person that somebody else has recorded that they leave the service, or has taken that back."""

from __future__ import annotations

import uuid
from typing import TYPE_CHECKING

from workflows.notifications.kinds import MessageKind, WayIn
from workflows.notifications.messages import Notice, notify
from workflows.organization.models import Person

if TYPE_CHECKING:
    from engine import UnitOfWork


def tell_of_service(uow: UnitOfWork, person: Person, *, by: str, reason: str = "") -> None:
    """Tell at once until when somebody is in service now; the actor has approved that, or did it."""
    if person.id == by:
        return
    until = person.left_at.isoformat() if person.left_at is not None else None
    what = WayIn.LEFT if until else WayIn.STAYS
    facts = {
        "what": str(what),
        "until": until,
        "by": by,
        "approved_by": uow.actor.id,
        "as": "concerned",
        "reason": reason,
    }
    key = f"service:{uuid.uuid4().hex}"
    notice = Notice(person_id=person.id, kind=MessageKind.WAY_IN, key=key, facts=facts, urgent=True)
    notify(uow.session, [notice], now=uow.now)
