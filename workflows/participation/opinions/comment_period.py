"""The public comment period: from the invitation until the end of the advertised day. See also `shortening`."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from workflows.core.calendar import day_of, end_of
from workflows.participation.opinions.errors import WindowOpen
from workflows.participation.opinions.register import carry_in
from workflows.participation.opinions.rounds import Round


def open_window(session: Session, round_: Round, last_day: dt.date | None, *, now: dt.datetime) -> None:
    """Let the public speak until a day, else that of the meeting, and take over what has waited for this round."""
    held, today = round_.consultation, day_of(now)
    closes = end_of(max(last_day or held.meeting_date or today, today))
    held.window_opens_at = held.window_opens_at or now
    held.window_closes_at = max(closes, held.window_closes_at or closes)  # a second invitation shortens nothing
    carry_in(session, round_)


def open_until(round_: Round, now: dt.datetime) -> dt.datetime | None:
    """Return when the window closes; None where it is not open."""
    closes = round_.consultation.window_closes_at
    return closes if closes is not None and now < closes else None


def ensure_closed(round_: Round, now: dt.datetime) -> None:
    """Raise `WindowOpen` while the public may still send opinions."""
    if closes := open_until(round_, now):
        raise WindowOpen(round=round_.key, until=day_of(closes))
