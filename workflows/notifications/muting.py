"""Cancels queued deliveries that concern a muted plan or are no longer needed."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection
from typing import Final

from sqlalchemy import ColumnElement, Select, select, update
from sqlalchemy.orm import Session

from workflows.notifications.models import Delivery, Notification
from workflows.notifications.states import DeliveryState

MUTED: Final = "muted"
WITHDRAWN: Final = "withdrawn"
"""The reasons that are stored in the delivery log."""

_D: Final = Delivery.__table__.c
_N: Final = Notification.__table__.c
_WAITS: Final = (_D.state == str(DeliveryState.WAITING), _D.parcel.is_(None))


def keep_back(session: Session, person: str, business_key: str, *, now: dt.datetime) -> int:
    """Cancel a person's queued deliveries about a plan or cycle, mark them as read, and return their number.

    Deliveries that a sender has already leased or attempted are still sent.
    """
    query = (
        select(_D.id, _N.id, _N.facts)
        .join(Notification, _N.id == _D.notification_id)
        .where(_D.person_id == person, *_WAITS)
    )
    muted = [
        (delivery, message)
        for delivery, message, facts in session.execute(query)
        if json.loads(facts).get("business_key") == business_key
    ]
    if not muted:
        return 0
    deliveries = {delivery for delivery, _message in muted}
    messages = {message for _delivery, message in muted}
    return _keep_back(session, messages, _D.id.in_(deliveries), reason=MUTED, now=now)


def take_back(session: Session, id_query: Select[int], *, reason: str, now: dt.datetime) -> None:
    """Mark the notifications whose IDs a query selects as read, and cancel their queued deliveries."""
    messages = session.scalars(id_query).all()
    if messages:
        _keep_back(session, messages, _D.notification_id.in_(messages), reason=reason, now=now)


def withdraw(session: Session, people: Collection[str], key: str, *, now: dt.datetime) -> None:
    """Withdraw outdated notifications: cancel delivery, set the fact `withdrawn` and free the key for reuse."""
    query = select(_N.id, _N.facts).where(_N.person_id.in_(people), _N.key == key)
    notifications = session.execute(query).all()
    take_back(session, query.with_only_columns(_N.id), reason=WITHDRAWN, now=now)
    for message, facts in notifications:
        marked_facts = json.dumps({**json.loads(facts), "reason": "", WITHDRAWN: True}, ensure_ascii=False)
        session.connection().execute(
            update(Notification).where(_N.id == message).values(key=f"{key}:{WITHDRAWN}:{message}", facts=marked_facts)
        )


def _keep_back(
    session: Session, messages: Collection[int], deliveries: ColumnElement[bool], *, reason: str, now: dt.datetime
) -> int:
    connection = session.connection()
    dropped = {"state": str(DeliveryState.DROPPED), "due_at": None, "trouble": reason}
    count = connection.execute(update(Delivery).where(deliveries, *_WAITS).values(**dropped)).rowcount
    connection.execute(update(Notification).where(_N.id.in_(messages), _N.read_at.is_(None)).values(read_at=now))
    return count
