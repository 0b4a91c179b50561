"""Leases queued deliveries to one sender at a time, and records the results.

A delivery is one notification on one channel, and a parcel is the deliveries that are sent as one message. Of a
delivery's columns, `trouble` is the failure code, `enclosed` is encrypted content, and `texts` names the template that
was used. `again_of` marks a resend, and `asked_by` the administrator who requested it.

This module does no network I/O. `lease_due_parcels` packs and leases parcels in a short transaction, the sender works
outside any transaction, and `mark_sent` or `record_delivery_failure` records the result in a new one. If a sender
crashes, another takes over when the lease expires. A parcel keeps its key, so that the receiving service can detect a
duplicate.
"""

from __future__ import annotations

import datetime as dt
import json
import uuid
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from sqlalchemy import Row, and_, func, select, text, true, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.jobs.backoff import DEFAULT_BACKOFF
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.digests import (
    IS_WAITING,
    pack_digest,
    pack_new_tasks,
    postpone_for_quiet_hours,
    postpone_to_working_morning,
)
from saanphaen.workflows.notifications.kinds import OFFICE_HOUR_KINDS, SECURITY_KINDS, MessageKind
from saanphaen.workflows.notifications.messages import NotificationMessage
from saanphaen.workflows.notifications.models import WAITING, Delivery, Notification, Preference
from saanphaen.workflows.notifications.preferences import NotificationPreferences, parse_preferences
from saanphaen.workflows.notifications.states import DeliveryState

LEASE: Final = dt.timedelta(minutes=10)
"""How long a parcel is reserved for the sender that leased it."""

MAX_RETRY_PERIOD: Final = dt.timedelta(days=5)
"""A delivery that fails for this long is abandoned as stale. RFC 5321, 4.5.4.1, asks for four to five days."""

BATCH_SIZE: Final = 20
_MAX_RETRY_DELAY: Final = dt.timedelta(hours=1)
_KEY_NAMESPACE: Final = uuid.UUID("6e0b5a52-3d3a-4e0e-9d53-6f1f3c0c7f11")  # An arbitrary namespace for parcel keys.
# Packing depends on what other workers have packed, so it is serialised. The lock ID is arbitrary, and the lock is
# released when the transaction ends.
_PACKING_LOCK: Final = text("SELECT pg_advisory_xact_lock(5170003)")

_DELIVERY: Final = Delivery.__table__.c
_DROPPED: Final = {"state": str(DeliveryState.DROPPED), "due_at": None, "enclosed": None}


@dataclass(frozen=True, slots=True, kw_only=True)
class Parcel:
    """One or more notifications that are sent as a single message, such as a morning digest."""

    id: int
    key: uuid.UUID  # Stays the same for every attempt.
    person: str
    channel: Channel
    language: str
    digest: bool
    attempts: int  # Includes the current attempt.
    since: dt.datetime  # When the parcel was first due to be sent.
    until: dt.datetime  # When the lease expires.
    messages: tuple[NotificationMessage, ...]  # the oldest first
    enclosed: str = ""  # Encrypted content that may appear only in the email.
    taken_by: frozenset[int] = frozenset()  # IDs of the recipient's addresses that have already received it.


def next_delivery_time(session: Session, channel: Channel) -> dt.datetime | None:
    """Return when the next delivery on a channel is due."""
    due_at: dt.datetime | None = session.scalar(
        select(func.min(_DELIVERY.due_at)).where(WAITING, _DELIVERY.channel == str(channel))
    )
    return due_at


def due_delivery_ids(session: Session, channel: Channel, *, now: dt.datetime, skipped: Collection[int]) -> list[int]:
    """Return the deliveries of the next batch."""
    due = select(_DELIVERY.id).where(IS_WAITING, _DELIVERY.channel == str(channel), _DELIVERY.due_at <= now)
    due = due.where(_DELIVERY.id.not_in(skipped)).order_by(_DELIVERY.due_at, _DELIVERY.id)
    return list(session.scalars(due.limit(BATCH_SIZE)))


