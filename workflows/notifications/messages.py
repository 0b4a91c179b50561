"""Stores notifications without duplicates, queues a delivery for each external channel, and lists and marks them.

A notification holds "facts", from which its text is rendered in the reader's language. `grouping` decides which
notifications the bell shows, and which of them it combines.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

import orjson
from sqlalchemy import Select, and_, bindparam, func, insert, or_, select, tuple_, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session, aliased

from saanphaen.engine import Prepared
from saanphaen.workflows.notifications.grouping import IS_ANNOUNCEMENT, IS_NEWS, find_groups, is_newest, topic_of
from saanphaen.workflows.notifications.kinds import MessageKind, is_sent_after_departure
from saanphaen.workflows.notifications.models import UNREAD_NEW_TASK, Delivery, Notification
from saanphaen.workflows.notifications.preferences import (
    IN_APP_ONLY,
    NewTaskTiming,
    RecipientSettings,
    load_recipient_settings,
)
from saanphaen.workflows.notifications.scheduling import schedule_deliveries
from saanphaen.workflows.notifications.states import DeliveryState

MAX_PAGE_SIZE: Final = 200
MAX_GROUPED_MESSAGES: Final = 2_000
_INSERT_BATCH_SIZE: Final = 500  # A statement accepts only a limited number of values.

_NOTIFICATION: Final = Notification.__table__.c
_UNREAD: Final = _NOTIFICATION.read_at.is_(None)
_GROUPED_COUNT: Final = (
    func.count() - func.count(_NOTIFICATION.gathered_at) + func.count(_NOTIFICATION.gathered_at.distinct())
)
"""Counts notifications, treating each group as one."""

_COUNT: Final = Prepared(
    select(_GROUPED_COUNT)
    .select_from(Notification)
    .where(_NOTIFICATION.person_id == bindparam("person"), _UNREAD, IS_NEWS)
)
_MARK_SUPERSEDED: Final = (
    update(Notification)
    .where(_NOTIFICATION.person_id == bindparam("person"), _NOTIFICATION.key == bindparam("name"), _UNREAD)
    .values(read_at=bindparam("at"))
)
_COLUMNS: Final = (
    _NOTIFICATION.id,
    _NOTIFICATION.kind,
    _NOTIFICATION.facts,
    _NOTIFICATION.created_at,
    _NOTIFICATION.read_at,
    _NOTIFICATION.gathered_at,
)


@dataclass(frozen=True, slots=True, kw_only=True)
class Notice:
    """A notification to create. Each person is notified at most once for each `key`.

    An urgent notice is sent immediately (or when quiet hours end), and the others in the morning digest. `channels`
    lists the channels that a rule requires; if it is empty, the person's preferences apply. The notification is stored
    whatever the channels. `with_task` means that the person is being notified of the new task at the
    same moment, so this notice goes only to people who have turned off messages about new tasks.
    """

    person_id: str
    kind: MessageKind
    key: str
    facts: Mapping[str, object]
    urgent: bool = False
    channels: tuple[str, ...] = ()
    with_task: bool = False
    in_app_only: bool = False  # Nothing is sent on any channel.


@dataclass(frozen=True, slots=True, kw_only=True)
class NotificationMessage:
    """A stored notification."""

    id: int
    kind: MessageKind
    facts: Mapping[str, object]
    created_at: dt.datetime
    read_at: dt.datetime | None
    gathered_at: dt.datetime | None = None  # The start time of the notification's group.


def notify(session: Session, notices: Sequence[Notice], *, now: dt.datetime) -> list[str]:
    """Create notifications, and return the people who had not received them before."""
    return [person for person, _key in create_notifications(session, notices, now=now)]


def create_notifications(
    session: Session, notices: Sequence[Notice], *, now: dt.datetime
) -> dict[tuple[str, str], int]:
    """Create notifications, and return the IDs of the new ones by person and key.

    Notifications and deliveries are written in the caller's transaction, so they are committed together with their
    cause. A notification about a muted plan is stored as read and is not sent.
    """
    created_ids: dict[tuple[str, str], int] = {}
    for start in range(0, len(notices), _INSERT_BATCH_SIZE):
        created_ids |= _insert_batch(session, notices[start : start + _INSERT_BATCH_SIZE], now)
    return created_ids


def _insert_batch(session: Session, notices: Sequence[Notice], now: dt.datetime) -> dict[tuple[str, str], int]:
    departed = {notice.person_id for notice in notices if is_sent_after_departure(notice.kind, notice.facts)}
    recipients = load_recipient_settings(
        session, {notice.person_id for notice in notices}, now, include_departed=departed
    )
    notices = [
        notice
        for notice in notices
        if not (notice.with_task and _wants_new_task_messages(recipients.get(notice.person_id, IN_APP_ONLY)))
    ]
    if not notices:
        return {}
    topics = [topic_of(notice.person_id, notice.kind, notice.facts) for notice in notices]
    group_starts = find_groups(session, {topic for topic in topics if topic}, now)
    rows = [
        {
            "person_id": notice.person_id,
            "kind": str(notice.kind),
            "key": notice.key,
            "facts": orjson.dumps(dict(notice.facts)).decode(),
            "created_at": now,
            "read_at": now
            if notice.with_task or _is_muted(notice, recipients.get(notice.person_id, IN_APP_ONLY))
            else None,
            "task_id": int(str(notice.facts["task_id"])) if notice.kind is MessageKind.NEW_TASK else None,
            "gathered_at": group_starts[topic] if topic else None,
        }
        for notice, topic in zip(notices, topics, strict=True)
    ]
    dialect = postgresql if session.connection().dialect.name == "postgresql" else sqlite
    statement = dialect.insert(Notification).on_conflict_do_nothing(index_elements=["person_id", "key"])
    inserted = (
        session.connection()
        .execute(statement.returning(_NOTIFICATION.id, _NOTIFICATION.person_id, _NOTIFICATION.key), rows)
        .all()
    )
    by_key = {(notice.person_id, notice.key): notice for notice in notices}
    delivery_rows = [
        row
        for notification_id, person, key in inserted
        for row in _delivery_rows(notification_id, by_key[person, key], recipients.get(person, IN_APP_ONLY), now)
    ]
    if delivery_rows:
        session.connection().execute(insert(Delivery), delivery_rows)
    return {(person, key): notification_id for notification_id, person, key in inserted}


def refresh_fact(session: Session, notices: Sequence[Notice], name: str) -> None:
    """Copy one fact from each notice to the stored notification with its key, without notifying anybody again."""
    values = {(notice.person_id, notice.key): notice.facts[name] for notice in notices if name in notice.facts}
    if not values:
        return
    query = select(_NOTIFICATION.id, _NOTIFICATION.person_id, _NOTIFICATION.key, _NOTIFICATION.facts).where(
        tuple_(_NOTIFICATION.person_id, _NOTIFICATION.key).in_(list(values))
    )
    for notification_id, person, key, stored in session.execute(query).all():
        facts = orjson.dumps(orjson.loads(stored) | {name: values[person, key]}).decode()
        statement = update(Notification).where(_NOTIFICATION.id == notification_id)
        session.connection().execute(statement.values(facts=facts))


def prefetch_unread_count(session: Session, person_id: str) -> None:
    """Send the query of `unread_count` together with the next database query."""
    _COUNT.ahead(session.connection(), {"person": person_id})


def unread_count(session: Session, person_id: str) -> int:
    """Count the unread entries of a person's bell. Every page needs this, so the statement is prepared once."""
    session.flush()
    return int(_COUNT.scalar(session.connection(), {"person": person_id}))


