"""Indexes the meetings and agreements of provinces and clusters."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import selectinload

from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.core.search.keywords import date_keywords
from saanphaen.workflows.core.search.sources import Changes, IndexableEntry, IndexSource
from saanphaen.workflows.organization.directory.search_scope import unit_keywords
from saanphaen.workflows.organization.units import unit_names
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.partnerships.models import Partnership
from saanphaen.workflows.plans.models import Consultation, Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_CONSULTATION_NAMES: Final = "การประชุมรับฟังความคิดเห็น การรับฟังความคิดเห็น consultative hearing"


def _committee_meetings(read: UnitOfWork, changes: Changes) -> Iterator[IndexableEntry]:
    meetings = select(Meeting).where(Meeting.id.in_(changes)).options(selectinload(Meeting.items))
    for meeting in read.session.scalars(meetings):
        committee = "ก.บ.ก." if meeting.unit in clusters() else "ก.บ.จ."
        yield IndexableEntry(
            record=meeting.id,
            category="meeting",
            scope=meeting.unit,
            title=f"การประชุมคณะกรรมการ ครั้งที่ {meeting.number} committee meeting",
            text=" · ".join((meeting.place, *(item.title for item in meeting.items))),
            keywords=f"{committee} {date_keywords(meeting.day)} {unit_keywords(meeting.unit)}",
        )


def _consultations(read: UnitOfWork, changes: Changes) -> Iterator[IndexableEntry]:
    rounds = select(Consultation, Document).join(Document).where(Consultation.id.in_(changes))
    has_meeting = Consultation.meeting_date.is_not(None) & Consultation.paper_id.is_(None)
    for consultation, document in read.session.execute(rounds.where(has_meeting)):
        dates = date_keywords(consultation.held_on or consultation.meeting_date)
        yield IndexableEntry(
            record=consultation.id,
            category="meeting",
            scope=document.unit,
            title="การประชุมปรึกษาหารือ consultation meeting",
            text=f"{consultation.place} · {document.title}",
            keywords=f"{_CONSULTATION_NAMES} {dates} {unit_keywords(document.unit)}",
        )


def _agreements(read: UnitOfWork, changes: Changes) -> Iterator[IndexableEntry]:
    changed = select(Partnership).where(Partnership.id.in_(changes)).options(selectinload(Partnership.all_commitments))
    agreements = read.session.scalars(changed).all()
    codes = {commitment.partner_code for agreement in agreements for commitment in agreement.commitments}
    names = unit_names(read.session, codes)
    for agreement in agreements:
        partners = (name for commitment in agreement.commitments for name in names.get(commitment.partner_code, ()))
        promises = (commitment.description for commitment in agreement.commitments)
        texts = dict.fromkeys((agreement.purpose, agreement.reference, *promises, *partners))
        yield IndexableEntry(
            record=agreement.id,
            category="agreement",
            scope=agreement.unit,
            title=agreement.title,
            text=" · ".join(filter(None, texts)),
            keywords=f"บันทึกข้อตกลงความร่วมมือ cooperation agreement MOU {agreement.kind} {unit_keywords(agreement.unit)}",
        )


MEETINGS: Final = IndexSource("meeting", _committee_meetings)
CONSULTATIONS: Final = IndexSource("consultation", _consultations)
AGREEMENTS: Final = IndexSource("agreement", _agreements)