def lease_due_parcels(
    session: Session,
    channel: Channel,
    *,
    now: dt.datetime,
    limit: int = BATCH_SIZE,
    only: Collection[int] | None = None,
) -> list[Parcel]:
    """Pack about `limit` due deliveries, the earliest first, and lease the parcels until `now` + `LEASE`.

    `only` limits the due deliveries to those with these IDs.

    A digest is sent once on each working day of the recipient's unit, and otherwise waits for the next morning. New
    tasks are sent together. Reminders and events are not sent at night or on non-working days. Quiet hours also apply
    to the backlog after an outage, but not to manual resends or security messages.
    """
    if session.connection().dialect.name == "postgresql":
        session.execute(_PACKING_LOCK)
    due = session.execute(
        select(
            _DELIVERY.id,
            _DELIVERY.person_id,
            _DELIVERY.kind,
            _DELIVERY.digest,
            _DELIVERY.parcel,
            _DELIVERY.again_of,
            _DELIVERY.asked_by,
        )
        .where(IS_WAITING, _DELIVERY.channel == str(channel), _DELIVERY.due_at <= now)
        .where(true() if only is None else _DELIVERY.id.in_(only))
        .order_by(_DELIVERY.due_at, _DELIVERY.id)
        .limit(limit)
    ).all()
    preferences = _load_preferences(session, {row.person_id for row in due})
    office_hour_recipients = {row.id: row.person_id for row in due if _keeps_office_hours(row)}
    off_work = postpone_to_working_morning(
        session, channel, {person: preferences[person] for person in office_hour_recipients.values()}, now
    )
    due = [row for row in due if office_hour_recipients.get(row.id) not in off_work]
    in_quiet_hours = postpone_for_quiet_hours(session, channel, preferences, now)
    due = [
        row
        for row in due
        if row.asked_by is not None or row.kind in SECURITY_KINDS or row.person_id not in in_quiet_hours
    ]
    single_ids = [row.id for row in due if _is_sent_alone(row)]
    if single_ids:
        session.execute(update(Delivery).where(_DELIVERY.id.in_(single_ids)).values(parcel=_DELIVERY.id, packed_at=now))
    groups = dict.fromkeys(
        (row.person_id, row.digest) for row in due if row.parcel is None and row.id not in single_ids
    )
    packed = {
        (person, digest): (pack_digest if digest else pack_new_tasks)(session, channel, person, now)
        for person, digest in groups
    }
    parcels = (row.parcel or (row.id if row.id in single_ids else packed[row.person_id, row.digest]) for row in due)
    return _lease(session, [parcel for parcel in dict.fromkeys(parcels) if parcel is not None], preferences, now)


def _keeps_office_hours(row: Any) -> bool:
    return row.kind in OFFICE_HOUR_KINDS and row.parcel is None and row.again_of is None


def _is_sent_alone(row: Any) -> bool:
    return row.parcel is None and not row.digest and row.kind != MessageKind.NEW_TASK


def mark_sent(session: Session, parcel: Parcel, *, now: dt.datetime, texts: str = "") -> None:
    """Record that a parcel was delivered, even if it was leased again or dropped while it was on its way."""
    is_unsent = _DELIVERY.state.in_([str(DeliveryState.WAITING), str(DeliveryState.DROPPED)])
    was_included = _DELIVERY.notification_id.in_([message.id for message in parcel.messages])
    session.execute(
        update(Delivery)
        .where(_DELIVERY.parcel == parcel.id, was_included, is_unsent)
        .values(
            state=str(DeliveryState.SENT),
            due_at=None,
            sent_at=now,
            trouble="",
            texts=texts,
            enclosed=None,
            taken_by=None,
        )
    )


def record_reached_addresses(session: Session, parcel: Parcel, addresses: Collection[int]) -> None:
    """Record which addresses have received a parcel, so that a retry for the others does not repeat it."""
    address_ids = ",".join(map(str, sorted(parcel.taken_by | set(addresses))))
    session.execute(update(Delivery).where(_is_still_leased(parcel)).values(taken_by=address_ids or None))


def record_delivery_failure(
    session: Session, parcel: Parcel, trouble: str, *, now: dt.datetime, final: bool = False
) -> bool:
    """Record a failed attempt, and return whether the parcel is abandoned. Retries end after `MAX_RETRY_PERIOD`.

    The delays between attempts are 1, 3, 9, 27 and 81 minutes, and then four hours.

    Args:
        session: The database session.
        parcel: The parcel that could not be sent.
        trouble: The failure code. It must not include the remote server's text, which may name people.
        now: The current time.
        final: Whether the failure is permanent.
    """
    is_dead = final or now - parcel.since > MAX_RETRY_PERIOD
    values: dict[str, object] = {
        "trouble": trouble,
        "due_at": None if is_dead else now + DEFAULT_BACKOFF.after(parcel.attempts),
    }
    if is_dead:
        values |= {"state": str(DeliveryState.DEAD), "enclosed": None}
    session.execute(update(Delivery).where(_is_still_leased(parcel)).values(**values))
    return is_dead


def record_lease_failure(session: Session, delivery_id: int, *, now: dt.datetime) -> None:
    """Count a failed attempt for a delivery that cannot be packed or loaded.

    It becomes a parcel of its own, so that it no longer spoils the recipient's digests.
    """
    delivery = session.scalar(select(Delivery).where(_DELIVERY.id == delivery_id, IS_WAITING))
    if delivery is None:
        return
    delivery.parcel = delivery.id
    delivery.packed_at = delivery.packed_at or now
    delivery.attempts += 1
    delivery.trouble = "not_written"
    delivery.due_at = now + DEFAULT_BACKOFF.after(delivery.attempts)
    if now - delivery.packed_at > MAX_RETRY_PERIOD:
        delivery.state = str(DeliveryState.DEAD)
        delivery.due_at = None
        delivery.enclosed = None


