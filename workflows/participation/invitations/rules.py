"""The checks that the commands on invitations share."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.participation.invitations.errors import AlreadyInvited, InvalidEntry, MeetingClosed
from saanphaen.workflows.participation.invitations.models import InviteeContact
from saanphaen.workflows.participation.invitations.queries import InviteeRecords, is_meeting_open, name_key
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round
from saanphaen.workflows.participation.stakeholders.permissions import access_of
from saanphaen.workflows.plans.consultation.consultations import invitations_of

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_NAME_LENGTH: Final = 300


def lock_open_meeting(session: Session, round_: Round, *, shared: bool = False) -> None:
    """Lock a meeting so that its minutes cannot be recorded concurrently, or raise `MeetingClosed`."""
    lock_round(session, round_, shared=shared)
    if not is_meeting_open(session, round_):
        raise MeetingClosed


def lock_meeting_for_staff(uow: UnitOfWork, round_: Round, *, shared: bool = False) -> None:
    """Check that the actor may edit the unit's participation records, and lock the open meeting."""
    access_of(uow).require_write(round_.document.unit)
    lock_open_meeting(uow.session, round_, shared=shared)


def validate_name(raw_name: str, field: str) -> str:
    """Return the cleaned name, or raise `InvalidEntry` if it is empty or too long."""
    name = tidy(raw_name)
    if not 0 < len(name) <= MAX_NAME_LENGTH:
        raise InvalidEntry(field=field)
    return name


def validate_choice(choice: str, choices: Iterable[str], field: str) -> str:
    """Return one of the choices, or raise `InvalidEntry`."""
    if choice not in set(choices):
        raise InvalidEntry(field=field)
    return choice


def validate_uninvited_name(session: Session, round_: Round, raw_name: str) -> str:
    """Return the cleaned name if no invitee has it, or raise `InvalidEntry` or `AlreadyInvited`."""
    name = validate_name(raw_name, "name")
    if name_key(name) in {name_key(invitation.name) for invitation in invitations_of(session, round_.consultation)}:
        raise AlreadyInvited(field="name")
    return name


def get_or_create_contact(session: Session, invitee: InviteeRecords) -> InviteeContact:
    """Return an invitee's contact row, which is created if needed. The caller holds the meeting's lock."""
    contact = session.get(InviteeContact, invitee.invitation.id) or InviteeContact(invitation_id=invitee.invitation.id)
    session.add(contact)
    session.flush()
    return contact
