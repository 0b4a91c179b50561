"""Lists a unit's committee meetings together with its consultation meetings."""

from __future__ import annotations

from sqlalchemy import Subquery, func, literal, select, union_all
from sqlalchemy.orm import Session

from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.models import Consultation, Document


def count_meetings(session: Session, unit: str) -> int:
    """Count a unit's committee meetings and consultation meetings."""
    return session.scalar(select(func.count()).select_from(_meetings_subquery(unit))) or 0


def list_meetings(session: Session, unit: str, *, offset: int, limit: int) -> list[Meeting | Round]:
    """Return one page of meetings, the latest first."""
    columns = _meetings_subquery(unit).c
    page_query = select(columns.kind, columns.id).order_by(columns.day.desc(), columns.kind, columns.id.desc())
    page = session.execute(page_query.offset(offset).limit(limit)).all()
    committees = select(Meeting).where(Meeting.id.in_([key for kind, key in page if kind == "committee"]))
    rounds = select(Consultation, Document).join(Document, Document.id == Consultation.document_id)
    rounds = rounds.where(Consultation.id.in_([key for kind, key in page if kind == "consultation"]))
    meetings_by_key: dict[tuple[str, int], Meeting | Round] = {}
    for meeting in session.scalars(committees):
        meetings_by_key["committee", meeting.id] = meeting
    for consultation, document in session.execute(rounds):
        meetings_by_key["consultation", consultation.id] = Round(consultation, document)
    return [meetings_by_key[kind, key] for kind, key in page]


def _meetings_subquery(unit: str) -> Subquery:
    committees = select(literal("committee").label("kind"), Meeting.id, Meeting.day).where(Meeting.unit == unit)
    consultations = (
        select(literal("consultation"), Consultation.id, func.coalesce(Consultation.held_on, Consultation.meeting_date))
        .join_from(Consultation, Document, Document.id == Consultation.document_id)
        .where(Document.unit == unit, Consultation.meeting_date.is_not(None), Consultation.paper_id.is_(None))
    )
    return union_all(committees, consultations).subquery()
