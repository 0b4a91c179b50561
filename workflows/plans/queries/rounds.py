"""Builds the views of a plan's consultation rounds: invitations, attendance, opinions and answers.

In a round, organisations and the public comment on a draft plan. Opinions "from tasks" are those of invited offices and
those in the meeting's minutes. A disposition is the kind of answer that an opinion got, such as accepted.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.registers import Register, mapped_register
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.core.personal_data.masking import STAFF
from saanphaen.workflows.plans.consultation.consultations import office_positions_by_name
from saanphaen.workflows.plans.models import (
    IS_ADMITTED,
    IS_COUNTED,
    Attendance,
    Consultation,
    Document,
    Invitation,
    Opinion,
)
from saanphaen.workflows.plans.queries.consultation_opinions import FROM_TASKS, OpinionView, list_round_opinions
from saanphaen.workflows.plans.queries.notice_period import MeetingNotice, meeting_notices_by_round
from saanphaen.workflows.plans.queries.skipped_decisions import RoundSkips, skips_of_rounds
from saanphaen.workflows.plans.records import ATTENDANCE, INVITATIONS, ROUNDS, consultations
from saanphaen.workflows.plans.states import Presence, Sector

_ANSWER_COUNTS: Final = (
    select(Opinion.disposition, func.count(), func.count().filter(FROM_TASKS, IS_ADMITTED))
    .where(IS_COUNTED)
    .group_by(Opinion.consultation_id, Opinion.disposition)
    .order_by(Opinion.disposition)
)


class AnswerCount(NamedTuple):
    """How many opinions of a round have one kind of answer."""

    disposition: str | None
    opinions: int
    opinions_from_tasks: int


ANSWER_COUNTS: Final[Register[int, AnswerCount]] = mapped_register(
    _ANSWER_COUNTS, Opinion.consultation_id, lambda row: AnswerCount._make(row[:-1])
)
"""By the ID of a round, the number of its opinions for each kind of answer."""


@dataclass(frozen=True, slots=True)
class SectorCount:
    """How many people of a sector were invited and attended. `came` includes the `uninvited`."""

    sector: str  # empty if the sector is unknown
    invited: int
    came: int
    uninvited: int = 0


@dataclass(frozen=True, slots=True)
class PartyView:
    """A party that was invited to a consultation or attended it.

    `attended_as` is the name on the attendance list if it differs from the invitation. `presence` is empty until the
    meeting has been held.
    """

    sector: str
    name: str
    attended_as: str
    presence: str
    is_invited: bool = True


@dataclass(frozen=True, slots=True)
class RoundView:
    """The dates of one round of consultation."""

    id: int
    round: int
    instance_id: str | None
    meeting_date: dt.date | None
    held_on: dt.date | None
    opinions_until: dt.date | None  # the end that the public site shows
    letter_number: str
    closed_at: dt.datetime | None
    paper_id: int | None  # Set if the round was held before the unit used the application, and so is on paper.


@dataclass(frozen=True, slots=True)
class ConsultationView(RoundView):
    """One round of consultation, with its participants and opinions."""

    edition: int | None
    # The number of the edition that resulted from the round.
    amended: int | None
    place: str
    channel: str
    summary: str
    opened_at: dt.datetime
    sectors: tuple[SectorCount, ...]
    parties: tuple[PartyView, ...]
    opinions: tuple[OpinionView, ...]  # the first page of the opinions that came from tasks
    spoken: int  # the total number of opinions that came from tasks
    answers: Mapping[str | None, int]  # counts of admitted and held opinions by disposition
    offices: Mapping[str, str]  # the positions of invitees who have an inbox, by name
    is_answered: bool
    is_published: bool
    # The steps that administrators skipped.
    skips: RoundSkips
    notice: MeetingNotice | None = None


def rounds_of(session: Session, document: Document) -> tuple[RoundView, ...]:
    """Return the dates of a plan's rounds, without reading their participants and opinions."""
    return tuple(RoundView(**_dates_of(row)) for row in consultations(session, document.id))


