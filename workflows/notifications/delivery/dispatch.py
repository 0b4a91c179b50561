"""Hands out what is to leave, each to one sender at a time, and notes what became of it.

Nothing here talks to anybody: `take` packs and lends parcels for a while in a short transaction, the sender works
outside of any, and `sent` or `put_off` note it in another. A sender that dies leaves its parcels to the next when the
time is over; a parcel keeps its key, by which the other side can recognise that it has it already.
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
"""For how long a parcel belongs to who has taken it."""

TOO_OLD: Final = dt.timedelta(days=5)
"""What did not arrive for so long is a dead letter: news of last week help nobody (RFC 5321, 4.5.4.1, asks for four to
five days)."""

_LONGEST_WAIT: Final = dt.timedelta(hours=1)
_KEYS: Final = uuid.UUID("6e0b5a52-3d3a-4e0e-9d53-6f1f3c0c7f11")  # any constant: keys of parcels are made under it
# Packing looks at what others have packed; any constant number, ends with the transaction.
_ONE_AT_A_TIME: Final = text("SELECT pg_advisory_xact_lock(5170003)")

_D: Final = Delivery.__table__.c
_DROPPED: Final = {"state": str(DeliveryState.DROPPED), "due_at": None, "enclosed": None}


@dataclass(frozen=True, slots=True, kw_only=True)
class Parcel:
    """What leaves as one: a message, or the digest of a morning."""

    id: int
    key: uuid.UUID  # the same with every attempt
    person: str
    channel: Channel
    language: str
    digest: bool
    attempts: int  # with this one
    since: dt.datetime  # when it was to leave first
    until: dt.datetime  # when it may go to another sender
    messages: tuple[Message, ...]  # the oldest first
    enclosed: str = ""  # what only the letter may say, sealed
    taken_by: frozenset[int] = frozenset()  # of several addresses of the person, those that have it already


def earliest(session: Session, channel: Channel) -> dt.datetime | None:
    """Return when something is to leave next by a channel."""
    found: dt.datetime | None = session.scalar(select(func.min(_D.due_at)).where(WAITING, _D.channel == str(channel)))
    return found


def take(session: Session, channel: Channel, *, now: dt.datetime, limit: int = 20) -> list[Parcel]:
    """Pack what is due and lend it until `now` + `LEASE`, the earliest first; of many, about `limit` at once.

    A digest leaves on working days of its person's unit, once a day; else it waits for the next morning. New tasks
    leave together, reminders and events not at night or on a day off.
    What an outage left behind does not leave in its person's quiet hours either; only what somebody
    sends once more does.
    """
    if session.connection().dialect.name == "postgresql":
        session.execute(_ONE_AT_A_TIME)
    due = session.execute(
        select(_D.id, _D.person_id, _D.kind, _D.digest, _D.parcel, _D.again_of, _D.asked_by)
        .where(IS_WAITING, _D.channel == str(channel), _D.due_at <= now)
        .order_by(_D.due_at, _D.id)
        .limit(limit)
    ).all()
    wishes = _wishes(session, {row.person_id for row in due})
    of_work = {row.id: row.person_id for row in due if _keeps_office_hours(row)}
    resting = let_rest(session, channel, {person: wishes[person] for person in of_work.values()}, now)
    due = [row for row in due if of_work.get(row.id) not in resting]
    asleep = let_sleep(session, channel, wishes, now)
    due = [row for row in due if row.asked_by is not None or row.kind in OF_ACCOUNTS or row.person_id not in asleep]
    single = [row.id for row in due if _leaves_alone(row)]
    if single:
        session.execute(update(Delivery).where(_D.id.in_(single)).values(parcel=_D.id, packed_at=now))
    together = dict.fromkeys((row.person_id, row.digest) for row in due if row.parcel is None and row.id not in single)
    packed = {
        (person, digest): (pack_digest if digest else pack_new_tasks)(session, channel, person, now)
        for person, digest in together
    }
    parcels = (row.parcel or (row.id if row.id in single else packed[row.person_id, row.digest]) for row in due)
    return _lend(session, [parcel for parcel in dict.fromkeys(parcels) if parcel is not None], wishes, now)


def _keeps_office_hours(row: Any) -> bool:
    return row.kind in OF_OFFICE_HOURS and row.parcel is None and row.again_of is None


def _leaves_alone(row: Any) -> bool:
    return row.parcel is None and not row.digest and row.kind != MessageKind.NEW_TASK


def sent(session: Session, parcel: Parcel, *, now: dt.datetime, texts: str = "") -> None:
    """Note that the other side has taken a parcel, whoever has it in hand by now: it is with its person."""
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
    """Note which addresses of a person have a parcel, before it is put off for the others: they get it once."""
    numbers = ",".join(map(str, sorted(parcel.taken_by | set(addresses))))
    session.execute(update(Delivery).where(_mine(parcel)).values(taken_by=numbers or None))


def put_off(session: Session, parcel: Parcel, trouble: str, *, now: dt.datetime, final: bool = False) -> bool:
    """Note what went wrong; it is tried again after a pause, for `TOO_OLD`: then it is a dead letter, and this says so.

    Args:
        session: Where.
        parcel: What did not leave.
        trouble: The code of what went wrong; no words of the other side, which may name persons.
        now: When.
        final: Another attempt would end the same way.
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
    """Return what nobody could be given until `at`; it counts as no attempt, and ends when it is too old.

    Args:
        session: Where.
        parcels: What was taken in vain.
        at: When it is tried again.
        trouble: The code of why, unless nobody had tried.
    """
    why = {"trouble": trouble} if trouble else {}
    for parcel in parcels:
        if trouble and at - parcel.since > TOO_OLD:
            put_off(session, parcel, trouble, now=at, final=True)
        else:
            session.execute(update(Delivery).where(_mine(parcel)).values(due_at=at, attempts=_D.attempts - 1, **why))


