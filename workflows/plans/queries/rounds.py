"""The rounds of consultation on a plan as pages show them: who was invited, who came, what was said and answered."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import bindparam, func, select
from sqlalchemy.orm import Session

from workflows.core.calendar import day_of
from workflows.core.personal_data.masking import STAFF
from workflows.organization.name_order import name_order
from workflows.plans.consultation.consultations import offices_among
from workflows.plans.models import (
    IS_COUNTED,
    IS_IN,
    Attendance,
    Consultation,
    Document,
    Invitation,
    Opinion,
)
from workflows.plans.queries.consultation_opinions import FROM_TASKS, OpinionView, spoken_in
from workflows.plans.queries.notice_period import MeetingNotice, notices_of
from workflows.plans.queries.skipped_decisions import RoundLeftOut, left_out_of_rounds
from workflows.plans.states import Presence, Sector

_ROUNDS: Final = select(Consultation).where(Consultation.document_id == bindparam("plan")).order_by(Consultation.round)
_INVITED: Final = select(Invitation).where(Invitation.consultation_id == bindparam("round")).order_by(Invitation.id)
_ATTENDED: Final = select(Attendance).where(Attendance.consultation_id == bindparam("round")).order_by(Attendance.id)
_COUNTS: Final = (
    select(Opinion.disposition, func.count(), func.count().filter(FROM_TASKS, IS_IN))
    .where(Opinion.consultation_id == bindparam("round"), IS_COUNTED)
    .group_by(Opinion.disposition)
    .order_by(Opinion.disposition)
)


@dataclass(frozen=True, slots=True)
class SectorCount:
    """How many of a sector were invited, and how many came: `uninvited` of these without an invitation."""

    sector: str  # empty for those of whom it is not known
    invited: int
    came: int
    uninvited: int = 0


@dataclass(frozen=True, slots=True)
class PartyView:
    """Somebody invited or present: `came_as` where another name was written down, `presence` once it was held."""

    sector: str
    name: str
    came_as: str
    presence: str
    is_invited: bool = True


@dataclass(frozen=True, slots=True)
class ConsultationView:
    """One round of consultation."""

    id: int
    round: int
    instance_id: str | None
    edition: int | None
    amended: int | None
    meeting_date: dt.date | None
    held_on: dt.date | None
    opinions_until: dt.date | None  # the end that the public site shows
    place: str
    channel: str
    letter_number: str
    summary: str
    opened_at: dt.datetime
    closed_at: dt.datetime | None
    sectors: tuple[SectorCount, ...]
    parties: tuple[PartyView, ...]
    opinions: tuple[OpinionView, ...]  # the first page of those from tasks
    spoken: int  # how many of these there are
    answers: Mapping[str | None, int]  # admitted and held opinions, by what became of them
    offices: Mapping[str, str]  # the positions of the invited that have an inbox, by name
    is_answered: bool
    is_published: bool
    left_out: RoundLeftOut
    notice: MeetingNotice | None = None
    paper_id: int | None = None  # held before adoption: attendance and opinions are in its evidence


def consultations_of(session: Session, document: Document) -> tuple[ConsultationView, ...]:
    """Return the rounds of consultation on a plan with their registers."""
    found = session.scalars(_ROUNDS, {"plan": document.id}).all()
    notices = notices_of(session, [document.id]) if found else {}
    left_out = left_out_of_rounds(session, found)
    return tuple(_consultation(session, row, notices.get(row.id), left_out[row.id]) for row in found)


def _consultation(
    session: Session, row: Consultation, notice: MeetingNotice | None, left_out: RoundLeftOut
) -> ConsultationView:
    asked = session.scalars(_INVITED, {"round": row.id}).all()
    noted = session.scalars(_ATTENDED, {"round": row.id}).all()
    invited = Counter(one.sector for one in asked)
    came = Counter(one.sector for one in noted if one.presence != Presence.ABSENT)
    uninvited = Counter(one.sector for one in noted if one.invitation_id is None)
    counted = session.execute(_COUNTS, {"round": row.id}).all()
    spoken = sum(one[2] for one in counted)
    offices = offices_among(asked)
    return ConsultationView(
        id=row.id,
        round=row.round,
        instance_id=None if row.process_instance_id is None else str(row.process_instance_id),
        edition=row.edition_number,
        amended=row.amended_number,
        meeting_date=row.meeting_date,
        held_on=row.held_on,
        opinions_until=day_of(row.window_closes_at) if row.window_closes_at else row.held_on,
        place=row.place,
        channel=row.channel,
        letter_number=row.letter_number,
        summary=STAFF.mask(row.summary),
        opened_at=row.opened_at,
        closed_at=row.closed_at,
        notice=notice,
        paper_id=row.paper_id,
        left_out=left_out,
        sectors=tuple(
            SectorCount(sector, invited[sector], came[sector], uninvited[sector])
            for sector in (*Sector, "")
            if invited[sector] or came[sector]
        ),
        parties=_parties(asked, noted),
        opinions=spoken_in(session, row.id, offices, FROM_TASKS) if spoken else (),
        spoken=spoken,
        answers={disposition: count for disposition, count, _spoken in counted},
        offices=offices,
        is_answered=bool(row.answered_at or row.closed_at),
        is_published=row.published_at is not None,
    )


def _parties(asked: Sequence[Invitation], noted: Sequence[Attendance]) -> tuple[PartyView, ...]:
    """Return everybody by sector and name: the invited with what became of them, and who came uninvited."""
    by_invitation = {one.invitation_id: one for one in noted if one.invitation_id is not None}
    found = []
    for invitation in asked:
        there = by_invitation.get(invitation.id)
        other = there.name if there is not None and there.name != invitation.name else ""
        found.append(PartyView(invitation.sector, invitation.name, other, there.presence if there else ""))
    others = (one for one in noted if one.invitation_id is None)
    found += [PartyView(one.sector, one.name, "", one.presence, is_invited=False) for one in others]
    order = {str(sector): place for place, sector in enumerate(Sector)}
    return tuple(sorted(found, key=lambda party: (order.get(party.sector, len(order)), name_order(party.name))))
