"""Reads the invitees of a consultation, with their replies and attendance."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Sequence
from typing import Final, NamedTuple

from sqlalchemy import ColumnElement, SQLColumnExpression, exists, func, literal, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import NotFound
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.participation.invitations.links import find_link
from saanphaen.workflows.participation.invitations.models import InviteeContact, Participation, PersonalLink, WalkIn
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.models import Attendance, Consultation, Document, Invitation
from saanphaen.workflows.plans.states import FINAL_STATES, Presence

CONSULTATION_LINK_PURPOSE: Final = "consultation"
VALID_AFTER_MEETING: Final = dt.timedelta(days=14)
MAX_POSTPONEMENT: Final = dt.timedelta(days=365)
_INVITEES: Final = (
    select(Invitation, Participation, PersonalLink, InviteeContact)
    .join(Participation, Participation.invitation_id == Invitation.id)
    .join(PersonalLink, PersonalLink.id == Participation.link_id)
    .outerjoin(InviteeContact, InviteeContact.invitation_id == Invitation.id)
    .order_by(Invitation.id)
)
_ROUNDS: Final = select(Consultation, Document).join(Document, Document.id == Consultation.document_id)
_LATER_ROUND: Final = Consultation.__table__.alias("later_round").c
_MEETING_HAS_ENDED: Final = or_(
    Consultation.held_on.is_not(None),
    Consultation.answered_at.is_not(None),
    Consultation.published_at.is_not(None),
    Consultation.closed_at.is_not(None),
    Document.state.in_(FINAL_STATES),
    exists().where(_LATER_ROUND.document_id == Consultation.document_id, _LATER_ROUND.round > Consultation.round),
)
_ABBREVIATIONS: Final = {
    "อบต": "องค์การบริหารส่วนตำบล",
    "อบจ": "องค์การบริหารส่วนจังหวัด",
    "ทต.": "เทศบาลตำบล",
    "ทม.": "เทศบาลเมือง",
    "ทน.": "เทศบาลนคร",
    "สนง": "สำนักงาน",
    ".": "",
    " ": "",
}


class InviteeRecords(NamedTuple):
    """The database rows that belong to one invitation."""

    invitation: Invitation
    participation: Participation
    link: PersonalLink
    contact: InviteeContact | None

    @property
    def representative(self) -> str:
        """The name of the person who comes in the invitee's place, if one was given."""
        return self.contact.representative if self.contact else ""

    @property
    def attending_representative(self) -> str:
        """The name of the representative who was checked in. Until one is, it is the name in the reply."""
        if self.contact and self.participation.presence == Presence.REPRESENTED:
            return self.contact.arrived_representative
        return self.representative


class Headcount(NamedTuple):
    """The numbers of invitees and arrivals at a meeting."""

    invited: int
    arrived: int
    walk_ins: int


def get_meeting(session: Session, unit: str, round_id: int) -> Round:
    """Return a unit's consultation whose invitation is signed, or raise `NotFound`."""
    query = _ROUNDS.where(Document.unit == unit, Consultation.id == round_id, Consultation.meeting_date.is_not(None))
    if row := session.execute(query).first():
        return Round(*row)
    raise NotFound("There is no such consultation meeting.")


def is_meeting_open(session: Session, round_: Round) -> bool:
    """Return whether a meeting still awaits its minutes, and no later round has replaced it."""
    return not _round_matches(session, round_, _MEETING_HAS_ENDED)


def is_link_valid(session: Session, round_: Round, link: PersonalLink, now: dt.datetime) -> bool:
    """Return whether an invitee's link works, before its stored expiry or because it is extended."""
    if link.revoked_at:
        return False
    if link.is_valid(now):
        return True
    expires_at = literal(link.expires_at, PersonalLink.expires_at.type)
    return not _round_matches(session, round_, link_extension_ended(expires_at, now))


def link_extension_ended(expires_at: SQLColumnExpression[dt.datetime], moment: dt.datetime) -> ColumnElement[bool]:
    """Return the condition, on a consultation and its plan, that a link past its stored expiry no longer works.

    The stored expiry follows the planned day, but a meeting can be postponed. A link therefore also works while the
    meeting awaits its minutes, and for the usual period after the day on which it was held. A consultation may be
    abandoned without being ended, so this extends a link by at most `MAX_POSTPONEMENT`.
    """
    is_abandoned = expires_at < moment - MAX_POSTPONEMENT
    was_held = Consultation.held_on < day_of(moment) - VALID_AFTER_MEETING
    return is_abandoned | was_held | (Consultation.held_on.is_(None) & _MEETING_HAS_ENDED)


