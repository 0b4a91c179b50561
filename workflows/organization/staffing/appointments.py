"""Commands that give somebody a position, or let somebody act in one.

`check` tests the requester's permission. `notes` is what the approver sees besides the changed rows, and
`subjects` are the people and positions on whose pages a waiting request is listed.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, text
from saanphaen.workflows.organization.approvals.unit_staff import StaffConcern
from saanphaen.workflows.organization.directory.staff import people_named
from saanphaen.workflows.organization.directory.vacancies import filter_vacant_positions
from saanphaen.workflows.organization.errors import AddressDiffers, OrderRefused
from saanphaen.workflows.organization.models import PositionAppointment, covers
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order
from saanphaen.workflows.organization.positions.appointments import (
    appoint,
    end_appointment,
    get_appointment,
    get_person,
    normalize_email,
    register_person,
)
from saanphaen.workflows.organization.positions.dates import end_of_day, start_of_day
from saanphaen.workflows.organization.positions.start_times import earliest_start_on
from saanphaen.workflows.organization.positions.successions import appoint_successor
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.safeguards.barred_signers import find_barred_signers
from saanphaen.workflows.organization.staffing.notices import STAFF_NOTIFIER
from saanphaen.workflows.organization.staffing.people import shared_email_differences, validate_email
from saanphaen.workflows.organization.staffing.preview import StaffingCommand, staff_label
from saanphaen.workflows.organization.staffing.rules import StaffingRules

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class AppointmentResult:
    """The result of an appointment."""

    person: str
    start: dt.datetime
    kept: Sequence[str] = ()  # positions that the person was to leave, but that the actor may not end
    vacated: Sequence[str] = ()  # positions that a successor leaves without a holder


@dataclass(frozen=True, slots=True)
class AppointmentCandidate:
    """Somebody in the register or, if `person` is empty, a new person."""

    person: str = ""
    name: str = ""
    email: str = ""  # For somebody in the register, it must be empty or their registered address.
    # Whether the person gives up their current positions.
    leaves_positions: bool = False


@dataclass(frozen=True, slots=True)
class AppointPerson(StaffingCommand[AppointmentResult]):
    """Appoint somebody who is in the register."""

    kind: ClassVar[str] = "appoint_person"

    position: str
    person: str
    start: dt.date
    end: dt.date | None = None
    title: str = ""

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        rules.require(rules.may_staff(self.position))

    @override
    def subjects(self, _session: Session, /) -> Collection[str]:
        return self.position, self.person

    @override
    def staff_concern(self, _session: Session, /) -> StaffConcern:
        return StaffConcern([self.person], self.position)

    @override
    def apply(self, uow: UnitOfWork, /) -> AppointmentResult:
        return AppointmentResult(self.person, _appoint(uow, self, self.person))


@dataclass(frozen=True, slots=True)
class _CandidateCommand(StaffingCommand[AppointmentResult]):
    """Gives a position to somebody who may be new, or who may leave other positions for it."""

    position: str
    candidate: AppointmentCandidate
    start: dt.date
    reason: str = ""  # required if a term ends
    title: str = ""

    @override
    def validate(self, uow: UnitOfWork, /) -> None:
        validate_email(self.candidate.email)
        address = normalize_email(self.candidate.email)
        if self.candidate.person and address and address != get_person(uow.session, self.candidate.person).email:
            raise AddressDiffers(person=self.candidate.person)

    @override
    def notes(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        if self.candidate.person:
            return ()
        # Listing these also outdates the request if somebody else adds the same person meanwhile.
        namesakes = sorted({namesake.person for namesake in people_named(uow.session, self.candidate.name, uow.now)})
        rows = [
            ApprovalDifference((staff_label("same_name"),), (), (CodedValue("person_with_positions", person_id),))
            for person_id in namesakes
        ]
        return [*rows, *shared_email_differences(uow, self.candidate.email)]

    def _appointments_to_leave(self, uow: UnitOfWork) -> tuple[list[PositionAppointment], list[str]]:
        """Return the candidate's terms that end, and the positions that continue because the actor may not end them."""
        if not self.candidate.leaves_positions:
            return [], []
        query = select(PositionAppointment).where(
            PositionAppointment.person_id == self.candidate.person,
            covers(PositionAppointment, max(start_of_day(self.start), uow.now)),
        )
        appointments = uow.session.scalars(query.order_by(PositionAppointment.id)).all()
        may_change = StaffingRules(uow).may_change
        return [appointment for appointment in appointments if may_change(appointment)], [
            appointment.position for appointment in appointments if not may_change(appointment)
        ]

    def _prepare(self, uow: UnitOfWork, leaving: Sequence[PositionAppointment]) -> str:
        """End the candidate's terms or register the new person, and return their id."""
        for appointment in leaving:
            end_appointment(
                uow.session,
                appointment.id,
                end=start_of_day(self.start),
                reason=self.reason,
                actor=uow.actor,
                now=uow.now,
            )
        return self.candidate.person or register_person(uow.session, self.candidate.name, email=self.candidate.email).id


