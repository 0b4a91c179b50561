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

from sqlalchemy import insert, update
from sqlalchemy.orm import Session

from workflows.notifications.channels import Channel
from workflows.notifications.kinds import MessageKind
from workflows.notifications.models import WAITING, Delivery, Notification
from workflows.notifications.states import DeliveryState

_D: Final = Delivery.__table__.c
_N: Final = Notification.__table__.c


@dataclass(frozen=True, slots=True, kw_only=True)
class Enclosed:
    """An email to one person. The caller encrypts `enclosed`, and the worker that sends the email decrypts it."""

    person_id: str
    kind: MessageKind
    facts: Mapping[str, object]
    enclosed: str


def purpose_of(person_id: str) -> str:
    """Return the encryption purpose for a recipient, so that the content cannot be decrypted for anyone else."""
    return f"letter to {person_id}"


def send_enclosed(session: Session, emails: Sequence[Enclosed], *, now: dt.datetime) -> None:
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
    notification_ids = {(row.person_id, row.kind): row.id for row in session.execute(_TELL, notification_rows)}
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
        _D.person_id.in_({email.person_id for email in emails}),
        _D.kind.in_({str(email.kind) for email in emails}),
    )
    update_abandoned = update(Delivery).where(_D.state == str(DeliveryState.DEAD), *same_recipients_and_kinds)
    session.execute(update_abandoned.values(state=str(DeliveryState.REPEATED)))


def take_back_enclosed(session: Session, persons: Collection[str], kind: MessageKind) -> None:
    """Cancel the queued emails of one kind, because their links are no longer valid."""
    waiting = (WAITING, _D.state == str(DeliveryState.WAITING), _D.kind == str(kind), _D.person_id.in_(set(persons)))
    dropped = {"state": str(DeliveryState.DROPPED), "due_at": None, "enclosed": None, "trouble": "replaced"}
    session.execute(update(Delivery).where(*waiting).values(**dropped))


_TELL: Final = insert(Notification).returning(_N.id, _N.person_id, _N.kind)