def list_notifications(
    session: Session,
    person_id: str,
    *,
    limit: int = 20,
    before: int | None = None,
    unread: bool = False,
    in_bell: bool = False,
) -> list[NotificationMessage]:
    """Return one page of a person's notifications, the newest first.

    Args:
        session: The database session.
        person_id: The recipient.
        limit: The maximum number of notifications.
        before: The ID of the last notification on the previous page.
        unread: Whether to return only unread notifications.
        in_bell: Whether to return only news, and only the newest notification of each group.
    """
    statement = select(*_COLUMNS).where(_NOTIFICATION.person_id == person_id)
    if unread:
        statement = statement.where(_UNREAD)
    if before is not None:
        statement = statement.where(_NOTIFICATION.id < before)
    if in_bell:
        statement = statement.where(IS_NEWS, is_newest(unread=unread))
    return _fetch_messages(
        session, statement.order_by(_NOTIFICATION.id.desc()).limit(max(1, min(limit, MAX_PAGE_SIZE)))
    )


def load_message_groups(
    session: Session, person_id: str, messages: Sequence[NotificationMessage]
) -> dict[dt.datetime, list[NotificationMessage]]:
    """Return all members of these messages' groups, the newest first, keyed by each group's start time."""
    moments = {message.gathered_at for message in messages if message.gathered_at is not None}
    groups: dict[dt.datetime, list[NotificationMessage]] = {moment: [] for moment in moments}
    if moments:
        query = select(*_COLUMNS).where(
            _NOTIFICATION.person_id == person_id, _NOTIFICATION.gathered_at.in_(moments), IS_NEWS
        )
        for message in _fetch_messages(session, query.order_by(_NOTIFICATION.id.desc()).limit(MAX_GROUPED_MESSAGES)):
            assert message.gathered_at is not None
            groups[message.gathered_at].append(message)
    return groups


