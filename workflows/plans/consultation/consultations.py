"""Stores the rounds of consultation on a draft plan, with their invitations and attendance.

In each round, organisations from several sectors are invited to a meeting and give opinions. The planners answer each
opinion with a disposition, such as accepted.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from sqlalchemy import delete, func, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.form_values import code, day, mapping, rows, text
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.plans.errors import ReasonRequired
from saanphaen.workflows.plans.models import (
    HAS_OPINIONS,
    IS_ADMITTED,
    Attendance,
    Consultation,
    Document,
    Invitation,
    Opinion,
    OpinionGroup,
)
from saanphaen.workflows.plans.states import Disposition, Presence, Sector

MEETING = "meeting"
"""The channel of opinions that were given at the meeting."""
BEFORE = "before"
"""The channel of opinions that an invited office wrote in its task before the meeting."""
LINK_COMMENT_PREFIX: Final = "invitation/"
"""The start of the idempotency key (`Opinion.once`) of a comment that came through an invitee's personal link."""

ACCEPTING_DISPOSITIONS = (Disposition.ACCEPTED, Disposition.PARTLY)
"""The answers for which the draft is amended."""
# Matches the accepted groups of opinions, whose effect on the draft must be recorded.
NEEDS_EFFECT: Final = OpinionGroup.disposition.in_(ACCEPTING_DISPOSITIONS) & HAS_OPINIONS
SECTOR_NAMES = {
    Sector.CENTRAL: "ราชการส่วนกลาง",
    Sector.REGIONAL: "ราชการส่วนภูมิภาค",
    Sector.LOCAL: "องค์กรปกครองส่วนท้องถิ่น",
    Sector.STATE: "หน่วยงานอื่นของรัฐ",
    Sector.CIVIL: "ภาคประชาสังคม",
    Sector.BUSINESS: "ภาคธุรกิจเอกชน",
    Sector.CITIZEN: "ประชาชน",
}


def open_consultation(
    session: Session, document: Document, *, edition: int | None, instance_id: str, now: dt.datetime
) -> Consultation:
    """Open the next round of consultation on a plan."""
    last_round = (
        session.scalar(select(func.max(Consultation.round)).where(Consultation.document_id == document.id)) or 0
    )
    consultation = Consultation(
        document_id=document.id,
        round=last_round + 1,
        edition_number=edition,
        process_instance_id=int(instance_id),
        place="",
        channel="",
        letter_number="",
        summary="",
        opened_at=now,
    )
    session.add(consultation)
    session.flush()
    return consultation


def set_consulted_edition(session: Session, instance_id: str, edition: int) -> None:
    """Change the edition of a process instance's round, provided that nobody has been invited yet."""
    uninvited = (Consultation.process_instance_id == int(instance_id), Consultation.meeting_date.is_(None))
    session.execute(update(Consultation).where(*uninvited).values(edition_number=edition))


def find_consulted_edition(session: Session, instance_id: str) -> int | None:
    """Return the number of the edition that a process instance's round is about."""
    query = select(Consultation.edition_number).where(Consultation.process_instance_id == int(instance_id))
    return session.scalar(query.order_by(Consultation.id.desc()).limit(1))


def invite(
    session: Session,
    consultation: Consultation,
    meeting: object,
    letter: object,
    *,
    known_parties: Sequence[Mapping[str, str]],
    now: dt.datetime,
) -> Sequence[Invitation]:
    """Store a round's invitations by sector.

    `known_parties` gives the name, unit and role of each party that has an inbox.
    """
    values = mapping(meeting)
    consultation.meeting_date = day(values, "date")
    consultation.place = text(values, "place")
    consultation.channel = text(values, "channel")
    consultation.letter_number = text(mapping(letter), "document_number")
    inboxes = {party["name"]: party for party in known_parties}
    invited_names = {row.name for row in invitations_of(session, consultation)}
    for row in rows(values.get("invitations")):
        name = text(row, "name")
        if not name or name in invited_names:
            continue
        invited_names.add(name)
        party = inboxes.get(name, {})
        session.add(
            Invitation(
                consultation_id=consultation.id,
                sector=code(Sector, row.get("sector")),
                name=name,
                unit=party.get("unit"),
                role=party.get("role"),
                invited_at=now,
            )
        )
    session.flush()
    return invitations_of(session, consultation)


def participant_row(invitation: Invitation) -> dict[str, object]:
    """Return an invited office as an item of the process variable `PARTICIPANTS`."""
    return {"unit": invitation.unit, "role": invitation.role, "name": invitation.name, "sector": invitation.sector}


def attendance_row(invitation: Invitation) -> dict[str, object]:
    """Return an invitation as a row of the form for the minutes."""
    sector = SECTOR_NAMES[Sector(invitation.sector)]
    return {"id": invitation.id, "sector_name": sector, "name": invitation.name, "status": None}


def store_minutes(session: Session, consultation: Consultation, minutes: object) -> None:
    """Store a meeting's date, attendance and summary."""
    values = mapping(minutes)
    consultation.held_on = day(values, "held_on")
    consultation.summary = text(values, "summary")
    invited = {row.id: row for row in invitations_of(session, consultation)}
    for row in rows(values.get("attendance")):
        invitation = invited.get(int(text(row, "id") or 0))
        if invitation is None:
            continue
        session.add(
            Attendance(
                consultation_id=consultation.id,
                invitation_id=invitation.id,
                sector=invitation.sector,
                name=invitation.name,
                presence=code(Presence, row.get("status")),
            )
        )
    session.add_all(
        Attendance(
            consultation_id=consultation.id,
            # few sign-in lists give the sector
            sector=code(Sector, row["sector"]) if text(row, "sector") else "",
            name=text(row, "name"),
            presence=Presence.ATTENDED,
        )
        for row in rows(values.get("uninvited"))
        if text(row, "name")
    )


def drop_minutes(session: Session, consultation: Consultation) -> None:
    """Clear the minutes and attendance when the minutes are undone. The step's history keeps them."""
    consultation.held_on = None
    consultation.summary = ""
    session.execute(delete(Attendance).where(Attendance.consultation_id == consultation.id))
    session.flush()


def parse_disposition(answer: Mapping[str, object]) -> Disposition:
    """Return an answer's disposition, such as accepted or partly accepted.

    Raises:
        ReasonRequired: The answer does not accept the opinion in full and gives no reason.
    """
    disposition = code(Disposition, answer.get("disposition"))
    if disposition != Disposition.ACCEPTED and not text(answer, "reason"):
        raise ReasonRequired("Expected a reason to every opinion that is not accepted, but one has none.")
    return disposition


def invitations_of(session: Session, consultation: Consultation) -> Sequence[Invitation]:
    """Return the invitations of a round."""
    return session.scalars(
        select(Invitation).where(Invitation.consultation_id == consultation.id).order_by(Invitation.id)
    ).all()


def office_positions_by_name(invitations: Iterable[Invitation]) -> dict[str, str]:
    """Return the position of each invited office with an inbox, by the speaker name on its opinions."""
    return {row.name: group(row.role, row.unit) for row in invitations if row.unit and row.role}


def list_task_opinions(session: Session, consultation: Consultation) -> Sequence[Opinion]:
    """Return a round's opinions that were entered through tasks and need an answer."""
    query = select(Opinion).where(Opinion.consultation_id == consultation.id, Opinion.channel.in_((BEFORE, MEETING)))
    return session.scalars(query.where(IS_ADMITTED).order_by(Opinion.id)).all()
