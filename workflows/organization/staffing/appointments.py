"""Commands that give somebody a position, or let somebody act in one."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from workflows.organization.approvals.differences import Difference, Value, text
from workflows.organization.directory.staff import people_named
from workflows.organization.directory.vacancies import vacant_among
from workflows.organization.errors import OrderRefused
from workflows.organization.models import Holding, covers
from workflows.organization.positions.acting_orders import ActingKind, make_order
from workflows.organization.positions.appointments import (
    appoint,
    end_holding,
    get_holding,
    register_person,
)
from workflows.organization.positions.dates import begins, ends
from workflows.organization.positions.start_times import first_moment
from workflows.organization.positions.successions import succeed
from workflows.organization.roles import role_of, split_group
from workflows.organization.safeguards.barred_signers import barred_among
from workflows.organization.staffing.notices import STAFF_NOTIFIER
from workflows.organization.staffing.people import shared_address, validate_email
from workflows.organization.staffing.preview import StaffingCommand, label, register_differences
from workflows.organization.staffing.rules import StaffingRules

if TYPE_CHECKING:
    from engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class Appointed:
    """The result of an appointment."""

    person: str
    start: dt.datetime
    kept: Sequence[str] = ()  # positions that the person was to leave, but that the actor may not end
    vacated: Sequence[str] = ()  # positions that a successor leaves without a holder


@dataclass(frozen=True, slots=True)
class Candidate:
    """Somebody in the register or, if `person` is empty, a new person."""

    person: str = ""
    name: str = ""
    email: str = ""
    leaves_positions: bool = False


@dataclass(frozen=True, slots=True)
class AppointPerson(StaffingCommand[Appointed]):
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
    def actions(self, uow: UnitOfWork, /) -> Sequence[str]:
        return StaffingRules(uow).actions(begins=[self.position], gaining=[self.person])

    @override
    def subjects(self, _session: Session, /) -> Collection[str]:
        return self.position, self.person

    @override
    def apply(self, uow: UnitOfWork, /) -> Appointed:
        return Appointed(self.person, _appoint(uow, self, self.person))


@dataclass(frozen=True, slots=True)
class _CandidateCommand(StaffingCommand[Appointed]):
    """Gives a position to somebody who may be new, or who may leave other positions for it."""

    position: str
    candidate: Candidate
    start: dt.date
    reason: str = ""  # required if a term ends
    title: str = ""

    @override
    def validate(self, _uow: UnitOfWork, /) -> None:
        validate_email(self.candidate.email)

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[Difference]:
        rows = register_differences(uow, self.apply)
        if self.candidate.person:
            return rows
        # Listing these also outdates the request if somebody else adds the same person meanwhile.
        namesakes = sorted({namesake.person for namesake in people_named(uow.session, self.candidate.name, uow.now)})
        rows += [
            Difference((label("same_name"),), (), (Value("person_with_positions", person_id),))
            for person_id in namesakes
        ]
        return [*rows, *shared_address(uow, self.candidate.email)]

    def _leaving(self, uow: UnitOfWork) -> tuple[list[Holding], list[str]]:
        """Return the candidate's terms that end, and the positions that continue because the actor may not end them."""
        if not self.candidate.leaves_positions:
            return [], []
        query = select(Holding).where(
            Holding.person_id == self.candidate.person, covers(Holding, max(begins(self.start), uow.now))
        )
        appointments = uow.session.scalars(query.order_by(Holding.id)).all()
        may_change = StaffingRules(uow).may_change
        return [appointment for appointment in appointments if may_change(appointment)], [
            appointment.position for appointment in appointments if not may_change(appointment)
        ]

    def _prepare(self, uow: UnitOfWork, leaving: Sequence[Holding]) -> str:
        """End the candidate's terms or register the new person, and return their id."""
        for appointment in leaving:
            end_holding(
                uow.session, appointment.id, end=begins(self.start), reason=self.reason, actor=uow.actor, now=uow.now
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
        rules.require(rules.may_staff(self.position), rules.heads(split_group(self.position)[1]))

    @override
    def actions(self, uow: UnitOfWork, /) -> Sequence[str]:
        ending_positions = [appointment.position for appointment in self._leaving(uow)[0]]
        return StaffingRules(uow).actions(
            begins=[self.position], ends=ending_positions or None, gaining=[self.candidate.person]
        )

    @override
    def subjects(self, _session: Session, /) -> Collection[str]:
        return self.position, self.candidate.person

    @override
    def apply(self, uow: UnitOfWork, /) -> Appointed:
        leaving, retained_positions = self._leaving(uow)
        person = self._prepare(uow, leaving)
        return Appointed(person, _appoint(uow, self, person), retained_positions)


@dataclass(frozen=True, slots=True)
class NameSuccessor(_CandidateCommand):
    """Replace the holder of a position, who leaves the open work to the successor."""

    kind: ClassVar[str] = "name_successor"

    after: int | None = None  # the appointment that ends; not needed for a position with a single holder
    also: tuple[int, ...] = ()  # further appointments that the successor takes over

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        rules.require(*(rules.may_staff(position) for position, _after in self._places(uow.session)))

    @override
    def actions(self, uow: UnitOfWork, /) -> Sequence[str]:
        successions = self._places(uow.session)
        ending = [appointment.position for appointment in self._leaving(uow)[0]]
        ending += [position for position, after in successions if after is not None or self._replaces_sole_holder(uow)]
        starting = [position for position, _after in successions]
        return StaffingRules(uow).actions(begins=starting, ends=ending or None, gaining=[self.candidate.person])

    @override
    def subjects(self, session: Session, /) -> Collection[str]:
        replaced = [get_holding(session, self.after).person_id] if self.after else []
        return self.position, self.candidate.person, *replaced

    @override
    def apply(self, uow: UnitOfWork, /) -> Appointed:
        leaving, retained_positions = self._leaving(uow)
        person = self._prepare(uow, leaving)
        start = begins(self.start)
        for position, after in self._places(uow.session):
            succeed(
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
        vacated = vacant_among(
            uow.session, [appointment.position for appointment in leaving], max(start, uow.now), ahead=True
        )
        return Appointed(person, start, retained_positions, sorted(vacated))

    def _places(self, session: Session) -> list[tuple[str, int | None]]:
        """Return each position that the successor takes over, with the id of the appointment that ends there."""
        return [
            (self.position, self.after),
            *((get_holding(session, appointment_id).position, appointment_id) for appointment_id in self.also),
        ]

    def _replaces_sole_holder(self, uow: UnitOfWork) -> bool:
        holders = select(Holding.id).where(Holding.position == self.position, covers(Holding, begins(self.start)))
        return role_of(split_group(self.position)[0]).sole and uow.session.scalar(holders.limit(1)) is not None


@dataclass(frozen=True, slots=True)
class IssueActingOrder(StaffingCommand[Appointed]):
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
    def actions(self, uow: UnitOfWork, /) -> Sequence[str]:
        return StaffingRules(uow).actions(orders=[self.position], gaining=[self.person])

    @override
    def subjects(self, _session: Session, /) -> Collection[str]:
        return self.position, self.person

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[Difference]:
        rows = register_differences(uow, self.apply)
        plans = barred_among(uow.session, self.position, [self.person]).values()
        return [*rows, *(Difference((label("cannot_sign"),), (), (text(plan),)) for plan in plans)]

    @override
    def apply(self, uow: UnitOfWork, /) -> Appointed:
        start = first_moment(uow.session, self.position, self.person, begins(self.start))
        order = make_order(
            uow.session,
            self.person,
            self.position,
            kind=self.acting,
            number=self.number,
            dated=self.dated,
            start=start,
            end=ends(self.end) if self.end else None,
            actor=uow.actor,
            now=uow.now,
        )
        STAFF_NOTIFIER.get().order_issued(uow.session, order, now=uow.now)
        return Appointed(self.person, start)


def _appoint(uow: UnitOfWork, command: AppointPerson | AddMember, person: str) -> dt.datetime:
    start = first_moment(uow.session, command.position, person, begins(command.start))
    appoint(
        uow.session,
        person,
        command.position,
        start=start,
        end=ends(command.end) if command.end else None,
        title=command.title,
        actor=uow.actor,
        now=uow.now,
    )
    return start
