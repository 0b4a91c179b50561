"""Compares the notice given for a consultation meeting with the notice period that the cycle requires."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from dataclasses import dataclass

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.read_cache import shared_row
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.records import ROUNDS


@dataclass(frozen=True, slots=True)
class MeetingNotice:
    """The dates on which a meeting's invitation was sent, and on which the meeting was planned and held."""

    invited_on: dt.date
    meeting_date: dt.date
    held_on: dt.date | None
    required_days: int  # In calendar days.

    @property
    def days(self) -> int:
        """The days of notice that were given, or 0 if the invitation came after the meeting."""
        return max(((self.held_on or self.meeting_date) - self.invited_on).days, 0)

    @property
    def is_signed_after_meeting(self) -> bool:
        """Whether the invitation was signed after the day of the meeting."""
        return (self.held_on or self.meeting_date) < self.invited_on

    @property
    def is_short(self) -> bool:
        """Whether the notice was shorter than the cycle requires."""
        return self.is_signed_after_meeting or self.days < self.required_days


def meeting_notices_by_round(session: Session, document_ids: Collection[int]) -> dict[int, MeetingNotice]:
    """Return the notice for each round of these plans that has invitations, by consultation ID."""
    notices = {}
    for plan_id, records in ROUNDS.of_each(session, document_ids).items():
        for round_, invited_at, *_figures in records:
            if invited_at is not None and round_.meeting_date is not None:
                required_days = shared_row(session, Cycle, shared_row(session, Document, plan_id).cycle_id).notice_days
                notices[round_.id] = MeetingNotice(
                    day_of(invited_at), round_.meeting_date, round_.held_on, required_days
                )
    return notices


def notice_if_signed(session: Session, document: Document, meeting_date: dt.date, now: dt.datetime) -> MeetingNotice:
    """Return the notice of an invitation that is signed now."""
    return MeetingNotice(day_of(now), meeting_date, None, session.get_one(Cycle, document.cycle_id).notice_days)
