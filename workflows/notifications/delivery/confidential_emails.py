"""Queues emails with confidential content, such as an account link. They are sent immediately, at any hour.

The content is stored encrypted in the delivery, and is deleted once the email is sent or abandoned.
"""

from __future__ import annotations

import datetime as dt
import json
import uuid
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, insert, update
from sqlalchemy.orm import Session

from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import WAITING, Delivery, Notification
from saanphaen.workflows.notifications.states import DeliveryState

_DELIVERY: Final = Delivery.__table__.c
_NOTIFICATION: Final = Notification.__table__.c


@dataclass(frozen=True, slots=True, kw_only=True)
class ConfidentialEmail:
    """An email to one person. The caller encrypts `enclosed`, and the worker that sends the email decrypts it."""

    person_id: str
    kind: MessageKind
    facts: Mapping[str, object]
    enclosed: str


def encryption_purpose(person_id: str) -> str:
    """Return the encryption purpose for a recipient, so that the content cannot be decrypted for anyone else."""
    return f"letter to {person_id}"


def queue_confidential_emails(session: Session, emails: Sequence[ConfidentialEmail], *, now: dt.datetime) -> None:
    """Queue emails that supersede abandoned ones of the same kind. Their notifications are stored as read."""
    if not emails:
        return
    key = f"letter:{uuid.uuid4()}"  # A unique key, so that a repeated email is not deduplicated.
    notification_rows = [
        {
            "person_id": email.person_id,
            "kind": str(email.kind),
            "key": key,
            "facts": json.dumps(dict(email.facts), ensure_ascii=False),
            "created_at": now,
            "read_at": now,
        }
        for email in emails
    ]
    notification_ids = {
        (row.person_id, row.kind): row.id for row in session.execute(_INSERT_NOTIFICATIONS, notification_rows)
    }
    delivery_rows = [
        {
            "notification_id": notification_ids[email.person_id, str(email.kind)],
            "person_id": email.person_id,
            "channel": str(Channel.EMAIL),
            "kind": str(email.kind),
            "state": str(DeliveryState.WAITING),
            "digest": False,
            "created_at": now,
            "due_at": now,
            "attempts": 0,
            "trouble": "",
            "texts": "",
            "enclosed": email.enclosed,
        }
        for email in emails
    ]
    session.execute(insert(Delivery), delivery_rows)
    same_recipients_and_kinds = (
        _DELIVERY.person_id.in_({email.person_id for email in emails}),
        _DELIVERY.kind.in_({str(email.kind) for email in emails}),
    )
    update_abandoned = update(Delivery).where(_DELIVERY.state == str(DeliveryState.DEAD), *same_recipients_and_kinds)
    session.execute(update_abandoned.values(state=str(DeliveryState.REPEATED)))


def cancel_confidential_emails(session: Session, persons: Collection[str], kind: MessageKind) -> None:
    """Cancel the queued emails of one kind, because their links are no longer valid."""
    _drop(session, persons, _DELIVERY.kind == str(kind), "replaced")


def cancel_queued_emails(session: Session, persons: Collection[str]) -> None:
    """Cancel all queued emails to people whose invitation is cancelled, because their address may be wrong."""
    _drop(session, persons, _DELIVERY.channel == str(Channel.EMAIL), "uninvited")


def _drop(session: Session, persons: Collection[str], which: ColumnElement[bool], trouble: str) -> None:
    waiting = (
        WAITING,
        _DELIVERY.state == str(DeliveryState.WAITING),
        which,
        _DELIVERY.person_id.in_(set(persons)),
    )
    dropped = {"state": str(DeliveryState.DROPPED), "due_at": None, "enclosed": None, "trouble": trouble}
    session.execute(update(Delivery).where(*waiting).values(**dropped))


_INSERT_NOTIFICATIONS: Final = insert(Notification).returning(
    _NOTIFICATION.id, _NOTIFICATION.person_id, _NOTIFICATION.kind
)
