"""Tells a person that somebody else has recorded that they leave a position or the service, or that they stay."""

from __future__ import annotations

import uuid
from collections.abc import Mapping
from typing import TYPE_CHECKING

from workflows.notifications.kinds import MessageKind, WayIn
from workflows.notifications.messages import Notice, notify
from workflows.organization.models import Holding, Person

if TYPE_CHECKING:
    from engine import UnitOfWork


def tell_of_service(uow: UnitOfWork, person: Person, *, by: str, reason: str = "") -> None:
    """Tell at once until when somebody is in service now; the actor has approved that, or did it."""
    until = person.left_at.isoformat() if person.left_at is not None else None
    what = WayIn.LEFT if until else WayIn.STAYS
    _tell(uow, person.id, {"what": str(what), "until": until, "reason": reason}, by=by)


def tell_of_dismissal(uow: UnitOfWork, holding: Holding, *, by: str) -> None:
    """Tell at once that somebody is out of a position, and why."""
    said = {"what": str(WayIn.DISMISSED), "group": holding.position, "reason": holding.end_reason}
    _tell(uow, holding.person_id, said, by=by)


def _tell(uow: UnitOfWork, person: str, said: Mapping[str, object], *, by: str) -> None:
    if person == by:
        return
    facts = {**said, "by": by, "approved_by": uow.actor.id, "as": "concerned"}
    key = f"service:{uuid.uuid4().hex}"
    notice = Notice(person_id=person, kind=MessageKind.WAY_IN, key=key, facts=facts, urgent=True)
    notify(uow.session, [notice], now=uow.now)
