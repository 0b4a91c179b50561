"""Turns a freshly seeded calendar into the one that earlier releases installed."""

import datetime as dt
import uuid

from sqlalchemy import delete, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar.models import CalendarRevision, Holiday
from saanphaen.workflows.core.calendar.reader import clear_cached_revision

CREMATION = dt.date(2026, 12, 16)
PLOUGHING = dt.date(2027, 5, 10)


def make_calendar_earlier(session: Session) -> None:
    """Remove the cremation, and make the Ploughing Day of 2027 an awaited holiday."""
    session.execute(delete(Holiday).filter_by(date=CREMATION))
    awaited = {"kind": "awaited", "date": dt.date(2027, 5, 1), "until": dt.date(2027, 5, 31), "source": None}
    session.execute(update(Holiday).filter_by(date=PLOUGHING).values(awaited))
    session.execute(update(CalendarRevision).values(stamp=uuid.uuid4().hex))  # Calendars are cached by their stamp.
    clear_cached_revision(session)
