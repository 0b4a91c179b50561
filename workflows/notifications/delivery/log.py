"""The delivery log, in which administrators search and count deliveries and resend them.

A delivery is one notification on one channel, and a parcel is the deliveries that were sent as one message. The
`trouble` column holds the last failure. A notification's facts are the data from which its text is rendered.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import Final

from sqlalchemy import func, insert, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.calendar import moment_of
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.dispatch import Parcel
from saanphaen.workflows.notifications.kinds import ACCOUNT_MESSAGE_KINDS
from saanphaen.workflows.notifications.models import WAITING, Delivery, Notification
from saanphaen.workflows.notifications.states import DeliveryState

MAX_PAGE_SIZE: Final = 200
_DELIVERY: Final = Delivery.__table__.c
_MAX_DELIVERY_TIME: Final = dt.timedelta(days=31)
"""An upper bound, since digests wait only for the next working day and retries end after a few days."""
_MICROSECOND: Final = dt.timedelta(microseconds=1)
_LASTING_FAILURES: Final = (
    "mail_policy",
    "no_access",
    "oauth_not_offered",
    "tls_not_offered",
    "proxy_failed",
    "proxy_unsupported",
    "host_unchecked",
    "not_written",
    "not_sent",
    "other_key",
)


class DeliveryNotFound(DomainError):
    """Expected a delivery, but there is none with this number.

    The notification delivery does not exist.
    """

    code = "delivery_not_found"
    status = HTTPStatus.NOT_FOUND


class DeliveryStillQueued(DomainError):
    """Expected a delivery that has ended, but this one still waits for its scheduled time or its next attempt."""

    code = "still_on_its_way"
    user_message = N_("This message is still being sent. Wait for the result before resending it.")


class LinkNotStored(DomainError):
    """Expected a message that can be resent, but its link was not stored: a new link is sent instead."""

    code = "nothing_enclosed"
    user_message = N_(
        "The link in this email is not stored, so it cannot be sent again. Send a new link from the person's account."
    )


@dataclass(frozen=True, slots=True, kw_only=True)
class LogFilter:
    """The criteria for searching the log. A criterion that is None matches everything."""

    state: DeliveryState | None = None
    channel: Channel | None = None
    persons: Collection[str] | None = None
    day: dt.date | None = None  # The day of sending, or of creation if the delivery has not been sent.


def find_deliveries(
    session: Session, criteria: LogFilter, *, limit: int = 50, before: int | None = None
) -> Sequence[Delivery]:
    """Return deliveries, the newest first. `before` is the ID of the last delivery on the previous page."""
    query = select(Delivery)
    if criteria.state is not None:
        query = query.where(_DELIVERY.state == str(criteria.state))
    if criteria.channel is not None:
        query = query.where(_DELIVERY.channel == str(criteria.channel))
    if criteria.persons is not None:
        query = query.where(_DELIVERY.person_id.in_(set(criteria.persons)))
    if criteria.day is not None:
        begin, end = (moment_of(criteria.day + dt.timedelta(days=days), dt.time.min) for days in (0, 1))
        created_in_range = _DELIVERY.created_at >= begin - _MAX_DELIVERY_TIME, _DELIVERY.created_at < end
        query = query.where(
            *created_in_range, func.coalesce(_DELIVERY.sent_at, _DELIVERY.created_at).between(begin, end - _MICROSECOND)
        )
    if before is not None:
        query = query.where(_DELIVERY.id < before)
    return session.scalars(query.order_by(_DELIVERY.id.desc()).limit(max(1, min(limit, MAX_PAGE_SIZE)))).all()


def notification_facts_by_id(session: Session, deliveries: Sequence[Delivery]) -> dict[int, Mapping[str, object]]:
    """Return the facts of the deliveries' notifications by ID. A deleted notification has empty facts."""
    facts_by_id: dict[int, Mapping[str, object]] = {row.notification_id: {} for row in deliveries}
    notifications = session.execute(select(Notification.id, Notification.facts).where(Notification.id.in_(facts_by_id)))
    facts_by_id.update((row.id, json.loads(row.facts)) for row in notifications)
    return facts_by_id


def messages_on_channel(session: Session, parcel: Parcel, keys: Collection[str]) -> dict[int, Mapping[str, object]]:
    """Return the facts of the notifications with these keys that are queued or sent like a parcel, by ID."""
    if not keys:
        return {}
    query = (
        select(Notification.id, Notification.facts)
        .join(Delivery, _DELIVERY.notification_id == Notification.id)
        .where(
            Notification.person_id == parcel.person,
            Notification.key.in_(keys),
            _DELIVERY.channel == str(parcel.channel),
            _DELIVERY.state.in_([str(DeliveryState.WAITING), str(DeliveryState.SENT)]),
        )
        .order_by(Notification.id)
    )
    return {row.id: json.loads(row.facts) for row in session.execute(query)}


