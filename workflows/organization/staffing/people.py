"""Commands that correct a person's name or email address, and record or undo their departure.

`covers` lists the actions of the two-person rule that a command may perform. `shown` holds the values that the form
displayed, to detect concurrent edits.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.core.typed_values.email_addresses import is_email_address
from saanphaen.workflows.organization.approvals.change_queries import approver_of_running_change
from saanphaen.workflows.organization.approvals.commands import require_valid
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, text
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.directory.shared_emails import others_with_email
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.positions.appointments import (
    correct_person,
    get_person,
    normalize_email,
    record_departure,
)
from saanphaen.workflows.organization.positions.corrections import last_corrected_by
from saanphaen.workflows.organization.positions.dates import end_of_day, last_day
from saanphaen.workflows.organization.positions.reversals import (
    undo_departure,
)
from saanphaen.workflows.organization.staffing.accounts import AccountUpdates, update_accounts
from saanphaen.workflows.organization.staffing.conflicts import ChangedMeanwhile, edited_fields, ensure_values_unchanged
from saanphaen.workflows.organization.staffing.notices import STAFF_NOTIFIER
from saanphaen.workflows.organization.staffing.preview import Result, StaffingCommand, staff_label
from saanphaen.workflows.organization.staffing.rules import StaffingRules, unexpired_appointments

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def person_fields(person: Person) -> dict[str, object]:
    """Return the present values of the fields that `CorrectPerson` edits."""
    return {"name": person.name, "email": person.email or ""}


def departure_fields(person: Person) -> dict[str, object]:
    """Return the present value of the field that `RecordDeparture` sets."""
    return {"end": last_day(person.left_at)}


def departure_changed_by(session: Session, person: Person, _field: str) -> str | None:
    """Return who recorded a person's last day."""
    ended = select(PositionAppointment.ended_by).where(
        PositionAppointment.person_id == person.id, PositionAppointment.valid_to == person.left_at
    )
    return session.scalars(
        ended.where(PositionAppointment.ended_by.is_not(None)).order_by(PositionAppointment.id)
    ).first()


def leaves_tonight(person: Person, now: dt.datetime) -> bool:
    """Return whether today is a person's last day, and they can still work."""
    return person.left_at is not None and person.left_at > now and last_day(person.left_at) == day_of(now)


def validate_email(email: str) -> None:
    """Raise `InvalidChange` unless an address is empty or well formed."""
    require_valid(email=not email.strip() or is_email_address(email.strip()))


def shared_email_differences(uow: UnitOfWork, email: str, person: str = "") -> list[ApprovalDifference]:
    """Return a row that shows the approver who else uses an email address."""
    others = others_with_email(uow.session, email, uow.now, excluded_person=person) if email else ()
    return [ApprovalDifference((staff_label("same_email"),), (), tuple(map(text, sorted(others))))] if others else []


@dataclass(frozen=True, slots=True)
class _PersonCommand(StaffingCommand[Result]):
    person: str

    @override
    def subjects(self, _session: Session, /) -> Collection[str]:
        return (self.person,)


@dataclass(frozen=True, slots=True)
class PersonCorrectionResult:
    """The fields and accounts that correcting a person changed."""

    name: bool
    email: bool
    accounts: AccountUpdates


