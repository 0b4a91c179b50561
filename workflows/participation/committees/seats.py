"""Sets up a committee's seats and rules, and copies them to its meetings.

A seat has a title (a position) and a holder (a person). Each meeting keeps its own copy of the seats as members,
numbered from 1. A `chair` is such a number, or 0 if none is recorded.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.payloads import dump_payload
from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.formats.quoting import RecordSplitter
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.participation.committees.errors import InvalidEntry, InvalidSeats
from saanphaen.workflows.participation.committees.models import OPEN_STAGES, Committee, Meeting, Member, Seat
from saanphaen.workflows.participation.committees.quorum_and_votes import Presence, Rules
from saanphaen.workflows.participation.committees.seat_holders import held_seats
from saanphaen.workflows.participation.stakeholders.permissions import access_of

MIN_SEATS: Final = 3
MAX_SEATS: Final = 200
MAX_LINE_LENGTH: Final = 300
MAX_NOTICE_DAYS: Final = 60
_NUMBERING: Final = re.compile(r"^(\(?\d+(\.\d+)*([.)]|\s|$)|[-•])\s*")
# A role at the end of a cell: chair, deputy chair, member, secretary or assistant secretary.
_COMMITTEE_ROLE: Final = re.compile(
    r"(^|\s)(เป็น)?((รอง)?ประธาน(กรรมการ)?|กรรมการ( ?(และ|/) ?(ผู้ช่วย)?เลขานุการ)?|(ผู้ช่วย)?เลขานุการ)$"
)
# A title before a person's name. Job titles that begin like "Mr", such as district chief, are excluded.
_NAME_PREFIX: Final = re.compile(
    r"นาย(?!อำเภอ|ด่าน|แพทย์สาธารณสุข|ก(องค์|เทศ|สมาคม|สภา|เมือง|เหล่า| ?อบ))|นาง|น\.ส\.|ดร\.|ว่าที่"
)
_HEADINGS: Final = frozenset({"ตำแหน่ง", "position"})


def committee_name(unit: str) -> str:
    """Return the Thai abbreviation of a unit's committee."""
    return "ก.บ.ก." if unit in clusters() else "ก.บ.จ."


def read_seats(pasted: str) -> list[tuple[str, str]]:
    """Return positions and holders from a pasted list, without its numbering, heading and committee roles."""
    if len(pasted) > MAX_SEATS * MAX_LINE_LENGTH:
        raise InvalidSeats(field="seats")
    seats = []
    for row in RecordSplitter(pasted.replace("|", "\t").replace("\0", ""), "\t").records():
        cells = [text for cell in row if (text := _COMMITTEE_ROLE.sub("", _NUMBERING.sub("", tidy(cell))))]
        if cells and _HEADINGS.isdisjoint(map(str.lower, cells)):
            name = next((cell for cell in reversed(cells) if _NAME_PREFIX.match(cell)), cells[-1])
            holder = cells.pop(cells.index(name)) if len(cells) > 1 else ""
            seats.append((" ".join(cells), holder))
    return seats


def lock_committee(uow: Context, unit: str) -> Committee | None:
    """Lock and return a unit's committee. If it does not exist yet, lock the unit's row instead."""
    committee = uow.session.get(Committee, unit, with_for_update=True)
    if committee is None:
        uow.session.get_one(Unit, unit, with_for_update={"key_share": True})
        committee = uow.session.get(Committee, unit)
    return committee


def save_committee(uow: Context, unit: str, seats: Sequence[tuple[str, str]], rules: Rules) -> bool:
    """Replace the seats and rules of a committee, and of its open meetings that have no resolution.

    Return whether any of them changed.
    """
    access_of(uow).require_write(unit)
    if not MIN_SEATS <= len(seats) <= MAX_SEATS:
        raise InvalidSeats(field="seats")
    if any(not title or len(title + holder) > MAX_LINE_LENGTH for title, holder in seats):
        raise InvalidSeats(field="seats")
    if not 0 <= rules.notice_days <= MAX_NOTICE_DAYS:
        raise InvalidEntry(field="notice_days")
    committee = lock_committee(uow, unit) or Committee(unit=unit)
    open_meetings = uow.session.scalars(select(Meeting).where(Meeting.unit == unit, Meeting.stage.in_(OPEN_STAGES)))
    unresolved_meetings = [meeting for meeting in open_meetings.all() if not meeting.has_resolved]
    before = _seats_and_rules(committee, unresolved_meetings)
    committee.settings = dump_payload(rules)
    references = {seat.title: seat.reference for seat in committee.seats}
    committee.seats = [Seat(title=title, holder=holder, reference=references.get(title)) for title, holder in seats]
    uow.session.add(committee)
    for seat, held_seat in zip(committee.seats, held_seats(uow.session, committee, day_of(uow.now)), strict=True):
        seat.reference = held_seat.reference or None
    for meeting in unresolved_meetings:
        copy_seats(uow.session, committee, meeting)
    uow.session.flush()
    return _seats_and_rules(committee, unresolved_meetings) != before


def _seats_and_rules(committee: Committee, meetings: Sequence[Meeting]) -> object:
    return (
        committee.settings,
        [(seat.title, seat.holder, seat.reference) for seat in committee.seats],
        [[member.label for member in meeting.members] for meeting in meetings],
    )


def refresh_holders(session: Session, meeting: Meeting) -> None:
    """Update the members' names from the registers as of the meeting's day, unless attendance is recorded."""
    if meeting.chair or meeting.has_resolved:
        return
    seats = held_seats(session, session.get_one(Committee, meeting.unit), meeting.day)
    for member, seat in zip(meeting.members, seats, strict=False):
        if member.title == seat.title:
            member.holder = seat.holder


def copy_seats(session: Session, committee: Committee, meeting: Meeting) -> None:
    """Give a meeting the current seats and rules. A seat that remains keeps its attendance and recusals."""
    old_members = list(meeting.members)
    members = []
    new_seat_numbers = {}
    seats = held_seats(session, committee, meeting.day)
    labels = {(seat.title, seat.holder) for seat in seats}
    for number, seat in enumerate(seats, 1):
        member = Member(seat=number, title=seat.title, holder=seat.holder, presence=Presence.ABSENT, representative="")
        same_title = (candidate for candidate in old_members if candidate.title == seat.title)
        # A seat remains if it has the same holder, or if its previous holder no longer has a seat with this title.
        if old_member := next(
            (
                candidate
                for candidate in same_title
                if candidate.holder == seat.holder or (candidate.title, candidate.holder) not in labels
            ),
            None,
        ):
            old_members.remove(old_member)
            member.presence = old_member.presence
            member.representative = old_member.representative
            new_seat_numbers[old_member.seat] = number
        members.append(member)
    meeting.settings = committee.settings
    meeting.members = members
    meeting.chair = new_seat_numbers.get(meeting.chair, 0)
    for item in meeting.items:
        item.recusals = " ".join(
            str(new_seat_numbers[old_number]) for old_number in item.recused if old_number in new_seat_numbers
        )
        item.chair = new_seat_numbers.get(item.chair, 0)
