"""The forms on a person's page: name and email, a term's title and dates, a transfer, and the last day."""

from __future__ import annotations

from collections.abc import Mapping

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.forms.page_forms import POSITIONS
from saanphaen.web.core.forms.people_picker import Positions
from saanphaen.web.core.record_forms import (
    Choice,
    Search,
    Text,
)
from saanphaen.web.core.text.formatting import bangkok_date, long_date
from saanphaen.web.organization.staffing.edit_conflicts import RegisterEditForm
from saanphaen.web.organization.staffing.forms import StaffingForm, reason_field, staffing_field_error, title_field
from saanphaen.web.organization.staffing.periods import (
    FirstDay,
    LastDay,
    TransferDay,
    date_check_variables,
    open_end_field,
)
from saanphaen.web.organization.staffing.staff_members.shared_emails import (
    check_address,
    email_field,
    offer_sharing,
    sharing_field,
)
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import as_day
from saanphaen.workflows.organization.approvals.authors import authors_of_endings
from saanphaen.workflows.organization.directory.staff import terms_of_person
from saanphaen.workflows.organization.errors import PeriodRefused
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.positions.appointments import get_person
from saanphaen.workflows.organization.positions.corrections import last_corrected_by
from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.positions.departures import home_unit_of
from saanphaen.workflows.organization.staffing.conflicts import ChangedMeanwhile
from saanphaen.workflows.organization.staffing.people import (
    CorrectPerson,
    RecordDeparture,
    departure_changed_by,
    departure_fields,
    person_fields,
)
from saanphaen.workflows.organization.staffing.rules import POLICY, StaffingRules, unexpired_appointments
from saanphaen.workflows.organization.staffing.term_commands import (
    CorrectTerm,
    TransferPerson,
    term_changed_by,
    term_fields,
)


class PersonForm(StaffingForm, RegisterEditForm[Person]):
    """Corrects a name and an email address. `typed_email` decides whether it asks about sharing the address."""

    name = Text(_l("Title, name and surname"), limit=200)
    email = email_field()
    shared = sharing_field()
    reason = reason_field(required=False)

    def __init__(self, read: Reading, person: Person, typed_email: str = "") -> None:
        super().__init__(person)
        offer_sharing(read, self, typed_email, person.id)

    @override
    def values_of(self, person: Person, /) -> Mapping[str, object]:
        return person_fields(person)

    @override
    def lock_record(self, uow: UnitOfWork) -> Person:
        return StaffingRules(uow).lock_person(self.record.id)

    @override
    def changed_by(self, read: Reading, key: str, /) -> str | None:
        return last_corrected_by(read.session, self.record, key)

    @override
    def check(self, read: Reading, /) -> None:
        check_address(read, self, self.record.id)

    @override
    def command(self) -> CorrectPerson:
        return CorrectPerson(self.record.id, self.name, self.email, self.reason, self.shown)

    @override
    def show_refusal(self, error: DomainError) -> None:
        self.add_error("name", staffing_field_error(error)[1])


class DepartureForm(StaffingForm, RegisterEditForm[Person]):
    """Records a person's last day of service."""

    merges = False

    end = LastDay(_l("Last day"), required=True)
    reason = reason_field()

    def __init__(self, read: Reading, person: Person) -> None:
        super().__init__(person, {**date_check_variables(read), "end": None}, instance="leave")

    @override
    def values_of(self, person: Person, /) -> Mapping[str, object]:
        return departure_fields(person)

    @override
    def lock_record(self, uow: UnitOfWork) -> Person:
        return StaffingRules(uow).lock_person(self.record.id)

    @override
    def changed_by(self, read: Reading, key: str, /) -> str | None:
        return departure_changed_by(read.session, get_person(read.session, self.record.id), key)

    @override
    def command(self) -> RecordDeparture:
        return RecordDeparture(self.record.id, as_day(self.end), self.reason, self.shown)

    @override
    def show_refusal(self, error: DomainError) -> None:
        message = staffing_field_error(error)[1]
        if isinstance(error, ChangedMeanwhile):
            message = _(
                "%(who)s has changed this in the meantime to “%(value)s”. That stays as it is.",
                who=self.author_of("end"),
                value=self.fields["end"].in_words(error.changed_values["end"]),
            )
        self.add_error("end", message)


