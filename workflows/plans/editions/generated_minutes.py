"""Decides whether minutes that were recorded in the application can replace an uploaded file.

An edition needs the minutes of the last consultation that was opened on it or on an earlier edition. If it had no
consultation, the minutes of the committee meeting that resolved on it count instead.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.plans.models import Consultation
from saanphaen.workflows.plans.records import ROUNDS
from saanphaen.workflows.plans.states import FileRole


@dataclass(frozen=True, slots=True)
class CommitteeMeeting:
    """A committee meeting that has one of a plan's tasks on its agenda, or has resolved it."""

    id: int
    number: str
    day: dt.date
    document_id: int
    task_id: str
    edition: int | None
    # Whether the meeting has been convened.
    is_called: bool
    has_final_minutes: bool


COMMITTEE_MEETINGS: Final = Hook[Callable[[Session, Collection[int]], Sequence[CommitteeMeeting]]]("committee meetings")


def committee_meetings(session: Session, document_ids: Collection[int]) -> Sequence[CommitteeMeeting]:
    """Return the committee meetings on the given plans, oldest first."""
    find = COMMITTEE_MEETINGS.find()
    return find(session, document_ids) if find else ()


class GeneratedMinutes:
    """Looks up the meetings and minutes of several plans. They are loaded on first use, for all plans at once."""

    def __init__(self, session: Session, document_ids: Collection[int]) -> None:
        self._session = session
        self._document_ids = document_ids

    def meeting_for(self, document_id: int, edition: int | None) -> Consultation | CommitteeMeeting | None:
        """Return the meeting whose minutes an edition needs. Without an edition, return the plan's last one."""
        rounds = [
            consultation
            for consultation in self._consultations
            if consultation.document_id == document_id
            and (edition is None or (consultation.edition_number or 0) <= edition)
        ]
        if rounds:
            # A round that was never held does not displace one that was held on the same edition.
            latest = rounds[0]
            held_rounds = (consultation for consultation in rounds if consultation.held_on or consultation.paper_id)
            return next(
                (
                    held_round
                    for held_round in held_rounds
                    if latest.edition_number in {None, held_round.edition_number}
                ),
                latest,
            )
        for meeting in reversed(self._committee_meetings):
            if meeting.document_id == document_id and meeting.edition and edition in {None, meeting.edition}:
                return meeting
        return None

    def are_final(self, document_id: int, edition: int | None) -> bool:
        """Return whether an edition's meeting has final minutes. A meeting recorded from paper has only a scan."""
        meeting = self.meeting_for(document_id, edition)
        if isinstance(meeting, Consultation):
            return meeting.held_on is not None and meeting.paper_id is None
        return meeting is not None and meeting.has_final_minutes

    def still_missing(self, roles: Collection[FileRole], document_id: int, edition: int | None) -> tuple[FileRole, ...]:
        """Return the missing file roles in `roles`, except the minutes if final generated minutes exist."""
        return tuple(role for role in roles if role is not FileRole.MINUTES or not self.are_final(document_id, edition))

    @cached_property
    def _consultations(self) -> Sequence[Consultation]:
        rounds = ROUNDS.of_each(self._session, self._document_ids)
        return [record.consultation for records in rounds.values() for record in reversed(records)]

    @cached_property
    def _committee_meetings(self) -> Sequence[CommitteeMeeting]:
        return committee_meetings(self._session, self._document_ids)


@once_per_reading
def generated_minutes(session: Session, *document_ids: int) -> GeneratedMinutes:
    """Return the generated minutes of some plans. The parts of one page share the result."""
    return GeneratedMinutes(session, document_ids)
