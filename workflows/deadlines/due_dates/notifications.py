"""Names what people are told of a due date, and takes it back when the task is over: nobody has to read it any more."""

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
"""The reason that stands in the delivery log."""

_E: Final = ClockEvent.__table__.c
_OF_CLOCK: Final[ColumnElement[int]] = literal_column(
    "clock_clock.id"
)  # SQLite's dialect writes columns of RETURNING without their table
WAS_TOLD: Final[ColumnElement[bool]] = exists().where(_E.clock_id == _OF_CLOCK, _E.told.is_not(None))
"""Whether anybody was told anything of a clock."""

_TOLD: Final = Prepared(
    select(_E.kind, _E.at, _E.due, _E.rung, _E.told).where(_E.clock_id == bindparam("clock"), _E.told.is_not(None))
)


def key_of_rung(clock_id: int, rung: int, due: dt.datetime) -> str:
    """Return the key under which people are told a rung of a due date."""
    return f"clock:{clock_id}:{rung:+d}:{due.isoformat()}"


def key_of_reminder(clock_id: int, day: dt.date) -> str:
    """Return the key under which people are reminded by hand on a day."""
    return f"reminder:{clock_id}:{day.isoformat()}"


def take_back_told(session: Session, clock_id: int, *, now: dt.datetime) -> None:
    """Let all that people were told of a due date count as read, and what has not left yet stay here."""
    keys, people = set(), set()
    for line in _TOLD.rows(session.connection(), {"clock": clock_id}):
        is_rung = line["kind"] == ClockEventKind.RUNG
        keys.add(
            key_of_rung(clock_id, line["rung"], line["due"])
            if is_rung
            else key_of_reminder(clock_id, day_of(line["at"]))
        )
        people |= json.loads(line["told"]).keys()
    theirs = select(Notification.id).where(Notification.person_id.in_(people), Notification.key.in_(keys))
    take_back(session, theirs, reason=OVER, now=now)
