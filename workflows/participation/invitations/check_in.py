"""Records who has arrived at a consultation meeting. Several check-in desks can work at once.

Staff scan the code on an invitation, or copy the signed attendance list afterwards. A walk-in is a person who comes
without an invitation.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping
from enum import StrEnum
from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy import delete

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.participation.invitations.errors import (
    AlreadyCheckedIn,
    InvalidNumbers,
    NoRepresentativeCheckedIn,
)
from saanphaen.workflows.participation.invitations.models import InvitationReply, WalkIn
from saanphaen.workflows.participation.invitations.queries import (
    InviteeRecords,
    find_by_code,
    get_invitee,
    list_invitees,
    list_walk_ins,
    name_key,
)
from saanphaen.workflows.participation.invitations.rules import (
    get_or_create_contact,
    lock_meeting_for_staff,
    validate_choice,
    validate_name,
    validate_uninvited_name,
)
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.states import Presence, Sector

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class CheckInResult(StrEnum):
    """The result of scanning a code or marking an invitee."""

    ARRIVED = "arrived"
    REPEATED = "repeated"
    UNDONE = "undone"
    REVOKED = "revoked"
    UNKNOWN = "unknown"  # also a replaced code, or that of another meeting


class CheckIn(NamedTuple):
    """The result of a check-in, with the invitee that it concerns."""

    result: CheckInResult
    invitee: InviteeRecords | None = None


def scan(uow: UnitOfWork, round_: Round, code: str, secret: str) -> CheckIn:
    """Check in the holder of a code, once. An expired code still works here, because meetings get postponed."""
    lock_meeting_for_staff(uow, round_, shared=True)
    invitee = find_by_code(uow.session, code, secret)
    if invitee is None or invitee.invitation.consultation_id != round_.id:
        return CheckIn(CheckInResult.UNKNOWN)
    if invitee.link.revoked_at:
        return CheckIn(CheckInResult.REVOKED, invitee)
    uow.session.refresh(invitee.participation, with_for_update=True)
    return _record_presence(invitee, _presence_on_arrival(invitee), uow.now)


def set_presence(uow: UnitOfWork, round_: Round, invitation_id: int, presence: str) -> CheckIn:
    """Set one invitee's presence. `absent` undoes a check-in."""
    lock_meeting_for_staff(uow, round_, shared=True)
    invitee = get_invitee(uow.session, round_.id, invitation_id)
    uow.session.refresh(invitee.participation, with_for_update=True)
    return _record_presence(invitee, presence, uow.now)


def set_presences(
    uow: UnitOfWork,
    round_: Round,
    changes: Mapping[int, str],
    numbers: str = "",
    shown: Mapping[int, str] | None = None,
) -> list[InviteeRecords]:
    """Set the presence of several invitees, and check in those with these `numbers` on the printed list.

    Other invitees keep their presence. `shown` holds the presences that the page showed, without the absent invitees.
    If another user has made a conflicting change to an invitee since then, that invitee is left unchanged and returned.
    """
    lock_meeting_for_staff(uow, round_)
    all_invitees = list_invitees(uow.session, round_.id)
    signed_numbers = _parse_number_ranges(numbers, len(all_invitees))
    conflicts = []
    for number, invitee in enumerate(all_invitees, 1):
        stored = invitee.participation.presence or Presence.ABSENT
        presence = changes.get(invitee.invitation.id)
        if (
            presence
            and shown is not None
            and stored not in {presence, shown.get(invitee.invitation.id, Presence.ABSENT)}
        ):
            conflicts.append(invitee)
        elif presence:
            _record_presence(invitee, presence)
        elif number in signed_numbers:
            _record_presence(invitee, _presence_on_arrival(invitee))
    return conflicts


def name_arrived_representative(uow: UnitOfWork, round_: Round, invitation_id: int, name: str) -> None:
    """Enter or correct the name of a representative who is checked in. The invitee's reply stays as it is."""
    lock_meeting_for_staff(uow, round_)
    invitee = get_invitee(uow.session, round_.id, invitation_id)
    if invitee.participation.presence != Presence.REPRESENTED:
        raise NoRepresentativeCheckedIn(field="attending_representative")
    name = validate_name(name, "attending_representative") if name.strip() else ""
    get_or_create_contact(uow.session, invitee).arrived_representative = name


def add_walk_in(uow: UnitOfWork, round_: Round, name: str, sector: str) -> bool:
    """Record somebody without an invitation. Return false if they are checked in already.

    Raises:
        AlreadyCheckedIn: Somebody of this name was checked in for another sector.
    """
    lock_meeting_for_staff(uow, round_)
    name = validate_uninvited_name(uow.session, round_, name)
    sector = validate_choice(sector, ("", *Sector), "sector")
    for walk_in in list_walk_ins(uow.session, round_.id):
        if name_key(walk_in.name) == name_key(name):
            if sector not in {"", walk_in.sector}:
                raise AlreadyCheckedIn(field="name")
            return False
    uow.session.add(WalkIn(consultation_id=round_.id, name=name, sector=sector, arrived_at=uow.now))
    uow.session.flush()
    return True


def remove_walk_in(uow: UnitOfWork, round_: Round, walk_in_id: int) -> bool:
    """Undo the arrival of somebody without an invitation. Return whether it was still recorded."""
    lock_meeting_for_staff(uow, round_, shared=True)
    removal = delete(WalkIn).filter_by(consultation_id=round_.id, id=walk_in_id)
    return uow.session.scalar(removal.returning(WalkIn.id)) is not None


def _parse_number_ranges(text: str, last: int) -> set[int]:
    """Parse text such as "1-5, 8" into numbers between 1 and `last`."""
    numbers: set[int] = set()
    for part in set(re.sub(" ?(?:[-–—]|ถึง) ?", "-", canonical(text)).replace(",", " ").split()):
        match = re.fullmatch("([0-9]{1,5})(?:-([0-9]{1,5}))?", part)
        start, end = (int(match[1]), int(match[2] or match[1])) if match else (0, 0)
        if not 1 <= start <= end <= last:
            raise InvalidNumbers(field="numbers")
        numbers.update(range(start, end + 1))
    return numbers


def _presence_on_arrival(invitee: InviteeRecords) -> str:
    participation = invitee.participation
    return participation.presence or (
        Presence.REPRESENTED if participation.reply == InvitationReply.REPRESENTED else Presence.ATTENDED
    )


def _record_presence(invitee: InviteeRecords, presence: str, arrived_at: dt.datetime | None = None) -> CheckIn:
    """Store an invitee's presence, with the name that the reply gives to a representative at this moment.

    Only the check-in desk passes `arrived_at`, because the signed list may be entered days later.
    """
    participation = invitee.participation
    validate_choice(presence, Presence, "presence")
    if invitee.contact and presence != participation.presence:
        invitee.contact.arrived_representative = invitee.representative if presence == Presence.REPRESENTED else ""
    if presence == Presence.ABSENT:
        participation.presence = participation.arrived_at = None
        return CheckIn(CheckInResult.UNDONE, invitee)
    result = CheckInResult.REPEATED if participation.presence == presence else CheckInResult.ARRIVED
    participation.presence = presence
    participation.arrived_at = participation.arrived_at or arrived_at
    return CheckIn(result, invitee)