def _round_matches(session: Session, round_: Round, condition: ColumnElement[bool]) -> bool:
    query = select(Consultation.id).join(Document, Document.id == Consultation.document_id)
    return session.scalar(query.where(Consultation.id == round_.id, condition)) is not None


def list_invitees(session: Session, round_id: int, search: str = "") -> list[InviteeRecords]:
    """Return the invitees in the order of the signed list. Each word of `search` must be in one of their names."""
    matches = [InviteeRecords(*row) for row in session.execute(_INVITEES.where(Invitation.consultation_id == round_id))]
    for word in search.split():
        # Match an abbreviation and the text after it separately, so that รพ.ปัว (Pua Hospital) also finds its full
        # name, โรงพยาบาลสมเด็จพระยุพราชปัว.
        abbreviation, dot, remainder = word.rpartition(".")
        word_key = name_key(word)
        parts = (name_key(abbreviation + dot), name_key(remainder))
        keys = ((invitee, _search_key(invitee)) for invitee in matches)
        matches = [
            invitee for invitee, key in keys if word in key or word_key in key or all(part in key for part in parts)
        ]
    return matches


def _search_key(invitee: InviteeRecords) -> str:
    return name_key(f"{invitee.invitation.name} {invitee.representative} {invitee.attending_representative}")


def name_key(name: str) -> str:
    """Return a name without spaces and common abbreviations, for comparing."""
    name = expand_abbreviations(canonical(name)).casefold()
    for short, full in _ABBREVIATIONS.items():
        name = name.replace(short, full)
    return name


def get_invitee(session: Session, round_id: int, invitation_id: int) -> InviteeRecords:
    """Return an invitee of a consultation, or raise `NotFound`."""
    query = _INVITEES.where(Invitation.consultation_id == round_id, Invitation.id == invitation_id)
    if row := session.execute(query).first():
        return InviteeRecords(*row)
    raise NotFound("There is no such invitation.")


def find_invitee(session: Session, invitation_id: int) -> InviteeRecords | None:
    """Return the invitee of an invitation, if it still exists."""
    row = session.execute(_INVITEES.where(Invitation.id == invitation_id)).first()
    return InviteeRecords(*row) if row else None


def find_by_code(session: Session, code: str, secret: str) -> InviteeRecords | None:
    """Return the invitee of a genuine code, even if the link is expired or revoked."""
    link = find_link(session, code, secret, purpose=CONSULTATION_LINK_PURPOSE)
    row = session.execute(_INVITEES.where(Participation.link_id == link.id)).first() if link else None
    return InviteeRecords(*row) if row else None


def list_walk_ins(session: Session, round_id: int) -> Sequence[WalkIn]:
    """Return the people who arrived without an invitation, in order of arrival."""
    return session.scalars(select(WalkIn).filter_by(consultation_id=round_id).order_by(WalkIn.id)).all()


def check_in_day(invited: Sequence[InviteeRecords]) -> dt.date | None:
    """Return the day on which the desk checked in most invitees, so that an earlier test scan does not count."""
    days = Counter(day_of(arrived_at) for invitee in invited if (arrived_at := invitee.participation.arrived_at))
    return max(days, key=lambda day: (days[day], day), default=None)


def headcount(session: Session, round_id: int) -> Headcount:
    """Count the invitees and the arrivals."""
    walk_in_count = select(func.count()).where(WalkIn.consultation_id == round_id).scalar_subquery()
    counts = select(func.count(), func.count(Participation.presence), walk_in_count).join_from(
        Participation, Invitation
    )
    return Headcount(*session.execute(counts.where(Invitation.consultation_id == round_id)).one())


def presences(session: Session, round_: Round) -> dict[int | None, str | None]:
    """Return the presence of each invitee who came, by invitation ID. Recorded minutes override the check-in."""
    if round_.consultation.held_on:
        recorded = select(Attendance.invitation_id, Attendance.presence).filter_by(consultation_id=round_.id)
        return {
            invitation_id: presence
            for invitation_id, presence in session.execute(recorded)
            if invitation_id and presence != Presence.ABSENT
        }
    arrived = select(Participation.invitation_id, Participation.presence).join(Invitation)
    return {
        invitation_id: presence
        for invitation_id, presence in session.execute(arrived.where(Invitation.consultation_id == round_.id))
        if presence
    }