def release_parcels(session: Session, parcels: Sequence[Parcel], *, at: dt.datetime, trouble: str = "") -> None:
    """Release unsent parcels without counting an attempt. A failing parcel that is too old is abandoned.

    Args:
        session: The database session.
        parcels: The leased parcels that were not sent.
        at: The time of the next attempt.
        trouble: The failure code, or "" if sending was never tried.
    """
    failure = {"trouble": trouble} if trouble else {}
    for parcel in parcels:
        if trouble and at - parcel.since > MAX_RETRY_PERIOD:
            record_delivery_failure(session, parcel, trouble, now=at, final=True)
        else:
            session.execute(
                update(Delivery)
                .where(_is_still_leased(parcel))
                .values(due_at=at, attempts=_DELIVERY.attempts - 1, **failure)
            )


def postpone_unreachable(session: Session, parcel: Parcel, trouble: str, *, now: dt.datetime) -> None:
    """Postpone a parcel for an unreachable address by as long as it has already waited, counting no attempt."""
    pause = min(max(now - parcel.since, DEFAULT_BACKOFF.first), _MAX_RETRY_DELAY)
    release_parcels(session, [parcel], at=now + pause, trouble=trouble)


def extend_lease(session: Session, parcel: Parcel, *, until: dt.datetime) -> Parcel | None:
    """Extend the lease for a slow delivery. Return None if another sender has leased the parcel by now."""
    result = session.connection().execute(update(Delivery).where(_is_still_leased(parcel)).values(due_at=until))
    return replace(parcel, until=until) if result.rowcount else None


def drop_parcel(session: Session, parcel: Parcel, reason: str) -> None:
    """Cancel a parcel, for example because the recipient has left or has removed this channel."""
    values = {**_DROPPED, "trouble": reason}
    session.execute(update(Delivery).where(_is_still_leased(parcel)).values(**values))


def close_channel(session: Session, channel: Channel, *, now: dt.datetime) -> int:
    """Drop the due deliveries of a channel that this installation does not offer, and return their number.

    Otherwise they would all be sent at once when the channel is configured.
    """
    due = and_(IS_WAITING, _DELIVERY.channel == str(channel), _DELIVERY.due_at <= now)
    values = {**_DROPPED, "trouble": "channel_off"}
    return session.connection().execute(update(Delivery).where(due).values(**values)).rowcount


def _is_still_leased(parcel: Parcel) -> Any:
    """Return the condition for the parcel's rows while this sender's lease is still the current one."""
    return and_(_DELIVERY.parcel == parcel.id, IS_WAITING, _DELIVERY.due_at == parcel.until)


def _load_preferences(session: Session, persons: Collection[str]) -> dict[str, NotificationPreferences]:
    stored = {
        row.person_id: row for row in session.scalars(select(Preference).where(Preference.person_id.in_(persons)))
    }
    return {person: parse_preferences(stored.get(person)) for person in persons}


def _lease(
    session: Session, parcels: Sequence[int], preferences: Mapping[str, NotificationPreferences], now: dt.datetime
) -> list[Parcel]:
    if not parcels:
        return []
    until = now + LEASE
    in_parcels = and_(_DELIVERY.parcel.in_(parcels), IS_WAITING)
    session.execute(update(Delivery).where(in_parcels).values(due_at=until, attempts=_DELIVERY.attempts + 1))
    rows = session.execute(
        select(Delivery.__table__, Notification.facts, Notification.read_at)
        .join(Notification, Notification.id == Delivery.notification_id)
        .where(in_parcels)
        .order_by(_DELIVERY.id)
    ).all()
    rows_by_parcel: Mapping[int, list[Row[Any]]] = defaultdict(list)
    for row in rows:
        rows_by_parcel[row.parcel].append(row)
    return [
        _build_parcel(parcel, rows_by_parcel[parcel], preferences, until)
        for parcel in parcels
        if parcel in rows_by_parcel
    ]


def _build_parcel(
    parcel_id: int, rows: Sequence[Row[Any]], preferences: Mapping[str, NotificationPreferences], until: dt.datetime
) -> Parcel:
    first = rows[0]
    return Parcel(
        id=parcel_id,
        key=uuid.uuid5(_KEY_NAMESPACE, f"{parcel_id}:{first.created_at.isoformat()}:{first.person_id}"),
        person=first.person_id,
        channel=Channel(first.channel),
        language=preferences[first.person_id].language,
        digest=first.digest,
        attempts=first.attempts,
        since=first.packed_at or first.created_at,
        until=until,
        messages=tuple(
            NotificationMessage(
                id=row.notification_id,
                facts=json.loads(row.facts),
                kind=MessageKind(row.kind),
                created_at=row.created_at,
                read_at=row.read_at,
            )
            for row in rows
        ),
        enclosed=first.enclosed or "",
        taken_by=frozenset(map(int, (first.taken_by or "").split(",") if first.taken_by else ())),
    )
