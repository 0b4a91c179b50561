"""The tables of committees and their meetings."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from enum import IntEnum, StrEnum

from sqlalchemy import ForeignKey, LargeBinary, false
from sqlalchemy.orm import Mapped, mapped_column, relationship

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Time, Txt
from saanphaen.workflows.core.database.payloads import dump_payload, load_payload
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.participation.committees.quorum_and_votes import Quorum, Rules, Votes, count_quorum


class MeetingStage(StrEnum):
    """The stage that a meeting has reached. Only the actions of its process change the stage."""

    DRAFT = "draft"
    # the notice has been issued
    CALLED = "called"
    SIGNING = "signing"
    SIGNED = "signed"
    CONCLUDED = "concluded"  # held, under a diagram that asks for no signature
    CANCELLED = "cancelled"


OPEN_STAGES = (MeetingStage.DRAFT, MeetingStage.CALLED)


class AgendaSection(IntEnum):
    """The customary headings of an agenda, by their numbers."""

    ANNOUNCEMENTS = 1
    LAST_MINUTES = 2
    INFORMATION = 3
    DECISION = 4
    OTHER = 5


@dataclass(frozen=True, slots=True)
class Attendee:
    """The person who fills a seat: the named representative, or else the member."""

    seat: int
    representative: str = ""


@dataclass(frozen=True, slots=True)
class Resolution:
    """The wording, quorum, votes and attendance of a resolution. If `votes` is None, nobody objected."""

    wording: str
    quorum: Quorum
    votes: Votes | None
    attending: tuple[int, ...] = ()  # the seats that counted as present before any recusal
    representatives: tuple[Attendee, ...] | None = None  # those who were present; None if an earlier release stored it
    sequence: int = 0  # the order in which the meeting resolved, which can differ from that of the agenda


def digest(*values: object) -> str:
    """Return a hash of the values, for detecting later changes to them."""
    return hashlib.sha256(dump_payload({"values": list(values)}).encode()).hexdigest()


class Seat(Base):
    """A seat, which belongs to a position. The first seat is the chair's."""

    __tablename__ = "committee_seat"

    id: Mapped[Key]
    unit: Mapped[Txt] = mapped_column(ForeignKey("committee.unit"), index=True)
    title: Mapped[Txt]
    holder: Mapped[Txt]  # as typed; `held_seats` adds the names from the registers
    reference: Mapped[Txt | None]  # the code of a staff position or an organisation


class Committee(Base):
    """The committee of a province or cluster. Commands lock this row."""

    __tablename__ = "committee"

    unit: Mapped[Txt] = mapped_column(ForeignKey(Unit.code), primary_key=True)
    # the serialised `Rules`
    settings: Mapped[Txt]

    seats: Mapped[list[Seat]] = relationship(order_by=Seat.id, cascade="all, delete-orphan")

    @property
    def rules(self) -> Rules:
        """The rules for meetings that have not begun."""
        return load_payload(self.settings, Rules)


class Member(Base):
    """A seat as it was at one meeting."""

    __tablename__ = "committee_member"

    meeting_id: Mapped[Ref] = mapped_column(ForeignKey("committee_meeting.id"), primary_key=True)
    seat: Mapped[int] = mapped_column(primary_key=True)  # from 1
    title: Mapped[Txt]
    holder: Mapped[Txt]
    presence: Mapped[Txt]
    representative: Mapped[Txt] = mapped_column(default="")

    @property
    def label(self) -> str:
        """The position, with its holder if known."""
        return f"{self.title} ({self.holder})" if self.holder else self.title


class AgendaItem(Base):
    """An agenda item."""

    __tablename__ = "committee_item"

    id: Mapped[Key]
    meeting_id: Mapped[Ref] = mapped_column(ForeignKey("committee_meeting.id"), index=True)
    section: Mapped[int] = mapped_column(default=AgendaSection.DECISION.value)
    position: Mapped[int]
    source: Mapped[Txt] = mapped_column(index=True)  # the key of its `PendingItem`
    title: Mapped[Txt]
    summary: Mapped[Txt]
    shown: Mapped[Txt]  # identifies the edition or figures presented to the committee
    revised: Mapped[bool] = mapped_column(default=False)  # replaced after the notice
    discussion: Mapped[Txt] = mapped_column(default="")
    dissent: Mapped[Txt] = mapped_column(default="")
    recusals: Mapped[Txt] = mapped_column(default="")  # seat numbers, separated by spaces
    chair: Mapped[int] = mapped_column(default=0)  # a seat number, or 0 for the meeting's chair
    # such as "approve"; empty until the item is resolved
    outcome: Mapped[Txt] = mapped_column(default="")
    # the serialised `Resolution`, or empty
    result: Mapped[Txt] = mapped_column(default="")
    # a typed item that was withdrawn while it waited, after this meeting had left it undecided
    is_withdrawn: Mapped[bool] = mapped_column(default=False, server_default=false())

    @property
    def is_for_information(self) -> bool:
        """Whether the committee is asked only to take note."""
        return self.section in {AgendaSection.ANNOUNCEMENTS, AgendaSection.INFORMATION}

    @property
    def notes_hash(self) -> str:
        """The hash of the notes and the resolution, which are lost when the item is removed."""
        return digest(self.recusals, self.chair, self.discussion, self.dissent, self.result)

    @property
    def recused(self) -> list[int]:
        """The seats that leave the room for this item."""
        return [int(seat) for seat in self.recusals.split()]

    @property
    def resolution(self) -> Resolution | None:
        """The resolution, once it is recorded."""
        return load_payload(self.result, Resolution) if self.result else None