def count_abandoned_deliveries(session: Session) -> int:
    """Count the abandoned deliveries, which failed and are no longer retried."""
    query = select(func.count()).select_from(Delivery).where(_DELIVERY.state == str(DeliveryState.DEAD))
    return int(session.scalar(query) or 0)


def encode_failure(code: str, answer: str) -> str:
    """Return a failure as it is stored: its code, a space and any status codes from the mail server."""
    return f"{code} {answer}".strip()


def count_refused_deliveries(session: Session) -> tuple[int, str]:
    """Count the queued deliveries that were refused rather than deferred (4xx), and return one's failure code."""
    is_refused = _DELIVERY.trouble.like(encode_failure("%", "5%")) | _DELIVERY.trouble.like(
        encode_failure("oauth_refused", "%")
    )
    is_refused |= _DELIVERY.trouble.like(encode_failure("certificate", "%"))
    is_refused |= _DELIVERY.trouble.in_(_LASTING_FAILURES)
    count, failure = session.execute(select(func.count(), func.min(_DELIVERY.trouble)).where(WAITING, is_refused)).one()
    return count, failure or ""


def count_overdue_deliveries(session: Session, now: dt.datetime) -> tuple[int, dt.datetime | None]:
    """Return the number of overdue deliveries, attempted or not, and when the oldest was due."""
    first_due_at = func.coalesce(_DELIVERY.packed_at, _DELIVERY.due_at)
    count, oldest = session.execute(
        select(func.count(), func.min(first_due_at)).where(WAITING, first_due_at <= now)
    ).one()
    return count, oldest


def oldest_overdue_due_at(session: Session, now: dt.datetime) -> dt.datetime | None:
    """Return when the oldest overdue delivery was due, or None if there is none."""
    return count_overdue_deliveries(session, now)[1]


def resend_delivery(session: Session, delivery_id: int, *, actor: Actor, now: dt.datetime) -> int:
    """Resend a delivery's parcel as a new one that is due immediately. The original stays in the log.

    Return the ID of the new parcel. An abandoned original is marked as resent.

    Raises:
        DeliveryNotFound: The delivery does not exist.
        DeliveryStillQueued: The delivery is still queued.
        LinkNotStored: The email contained an account link, which is no longer stored.
    """
    delivery = session.get(Delivery, delivery_id)
    if delivery is None:
        raise DeliveryNotFound(f"Expected a delivery, but {delivery_id} was not found.", delivery=delivery_id)
    if delivery.state == DeliveryState.WAITING:
        raise DeliveryStillQueued(f"Expected a delivery that has ended, but {delivery_id} is on its way.")
    if delivery.kind in ACCOUNT_MESSAGE_KINDS:
        raise LinkNotStored(f"Expected a message that can be resent, but {delivery_id} contained a link.")
    parcel = delivery.parcel or delivery.id
    # Messages that were dropped from a parcel are not resent with the rest of it.
    originals = session.scalars(
        select(Delivery).filter_by(parcel=parcel, state=delivery.state).order_by(_DELIVERY.id).with_for_update()
    ).all()
    new_parcel_id = queue_copies(
        session, originals or [delivery], Channel(delivery.channel), now=now, asked_by=actor.id
    )
    is_abandoned = (_DELIVERY.parcel == parcel, _DELIVERY.state == str(DeliveryState.DEAD))
    session.execute(update(Delivery).where(*is_abandoned).values(state=str(DeliveryState.REPEATED)))
    return new_parcel_id


def queue_copies(
    session: Session, deliveries: Sequence[Delivery], channel: Channel, *, now: dt.datetime, asked_by: str | None = None
) -> int:
    """Queue the messages of earlier deliveries as one parcel that is due at once, and return its id."""
    rows = [
        {
            "notification_id": row.notification_id,
            "person_id": row.person_id,
            "channel": str(channel),
            "kind": row.kind,
            "state": str(DeliveryState.WAITING),
            "digest": row.digest,
            "created_at": now,
            "due_at": now,
            "attempts": 0,
            "packed_at": now,
            "trouble": "",
            "texts": "",
            "again_of": row.parcel or row.id,
            "asked_by": asked_by,
            "taken_by": row.taken_by,
        }
        for row in deliveries
    ]
    new_ids: list[int] = sorted(session.scalars(insert(Delivery).returning(_DELIVERY.id), rows))
    session.execute(update(Delivery).where(_DELIVERY.id.in_(new_ids)).values(parcel=new_ids[0]))
    return new_ids[0]
