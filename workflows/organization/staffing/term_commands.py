"""Commands that end, transfer, correct or restore existing terms (appointments and acting orders).

Requests that wait for a second person store these commands' fields by name, so `term` and `holding` keep their names.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import TYPE_CHECKING, ClassVar, Final

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.approvals.change_queries import approver_of_running_change
from saanphaen.workflows.organization.approvals.unit_staff import StaffConcern
from saanphaen.workflows.organization.errors import PeriodRefused, StaffingRefused, UnknownRecord
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import withdraw_order
from saanphaen.workflows.organization.positions.appointments import (
    end_appointment,
    get_appointment,
    get_person,
)
from saanphaen.workflows.organization.positions.corrections import last_corrected_by
from saanphaen.workflows.organization.positions.dates import end_of_day, last_day, start_of_day
from saanphaen.workflows.organization.positions.reversals import (
    correct_appointment,
    displaced_predecessor,
    transfer_destinations,
    transfer_origins,
    undo_appointment,
    undo_appointment_end,
    why_not_resume,
)
from saanphaen.workflows.organization.positions.start_times import earliest_start_on
from saanphaen.workflows.organization.positions.successions import transfer_person
from saanphaen.workflows.organization.staffing.appointments import AppointmentResult
from saanphaen.workflows.organization.staffing.conflicts import ChangedMeanwhile, edited_fields
from saanphaen.workflows.organization.staffing.notices import STAFF_NOTIFIER
from saanphaen.workflows.organization.staffing.preview import Result, StaffingCommand
from saanphaen.workflows.organization.staffing.rules import StaffingRules, unexpired_appointments
from saanphaen.workflows.organization.structure.offices import close_office
from saanphaen.workflows.organization.units import get_unit

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork
APPOINTMENT_ENTRY: Final = "appointment"
TERM_END_ENTRY: Final = "term_end"


def term_fields(appointment: PositionAppointment) -> dict[str, object]:
    """Return the current values of the fields that `CorrectTerm` edits."""
    return {"title": appointment.title, "start": day_of(appointment.valid_from), "end": last_day(appointment.valid_to)}


def term_changed_by(session: Session, appointment: PositionAppointment, name: str) -> str | None:
    """Return who last changed one of the `term_fields`."""
    if name == "end" and appointment.ended_by is not None:
        return appointment.ended_by
    column = {"start": "valid_from", "end": "valid_to"}.get(name, name)
    return last_corrected_by(session, get_person(session, appointment.person_id), column)


def why_not_undo_appointment(
    session: Session, rules: StaffingRules, appointment: PositionAppointment
) -> DomainError | None:
    """Return why somebody who may change an appointment cannot withdraw it. A transfer concerns both offices.

    It checks permission only at the office that the person came from.
    """
    return None if all(map(rules.may_change, transfer_origins(session, appointment))) else StaffingRefused()


def why_not_undo_end(
    session: Session, rules: StaffingRules, appointment: PositionAppointment, now: dt.datetime
) -> DomainError | None:
    """Return why somebody who may change an ended appointment cannot withdraw its end.

    It checks permission only at the office that the person moved to.
    """
    if not all(map(rules.may_change, transfer_destinations(session, appointment))):
        return StaffingRefused()
    return why_not_resume(session, appointment, now) if appointment.ended_by else None


@dataclass(frozen=True, slots=True)
class EndTerm(StaffingCommand[bool]):
    """End an appointment or an acting order now. The result is false if it had not begun, and so was cancelled."""

    kind: ClassVar[str] = "end_term"
    covers: ClassVar[tuple[str, ...]] = ("dismiss",)

    term: int  # The ID of the appointment or, with `is_order`, of the acting order.
    reason: str
    is_order: bool = False

    def row(self, session: Session) -> PositionAppointment | ActingOrder:
        """Return the term, or raise `UnknownRecord`."""
        term = session.get(ActingOrder, self.term) if self.is_order else get_appointment(session, self.term)
        if term is None:
            raise UnknownRecord(order=self.term)
        return term

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        rules.require(rules.may_change(self.row(uow.session)))

    @override
    def subjects(self, session: Session, /) -> Collection[str]:
        term = self.row(session)
        return term.position, term.person_id

    @override
    def apply(self, uow: UnitOfWork, /) -> bool:
        term = self.row(uow.session)
        end = max(term.valid_from, uow.now)
        if isinstance(term, PositionAppointment):
            end_appointment(uow.session, term.id, end=end, reason=self.reason, actor=uow.actor, now=uow.now)
            STAFF_NOTIFIER.get().dismissed(uow, term, approver=approver_of_running_change(uow.session))
        else:
            withdraw_order(uow.session, term.id, end=end, reason=self.reason, actor=uow.actor, now=uow.now)
            STAFF_NOTIFIER.get().acting_ended(uow.session, term, by=uow.actor.id, now=uow.now)
        return end == uow.now


@dataclass(frozen=True, slots=True)
class AppointmentCommand(StaffingCommand[Result]):
    """Changes one appointment. The actor must manage its person and staff its position."""

    holding: int  # The ID of the appointment.

    def row(self, session: Session) -> PositionAppointment:
        """Return the appointment, or raise `UnknownRecord`."""
        return get_appointment(session, self.holding)

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        appointment = self.row(uow.session)
        rules = StaffingRules(uow)
        rules.lock_person(appointment.person_id)
        rules.require(rules.may_change(appointment))
        uow.session.refresh(appointment, with_for_update=True)

    @override
    def subjects(self, session: Session, /) -> Collection[str]:
        appointment = self.row(session)
        return appointment.position, appointment.person_id


@dataclass(frozen=True)
class TransferPerson(AppointmentCommand[AppointmentResult]):
    """End an appointment, and appoint its person to another position from the same moment."""

    kind: ClassVar[str] = "transfer_person"

    position: str
    start: dt.date
    reason: str
    title: str = ""

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        super().check(uow)
        appointment = self.row(uow.session)
        rules = StaffingRules(uow)
        rules.require(rules.may_staff(self.position))
        if appointment not in unexpired_appointments(uow, appointment.person_id):
            raise PeriodRefused(f"Expected a position that the person still holds, but {appointment.id} has ended.")

    @override
    def subjects(self, session: Session, /) -> Collection[str]:
        return self.position, *super().subjects(session)

    @override
    def staff_concern(self, session: Session, /) -> StaffConcern:
        appointment = self.row(session)
        return StaffConcern([appointment.person_id], self.position, [appointment.position])

    @override
    def apply(self, uow: UnitOfWork, /) -> AppointmentResult:
        person_id = self.row(uow.session).person_id
        start = earliest_start_on(uow.session, self.position, person_id, start_of_day(self.start))
        transfer_person(
            uow.session,
            self.holding,
            self.position,
            at=start,
            title=self.title,
            reason=self.reason,
            actor=uow.actor,
            now=uow.now,
        )
        return AppointmentResult(person_id, start)


@dataclass(frozen=True, slots=True)
class CorrectTerm(AppointmentCommand[bool]):
    """Correct the dates and the job title of an appointment. The result is false if they stay as they were."""

    kind: ClassVar[str] = "correct_term"

    start: dt.date
    end: dt.date | None
    title: str
    reason: str = ""
    shown: Mapping[str, str] = field(default_factory=dict)  # the `term_fields` that the requester saw

    @override
    def apply(self, uow: UnitOfWork, /) -> bool:
        appointment = self.row(uow.session)
        before = term_fields(appointment)
        start, end, title = self._new_values(uow.session, appointment)
        correct_appointment(
            uow.session,
            self.holding,
            title=title,
            start=start,
            end=end,
            reason=self.reason,
            actor=uow.actor,
            now=uow.now,
        )
        return term_fields(appointment) != before

    def _new_values(
        self, session: Session, appointment: PositionAppointment
    ) -> tuple[dt.datetime, dt.datetime | None, str]:
        """Return the new start, end and title. A day that stays the same keeps its time of day."""
        changed_by = partial(term_changed_by, session, appointment)
        entered = {"title": self.title, "start": self.start, "end": self.end}
        current = term_fields(appointment)
        edited = {
            name for name in edited_fields(entered, current, self.shown, changed_by) if entered[name] != current[name]
        }
        end = end_of_day(self.end) if self.end else None
        return (
            start_of_day(self.start) if "start" in edited else appointment.valid_from,
            end if "end" in edited else appointment.valid_to,
            self.title if "title" in edited else appointment.title,
        )


@dataclass(frozen=True)
class UndoEnd(AppointmentCommand[None]):
    """Let an appointment continue as if nobody had ended it."""

    kind: ClassVar[str] = "undo_end_of_term"

    reason: str = ""

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        super().check(uow)
        if refusal := why_not_undo_end(uow.session, StaffingRules(uow), self.row(uow.session), uow.now):
            raise refusal

    @override
    def apply(self, uow: UnitOfWork, /) -> None:
        undo_appointment_end(uow.session, self.holding, actor=uow.actor, now=uow.now)
        note_withdrawal(uow, TERM_END_ENTRY, self.holding, self.reason)
        STAFF_NOTIFIER.get().reinstated(uow, self.row(uow.session), approver=approver_of_running_change(uow.session))


@dataclass(frozen=True, slots=True)
class EarlierPositions:
    """The positions that a person had left for an appointment that is now undone."""

    restored: Sequence[str]
    # Could not be restored, because somebody else holds them or their office is closed.
    occupied: Sequence[str]
    # The person who holds the position again.
    predecessor: str | None = None


@dataclass(frozen=True)
class UndoAppointment(AppointmentCommand[EarlierPositions]):
    """Cancel an appointment that was a mistake."""

    kind: ClassVar[str] = "undo_appointment"

    reason: str

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        super().check(uow)
        if refusal := why_not_undo_appointment(uow.session, StaffingRules(uow), self.row(uow.session)):
            raise refusal
        if predecessor := displaced_predecessor(uow.session, self.row(uow.session)):
            StaffingRules(uow).lock_person(predecessor.person_id)

    @override
    def subjects(self, session: Session, /) -> Collection[str]:
        predecessor = displaced_predecessor(session, self.row(session))
        return *super().subjects(session), *([predecessor.person_id] if predecessor else [])

    @override
    def apply(self, uow: UnitOfWork, /) -> EarlierPositions:
        appointment = self.row(uow.session)
        was_over = appointment.valid_to is not None and appointment.valid_to <= uow.now
        restored, occupied = undo_appointment(
            uow.session, appointment.id, reason=self.reason, actor=uow.actor, now=uow.now
        )
        note_withdrawal(uow, APPOINTMENT_ENTRY, appointment.id, self.reason)
        if not was_over:
            STAFF_NOTIFIER.get().dismissed(uow, appointment, approver=approver_of_running_change(uow.session))
        return EarlierPositions(
            restored=[term.position for term in restored if term.person_id == appointment.person_id],
            occupied=[term.position for term in occupied if term.person_id == appointment.person_id],
            predecessor=next((term.person_id for term in restored if term.person_id != appointment.person_id), None),
        )


@dataclass(frozen=True, slots=True)
class CloseOffice(StaffingCommand[None]):
    """Close an office, which ends all terms in it."""

    kind: ClassVar[str] = "close_office"
    covers: ClassVar[tuple[str, ...]] = ("dismiss",)

    unit: str
    reason: str

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        rules.require(rules.heads_unit(self.unit))
        office = get_unit(uow.session, self.unit)
        uow.session.refresh(office, with_for_update=True)
        if office.closed_at is not None:
            raise ChangedMeanwhile({"closed_at": office.closed_at}, partial(last_corrected_by, uow.session, office))

    @override
    def apply(self, uow: UnitOfWork, /) -> None:
        close_office(uow.session, self.unit, reason=self.reason, actor=uow.actor, now=uow.now)
