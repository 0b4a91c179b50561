"""Manages the queue of invitation emails, and selects the expired personal data of invitations."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import ColumnElement, exists, or_, select, update
from sqlalchemy.orm import Session, aliased

from workflows.core.calendar import day_of
from workflows.participation.invitations.models import InviteeContact, Participation, PersonalLink, WalkIn
from workflows.participation.invitations.queries import (
    MAX_POSTPONEMENT,
    VALID_AFTER_MEETING,
    InviteeRecords,
    get_invitee,
    is_meeting_open,
)
from workflows.participation.opinions.rounds import round_of
from workflows.plans.models import Consultation, Document, Invitation
from workflows.plans.states import FINAL_STATES


def has_due_email(session: Session, now: dt.datetime) -> bool:
    """Return whether an email is due to be sent."""
    return bool(session.scalar(select(exists().where(InviteeContact.send_at <= now))))


def lease_email(session: Session, now: dt.datetime, until: dt.datetime) -> InviteeRecords | None:
    """Reserve the next due email. Emails whose link or meeting has ended are dropped."""
    due = select(InviteeContact).where(InviteeContact.send_at <= now).order_by(InviteeContact.send_at).limit(1)
    while contact := session.scalar(due.with_for_update(skip_locked=True)):
        round_ = round_of(session, session.get_one(Invitation, contact.invitation_id).consultation_id)
        invitee = get_invitee(session, round_.id, contact.invitation_id)
        if invitee.link.is_valid(now) and is_meeting_open(session, round_):
            contact.send_at = until
            contact.attempts += 1
            return invitee
        contact.send_at = None
        session.flush()
    return None


def record_email_attempt(
    session: Session, invitation_id: int, lease: dt.datetime, *, sent: dt.datetime | None, retry: dt.datetime | None
) -> None:
    """Store the result of an attempt, unless staff have changed the address or the link meanwhile.

    `lease` is the time until which `lease_email` reserved the email.
    """
    leased = update(InviteeContact).filter_by(invitation_id=invitation_id, send_at=lease)
    session.execute(leased.values(sent_at=sent, send_at=retry))


def expired_contacts(before: dt.datetime) -> ColumnElement[bool]:
    """Select the contacts whose link expired before a moment. As in `is_link_valid`, a postponement delays this."""
    later = aliased(Consultation)
    ended = or_(
        Consultation.answered_at.is_not(None),
        Consultation.published_at.is_not(None),
        Consultation.closed_at.is_not(None),
        Document.state.in_(FINAL_STATES),
        exists().where(later.document_id == Consultation.document_id, later.round > Consultation.round),
    )
    was_held = Consultation.held_on < day_of(before) - VALID_AFTER_MEETING
    is_abandoned = PersonalLink.expires_at < before - MAX_POSTPONEMENT
    expired = (
        select(Participation.invitation_id)
        .join(PersonalLink, PersonalLink.id == Participation.link_id)
        .join(Invitation, Invitation.id == Participation.invitation_id)
        .join(Consultation, Consultation.id == Invitation.consultation_id)
        .join(Document, Document.id == Consultation.document_id)
        .where(PersonalLink.expires_at < before, was_held | is_abandoned | (Consultation.held_on.is_(None) & ended))
    )
    return InviteeContact.invitation_id.in_(expired)


def expired_walk_ins(before: dt.datetime) -> ColumnElement[bool]:
    """Select earlier walk-ins that the minutes no longer need."""
    ended = Consultation.held_on.is_not(None) | Document.state.in_(FINAL_STATES)
    return (WalkIn.arrived_at < before) & WalkIn.consultation_id.in_(
        select(Consultation.id).join(Document).where(ended)
    )
