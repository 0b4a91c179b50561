"""Builds the keys of deadline notifications, and withdraws the notifications when the task ends.

The notifications are found again by rebuilding their keys from the deadline's history. In that table, `clock_id` is the
deadline, `rung` is the escalation level and `told` is a JSON object whose keys are the notified people.
"""

from __future__ import annotations

import datetime as dt
import json
from typing import Final

from sqlalchemy import ColumnElement, bindparam, exists, literal_column, select
from sqlalchemy.orm import Session

from saanphaen.engine import Prepared
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent
from saanphaen.workflows.deadlines.due_dates.states import DeadlineEventKind
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.notifications.muting import dismiss_notifications

TASK_ENDED_REASON: Final = "over"
"""The reason that the delivery log records for a withdrawn notification."""

_EVENT: Final = DeadlineEvent.__table__.c
# A literal, because SQLite's dialect writes the columns of RETURNING without their table.
_DEADLINE_ID: Final[ColumnElement[int]] = literal_column("clock_clock.id")
HAS_NOTIFICATIONS: Final[ColumnElement[bool]] = exists().where(
    _EVENT.clock_id == _DEADLINE_ID, _EVENT.told.is_not(None)
)
"""Whether anybody has been notified about a deadline."""

_NOTIFYING_EVENTS: Final = Prepared(
    select(_EVENT.kind, _EVENT.at, _EVENT.due, _EVENT.rung, _EVENT.told).where(
        _EVENT.clock_id == bindparam("clock"), _EVENT.told.is_not(None)
    )
)


def escalation_notification_key(deadline_id: int, level: int, due: dt.datetime) -> str:
    """Return the notification key for one escalation level of a due date."""
    return f"clock:{deadline_id}:{level:+d}:{due.isoformat()}"


def reminder_notification_key(deadline_id: int, day: dt.date) -> str:
    """Return the notification key for a manual reminder on a day."""
    return f"reminder:{deadline_id}:{day.isoformat()}"


def withdraw_deadline_notifications(session: Session, deadline_id: int, *, now: dt.datetime) -> None:
    """Mark all notifications about a deadline as read, and cancel the deliveries not yet sent."""
    keys = set()
    people = set()
    for event in _NOTIFYING_EVENTS.rows(session.connection(), {"clock": deadline_id}):
        is_escalation = event["kind"] == DeadlineEventKind.RUNG
        keys.add(
            escalation_notification_key(deadline_id, event["rung"], event["due"])
            if is_escalation
            else reminder_notification_key(deadline_id, day_of(event["at"]))
        )
        people |= json.loads(event["told"]).keys()
    notification_ids = select(Notification.id).where(Notification.person_id.in_(people), Notification.key.in_(keys))
    dismiss_notifications(session, notification_ids, reason=TASK_ENDED_REASON, now=now)
