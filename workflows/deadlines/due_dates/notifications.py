"""Builds the keys of deadline notifications, and withdraws the notifications when the task ends."""

from __future__ import annotations

import datetime as dt
import json
from typing import Final

from sqlalchemy import ColumnElement, bindparam, exists, literal_column, select
from sqlalchemy.orm import Session

from engine import Prepared
from workflows.core.calendar import day_of
from workflows.deadlines.due_dates.models import ClockEvent
from workflows.deadlines.due_dates.states import ClockEventKind
from workflows.notifications.models import Notification
from workflows.notifications.muting import take_back

OVER: Final = "over"
"""The reason that the delivery log records for a withdrawn notification."""

_E: Final = ClockEvent.__table__.c
# A literal, because SQLite's dialect writes the columns of RETURNING without their table.
_OF_CLOCK: Final[ColumnElement[int]] = literal_column("clock_clock.id")
WAS_TOLD: Final[ColumnElement[bool]] = exists().where(_E.clock_id == _OF_CLOCK, _E.told.is_not(None))
"""Whether anybody has been notified about a deadline."""

_TOLD: Final = Prepared(
    select(_E.kind, _E.at, _E.due, _E.rung, _E.told).where(_E.clock_id == bindparam("clock"), _E.told.is_not(None))
)


def key_of_rung(deadline_id: int, level: int, due: dt.datetime) -> str:
    """Return the notification key for one escalation level of a due date."""
    return f"clock:{deadline_id}:{level:+d}:{due.isoformat()}"


def key_of_reminder(deadline_id: int, day: dt.date) -> str:
    """Return the notification key for a manual reminder on a day."""
    return f"reminder:{deadline_id}:{day.isoformat()}"


def take_back_told(session: Session, deadline_id: int, *, now: dt.datetime) -> None:
    """Mark all notifications about a deadline as read, and cancel the deliveries not yet sent."""
    keys = set()
    people = set()
    for event in _TOLD.rows(session.connection(), {"clock": deadline_id}):
        is_escalation = event["kind"] == ClockEventKind.RUNG
        keys.add(
            key_of_rung(deadline_id, event["rung"], event["due"])
            if is_escalation
            else key_of_reminder(deadline_id, day_of(event["at"]))
        )
        people |= json.loads(event["told"]).keys()
    notification_ids = select(Notification.id).where(Notification.person_id.in_(people), Notification.key.in_(keys))
    take_back(session, notification_ids, reason=OVER, now=now)
