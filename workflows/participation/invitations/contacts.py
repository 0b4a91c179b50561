"""Manages the queue of invitation emails, and selects the expired personal data of invitations."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, Update, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.typed_values.email_addresses import split_addresses, with_ascii_domain
from saanphaen.workflows.participation.invitations.models import InviteeContact, Participation, PersonalLink, WalkIn
from saanphaen.workflows.participation.invitations.queries import (
    InviteeRecords,
    get_invitee,
    is_meeting_open,
    link_extension_ended,
)
from saanphaen.workflows.participation.opinions.rounds import round_of
from saanphaen.workflows.plans.models import Consultation, Document, Invitation
from saanphaen.workflows.plans.states import FINAL_STATES


class DueInvitation(NamedTuple):
    """An invitation email that one worker has reserved `until` a time."""

    invitation_id: int
    attempt: int
    until: dt.datetime

    @property
    def key(self) -> str:
        """The key of this email in `uncertain_attempts`."""
        return email_key(self.invitation_id)


def email_key(invitation_id: int) -> str:
    """Return the key of an invitation's email in `uncertain_attempts`."""
    return f"invitation:{invitation_id}"


def find_due(session: Session, now: dt.datetime, skipped: Collection[int] = ()) -> int | None:
    """Return the invitation whose email has been due the longest."""
    due = select(InviteeContact.invitation_id).where(
        InviteeContact.send_at <= now, InviteeContact.invitation_id.not_in(skipped)
    )
    return session.scalar(due.order_by(InviteeContact.send_at, InviteeContact.invitation_id).limit(1))


def lease_email(session: Session, invitation_id: int, now: dt.datetime, until: dt.datetime) -> DueInvitation | None:
    """Reserve an email. Return None if it is no longer due, as when another worker has reserved it."""
    due = update(InviteeContact).filter_by(invitation_id=invitation_id).where(InviteeContact.send_at <= now)
    failures = session.scalar(due.values(send_at=until).returning(InviteeContact.attempts))
    return None if failures is None else DueInvitation(invitation_id, failures + 1, until)


def invitee_to_email(session: Session, due: DueInvitation, now: dt.datetime) -> InviteeRecords | None:
    """Return the invitee of a reserved email.

    Return None if staff have changed the address or the link meanwhile. If the link or the meeting has ended, also
    drop the email, which does not count as an attempt.
    """
    round_ = round_of(session, session.get_one(Invitation, due.invitation_id).consultation_id)
    invitee = get_invitee(session, round_.id, due.invitation_id)
    if invitee.contact is None or invitee.contact.send_at != due.until:
        return None
    if invitee.link.is_valid(now) and is_meeting_open(session, round_):
        return invitee
    session.execute(_while_leased(due).values(send_at=None))
    return None


def record_failure(session: Session, due: DueInvitation, *, retry: dt.datetime | None) -> None:
    """Store that an attempt failed, unless staff have changed the address or the link meanwhile."""
    session.execute(_while_leased(due).values(attempts=due.attempt, send_at=retry))


def record_sent(session: Session, due: DueInvitation, now: dt.datetime, *, refused: Collection[str]) -> None:
    """Store that the mail server took the email, except for the `refused` addresses, whose domains are in ASCII."""
    sent = _while_leased(due).values(sent_at=now, send_at=None)
    if refused:
        stored = session.scalar(select(InviteeContact.email).filter_by(invitation_id=due.invitation_id)) or ""
        addresses = sorted(split_addresses(stored), key=lambda address: with_ascii_domain(address) in refused)
        sent = sent.values(email=", ".join(addresses), attempts=-len(refused))
    session.execute(sent)


def troubled_emails(now: dt.datetime, *, overdue: dt.datetime) -> Select[int]:
    """Select the emails of working links that have failed for any address, or were due before `overdue`."""
    is_unsent = InviteeContact.sent_at.is_(None) & ((InviteeContact.attempts > 0) | (InviteeContact.send_at < overdue))
    return (
        select(InviteeContact.invitation_id)
        .join(Participation, Participation.invitation_id == InviteeContact.invitation_id)
        .join(PersonalLink, PersonalLink.id == Participation.link_id)
        .where(PersonalLink.revoked_at.is_(None), PersonalLink.expires_at > now)
        .where(is_unsent | (InviteeContact.attempts < 0))
    )


def _while_leased(due: DueInvitation) -> Update:
    return update(InviteeContact).filter_by(invitation_id=due.invitation_id, send_at=due.until)


def expired_contacts(before: dt.datetime) -> ColumnElement[bool]:
    """Select the contacts whose link, with any extension, expired before a moment."""
    expired = (
        select(Participation.invitation_id)
        .join(PersonalLink, PersonalLink.id == Participation.link_id)
        .join(Invitation, Invitation.id == Participation.invitation_id)
        .join(Consultation, Consultation.id == Invitation.consultation_id)
        .join(Document, Document.id == Consultation.document_id)
        .where(PersonalLink.expires_at < before, link_extension_ended(PersonalLink.expires_at, before))
    )
    return InviteeContact.invitation_id.in_(expired)


def expired_walk_ins(before: dt.datetime) -> ColumnElement[bool]:
    """Select earlier walk-ins that the minutes no longer need."""
    ended = Consultation.held_on.is_not(None) | Document.state.in_(FINAL_STATES)
    return (WalkIn.arrived_at < before) & WalkIn.consultation_id.in_(
        select(Consultation.id).join(Document).where(ended)
    )
