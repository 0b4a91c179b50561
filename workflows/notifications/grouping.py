"""Decides which notifications the bell shows, and combines those about one topic into one entry.

The bell holds news. Notifications that only repeat the inbox are stored and sent, but the bell leaves them out.
A person's notifications form a group if they have the same `gathered_at`, which is the group's start time.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from typing import Final, NamedTuple

import orjson
from sqlalchemy import ColumnElement, and_, exists, func, or_, select
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.notifications.kinds import Audience, MessageKind, NewTaskCause
from saanphaen.workflows.notifications.models import IS_GROUPED, Notification
from saanphaen.workflows.organization.bodies import DecisionOutcome

_NOTIFICATION: Final = Notification.__table__.c
_TICK: Final = dt.timedelta(microseconds=1)


def _mentions(word: str) -> ColumnElement[bool]:
    """Return the condition that a fact has this name or value. JSON escapes quotes, so no part of a text matches."""
    return _NOTIFICATION.facts.like(f'%"{word}"%')


def _is_kind(*kinds: MessageKind) -> ColumnElement[bool]:
    return or_(*(_NOTIFICATION.kind == str(kind) for kind in kinds))


IS_ANNOUNCEMENT: Final = and_(
    _is_kind(MessageKind.NEW_TASK),
    ~_mentions(NewTaskCause.RETURNED),
    ~_mentions(NewTaskCause.REJECTED),
    or_(~_mentions("reason"), *(_NOTIFICATION.facts.like(empty) for empty in ('%"reason":""%', '%"reason": ""%'))),
)
"""The condition that a notification only announces a task. A return or a reason, such as for a skip, is news."""

IS_NEWS: Final = ~or_(
    IS_ANNOUNCEMENT,
    # A reminder is news if it is about somebody else's task, or if a person sent it.
    and_(_is_kind(MessageKind.DUE_SOON, MessageKind.DUE_TODAY), _mentions(Audience.OWNER), ~_mentions("by")),
    and_(_is_kind(MessageKind.TAKEN_BACK), _mentions("unstarted")),
)
"""The condition that the bell shows a notification."""


class Topic(NamedTuple):
    """What the notifications of one group are about: a plan's review, or the proposals of offices for a plan."""

    person: str
    kind: str
    plan: str


def topic_of(person: str, kind: str, facts: Mapping[str, object]) -> Topic | None:
    """Return a notification's topic, or None if it has an entry of its own."""
    if kind == MessageKind.PLAN_RESULT:
        # A later decision must not cover a skipped review, or something that was done in the reader's name.
        stands_alone = facts.keys() & {"results", "for_you"} or facts.get("outcome") == DecisionOutcome.SKIPPED
        is_grouped = bool(facts.keys() & {"body", "stay_open"}) and not stands_alone
    else:
        is_proposal = kind == MessageKind.PLAN_OFFER and "sender_office" in facts and "act" not in facts
        is_grouped = is_proposal and facts.get("how") == "open"
    return Topic(person, kind, str(facts.get("business_key"))) if is_grouped else None


def find_groups(session: Session, topics: Collection[Topic], now: dt.datetime) -> dict[Topic, dt.datetime]:
    """Return the start time of each topic's group. A person's new groups start at least a microsecond apart."""
    if not topics:
        return {}
    is_grouped = and_(_NOTIFICATION.person_id.in_({topic.person for topic in topics}), IS_GROUPED)
    members = select(_NOTIFICATION.person_id, _NOTIFICATION.kind, _NOTIFICATION.facts, _NOTIFICATION.gathered_at).where(
        is_grouped, or_(*map(_mentions, {topic.plan for topic in topics}))
    )
    starts = {
        topic: start
        for person, kind, facts, start in session.execute(members)
        if (topic := topic_of(person, kind, orjson.loads(facts)))
    }
    if new_topics := sorted(set(topics) - starts.keys()):
        latest = select(_NOTIFICATION.person_id, func.max(_NOTIFICATION.gathered_at)).where(is_grouped)
        free = {person: start + _TICK for person, start in session.execute(latest.group_by(_NOTIFICATION.person_id))}
        for topic in new_topics:
            starts[topic] = max(now, free.get(topic.person, now))
            free[topic.person] = starts[topic] + _TICK
    return starts


def is_newest(*, unread: bool) -> ColumnElement[bool]:
    """Return the condition that a notification is ungrouped, or is the newest (unread) one in its group.

    Earlier releases grouped new tasks. The bell lists each of those that is news, because it hides the others.
    """
    other = aliased(Notification)
    newer = exists().where(
        other.person_id == _NOTIFICATION.person_id,
        other.gathered_at == _NOTIFICATION.gathered_at,
        other.id > _NOTIFICATION.id,
    )
    if unread:
        newer = newer.where(other.read_at.is_(None))
    return or_(_NOTIFICATION.gathered_at.is_(None), _is_kind(MessageKind.NEW_TASK), ~newer)
