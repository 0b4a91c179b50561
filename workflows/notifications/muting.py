"""Keeps back what waits to leave: about a plan that its person has muted, or what needs nobody any more."""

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
"""The reasons that stand in the delivery log."""

_D: Final = Delivery.__table__.c
_N: Final = Notification.__table__.c
_WAITS: Final = (_D.state == str(DeliveryState.WAITING), _D.parcel.is_(None))


def keep_back(session: Session, person: str, business_key: str, *, now: dt.datetime) -> int:
    """Drop what waits for a person about a plan or cycle; it stands in their list as read. Returns how much.

    What a sender has in hand already, or has tried, leaves.
    """
    found = (
        select(_D.id, _N.id, _N.facts)
        .join(Notification, _N.id == _D.notification_id)
        .where(_D.person_id == person, *_WAITS)
    )
    muted = [
        (delivery, message)
        for delivery, message, facts in session.execute(found)
        if json.loads(facts).get("business_key") == business_key
    ]
    if not muted:
        return 0
    deliveries, messages = {delivery for delivery, _message in muted}, {message for _delivery, message in muted}
    return _keep_back(session, messages, _D.id.in_(deliveries), reason=MUTED, now=now)


def take_back(session: Session, found: Select[int], *, reason: str, now: dt.datetime) -> None:
    """Let the messages whose numbers a question finds count as read, and leave no more."""
    messages = session.scalars(found).all()
    if messages:
        _keep_back(session, messages, _D.notification_id.in_(messages), reason=reason, now=now)


def withdraw(session: Session, people: Collection[str], key: str, *, now: dt.datetime) -> None:
    """Take back what is true no more: it does not leave, its facts say `withdrawn`, and its key can be told again."""
    found = select(_N.id, _N.facts).where(_N.person_id.in_(people), _N.key == key)
    told = session.execute(found).all()
    take_back(session, found.with_only_columns(_N.id), reason=WITHDRAWN, now=now)
    for message, facts in told:
        marked = json.dumps({**json.loads(facts), "reason": "", WITHDRAWN: True}, ensure_ascii=False)
        session.connection().execute(
            update(Notification).where(_N.id == message).values(key=f"{key}:{WITHDRAWN}:{message}", facts=marked)
        )


def _keep_back(
    session: Session, messages: Collection[int], deliveries: ColumnElement[bool], *, reason: str, now: dt.datetime
) -> int:
    connection = session.connection()
    dropped = {"state": str(DeliveryState.DROPPED), "due_at": None, "trouble": reason}
    count = connection.execute(update(Delivery).where(deliveries, *_WAITS).values(**dropped)).rowcount
    connection.execute(update(Notification).where(_N.id.in_(messages), _N.read_at.is_(None)).values(read_at=now))
    return count
