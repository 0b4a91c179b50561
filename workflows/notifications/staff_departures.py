"""Notifies a person when someone else appoints or dismisses them, or records or undoes their departure."""

from __future__ import annotations

import uuid
from collections.abc import Mapping
from typing import TYPE_CHECKING

from saanphaen.workflows.notifications.kinds import AccountChangeKind, MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.models import Person, PositionAppointment

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def notify_of_service_change(uow: UnitOfWork, person: Person, *, approver: str, reason: str = "") -> None:
    """Urgently notify a person that their end of service has changed. `approver` is empty if none was needed."""
    until = person.left_at.isoformat() if person.left_at is not None else None
    change = AccountChangeKind.LEFT if until else AccountChangeKind.STAYS
    _notify_unless_actor(uow, person.id, {"what": str(change), "until": until, "reason": reason}, approver=approver)


def notify_of_appointment(uow: UnitOfWork, appointment: PositionAppointment, *, approver: str) -> None:
    """Urgently notify a person that they were appointed."""
    details = {"what": str(AccountChangeKind.APPOINTED), "group": appointment.position}
    _notify_unless_actor(uow, appointment.person_id, details, approver=approver)


def notify_of_dismissal(uow: UnitOfWork, appointment: PositionAppointment, *, approver: str) -> None:
    """Urgently notify a person that their appointment was ended, with the reason."""
    details = {
        "what": str(AccountChangeKind.DISMISSED),
        "group": appointment.position,
        "reason": appointment.end_reason,
    }
    _notify_unless_actor(uow, appointment.person_id, details, approver=approver)


def notify_of_reinstatement(uow: UnitOfWork, appointment: PositionAppointment, *, approver: str) -> None:
    """Urgently notify a person that the end of their appointment was withdrawn."""
    details = {"what": str(AccountChangeKind.REINSTATED), "group": appointment.position}
    _notify_unless_actor(uow, appointment.person_id, details, approver=approver)


def _notify_unless_actor(uow: UnitOfWork, person: str, details: Mapping[str, object], *, approver: str) -> None:
    actor_id = uow.actor.id
    if person == actor_id:
        return
    facts = {**details, "by": actor_id, "approved_by": approver or actor_id, "as": "concerned"}
    key = f"service:{uuid.uuid4().hex}"
    notice = Notice(person_id=person, kind=MessageKind.WAY_IN, key=key, facts=facts, urgent=True)
    notify(uow.session, [notice], now=uow.now)
