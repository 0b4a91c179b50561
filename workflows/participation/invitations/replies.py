"""Stores the replies and comments that invitees send through their links. Neither counts as an arrival."""

from __future__ import annotations

import datetime as dt
import secrets
from typing import TYPE_CHECKING, Final, NamedTuple

from sqlalchemy.orm import Session

from saanphaen.workflows.participation.invitations.comments import address_answers, comment_key_prefix, comments_of
from saanphaen.workflows.participation.invitations.errors import TooManyComments
from saanphaen.workflows.participation.invitations.models import InvitationReply
from saanphaen.workflows.participation.invitations.queries import (
    InviteeRecords,
    find_by_code,
    get_invitee,
    is_link_valid,
)
from saanphaen.workflows.participation.invitations.rules import (
    get_or_create_contact,
    lock_meeting_for_staff,
    lock_open_meeting,
    validate_choice,
    validate_name,
)
from saanphaen.workflows.participation.opinions.register import NewOpinion, add_opinions
from saanphaen.workflows.participation.opinions.rounds import Round, round_of
from saanphaen.workflows.plans.consultation.consultations import BEFORE
from saanphaen.workflows.plans.states import OpinionChannel, OpinionState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_COMMENTS: Final = 50


class ReplyValues(NamedTuple):
    """The two fields of a reply."""

    answer: str
    representative: str


def invitee_of_valid_link(session: Session, code: str, secret: str, now: dt.datetime) -> InviteeRecords | None:
    """Return the invitee of a valid link."""
    invitee = find_by_code(session, code, secret)
    if invitee is None:
        return None
    round_ = round_of(session, invitee.invitation.consultation_id)
    return invitee if is_link_valid(session, round_, invitee.link, now) else None


def save_reply(session: Session, invitee: InviteeRecords, answer: str, representative: str = "") -> None:
    """Store or change a reply.

    A representative's name is optional, and is stored only if the invitee replies that they will be represented.
    """
    lock_open_meeting(session, round_of(session, invitee.invitation.consultation_id))
    invitee.participation.reply = validate_choice(answer, InvitationReply, "reply")
    is_named = answer == InvitationReply.REPRESENTED and representative.strip()
    get_or_create_contact(session, invitee).representative = (
        validate_name(representative, "representative") if is_named else ""
    )


def change_reply(session: Session, invitee: InviteeRecords, submitted: ReplyValues, shown: ReplyValues | None) -> bool:
    """Store the fields that the invitee changed, compared with the values `shown` on their page.

    Return whether a newer stored value was kept instead of a submitted one.
    """
    if shown is None:
        save_reply(session, invitee, *submitted)
        return False
    validate_choice(submitted.answer, InvitationReply, "reply")
    lock_open_meeting(session, round_of(session, invitee.invitation.consultation_id))
    contact = get_or_create_contact(session, invitee)
    session.refresh(contact)
    session.refresh(invitee.participation)
    if submitted.answer == InvitationReply.REPRESENTED and submitted.representative != shown.representative:
        save_reply(session, invitee, *submitted)
        return False
    if submitted.answer != shown.answer:
        save_reply(session, invitee, submitted.answer, contact.representative or submitted.representative)
    has_other_name = (
        submitted.answer == InvitationReply.REPRESENTED and contact.representative != submitted.representative
    )
    return has_other_name or invitee.participation.reply != submitted.answer


def record_reply(uow: UnitOfWork, round_: Round, invitation_id: int, answer: str, representative: str = "") -> None:
    """Store a reply that staff received by telephone or on paper."""
    lock_meeting_for_staff(uow, round_)
    save_reply(uow.session, get_invitee(uow.session, round_.id, invitation_id), answer, representative)


def add_comment(session: Session, invitee: InviteeRecords, text: str, subject: str, now: dt.datetime) -> bool:
    """Add a comment to the opinion register in the invitee's name, and return False if it is there already."""
    invitation = invitee.invitation
    round_ = round_of(session, invitation.consultation_id)
    lock_open_meeting(session, round_)
    subject = validate_name(subject, "subject") if subject.strip() else ""
    earlier_comments = comments_of(session, invitee)
    standing = (opinion for opinion in earlier_comments if opinion.state != OpinionState.WITHDRAWN)
    if any((opinion.on_what, opinion.text) == (subject, text) for opinion in standing):
        return False
    if len(earlier_comments) >= MAX_COMMENTS:
        raise TooManyComments(field="text")
    new_opinion = NewOpinion(
        text=text,
        way=OpinionChannel.INVITED,
        # The comment was given before the meeting.
        channel=BEFORE,
        given_at=now,
        sector=invitation.sector,
        speaker=invitation.name,
        on_what=subject,
        once=comment_key_prefix(invitee) + secrets.token_hex(12),
    )
    add_opinions(session, round_, [new_opinion])
    address_answers(session, invitee, now)
    return True