@dataclass(frozen=True, slots=True)
class AddMember(_CandidateCommand):
    """Add a known or new person to an office."""

    kind: ClassVar[str] = "add_member"

    end: dt.date | None = None

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        rules.require(rules.may_staff(self.position), rules.heads_unit(split_group(self.position)[1]))

    @override
    def subjects(self, _session: Session, /) -> Collection[str]:
        return self.position, self.candidate.person

    @override
    def staff_concern(self, _session: Session, /) -> StaffConcern:
        return StaffConcern([self.candidate.person], self.position)

    @override
    def apply(self, uow: UnitOfWork, /) -> AppointmentResult:
        leaving, retained_positions = self._appointments_to_leave(uow)
        person = self._prepare(uow, leaving)
        return AppointmentResult(person, _appoint(uow, self, person), retained_positions)


@dataclass(frozen=True, slots=True)
class NameSuccessor(_CandidateCommand):
    """Replace the holder of a position, who leaves the open work to the successor."""

    kind: ClassVar[str] = "name_successor"

    after: int | None = None  # the appointment that ends; not needed for a position with a single holder
    also: tuple[int, ...] = ()  # further appointments that the successor takes over

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        rules.require(*(rules.may_staff(position) for position, _after in self._successions(uow.session)))

    @override
    def subjects(self, session: Session, /) -> Collection[str]:
        replaced = [get_appointment(session, self.after).person_id] if self.after else []
        return self.position, self.candidate.person, *replaced

    @override
    def staff_concern(self, session: Session, /) -> StaffConcern:
        replaced = [get_appointment(session, number) for number in (self.after, *self.also) if number is not None]
        return StaffConcern(
            [self.candidate.person, *(term.person_id for term in replaced)],
            self.position,
            [term.position for term in replaced],
        )

    @override
    def apply(self, uow: UnitOfWork, /) -> AppointmentResult:
        leaving, retained_positions = self._appointments_to_leave(uow)
        person = self._prepare(uow, leaving)
        start = start_of_day(self.start)
        for position, after in self._successions(uow.session):
            appoint_successor(
                uow.session,
                position,
                person,
                start=start,
                title=self.title if position == self.position else "",
                after=after,
                reason=self.reason,
                actor=uow.actor,
                now=uow.now,
            )
        vacated = filter_vacant_positions(
            uow.session, [appointment.position for appointment in leaving], max(start, uow.now), in_future=True
        )
        return AppointmentResult(person, start, retained_positions, sorted(vacated))

    def _successions(self, session: Session) -> list[tuple[str, int | None]]:
        """Return each position that the successor takes over, with the id of the appointment that ends there."""
        return [
            (self.position, self.after),
            *((get_appointment(session, appointment_id).position, appointment_id) for appointment_id in self.also),
        ]


@dataclass(frozen=True, slots=True)
class IssueActingOrder(StaffingCommand[AppointmentResult]):
    """Issue a numbered order that lets a person act in a position."""

    kind: ClassVar[str] = "issue_acting_order"
    covers: ClassVar[tuple[str, ...]] = ("acting_order",)

    position: str
    person: str
    acting: ActingKind
    number: str
    dated: dt.date
    start: dt.date
    end: dt.date | None = None

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        rules.require(rules.may_delegate(self.position))
        if self.acting == ActingKind.AWAY:
            raise OrderRefused("Expected an order to act in place or on behalf. Record an absence for a substitute.")

    @override
    def subjects(self, _session: Session, /) -> Collection[str]:
        return self.position, self.person

    @override
    def notes(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        plans = find_barred_signers(uow.session, self.position, [self.person]).values()
        return [ApprovalDifference((staff_label("cannot_sign"),), (), (text(plan),)) for plan in plans]

    @override
    def apply(self, uow: UnitOfWork, /) -> AppointmentResult:
        start = earliest_start_on(uow.session, self.position, self.person, start_of_day(self.start))
        order = issue_acting_order(
            uow.session,
            self.person,
            self.position,
            kind=self.acting,
            number=self.number,
            dated=self.dated,
            start=start,
            end=end_of_day(self.end) if self.end else None,
            actor=uow.actor,
            now=uow.now,
        )
        STAFF_NOTIFIER.get().order_issued(uow.session, order, now=uow.now)
        return AppointmentResult(self.person, start)


def _appoint(uow: UnitOfWork, command: AppointPerson | AddMember, person: str) -> dt.datetime:
    start = earliest_start_on(uow.session, command.position, person, start_of_day(command.start))
    appoint(
        uow.session,
        person,
        command.position,
        start=start,
        end=end_of_day(command.end) if command.end else None,
        title=command.title,
        actor=uow.actor,
        now=uow.now,
    )
    return start
