"""Leases queued deliveries to one sender at a time, and records the results.

This module does no network I/O. `take` packs and leases parcels in a short transaction, the sender works outside any
transaction, and `sent` or `put_off` records the result in a new one. If a sender crashes, another takes over when the
lease expires. A parcel keeps its key, so that the receiving service can detect a duplicate.
"""

from __future__ import annotations

import datetime as dt
import json
import uuid
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from sqlalchemy import Row, and_, func, select, text, update
from sqlalchemy.orm import Session

from workflows.core.jobs.backoff import DEFAULT_BACKOFF
from workflows.notifications.channels import Channel
from workflows.notifications.delivery.digests import IS_WAITING, let_rest, let_sleep, pack_digest, pack_new_tasks
from workflows.notifications.kinds import OF_ACCOUNTS, OF_OFFICE_HOURS, MessageKind
from workflows.notifications.messages import Message
from workflows.notifications.models import WAITING, Delivery, Notification, Preference
from workflows.notifications.preferences import Wishes, read_wishes
from workflows.notifications.states import DeliveryState

LEASE: Final = dt.timedelta(minutes=10)
"""How long a parcel is reserved for the sender that leased it."""

TOO_OLD: Final = dt.timedelta(days=5)
"""A delivery that fails for this long is abandoned as stale. RFC 5321, 4.5.4.1, asks for four to five days."""

_LONGEST_WAIT: Final = dt.timedelta(hours=1)
_KEYS: Final = uuid.UUID("6e0b5a52-3d3a-4e0e-9d53-6f1f3c0c7f11")  # An arbitrary namespace for parcel keys.
# Packing depends on what other workers have packed, so it is serialised. The lock ID is arbitrary, and the lock is
# released when the transaction ends.
_ONE_AT_A_TIME: Final = text("SELECT pg_advisory_xact_lock(5170003)")

_D: Final = Delivery.__table__.c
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
    messages: tuple[Message, ...]  # the oldest first
    enclosed: str = ""  # Encrypted content that may appear only in the email.
    taken_by: frozenset[int] = frozenset()  # IDs of the recipient's addresses that have already received it.


def earliest(session: Session, channel: Channel) -> dt.datetime | None:
    """Return when the next delivery on a channel is due."""
    due_at: dt.datetime | None = session.scalar(select(func.min(_D.due_at)).where(WAITING, _D.channel == str(channel)))
    return due_at


def take(session: Session, channel: Channel, *, now: dt.datetime, limit: int = 20) -> list[Parcel]:
    """Pack about `limit` due deliveries, the earliest first, and lease the parcels until `now` + `LEASE`.

    A digest is sent once on each working day of the recipient's unit, and otherwise waits for the next morning. New
    tasks are sent together. Reminders and events are not sent at night or on non-working days. Quiet hours also apply
    to the backlog after an outage, but not to manual resends or account emails.
    """
    if session.connection().dialect.name == "postgresql":
        session.execute(_ONE_AT_A_TIME)
    due = session.execute(
        select(_D.id, _D.person_id, _D.kind, _D.digest, _D.parcel, _D.again_of, _D.asked_by)
        .where(IS_WAITING, _D.channel == str(channel), _D.due_at <= now)
        .order_by(_D.due_at, _D.id)
        .limit(limit)
    ).all()
    preferences = _wishes(session, {row.person_id for row in due})
    office_hour_recipients = {row.id: row.person_id for row in due if _keeps_office_hours(row)}
    off_work = let_rest(
        session, channel, {person: preferences[person] for person in office_hour_recipients.values()}, now
    )
    due = [row for row in due if office_hour_recipients.get(row.id) not in off_work]
    in_quiet_hours = let_sleep(session, channel, preferences, now)
    due = [
        row for row in due if row.asked_by is not None or row.kind in OF_ACCOUNTS or row.person_id not in in_quiet_hours
    ]
    single_ids = [row.id for row in due if _leaves_alone(row)]
    if single_ids:
        session.execute(update(Delivery).where(_D.id.in_(single_ids)).values(parcel=_D.id, packed_at=now))
    groups = dict.fromkeys(
        (row.person_id, row.digest) for row in due if row.parcel is None and row.id not in single_ids
    )
    packed = {
        (person, digest): (pack_digest if digest else pack_new_tasks)(session, channel, person, now)
        for person, digest in groups
    }
    parcels = (row.parcel or (row.id if row.id in single_ids else packed[row.person_id, row.digest]) for row in due)
    return _lend(session, [parcel for parcel in dict.fromkeys(parcels) if parcel is not None], preferences, now)


def _keeps_office_hours(row: Any) -> bool:
    return row.kind in OF_OFFICE_HOURS and row.parcel is None and row.again_of is None


def _leaves_alone(row: Any) -> bool:
    return row.parcel is None and not row.digest and row.kind != MessageKind.NEW_TASK