def consultations_of(session: Session, document: Document) -> tuple[ConsultationView, ...]:
    """Return a plan's consultation rounds with their participants and opinions."""
    records = ROUNDS.of(session, document.id)
    notices = meeting_notices_by_round(session, [document.id])
    skips_by_round = skips_of_rounds(session, [record.consultation for record in records])
    invited = INVITATIONS.of_each(session, [record.consultation.id for record in records if record.invited_at])
    attended = ATTENDANCE.of_each(session, [record.consultation.id for record in records if record.has_attendance])
    counts = ANSWER_COUNTS.of_each(session, [record.consultation.id for record in records if record.has_opinions])
    return tuple(
        _consultation_view(
            session,
            row,
            notices.get(row.id),
            skips_by_round[row.id],
            invitations=invited.get(row.id, ()),
            attendance=attended.get(row.id, ()),
            answer_counts=counts.get(row.id, ()),
        )
        for row, *_figures in records
    )


def _dates_of(row: Consultation) -> dict[str, Any]:
    """Return the fields of `RoundView`."""
    return {
        "id": row.id,
        "round": row.round,
        "instance_id": None if row.process_instance_id is None else str(row.process_instance_id),
        "meeting_date": row.meeting_date,
        "held_on": row.held_on,
        "opinions_until": day_of(row.window_closes_at) if row.window_closes_at else row.held_on,
        "letter_number": row.letter_number,
        "closed_at": row.closed_at,
        "paper_id": row.paper_id,
    }


def _consultation_view(
    session: Session,
    row: Consultation,
    notice: MeetingNotice | None,
    skips: RoundSkips,
    *,
    invitations: Sequence[Invitation],
    attendance: Sequence[Attendance],
    answer_counts: Sequence[AnswerCount],
) -> ConsultationView:
    invited = Counter(invitation.sector for invitation in invitations)
    attended = Counter(attendee.sector for attendee in attendance if attendee.presence != Presence.ABSENT)
    uninvited = Counter(attendee.sector for attendee in attendance if attendee.invitation_id is None)
    task_opinion_count = sum(count.opinions_from_tasks for count in answer_counts)
    offices = office_positions_by_name(invitations)
    return ConsultationView(
        **_dates_of(row),
        edition=row.edition_number,
        amended=row.amended_number,
        place=row.place,
        channel=row.channel,
        summary=STAFF.mask(row.summary),
        opened_at=row.opened_at,
        notice=notice,
        skips=skips,
        sectors=tuple(
            SectorCount(sector, invited[sector], attended[sector], uninvited[sector])
            for sector in (*Sector, "")
            if invited[sector] or attended[sector]
        ),
        parties=_list_parties(invitations, attendance),
        opinions=list_round_opinions(session, row.id, offices, FROM_TASKS) if task_opinion_count else (),
        spoken=task_opinion_count,
        answers={disposition: count for disposition, count, _spoken in answer_counts},
        offices=offices,
        is_answered=bool(row.answered_at or row.closed_at),
        is_published=row.published_at is not None,
    )


def _list_parties(invitations: Sequence[Invitation], attendance: Sequence[Attendance]) -> tuple[PartyView, ...]:
    """Return the invitees with their attendance and the uninvited attendees, sorted by sector and name."""
    by_invitation = {attendee.invitation_id: attendee for attendee in attendance if attendee.invitation_id is not None}
    parties = []
    for invitation in invitations:
        record = by_invitation.get(invitation.id)
        attended_as = record.name if record is not None and record.name != invitation.name else ""
        parties.append(PartyView(invitation.sector, invitation.name, attended_as, record.presence if record else ""))
    uninvited = (attendee for attendee in attendance if attendee.invitation_id is None)
    parties += [
        PartyView(attendee.sector, attendee.name, "", attendee.presence, is_invited=False) for attendee in uninvited
    ]
    order = {str(sector): index for index, sector in enumerate(Sector)}
    return tuple(sorted(parties, key=lambda party: (order.get(party.sector, len(order)), name_order(party.name))))
