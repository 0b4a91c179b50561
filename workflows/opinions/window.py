"""The time in which the public is heard: from the invitation to the meeting, or to a later day that was promised."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from workflows.calendar import day_of, end_of
from workflows.opinions.register import carry_in
from workflows.opinions.rounds import Round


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


def end_window(round_: Round, now: dt.datetime) -> None:
    """Close the window now, if it is open."""
    if open_until(round_, now):
        round_.consultation.window_closes_at = now


def end_with_meeting(round_: Round, now: dt.datetime) -> None:
    """Close the window with the minutes, unless a day after the meeting was promised."""
    closes, called_for = open_until(round_, now), round_.consultation.meeting_date
    if closes is not None and day_of(closes) <= (called_for or day_of(now)):
        end_window(round_, now)