class TermForm(StaffingForm, RegisterEditForm[PositionAppointment]):
    """Corrects the job title and the dates of an appointment."""

    title = title_field()
    start = FirstDay(_l("From"))
    end = open_end_field()
    reason = reason_field(required=False)

    def __init__(self, read: Reading, appointment: PositionAppointment) -> None:
        date_variables = date_check_variables(
            read, start=bangkok_date(appointment.valid_from), end=last_day(appointment.valid_to)
        )
        super().__init__(appointment, date_variables, instance="term")

    @override
    def values_of(self, appointment: PositionAppointment, /) -> Mapping[str, object]:
        return term_fields(appointment)

    @override
    def lock_record(self, uow: UnitOfWork) -> PositionAppointment:
        StaffingRules(uow).lock_person(self.record.person_id)
        return uow.session.get_one(PositionAppointment, self.record.id, with_for_update=True, populate_existing=True)

    @override
    def changed_by(self, read: Reading, key: str, /) -> str | None:
        return term_changed_by(read.session, read.session.get_one(PositionAppointment, self.record.id), key)

    @override
    def command(self) -> CorrectTerm:
        return CorrectTerm(self.record.id, self.start, self.end, title=self.title, reason=self.reason, shown=self.shown)

    @override
    def show_refusal(self, error: DomainError) -> None:
        key, message = staffing_field_error(error)
        self.add_error("end" if key == "end" else "start", message)


class TransferForm(StaffingForm):
    """Moves a person from one of their positions to another one in the same province, cluster or body."""

    # The id of the appointment that ends.
    holding = Choice[str](_l("Which position ends"))
    position = Search(
        _l("The new position"),
        POSITIONS,
        hint=_l("In the same province. To another one: add the person at the office there."),
    )
    title = title_field()
    start = TransferDay(_l("From"))
    reason = reason_field()

    def __init__(self, read: Reading, person_id: str) -> None:
        appointments = unexpired_appointments(read, person_id)
        may_staff = POLICY.staffing_predicate(read.session, current_user.actor, read.now)
        titles = directory().group_titles(read.session, {appointment.position for appointment in appointments})
        self.person_id = person_id
        self.appointments = {
            str(appointment.id): titles[appointment.position]
            for appointment in appointments
            if may_staff(appointment.position)
        }
        self.held = {
            appointment.position for appointment in appointments or terms_of_person(read.session, person_id, limit=1)[0]
        }
        job_titles = {appointment.title for appointment in appointments}
        suggested = {
            "start": bangkok_date(read.now),
            "holding": next(iter(self.appointments)) if len(self.appointments) == 1 else None,
            "title": job_titles.pop() if len(job_titles) == 1 else "",  # Most people keep their job title.
        }
        super().__init__(date_check_variables(read) | suggested, instance="move")
        self.change("holding", choices=self.appointments)

    def is_possible(self, read: Reading) -> bool:
        """Return whether the person has a position to leave and another to move to."""
        return bool(self.appointments) and bool(self.positions(read).find("").options)

    def explain_ended(self, read: Reading) -> None:
        """Add an error naming who ended the selected appointment, if that is why it can no longer be selected."""
        selected_id = self.control("holding").value()
        appointment = next(
            (term for term in terms_of_person(read.session, self.person_id)[0] if str(term.id) == selected_id), None
        )
        if (
            appointment is None
            or appointment.valid_to is None
            or appointment in unexpired_appointments(read, self.person_id)
        ):
            return
        ((ended_by, _approver),) = authors_of_endings(read.session, [appointment])
        message = _(
            "%(who)s has ended this position in the meantime. Last day: %(date)s. What you typed is still here: if "
            "the end is a mistake, withdraw it on another page and save again.",
            who=directory().names_of(read.session, [ended_by]).get(ended_by, _("Somebody else")),
            date=long_date(last_day(max(appointment.valid_to, appointment.valid_from)) or appointment.valid_to),
        )
        self.add_error("holding", message)

    @override
    def positions(self, read: Reading, /) -> Positions:
        return Positions(read, homes=tuple(sorted(set(map(home_unit_of, self.held)))), without=tuple(sorted(self.held)))

    @override
    def command(self) -> TransferPerson:
        return TransferPerson(int(self.holding), self.position, self.start, self.reason, self.title)

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, PeriodRefused):
            self.add_error("start", _("The current position starts after this day, or has ended before."))
        else:
            self.add_error("position", staffing_field_error(error)[1])