@dataclass(frozen=True, slots=True)
class CorrectPerson(_PersonCommand[PersonCorrectionResult]):
    """Correct a name and an email address."""

    kind: ClassVar[str] = "correct_person"
    covers: ClassVar[tuple[str, ...]] = ("appoint", "account_access")

    name: str
    email: str
    reason: str = ""
    shown: Mapping[str, str] = field(default_factory=dict)  # the `person_fields` that the requester saw

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        StaffingRules(uow).lock_person(self.person)

    @override
    def validate(self, uow: UnitOfWork, /) -> None:
        validate_email(self._changes(uow.session).get("email", ""))

    @override
    def notes(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        return shared_email_differences(uow, self._changes(uow.session).get("email", ""), self.person)

    @override
    def apply(self, uow: UnitOfWork, /) -> PersonCorrectionResult:
        person = get_person(uow.session, self.person)
        changes = self._changes(uow.session)
        correct_person(
            uow.session,
            person.id,
            name=changes.get("name", person.name),
            email=changes.get("email", person.email),
            reason=self.reason,
            actor=uow.actor,
            now=uow.now,
        )
        renamed = [person.id] if "name" in changes else []
        readdressed = [person.id] if "email" in changes else []
        accounts = update_accounts(uow, renamed=renamed, readdressed=readdressed)
        return PersonCorrectionResult(bool(renamed), bool(readdressed), accounts)

    def _changes(self, session: Session) -> dict[str, str]:
        person = get_person(session, self.person)
        typed = {"name": tidy(self.name), "email": normalize_email(self.email) or ""}
        present = person_fields(person)
        edited = edited_fields(typed, present, self.shown, partial(last_corrected_by, session, person))
        return {name: typed[name] for name in edited if typed[name] != present[name]}


@dataclass(frozen=True, slots=True)
class RecordDeparture(_PersonCommand[None]):
    """Record a person's last day of service. All their positions and acting orders end with it."""

    kind: ClassVar[str] = "record_departure"
    covers: ClassVar[tuple[str, ...]] = ("dismiss",)

    end: dt.date
    reason: str
    shown: Mapping[str, str] = field(default_factory=dict)  # the `departure_fields` that the requester saw

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        person = rules.lock_person(self.person)
        changed_by = partial(departure_changed_by, uow.session, person)
        if person.left_at is not None and not unexpired_appointments(uow, person.id):
            raise ChangedMeanwhile(departure_fields(person), changed_by)
        rules.require(rules.may_record_departure(person))
        ensure_values_unchanged(departure_fields(person), self.shown, changed_by)

    @override
    def apply(self, uow: UnitOfWork, /) -> None:
        person = get_person(uow.session, self.person)
        approver = approver_of_running_change(uow.session)
        is_alone = not (approver or uow.actor is SYSTEM or administers(uow.actor.groups))
        # A departure that an administrator decided does not become the head's own by being brought forward.
        had_administrator = person.left_at is not None and not person.left_by_head_alone
        record_departure(
            uow.session, self.person, at=end_of_day(self.end), reason=self.reason, actor=uow.actor, now=uow.now
        )
        person.left_by_head_alone = is_alone and not had_administrator
        STAFF_NOTIFIER.get().service_changed(uow, person, approver=approver, reason=self.reason)


@dataclass(frozen=True, slots=True)
class EndLastDay(_PersonCommand[bool]):
    """Bring tonight's departure forward to now. The result is false if the person does not leave tonight."""

    kind: ClassVar[str] = "end_last_day"
    covers: ClassVar[tuple[str, ...]] = ("dismiss",)

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        person = rules.lock_person(self.person)
        rules.require(not leaves_tonight(person, uow.now) or rules.may_record_departure(person))

    @override
    def apply(self, uow: UnitOfWork, /) -> bool:
        if not leaves_tonight(get_person(uow.session, self.person), uow.now):
            return False
        reason = next(
            (
                appointment.end_reason
                for appointment in unexpired_appointments(uow, self.person)
                if appointment.end_reason
            ),
            "–",
        )
        record_departure(uow.session, self.person, at=uow.now, reason=reason, actor=uow.actor, now=uow.now)
        return True


@dataclass(frozen=True, slots=True)
class UndoDeparture(_PersonCommand[Sequence[str]]):
    """Restore what a departure ended. The result lists the positions that somebody else occupies by now."""

    kind: ClassVar[str] = "undo_departure"
    covers: ClassVar[tuple[str, ...]] = ("appoint", "acting_order")

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        rules.require(rules.may_undo_departure(rules.lock_person(self.person)))

    @override
    def apply(self, uow: UnitOfWork, /) -> Sequence[str]:
        occupied = undo_departure(uow.session, self.person, actor=uow.actor, now=uow.now)
        STAFF_NOTIFIER.get().service_changed(
            uow, get_person(uow.session, self.person), approver=approver_of_running_change(uow.session)
        )
        return occupied
