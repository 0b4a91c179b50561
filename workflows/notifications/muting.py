"""Cancels queued deliveries that concern a muted plan or are no longer needed."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection
from enum import StrEnum
from typing import Final

from sqlalchemy import ColumnElement, Select, Text, cast, exists, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.notifications.models import Delivery, Notification
from saanphaen.workflows.notifications.states import DeliveryState

MUTED: Final = "muted"
WITHDRAWN: Final = "withdrawn"
"""The reasons that are stored in the delivery log."""


class Outdated(StrEnum):
    """Why a notification about a task no longer holds, as the delivery log stores it."""

    TASK_ENDED = "over"
    WITH_OTHERS = "elsewhere"
    CHANGED_HANDS = "changed_hands"  # The release, reassignment or cancellation that it reports was reversed.
    DATE_MOVED = "date_moved"
    DATE_PASSED = "date_passed"
    SUPERSEDED = "told_anew"
    NOTE_SETTLED = "note_settled"
    UNBLOCKED = "unblocked"  # A task that nobody could do has ended, or somebody can do it now.


_DELIVERY: Final = Delivery.__table__.c
_NOTIFICATION: Final = Notification.__table__.c
_IS_WAITING: Final = _DELIVERY.state == str(DeliveryState.WAITING)
HAS_REACHED_RECIPIENT: Final = _NOTIFICATION.read_at.is_not(None) | exists().where(
    _DELIVERY.person_id == _NOTIFICATION.person_id,
    _DELIVERY.notification_id == _NOTIFICATION.id,
    _DELIVERY.state == DeliveryState.SENT,
)
"""The SQL condition that a notification was read or sent. Any other can be withdrawn without a word."""


def cancel_muted_deliveries(session: Session, person: str, business_key: str, *, now: dt.datetime) -> int:
    """Cancel a person's queued deliveries about a plan or cycle, mark them as read, and return their number.

    Deliveries that a sender has already leased or attempted are still sent.
    """
    query = (
        select(_DELIVERY.id, _NOTIFICATION.id, _NOTIFICATION.facts)
        .join(Notification, _NOTIFICATION.id == _DELIVERY.notification_id)
        .where(_DELIVERY.person_id == person, _IS_WAITING, _DELIVERY.parcel.is_(None))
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
    return _cancel_and_mark_read(session, messages, _DELIVERY.id.in_(deliveries), reason=MUTED, now=now)


def dismiss_notifications(session: Session, id_query: Select[int], *, reason: str, now: dt.datetime) -> None:
    """Mark the notifications whose IDs a query selects as read, and cancel their deliveries, even during retries."""
    messages = session.scalars(id_query).all()
    if messages:
        _cancel_and_mark_read(session, messages, _DELIVERY.notification_id.in_(messages), reason=reason, now=now)


def restore_notifications(session: Session, ids: Collection[int], *, now: dt.datetime) -> None:
    """Queue notifications again, as unread, if they were dropped because their task ended or its date moved."""
    was_dropped = (
        _DELIVERY.notification_id.in_(ids),
        _DELIVERY.state == str(DeliveryState.DROPPED),
        _DELIVERY.trouble.in_([str(Outdated.TASK_ENDED), str(Outdated.DATE_MOVED)]),
        _DELIVERY.again_of.is_(None),
    )
    queued = update(Delivery).values(
        state=str(DeliveryState.WAITING), due_at=now, trouble="", attempts=0, parcel=None, packed_at=None
    )
    connection = session.connection()
    if restored := connection.scalars(queued.where(*was_dropped).returning(_DELIVERY.notification_id)).all():
        connection.execute(update(Notification).where(_NOTIFICATION.id.in_(restored)).values(read_at=None))


def free_keys(session: Session, ids: Collection[int]) -> None:
    """Let the recipients of dismissed notifications be notified under the same keys again."""
    retired_key = _NOTIFICATION.key + ":" + cast(_NOTIFICATION.id, Text)
    session.connection().execute(update(Notification).where(_NOTIFICATION.id.in_(ids)).values(key=retired_key))


def withdraw(session: Session, people: Collection[str], key: str, *, now: dt.datetime) -> None:
    """Withdraw outdated notifications: cancel delivery, set the fact `withdrawn` and free the key for reuse."""
    query = select(_NOTIFICATION.id, _NOTIFICATION.facts).where(
        _NOTIFICATION.person_id.in_(people), _NOTIFICATION.key == key
    )
    notifications = session.execute(query).all()
    dismiss_notifications(session, query.with_only_columns(_NOTIFICATION.id), reason=WITHDRAWN, now=now)
    for message, facts in notifications:
        marked_facts = json.dumps({**json.loads(facts), "reason": "", WITHDRAWN: True}, ensure_ascii=False)
        session.connection().execute(
            update(Notification)
            .where(_NOTIFICATION.id == message)
            .values(key=f"{key}:{WITHDRAWN}:{message}", facts=marked_facts)
        )


def _cancel_and_mark_read(
    session: Session, messages: Collection[int], deliveries: ColumnElement[bool], *, reason: str, now: dt.datetime
) -> int:
    connection = session.connection()
    dropped = {"state": str(DeliveryState.DROPPED), "due_at": None, "trouble": str(reason)}
    count = connection.execute(update(Delivery).where(deliveries, _IS_WAITING).values(**dropped)).rowcount
    connection.execute(
        update(Notification).where(_NOTIFICATION.id.in_(messages), _NOTIFICATION.read_at.is_(None)).values(read_at=now)
    )
    return count
