"""What became of the messages that left: searched and counted by administrators, and sent once more when they ask."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import func, insert, select, update
from sqlalchemy.orm import Session

from engine import Actor
from workflows.core.calendar import moment_of
from workflows.core.errors import DomainError
from workflows.notifications.channels import Channel
from workflows.notifications.kinds import OF_ACCOUNTS
from workflows.notifications.models import WAITING, Delivery, Notification
from workflows.notifications.states import DeliveryState

LONGEST_PAGE: Final = 200
_D: Final = Delivery.__table__.c
_UNDER_WAY: Final = dt.timedelta(days=31)
"""No message takes longer: summaries wait for the next working day, attempts end after days."""
_MOMENT: Final = dt.timedelta(microseconds=1)
_OF_SETTINGS: Final = (
    "mail_policy",
    "no_access",
    "oauth_not_offered",
    "proxy_failed",
    "proxy_unsupported",
    "host_unchecked",
)


class DeliveryNotFound(DomainError):
    """Expected a delivery, but there is none with this number.

    The notification delivery does not exist.
    """

    code = "delivery_not_found"


class StillOnItsWay(DomainError):
    """Expected a delivery that has ended, but this one still waits for its moment or its next attempt."""

    code = "still_on_its_way"


class NothingEnclosed(DomainError):
    """Expected a letter that says the same once more, but what it enclosed is not kept: a new link is sent instead."""

    code = "nothing_enclosed"


@dataclass(frozen=True, slots=True, kw_only=True)
class LogFilter:
    """What to look for; what is not given does not matter."""

    state: DeliveryState | None = None
    channel: Channel | None = None
    persons: Collection[str] | None = None
    day: dt.date | None = None  # on which it left; on which it was told, where it has not


def find_deliveries(
    session: Session, wanted: LogFilter, *, limit: int = 50, before: int | None = None
) -> Sequence[Delivery]:
    """Return deliveries, the newest first; `before` is the id of the last one of the page before."""
    query = select(Delivery)
    if wanted.state is not None:
        query = query.where(_D.state == str(wanted.state))
    if wanted.channel is not None:
        query = query.where(_D.channel == str(wanted.channel))
    if wanted.persons is not None:
        query = query.where(_D.person_id.in_(set(wanted.persons)))
    if wanted.day is not None:
        begin, end = (moment_of(wanted.day + dt.timedelta(days=days), dt.time.min) for days in (0, 1))
        told = _D.created_at >= begin - _UNDER_WAY, _D.created_at < end
        query = query.where(*told, func.coalesce(_D.sent_at, _D.created_at).between(begin, end - _MOMENT))
    if before is not None:
        query = query.where(_D.id < before)
    return session.scalars(query.order_by(_D.id.desc()).limit(max(1, min(limit, LONGEST_PAGE)))).all()


def facts_of(session: Session, deliveries: Sequence[Delivery]) -> dict[int, Mapping[str, object]]:
    """Return the facts of the messages of deliveries by the message's id, none of one that is no longer kept."""
    found: dict[int, Mapping[str, object]] = {row.notification_id: {} for row in deliveries}
    told = session.execute(select(Notification.id, Notification.facts).where(Notification.id.in_(found)))
    found.update((row.id, json.loads(row.facts)) for row in told)
    return found


def count_dead(session: Session) -> int:
    """Count the messages that did not reach their person, and that nobody tries any more."""
    dead = select(func.count()).select_from(Delivery).where(_D.state == str(DeliveryState.DEAD))
    return int(session.scalar(dead) or 0)


def trouble_of(code: str, answer: str) -> str:
    """Return what is kept of a failure: its code, and after a space the numbers that a mail server said."""
    return f"{code} {answer}".strip()


def refusals(session: Session) -> tuple[int, str]:
    """Count the waiting deliveries that were refused, not merely put off (4xx), and return the trouble of one."""
    is_refused = _D.trouble.like(trouble_of("%", "5%")) | _D.trouble.like(trouble_of("oauth_refused", "%"))
    is_refused |= _D.trouble.in_(_OF_SETTINGS)
    count, trouble = session.execute(select(func.count(), func.min(_D.trouble)).where(WAITING, is_refused)).one()
    return count, trouble or ""


def on_their_way(session: Session, now: dt.datetime) -> tuple[int, dt.datetime | None]:
    """Count the deliveries that should have arrived, tried before or not, and tell since when the oldest."""
    should_leave = func.coalesce(_D.packed_at, _D.due_at)
    count, oldest = session.execute(
        select(func.count(), func.min(should_leave)).where(WAITING, should_leave <= now)
    ).one()
    return count, oldest


def waiting_since(session: Session, now: dt.datetime) -> dt.datetime | None:
    """Return since when the oldest delivery that should have arrived is on its way, None where none is."""
    return on_their_way(session, now)[1]


def send_again(session: Session, delivery_id: int, *, actor: Actor, now: dt.datetime) -> int:
    """Send a parcel once more, as a new one that leaves at once; what became of the first stays written.

    Returns the id of the new one. A dead letter counts as taken care of from then on.

    Raises:
        DeliveryNotFound: There is none.
        StillOnItsWay: It has not ended yet.
        NothingEnclosed: It was a letter with a link to an account.
    """
    asked = session.get(Delivery, delivery_id)
    if asked is None:
        raise DeliveryNotFound(f"Expected a delivery, but {delivery_id} is none.", delivery=delivery_id)
    if asked.state == DeliveryState.WAITING:
        raise StillOnItsWay(f"Expected a delivery that has ended, but {delivery_id} is on its way.")
    if asked.kind in OF_ACCOUNTS:
        raise NothingEnclosed(f"Expected a letter that can be sent once more, but {delivery_id} enclosed a link.")
    parcel = asked.parcel or asked.id
    old = session.scalars(select(Delivery).where(_D.parcel == parcel).order_by(_D.id).with_for_update()).all()
    copy = queue_copies(session, old or [asked], Channel(asked.channel), now=now, asked_by=actor.id)
    dead = (_D.parcel == parcel, _D.state == str(DeliveryState.DEAD))
    session.execute(update(Delivery).where(*dead).values(state=str(DeliveryState.REPEATED)))
    return copy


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
    made: list[int] = sorted(session.scalars(insert(Delivery).returning(_D.id), rows))
    session.execute(update(Delivery).where(_D.id.in_(made)).values(parcel=made[0]))
    return made[0]
