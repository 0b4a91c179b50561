"""Groups new tasks that arrive close together into one message in the unread count, the list and emails.

A person's notifications form a group if they have the same `gathered_at`, which is the group's start time.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import Final

from sqlalchemy import ColumnElement, exists, func, or_, select
from sqlalchemy.orm import Session, aliased

from workflows.notifications.models import IS_GROUPED, Notification

GROUPING_WINDOW: Final = dt.timedelta(minutes=30)
"""How long new tasks can join an unread group. It is also the minimum interval between emails about them."""

_NOTIFICATION: Final = Notification.__table__.c


def find_open_groups(session: Session, persons: Collection[str], now: dt.datetime) -> dict[str, dt.datetime]:
    """Return, by person, the start time of the unread group that further new tasks can still join."""
    if not persons:
        return {}
    query = (
        select(_NOTIFICATION.person_id, func.max(_NOTIFICATION.gathered_at).label("since"))
        .where(
            _NOTIFICATION.person_id.in_(persons),
            IS_GROUPED,
            _NOTIFICATION.gathered_at > now - GROUPING_WINDOW,
            _NOTIFICATION.read_at.is_(None),
        )
        .group_by(_NOTIFICATION.person_id)
    )
    return {row.person_id: row.since for row in session.execute(query)}


def is_newest(*, unread: bool) -> ColumnElement[bool]:
    """Return the condition that a notification is ungrouped, or is the newest (unread) one in its group."""
    other = aliased(Notification)
    newer = exists().where(
        other.person_id == _NOTIFICATION.person_id,
        other.gathered_at == _NOTIFICATION.gathered_at,
        other.id > _NOTIFICATION.id,
    )
    if unread:
        newer = newer.where(other.read_at.is_(None))
    return or_(_NOTIFICATION.gathered_at.is_(None), ~newer)