def sent(session: Session, parcel: Parcel, *, now: dt.datetime, texts: str = "") -> None:
    """Record that a parcel was delivered, even if another sender has leased it in the meantime."""
    session.execute(
        update(Delivery)
        .where(_D.parcel == parcel.id, IS_WAITING)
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


def note_taken(session: Session, parcel: Parcel, addresses: Collection[int]) -> None:
    """Record which addresses have received a parcel, so that a retry for the others does not repeat it."""
    address_ids = ",".join(map(str, sorted(parcel.taken_by | set(addresses))))
    session.execute(update(Delivery).where(_mine(parcel)).values(taken_by=address_ids or None))


def put_off(session: Session, parcel: Parcel, trouble: str, *, now: dt.datetime, final: bool = False) -> bool:
    """Record a failed attempt, and return whether the parcel is abandoned. Retries end after `TOO_OLD`.

    Args:
        session: The database session.
        parcel: The parcel that could not be sent.
        trouble: The failure code. It must not include the remote server's text, which may name people.
        now: The current time.
        final: Whether the failure is permanent.
    """
    is_dead = final or now - parcel.since > TOO_OLD
    values: dict[str, object] = {
        "trouble": trouble,
        "due_at": None if is_dead else now + DEFAULT_BACKOFF.after(parcel.attempts),
    }
    if is_dead:
        values |= {"state": str(DeliveryState.DEAD), "enclosed": None}
    session.execute(update(Delivery).where(_mine(parcel)).values(**values))
    return is_dead


def give_back(session: Session, parcels: Sequence[Parcel], *, at: dt.datetime, trouble: str = "") -> None:
    """Release unsent parcels without counting an attempt. A failing parcel that is too old is abandoned.

    Args:
        session: The database session.
        parcels: The leased parcels that were not sent.
        at: The time of the next attempt.
        trouble: The failure code, or "" if sending was never tried.
    """
    failure = {"trouble": trouble} if trouble else {}
    for parcel in parcels:
        if trouble and at - parcel.since > TOO_OLD:
            put_off(session, parcel, trouble, now=at, final=True)
        else:
            session.execute(
                update(Delivery).where(_mine(parcel)).values(due_at=at, attempts=_D.attempts - 1, **failure)
            )


def wait(session: Session, parcel: Parcel, trouble: str, *, now: dt.datetime) -> None:
    """Postpone a parcel for an unreachable address by as long as it has already waited, counting no attempt."""
    pause = min(max(now - parcel.since, DEFAULT_BACKOFF.first), _LONGEST_WAIT)
    give_back(session, [parcel], at=now + pause, trouble=trouble)


def hold(session: Session, parcel: Parcel, *, until: dt.datetime) -> Parcel | None:
    """Extend the lease for a slow delivery. Return None if another sender has leased the parcel by now."""
    result = session.connection().execute(update(Delivery).where(_mine(parcel)).values(due_at=until))
    return replace(parcel, until=until) if result.rowcount else None


def drop(session: Session, parcel: Parcel, reason: str) -> None:
    """Cancel a parcel, for example because the recipient has left or has removed this channel."""
    values = {**_DROPPED, "trouble": reason}
    session.execute(update(Delivery).where(_mine(parcel)).values(**values))


def close_channel(session: Session, channel: Channel, *, now: dt.datetime) -> int:
    """Drop the due deliveries of a channel that this installation does not offer, and return their number.

    Otherwise they would all be sent at once when the channel is configured.
    """
    due = and_(IS_WAITING, _D.channel == str(channel), _D.due_at <= now)
    values = {**_DROPPED, "trouble": "channel_off"}
    return session.connection().execute(update(Delivery).where(due).values(**values)).rowcount


def _mine(parcel: Parcel) -> Any:
    """Return the condition for the parcel's rows while this sender's lease is still the current one."""
    return and_(_D.parcel == parcel.id, IS_WAITING, _D.due_at == parcel.until)


def _wishes(session: Session, persons: Collection[str]) -> dict[str, Wishes]:
    stored = {
        row.person_id: row for row in session.scalars(select(Preference).where(Preference.person_id.in_(persons)))
    }
    return {person: read_wishes(stored.get(person)) for person in persons}


def _lend(
    session: Session, parcels: Sequence[int], preferences: Mapping[str, Wishes], now: dt.datetime
) -> list[Parcel]:
    if not parcels:
        return []
    until = now + LEASE
    in_parcels = and_(_D.parcel.in_(parcels), IS_WAITING)
    session.execute(update(Delivery).where(in_parcels).values(due_at=until, attempts=_D.attempts + 1))
    rows = session.execute(
        select(Delivery.__table__, Notification.facts, Notification.read_at)
        .join(Notification, Notification.id == Delivery.notification_id)
        .where(in_parcels)
        .order_by(_D.id)
    ).all()
    rows_by_parcel: Mapping[int, list[Row[Any]]] = defaultdict(list)
    for row in rows:
        rows_by_parcel[row.parcel].append(row)
    return [
        _parcel(parcel, rows_by_parcel[parcel], preferences, until) for parcel in parcels if parcel in rows_by_parcel
    ]


def _parcel(parcel_id: int, rows: Sequence[Row[Any]], preferences: Mapping[str, Wishes], until: dt.datetime) -> Parcel:
    first = rows[0]
    return Parcel(
        id=parcel_id,
        key=uuid.uuid5(_KEYS, f"{parcel_id}:{first.created_at.isoformat()}:{first.person_id}"),
        person=first.person_id,
        channel=Channel(first.channel),
        language=preferences[first.person_id].language,
        digest=first.digest,
        attempts=first.attempts,
        since=first.packed_at or first.created_at,
        until=until,
        messages=tuple(
            Message(
                id=row.notification_id,
                kind=MessageKind(row.kind),
                facts=json.loads(row.facts),
                created_at=row.created_at,
                read_at=row.read_at,
            )
            for row in rows
        ),
        enclosed=first.enclosed or "",
        taken_by=frozenset(map(int, (first.taken_by or "").split(",") if first.taken_by else ())),
    )