def wait(session: Session, parcel: Parcel, trouble: str, *, now: dt.datetime) -> None:
    """Note that a person's own address cannot be reached: no attempt; it waits as long again as it has waited."""
    pause = min(max(now - parcel.since, DEFAULT_BACKOFF.first), _LONGEST_WAIT)
    give_back(session, [parcel], at=now + pause, trouble=trouble)


def hold(session: Session, parcel: Parcel, *, until: dt.datetime) -> Parcel | None:
    """Keep a parcel for longer, because handing it over may take so long; None where another sender has it by now."""
    held = session.connection().execute(update(Delivery).where(_mine(parcel)).values(due_at=until))
    return replace(parcel, until=until) if held.rowcount else None


def drop(session: Session, parcel: Parcel, reason: str) -> None:
    """Note that a parcel is not wanted any more: its person has left, or closed this channel."""
    values = {**_DROPPED, "trouble": reason}
    session.execute(update(Delivery).where(_mine(parcel)).values(**values))


def close_channel(session: Session, channel: Channel, *, now: dt.datetime) -> int:
    """Drop what is due by a channel that this installation does not offer; returns how much.

    It would else leave in a heap on the day on which the channel is set up.
    """
    due = and_(IS_WAITING, _D.channel == str(channel), _D.due_at <= now)
    values = {**_DROPPED, "trouble": "channel_off"}
    return session.connection().execute(update(Delivery).where(due).values(**values)).rowcount


def _mine(parcel: Parcel) -> Any:
    return and_(_D.parcel == parcel.id, IS_WAITING, _D.due_at == parcel.until)


def _wishes(session: Session, persons: Collection[str]) -> dict[str, Wishes]:
    chosen = {
        row.person_id: row for row in session.scalars(select(Preference).where(Preference.person_id.in_(persons)))
    }
    return {person: read_wishes(chosen.get(person)) for person in persons}


def _lend(session: Session, parcels: Sequence[int], wishes: Mapping[str, Wishes], now: dt.datetime) -> list[Parcel]:
    if not parcels:
        return []
    until = now + LEASE
    mine = and_(_D.parcel.in_(parcels), IS_WAITING)
    session.execute(update(Delivery).where(mine).values(due_at=until, attempts=_D.attempts + 1))
    rows = session.execute(
        select(Delivery.__table__, Notification.facts, Notification.read_at)
        .join(Notification, Notification.id == Delivery.notification_id)
        .where(mine)
        .order_by(_D.id)
    ).all()
    inside: Mapping[int, list[Row[Any]]] = defaultdict(list)
    for row in rows:
        inside[row.parcel].append(row)
    return [_parcel(parcel, inside[parcel], wishes, until) for parcel in parcels if parcel in inside]


def _parcel(number: int, rows: Sequence[Row[Any]], wishes: Mapping[str, Wishes], until: dt.datetime) -> Parcel:
    first = rows[0]
    return Parcel(
        id=number,
        key=uuid.uuid5(_KEYS, f"{number}:{first.created_at.isoformat()}:{first.person_id}"),
        person=first.person_id,
        channel=Channel(first.channel),
        language=wishes[first.person_id].language,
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
