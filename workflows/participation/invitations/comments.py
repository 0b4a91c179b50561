"""Finds the comments that an invitee has sent, and says where their answers go."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.participation.invitations.models import InviteeContact
from saanphaen.workflows.participation.invitations.queries import InviteeRecords, find_by_code, is_link_valid
from saanphaen.workflows.participation.opinions.contacts import store_invitee_contact
from saanphaen.workflows.participation.opinions.rounds import round_of
from saanphaen.workflows.plans.consultation.consultations import LINK_COMMENT_PREFIX, office_positions_by_name
from saanphaen.workflows.plans.models import Opinion


def comment_key_prefix(invitee: InviteeRecords) -> str:
    """Return the start of the idempotency key of each of an invitee's comments."""
    return f"{LINK_COMMENT_PREFIX}{invitee.invitation.id}/"


def comments_of(session: Session, invitee: InviteeRecords) -> Sequence[Opinion]:
    """Return the comments that were sent with an invitee's link."""
    conditions = (
        Opinion.consultation_id == invitee.invitation.consultation_id,
        Opinion.once.startswith(comment_key_prefix(invitee)),
    )
    return session.scalars(select(Opinion).where(*conditions).order_by(Opinion.id)).all()


def address_answers(session: Session, invitee: InviteeRecords, now: dt.datetime) -> None:
    """Have the answers to an invitee's comments emailed to the invitation's present addresses, if it has any."""
    contact = session.get(InviteeContact, invitee.invitation.id)
    email = ", ".join(contact.valid_addresses) if contact else ""
    # A link that staff have replaced is not emailed, because a wrong address may have been the reason.
    has_link = bool(contact and (contact.sent_at or contact.send_at))
    for comment in comments_of(session, invitee):
        store_invitee_contact(session, comment, invitee.invitation.id, email, has_link=has_link, now=now)


def is_answered_by_email(invitee: InviteeRecords) -> bool:
    """Return whether an invitee can expect an email. An office with an inbox is notified there instead."""
    has_inbox = bool(office_positions_by_name([invitee.invitation]))
    return not has_inbox and bool(invitee.contact and invitee.contact.valid_addresses)


def invitee_awaiting_answers(session: Session, code: str, secret: str, now: dt.datetime) -> InviteeRecords | None:
    """Return the invitee of an expired link who has commented. Such a link still shows the comments' answers."""
    invitee = find_by_code(session, code, secret)
    if invitee is None or invitee.link.revoked_at:
        return None
    round_ = round_of(session, invitee.invitation.consultation_id)
    return invitee if not is_link_valid(session, round_, invitee.link, now) and comments_of(session, invitee) else None