class Meeting(Base):
    """A meeting, with its own copy of the seats and rules."""

    __tablename__ = "committee_meeting"

    id: Mapped[Key]
    unit: Mapped[Txt] = mapped_column(ForeignKey(Committee.unit), index=True)
    number: Mapped[Txt]
    day: Mapped[Day]
    starts: Mapped[Time]
    ends: Mapped[Time | None]
    place: Mapped[Txt]
    reason: Mapped[Txt]  # for short notice, postponement or cancellation
    stage: Mapped[Txt]
    # the serialised `Rules`
    settings: Mapped[Txt]
    instance_id: Mapped[Txt] = mapped_column(index=True)
    called_on: Mapped[Day | None]
    postponed_from: Mapped[Day | None]
    chair: Mapped[int] = mapped_column(default=0)  # a seat number, or 0 until attendance is recorded
    guests: Mapped[Txt] = mapped_column(default="")
    correction: Mapped[Txt] = mapped_column(default="")  # why the minutes were last returned, until they are final
    recorded_by: Mapped[Txt] = mapped_column(default="")
    signed_by: Mapped[Txt] = mapped_column(default="")
    signed_at: Mapped[Moment | None]
    sha256: Mapped[Txt] = mapped_column(default="")  # of the signed record; the audit trail has a copy
    minutes_format: Mapped[Txt | None]  # a `MinutesFormat`, stored with the hash

    members: Mapped[list[Member]] = relationship(order_by=Member.seat, cascade="all, delete-orphan")
    items: Mapped[list[AgendaItem]] = relationship(
        order_by=(AgendaItem.section, AgendaItem.position), cascade="all, delete-orphan"
    )

    @property
    def rules(self) -> Rules:
        """The rules of this meeting."""
        return load_payload(self.settings, Rules)

    @property
    def has_resolved(self) -> bool:
        """Whether any item has a resolution."""
        return any(item.outcome for item in self.items)

    @property
    def resolutions(self) -> list[Resolution]:
        """The resolutions in the order in which they were made."""
        resolutions = (resolution for item in self.items if (resolution := item.resolution))
        return sorted(resolutions, key=lambda resolution: resolution.sequence)

    @property
    def requested_correction(self) -> str:
        """Why the minutes were returned, or an empty string once they are submitted again."""
        return self.correction if self.stage in OPEN_STAGES else ""

    @property
    def agenda_mark(self) -> str:
        """The hash of the schedule and the agenda, as a pack prints them."""
        items = [(item.section, item.title, item.summary, item.shown) for item in self.items]
        return digest(self.number, self.day, self.starts, self.place, self.reason, self.called_on, items)

    @property
    def attendance_hash(self) -> str:
        """The hash of the attendance and the rules."""
        members = [(member.label, str(member.presence), member.representative) for member in self.members]
        return digest(self.settings, self.chair, self.guests, members)

    def item_hash(self, item: AgendaItem) -> str:
        """Return the hash of the attendance and of an item's version, notes and resolution."""
        notes = item.recusals, item.chair, item.discussion, item.dissent
        return digest(self.attendance_hash, item.shown, *notes, item.result)

    def label_of(self, attendee: Attendee) -> str:
        """Return the position of an attendee with their name, in Thai."""
        member = self.members[attendee.seat - 1]
        return f"{attendee.representative} แทน {member.title}" if attendee.representative else member.label

    def items_in(self, section: int) -> list[AgendaItem]:
        """Return the items under one heading."""
        return [item for item in self.items if item.section == section]

    def number_of(self, item: AgendaItem) -> str:
        """Return an item's number on the agenda, such as 4.1."""
        return f"{item.section}.{self.items_in(item.section).index(item) + 1}"

    def quorum(self, item: AgendaItem | None = None) -> Quorum:
        """Return the quorum of the meeting or of an item. A resolved item keeps the quorum that it had."""
        if item and (resolution := item.resolution):
            return resolution.quorum
        return count_quorum(
            self.rules, {member.seat: member.presence for member in self.members}, item.recused if item else ()
        )


class Pack(Base):
    """The latest pack of a meeting, which is one PDF of the documents for its members."""

    __tablename__ = "committee_pack"

    meeting_id: Mapped[Ref] = mapped_column(ForeignKey(Meeting.id), primary_key=True)
    # the hash of the agenda from which the pack was built
    agenda_mark: Mapped[Txt]
    omitted: Mapped[Txt]  # the names of files that must be sent separately, one per line
    made_at: Mapped[Moment]
    body: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
