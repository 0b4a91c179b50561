"""Issues, emails, revokes and replaces the personal links of a consultation's invitees.

With the link, an invitee can reply, comment on the draft plan and check in without an account. A walk-in is a person
who came to the meeting without an invitation.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import InstanceNotActive, UnitOfWork
from saanphaen.workflows.core.calendar import day_of, end_of
from saanphaen.workflows.core.jobs import uncertain_attempts
from saanphaen.workflows.core.typed_values.email_addresses import split_addresses
from saanphaen.workflows.core.typed_values.email_lists import read_typed_addresses
from saanphaen.workflows.participation.invitations import links
from saanphaen.workflows.participation.invitations.comments import address_answers
from saanphaen.workflows.participation.invitations.contacts import email_key
from saanphaen.workflows.participation.invitations.errors import ConsultationPaused, InvalidEmail
from saanphaen.workflows.participation.invitations.models import InviteeContact, Participation
from saanphaen.workflows.participation.invitations.queries import (
    CONSULTATION_LINK_PURPOSE,
    VALID_AFTER_MEETING,
    get_invitee,
    is_link_valid,
    list_walk_ins,
    name_key,
)
from saanphaen.workflows.participation.invitations.rules import (
    MAX_NAME_LENGTH,
    get_or_create_contact,
    lock_meeting_for_staff,
    validate_choice,
    validate_uninvited_name,
)
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.participation.stakeholders.permissions import access_of
from saanphaen.workflows.participation.stakeholders.queries import invitation_addresses
from saanphaen.workflows.plans.consultation.consultations import participant_row
from saanphaen.workflows.plans.consultation.organization_parties import KnownParties
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP, PARTICIPANTS
from saanphaen.workflows.plans.models import Invitation
from saanphaen.workflows.plans.states import Presence, Sector


def issue_links(session: Session, round_: Round, now: dt.datetime) -> None:
    """Give each new invitation a link, and queue its email if the register has an address and the meeting is ahead."""
    unlinked = select(Invitation).outerjoin(Participation).where(Participation.link_id.is_(None))
    invitations = session.scalars(unlinked.where(Invitation.consultation_id == round_.id).order_by(Invitation.id)).all()
    new_links = [links.new_link(CONSULTATION_LINK_PURPOSE, _expiry(round_, now)) for _ in invitations]
    session.add_all(new_links)
    session.flush()
    emails: dict[str, str] = {}
    if _is_meeting_ahead(round_, now):
        for name, addresses in invitation_addresses(session, round_.document.unit, now):
            key = name_key(name)
            emails[key] = "" if key in emails else addresses  # a namesake must not receive the link
    for invitation, link in zip(invitations, new_links, strict=True):
        session.add(Participation(invitation_id=invitation.id, link_id=link.id))
        # An invalid address from the register is kept, so that the meeting's page can name it.
        if email := ", ".join(split_addresses(emails.get(name_key(invitation.name), "").lower())):
            session.add(InviteeContact(invitation_id=invitation.id, email=email, send_at=now))
    session.flush()


def add_invitee(uow: UnitOfWork, round_: Round, name: str, sector: str) -> int:
    """Invite somebody after the letter was signed, and return the invitation's id. A walk-in keeps their arrival.

    An office with an inbox may then read the plan and is notified of its answers, like those on the signed list. Until
    the day of the meeting, it also gets the task to give its opinion.
    """
    instance_id = round_.consultation.process_instance_id
    if instance_id:  # The steps of the process also lock the instance before the round.
        uow.instances.hold(str(instance_id))
    lock_meeting_for_staff(uow, round_)
    session = uow.session
    name = validate_uninvited_name(session, round_, name)
    sector = validate_choice(sector, Sector, "sector")
    invitation = Invitation(consultation_id=round_.id, name=name, sector=sector, invited_at=uow.now)
    parties = KnownParties().of_consultation(session, round_.document.unit, uow.now)
    namesakes = [party for party in parties if name_key(party.name) == name_key(name)]
    if len(namesakes) == 1 and namesakes[0].unit:
        invitation.unit, invitation.role = namesakes[0].unit, namesakes[0].role
    session.add(invitation)
    session.flush()
    issue_links(session, round_, uow.now)
    if instance_id and invitation.role and _is_meeting_ahead(round_, uow.now):
        _ask_for_opinion(uow, str(instance_id), invitation)
    for walk_in in list_walk_ins(session, round_.id):
        if name_key(walk_in.name) == name_key(name):
            participation = session.get_one(Participation, invitation.id)
            participation.presence = Presence.ATTENDED
            participation.arrived_at = walk_in.arrived_at
            session.delete(walk_in)
    return invitation.id


def send_link(uow: UnitOfWork, round_: Round, invitation_id: int, email: str) -> None:
    """Queue an email with the invitee's link. A working link keeps its code, and any other is replaced first.

    An empty `email` removes the stored address instead, for an invitee who gets the link on paper.
    """
    lock_meeting_for_staff(uow, round_)
    invitee = get_invitee(uow.session, round_.id, invitation_id)
    if not email.strip() and invitee.contact and invitee.contact.email:
        invitee.contact.email = ""
        _cancel_email(uow.session, invitee.contact)
        address_answers(uow.session, invitee, uow.now)
        return
    addresses = read_typed_addresses(email) if len(email) <= MAX_NAME_LENGTH else []
    if not addresses:
        raise InvalidEmail(field="email")
    if is_link_valid(uow.session, round_, invitee.link, uow.now):
        # Emails are sent only until the stored expiry, which a postponed meeting may have passed.
        invitee.link.expires_at = max(invitee.link.expires_at, _expiry(round_, uow.now))
    else:
        reissue_link(uow, round_, invitation_id)
    contact = get_or_create_contact(uow.session, invitee)
    contact.email = ", ".join(addresses)
    _cancel_email(uow.session, contact)
    contact.send_at = uow.now
    address_answers(uow.session, invitee, uow.now)


def revoke_link(uow: UnitOfWork, round_: Round, invitation_id: int) -> bool:
    """Stop a link from working, even after the meeting. The invitation itself stays.

    Return false if it was revoked before.
    """
    access_of(uow).require_write(round_.document.unit)
    return links.revoke(get_invitee(uow.session, round_.id, invitation_id).link, uow.now)


def reissue_link(uow: UnitOfWork, round_: Round, invitation_id: int) -> None:
    """Replace a link. The new one is not emailed, because a wrong address may be the reason for replacing it."""
    lock_meeting_for_staff(uow, round_)
    invitee = get_invitee(uow.session, round_.id, invitation_id)
    links.reissue(invitee.link)
    invitee.link.expires_at = _expiry(round_, uow.now)
    if invitee.contact:
        _cancel_email(uow.session, invitee.contact)
    address_answers(uow.session, invitee, uow.now)


def _ask_for_opinion(uow: UnitOfWork, instance_id: str, invitation: Invitation) -> None:
    try:
        with uow.as_system():
            uow.repetitions.add(instance_id, GIVE_OPINION_STEP[1], PARTICIPANTS, participant_row(invitation))
    except InstanceNotActive as error:
        raise ConsultationPaused from error


def _is_meeting_ahead(round_: Round, now: dt.datetime) -> bool:
    day = round_.consultation.meeting_date
    # A round with a `paper_id` was held outside the application and recorded afterwards.
    return day is not None and day >= day_of(now) and round_.consultation.paper_id is None


def _cancel_email(session: Session, contact: InviteeContact) -> None:
    contact.attempts = 0
    contact.send_at = None
    contact.sent_at = None
    session.flush()  # The worker also locks the contact before its count.
    uncertain_attempts.forget(session, email_key(contact.invitation_id))


def _expiry(round_: Round, now: dt.datetime) -> dt.datetime:
    """Return the earliest moment at which a link expires. `is_link_valid` allows for a postponed meeting."""
    today = day_of(now)
    return end_of(max(round_.consultation.meeting_date or today, today) + VALID_AFTER_MEETING)
