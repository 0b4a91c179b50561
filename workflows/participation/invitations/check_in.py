"""Records who has arrived at a consultation meeting. Several check-in desks can work at once."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping
from enum import StrEnum
from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy import delete

from workflows.core.thai import canonical
from workflows.participation.invitations.errors import InvalidNumbers
from workflows.participation.invitations.models import Reply, WalkIn
from workflows.participation.invitations.queries import Invitee, find_by_code, get_invitee, invitees, name_key, walk_ins
from workflows.participation.invitations.rules import begin_staff_work, checked_choice, uninvited_name
from workflows.participation.opinions.rounds import Round
from workflows.plans.states import Presence, Sector

if TYPE_CHECKING:
    from engine import UnitOfWork


class Result(StrEnum):
    """The result of scanning a code or marking an invitee."""

    ARRIVED = "arrived"
    REPEATED = "repeated"
    UNDONE = "undone"
    REVOKED = "revoked"
    UNKNOWN = "unknown"  # also a replaced code, or that of another meeting


class CheckIn(NamedTuple):
    """The result of a check-in, with the invitee that it concerns."""

    result: Result
    invitee: Invitee | None = None


def scan(uow: UnitOfWork, round_: Round, code: str, secret: str) -> CheckIn:
    """Check in the holder of a code, once. An expired code still works here, because meetings get postponed."""
    begin_staff_work(uow, round_, shared=True)
    invitee = find_by_code(uow.session, code, secret)
    if invitee is None or invitee.invitation.consultation_id != round_.id:
        return CheckIn(Result.UNKNOWN)
    if invitee.link.revoked_at:
        return CheckIn(Result.REVOKED, invitee)
    uow.session.refresh(invitee.participation, with_for_update=True)
    return _record(invitee, _on_arrival(invitee), uow.now)


def mark(uow: UnitOfWork, round_: Round, invitation_id: int, presence: str) -> CheckIn:
    """Set one invitee's presence. `absent` undoes a check-in."""
    begin_staff_work(uow, round_, shared=True)
    invitee = get_invitee(uow.session, round_.id, invitation_id)
    uow.session.refresh(invitee.participation, with_for_update=True)
    return _record(invitee, presence, uow.now)


def mark_many(
    uow: UnitOfWork,
    round_: Round,
    changes: Mapping[int, str],
    numbers: str = "",
    shown: Mapping[int, str] | None = None,
) -> list[Invitee]:
    """Set the presence of several invitees, and check in those with these `numbers` on the printed list.

    Other invitees keep their presence. `shown` holds the presences that the page showed, without the absent invitees.
    If another user has made a conflicting change to an invitee since then, that invitee is left unchanged and returned.
    """
    begin_staff_work(uow, round_)
    all_invitees = invitees(uow.session, round_.id)
    signed_numbers = _numbers_in(numbers, len(all_invitees))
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
            _record(invitee, presence)
        elif number in signed_numbers:
            _record(invitee, _on_arrival(invitee))
    return conflicts


def add_walk_in(uow: UnitOfWork, round_: Round, name: str, sector: str) -> None:
    """Record somebody without an invitation. The same name counts once."""
    begin_staff_work(uow, round_)
    name = uninvited_name(uow.session, round_, name)
    sector = checked_choice(sector, ("", *Sector), "sector")
    if name_key(name) not in {name_key(walk_in.name) for walk_in in walk_ins(uow.session, round_.id)}:
        uow.session.add(WalkIn(consultation_id=round_.id, name=name, sector=sector, arrived_at=uow.now))
        uow.session.flush()


def remove_walk_in(uow: UnitOfWork, round_: Round, walk_in_id: int) -> None:
    """Undo the arrival of somebody without an invitation."""
    begin_staff_work(uow, round_, shared=True)
    uow.session.execute(delete(WalkIn).filter_by(consultation_id=round_.id, id=walk_in_id))


def _numbers_in(text: str, last: int) -> set[int]:
    numbers: set[int] = set()
    for part in set(re.sub(" ?(?:[-–—]|ถึง) ?", "-", canonical(text)).replace(",", " ").split()):
        match = re.fullmatch("([0-9]{1,5})(?:-([0-9]{1,5}))?", part)
        start, end = (int(match[1]), int(match[2] or match[1])) if match else (0, 0)
        if not 1 <= start <= end <= last:
            raise InvalidNumbers(field="numbers")
        numbers.update(range(start, end + 1))
    return numbers


def _on_arrival(invitee: Invitee) -> str:
    participation = invitee.participation
    return participation.presence or (
        Presence.REPRESENTED if participation.reply == Reply.REPRESENTED else Presence.ATTENDED
    )


def _record(invitee: Invitee, presence: str, arrived_at: dt.datetime | None = None) -> CheckIn:
    """Store an invitee's presence.

    Only the check-in desk passes `arrived_at`, because the signed list may be entered days later.
    """
    participation = invitee.participation
    if checked_choice(presence, Presence, "presence") == Presence.ABSENT:
        participation.presence = participation.arrived_at = None
        return CheckIn(Result.UNDONE, invitee)
    result = Result.REPEATED if participation.presence == presence else Result.ARRIVED
    participation.presence = presence
    participation.arrived_at = participation.arrived_at or arrived_at
    return CheckIn(result, invitee)
