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


def tell_of_service(uow: UnitOfWork, person: Person, *, approver: str, reason: str = "") -> None:
    """Tell at once until when somebody is in service now. `approver` is empty if the actor needed none."""
    until = person.left_at.isoformat() if person.left_at is not None else None
    what = WayIn.LEFT if until else WayIn.STAYS
    _tell(uow, person.id, {"what": str(what), "until": until, "reason": reason}, approver=approver)


def tell_of_dismissal(uow: UnitOfWork, holding: Holding, *, approver: str) -> None:
    """Tell at once that somebody is out of a position, and why."""
    said = {"what": str(WayIn.DISMISSED), "group": holding.position, "reason": holding.end_reason}
    _tell(uow, holding.person_id, said, approver=approver)


def _tell(uow: UnitOfWork, person: str, said: Mapping[str, object], *, approver: str) -> None:
    by = uow.actor.id
    if person == by:
        return
    facts = {**said, "by": by, "approved_by": approver or by, "as": "concerned"}
    key = f"service:{uuid.uuid4().hex}"
    notice = Notice(person_id=person, kind=MessageKind.WAY_IN, key=key, facts=facts, urgent=True)
    notify(uow.session, [notice], now=uow.now)
