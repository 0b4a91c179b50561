"""Many new tasks at a time are one message: at the bell, in the list, and as a letter."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import Final

from sqlalchemy import ColumnElement, exists, func, or_, select
from sqlalchemy.orm import Session, aliased

from workflows.notifications.models import GATHERED, Notification

SPAN: Final = dt.timedelta(minutes=30)
"""For how long further new tasks join an unread message; no more often than that does a letter of them leave."""

_N: Final = Notification.__table__.c


def open_gatherings(session: Session, persons: Collection[str], now: dt.datetime) -> dict[str, dt.datetime]:
    """Return of each of these persons the unread message that takes further new tasks, by when its first one came."""
    if not persons:
        return {}
    found = (
        select(_N.person_id, func.max(_N.gathered_at).label("since"))
        .where(_N.person_id.in_(persons), GATHERED, _N.gathered_at > now - SPAN, _N.read_at.is_(None))
        .group_by(_N.person_id)
    )
    return {row.person_id: row.since for row in session.execute(found)}


def is_newest(*, unread: bool) -> ColumnElement[bool]:
    """Return the condition that a message stands alone, or is the newest (unread) one of those that stand together."""
    other = aliased(Notification)
    newer = exists().where(
        other.person_id == _N.person_id, other.gathered_at == _N.gathered_at, other.id > _N.id,
        *([other.read_at.is_(None)] if unread else []),
    )  # fmt: skip
    return or_(_N.gathered_at.is_(None), ~newer)