def _fetch_messages(session: Session, statement: Select[Any]) -> list[NotificationMessage]:
    return [
        NotificationMessage(
            id=row.id,
            facts=orjson.loads(row.facts),
            kind=MessageKind(row.kind),
            created_at=row.created_at,
            read_at=row.read_at,
            gathered_at=row.gathered_at,
        )
        for row in session.execute(statement)
    ]


def mark_read(session: Session, person_id: str, message_id: int, *, now: dt.datetime) -> bool:
    """Mark a person's notification and the earlier ones of its group as read, and return whether any was unread."""
    selected = aliased(Notification)
    group_start = (
        select(selected.gathered_at).where(selected.id == message_id, selected.person_id == person_id).scalar_subquery()
    )
    in_group = or_(
        _NOTIFICATION.id == message_id, and_(_NOTIFICATION.gathered_at == group_start, _NOTIFICATION.id < message_id)
    )
    statement = update(Notification).where(_NOTIFICATION.person_id == person_id, _UNREAD, in_group)
    return session.connection().execute(statement.values(read_at=now)).rowcount > 0


def mark_all_read(session: Session, person_id: str, *, now: dt.datetime, upto: int | None = None) -> int:
    """Mark a person's notifications as read, up to the newest that they have seen, and count the entries.

    Announcements of tasks stay unread, because those that were read are no longer sent.
    """
    condition = and_(_NOTIFICATION.person_id == person_id, _UNREAD, ~IS_ANNOUNCEMENT)
    if upto is not None:
        condition = and_(condition, _NOTIFICATION.id <= upto)
    count = session.scalar(select(_GROUPED_COUNT).select_from(Notification).where(condition, IS_NEWS))
    session.connection().execute(update(Notification).where(condition).values(read_at=now))
    return int(count or 0)


def mark_superseded(session: Session, older: Iterable[tuple[str, str]], *, now: dt.datetime) -> None:
    """Mark notifications, given by person and key, as read because a newer reminder replaces them."""
    if rows := [{"person": person, "name": key, "at": now} for person, key in older]:
        session.connection().execute(_MARK_SUPERSEDED, rows)


def mark_new_tasks_superseded(session: Session, tasks: Collection[int], *, now: dt.datetime) -> None:
    """Mark the new-task notifications of these tasks as read because a newer notification replaces them."""
    if tasks:
        statement = update(Notification).where(_NOTIFICATION.task_id.in_(tasks), UNREAD_NEW_TASK)
        session.connection().execute(statement.values(read_at=now))


def _wants_new_task_messages(recipient: RecipientSettings) -> bool:
    return recipient.preferences.new_tasks is not NewTaskTiming.LIST


def _is_muted(notice: Notice, recipient: RecipientSettings) -> bool:
    return notice.facts.get("business_key") in recipient.muted


def _delivery_rows(
    notification_id: int, notice: Notice, recipient: RecipientSettings, now: dt.datetime
) -> list[dict[str, object]]:
    if notice.in_app_only or _is_muted(notice, recipient):
        return []
    return [
        {
            "notification_id": notification_id,
            "person_id": notice.person_id,
            "channel": str(scheduled.channel),
            "kind": str(notice.kind),
            "state": str(DeliveryState.WAITING),
            "digest": scheduled.digest,
            "created_at": now,
            "due_at": scheduled.at,
            "attempts": 0,
            "trouble": "",
            "texts": "",
        }
        for scheduled in schedule_deliveries(
            notice.kind, recipient, now, urgent=notice.urgent, rule_channels=notice.channels
        )
    ]
