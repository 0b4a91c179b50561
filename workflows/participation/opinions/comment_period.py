"""Opens and checks the public comment period, which lasts from the invitation to the advertised day.

The module `early_closing` can shorten it.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of, end_of
from saanphaen.workflows.participation.opinions.errors import WindowOpen
from saanphaen.workflows.participation.opinions.register import carry_over_late_opinions
from saanphaen.workflows.participation.opinions.rounds import Round


def open_comment_period(session: Session, round_: Round, last_day: dt.date | None, *, now: dt.datetime) -> None:
    """Open the comment period until `last_day`, or else until the day of the meeting.

    Late opinions that were waiting for the next round are moved into this one.
    """
    consultation = round_.consultation
    today = day_of(now)
    closes = end_of(max(last_day or consultation.meeting_date or today, today))
    consultation.window_opens_at = consultation.window_opens_at or now
    consultation.window_closes_at = max(
        closes, consultation.window_closes_at or closes
    )  # a second invitation shortens nothing
    carry_over_late_opinions(session, round_)


def open_until(round_: Round, now: dt.datetime) -> dt.datetime | None:
    """Return when the comment period closes, or None if it is not open."""
    closes = round_.consultation.window_closes_at
    return closes if closes is not None and now < closes else None


def ensure_comment_period_over(round_: Round, now: dt.datetime) -> None:
    """Raise `WindowOpen` while the public may still send opinions."""
    if closes := open_until(round_, now):
        raise WindowOpen(round=round_.key, until=day_of(closes))
