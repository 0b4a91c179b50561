"""Tells a person something, once: a message in the application, and a delivery for each channel by which it leaves."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

import orjson
from sqlalchemy import Select, and_, bindparam, func, insert, or_, select, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session, aliased

from engine import Prepared
from workflows.notifications.grouping import is_newest, open_gatherings
from workflows.notifications.kinds import Arrival, MessageKind, reaches_who_left
from workflows.notifications.models import ARRIVED, Delivery, Notification
from workflows.notifications.preferences import NOWHERE, NewTasks, Reach, reach_of
from workflows.notifications.scheduling import plan
from workflows.notifications.states import DeliveryState

LONGEST_PAGE: Final = 200
MOST_TOGETHER: Final = 2_000
_AT_ONCE: Final = 500  # a statement takes so many values and no more

_N: Final = Notification.__table__.c
_UNREAD: Final = _N.read_at.is_(None)
_HOW_MANY: Final = func.count() - func.count(_N.gathered_at) + func.count(_N.gathered_at.distinct())
"""The number of messages, of which those that stand together are one."""

_COUNT: Final = Prepared(
    select(_HOW_MANY).select_from(Notification).where(_N.person_id == bindparam("person"), _UNREAD)
)
_OVERTAKE: Final = Prepared(
    update(Notification)
    .where(_N.person_id == bindparam("person"), _N.key == bindparam("name"), _UNREAD)
    .values(read_at=bindparam("at"))
)
_COLUMNS: Final = (_N.id, _N.kind, _N.facts, _N.created_at, _N.read_at, _N.gathered_at)


@dataclass(frozen=True, slots=True, kw_only=True)
class Notice:
    """Something to tell a person; the key names it, so that it is told at most once.

    An urgent one leaves at once (after the person's quiet hours), the others in the morning digest. `channels` are
    those that a rule asks for; none are the person's own choice. In the application it always stands. `with_task` says
    that the person is told at the same moment that this task has come to them: then this is said to those only who
    do not want to hear of new tasks.
    """

    person_id: str
    kind: MessageKind
    key: str
    facts: Mapping[str, object]
    urgent: bool = False
    channels: tuple[str, ...] = ()
    with_task: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Message:
    """Something a person was told."""

    id: int
    kind: MessageKind
    facts: Mapping[str, object]
    created_at: dt.datetime
    read_at: dt.datetime | None
    gathered_at: dt.datetime | None = None  # when the first of those came that stand together as one


def notify(session: Session, notices: Sequence[Notice], *, now: dt.datetime) -> list[str]:
    """Tell people something; returns the persons who had not been told it before."""
    return [person for person, _key in tell(session, notices, now=now)]


def tell(session: Session, notices: Sequence[Notice], *, now: dt.datetime) -> dict[tuple[str, str], int]:
    """Tell people many things; returns what nobody had told them before: the message by person and key.

    The message and its deliveries are rows of this transaction: whatever its reason, both are true or neither is.
    What is about a muted plan stands in the list as read, and does not leave.
    """
    told: dict[tuple[str, str], int] = {}
    for start in range(0, len(notices), _AT_ONCE):
        told |= _tell(session, notices[start : start + _AT_ONCE], now)
    return told


def _tell(session: Session, notices: Sequence[Notice], now: dt.datetime) -> dict[tuple[str, str], int]:
    gone = {one.person_id for one in notices if reaches_who_left(one.kind, one.facts)}
    reach = reach_of(session, {notice.person_id for notice in notices}, now, left_too=gone)
    notices = [one for one in notices if not (one.with_task and _hears_of_tasks(reach.get(one.person_id, NOWHERE)))]
    if not notices:
        return {}
    together = open_gatherings(session, {one.person_id for one in notices if one.kind is MessageKind.NEW_TASK}, now)
    rows = [
        {
            "person_id": notice.person_id,
            "kind": str(notice.kind),
            "key": notice.key,
            "facts": orjson.dumps(dict(notice.facts)).decode(),
            "created_at": now,
            "read_at": now if notice.with_task or _is_muted(notice, reach.get(notice.person_id, NOWHERE)) else None,
            **_arrival(notice, together, now),
        }
        for notice in notices
    ]
    dialect = postgresql if session.connection().dialect.name == "postgresql" else sqlite
    statement = dialect.insert(Notification).on_conflict_do_nothing(index_elements=["person_id", "key"])
    told = session.connection().execute(statement.returning(_N.id, _N.person_id, _N.key), rows).all()
    by_key = {(notice.person_id, notice.key): notice for notice in notices}
    leaving = [
        row
        for number, person, key in told
        for row in _deliveries(number, by_key[person, key], reach.get(person, NOWHERE), now)
    ]
    if leaving:
        session.connection().execute(insert(Delivery), leaving)
    return {(person, key): number for number, person, key in told}


def ask_unread_ahead(session: Session, person_id: str) -> None:
    """Ask for the number of `unread_count` with whatever is read next."""
    _COUNT.ahead(session.connection(), {"person": person_id})


def unread_count(session: Session, person_id: str) -> int:
    """Count what a person has not read yet; asked with every page, so its statement is made once."""
    session.flush()
    return int(_COUNT.scalar(session.connection(), {"person": person_id}))


def page(
    session: Session,
    person_id: str,
    *,
    limit: int = 20,
    before: int | None = None,
    unread: bool = False,
    gathered: bool = False,
) -> list[Message]:
    """Return what a person was told, the newest first.

    Args:
        session: Where.
        person_id: Whose messages.
        limit: How many at most.
        before: The id of the last message of the page before.
        unread: Only what was not read yet.
        gathered: Of those that stand together, only the newest.
    """
    statement = select(*_COLUMNS).where(_N.person_id == person_id)
    if unread:
        statement = statement.where(_UNREAD)
    if before is not None:
        statement = statement.where(_N.id < before)
    if gathered:
        statement = statement.where(is_newest(unread=unread))
    return _read(session, statement.order_by(_N.id.desc()).limit(max(1, min(limit, LONGEST_PAGE))))


def gathered_with(session: Session, person_id: str, messages: Sequence[Message]) -> dict[dt.datetime, list[Message]]:
    """Return all that stands together with these messages, the newest first, by when the first of each came."""
    moments = {message.gathered_at for message in messages if message.gathered_at is not None}
    found: dict[dt.datetime, list[Message]] = {moment: [] for moment in moments}
    if moments:
        same = select(*_COLUMNS).where(_N.person_id == person_id, _N.gathered_at.in_(moments))
        for message in _read(session, same.order_by(_N.id.desc()).limit(MOST_TOGETHER)):
            assert message.gathered_at is not None
            found[message.gathered_at].append(message)
    return found


def _read(session: Session, statement: Select[Any]) -> list[Message]:
    return [
        Message(
            id=row.id,
            kind=MessageKind(row.kind),
            facts=orjson.loads(row.facts),
            created_at=row.created_at,
            read_at=row.read_at,
            gathered_at=row.gathered_at,
        )
        for row in session.execute(statement)
    ]


def mark_read(session: Session, person_id: str, message_id: int, *, now: dt.datetime) -> bool:
    """Mark a message of a person as read, with those that stand together with it; tells whether any was unread."""
    own = aliased(Notification)
    together = select(own.gathered_at).where(own.id == message_id, own.person_id == person_id).scalar_subquery()
    these = or_(_N.id == message_id, _N.gathered_at == together)
    statement = update(Notification).where(_N.person_id == person_id, _UNREAD, these)
    return session.connection().execute(statement.values(read_at=now)).rowcount > 0


def mark_all_read(session: Session, person_id: str, *, now: dt.datetime, upto: int | None = None) -> int:
    """Mark what a person was told as read, up to the newest message they have seen; returns how much."""
    these = and_(_N.person_id == person_id, _UNREAD, *([] if upto is None else [_N.id <= upto]))
    count = session.scalar(select(_HOW_MANY).select_from(Notification).where(these))
    session.connection().execute(update(Notification).where(these).values(read_at=now))
    return int(count or 0)


def overtake(session: Session, older: Iterable[tuple[str, str]], *, now: dt.datetime) -> None:
    """Let messages, by person and key, count as read, because a newer one reminds of the same."""
    _OVERTAKE.put(session.connection(), *({"person": person, "name": key, "at": now} for person, key in older))


def overtake_arrivals(session: Session, tasks: Collection[int], *, now: dt.datetime) -> None:
    """Let the news that these tasks have come count as read, because something newer was told of them."""
    if tasks:
        told = update(Notification).where(_N.task_id.in_(tasks), ARRIVED)
        session.connection().execute(told.values(read_at=now))


def _arrival(notice: Notice, together: Mapping[str, dt.datetime], now: dt.datetime) -> dict[str, object]:
    """Return what the row of a new task has beside: the task with which it ends, and with which others it stands."""
    if notice.kind is not MessageKind.NEW_TASK:
        return {"task_id": None, "gathered_at": None}
    is_event = notice.facts.get("how") in {Arrival.RETURNED, Arrival.REJECTED}  # its reason must not go under in a sum
    since = None if is_event else together.get(notice.person_id, now)
    return {"task_id": int(str(notice.facts["task_id"])), "gathered_at": since}


def _hears_of_tasks(reach: Reach) -> bool:
    return reach.wishes.new_tasks is not NewTasks.LIST


def _is_muted(notice: Notice, reach: Reach) -> bool:
    return notice.facts.get("business_key") in reach.muted


def _deliveries(number: int, notice: Notice, reach: Reach, now: dt.datetime) -> list[dict[str, object]]:
    if _is_muted(notice, reach):
        return []
    return [
        {
            "notification_id": number,
            "person_id": notice.person_id,
            "channel": str(leaving.channel),
            "kind": str(notice.kind),
            "state": str(DeliveryState.WAITING),
            "digest": leaving.digest,
            "created_at": now,
            "due_at": leaving.at,
            "attempts": 0,
            "trouble": "",
            "texts": "",
        }
        for leaving in plan(notice.kind, reach, now, urgent=notice.urgent, named=notice.channels)
    ]
