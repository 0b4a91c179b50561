"""The shared form fields for choosing an appointee from the register or entering a new person.

In a submitted form, the input of a field is named `v:<field>`, and `v:person:text` is the text in the search box.
"""

from __future__ import annotations

from abc import ABC
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.core.composition import Reading, current_or_new_reading, directory
from saanphaen.web.core.forms.people_picker import People, anybody
from saanphaen.web.core.record_forms import (
    Choice,
    Group,
    Search,
    Text,
)
from saanphaen.web.core.record_forms.field_set import Submission
from saanphaen.web.core.task_forms import Field
from saanphaen.web.core.task_forms.record_search import look_up
from saanphaen.web.organization.staffing.forms import StaffingForm, title_field
from saanphaen.web.organization.staffing.inputs import StaffingAction
from saanphaen.web.organization.staffing.periods import date_check_variables
from saanphaen.web.organization.staffing.staff_members.shared_emails import (
    check_address,
    email_field,
    offer_sharing,
    sharing_field,
)
from saanphaen.workflows.organization.directory.staff import people_named, terms_of_person
from saanphaen.workflows.organization.people_search import Among, Others
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.staffing.appointments import AppointmentCandidate

LEAVES = "leaves"
KEEPS = "keeps"
OTHER = "other"
_KNOWN: Final = Group(_l("Somebody who is in the register"))
_NEW: Final = Group(_l("Or a new person"))


class PersonDependentChoice(Choice[str]):
    """A choice that appears once a person is selected in the search field of its group."""

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(super().schema_field(numbers, name_prefix), once_found=True)


class CandidateForm(StaffingForm, ABC):
    """Asks who takes up a position, with extra questions if the submitted name or email is already registered."""

    person = Search(_l("Person"), required=False, one_of=True, group=_KNOWN)
    present = PersonDependentChoice(
        _l("This person's current positions"),
        {LEAVES: _l("end the day before"), KEEPS: _l("continue alongside")},
        required=False,
        radio=True,
        one_of=True,
        group=_KNOWN,
    )
    name = Text(_l("Title, name and surname"), limit=200, required=False, one_of=True, group=_NEW)
    same = Choice[str](_l("Which person with this name"), radio=True, group=_NEW)
    email = email_field(group=_NEW)
    shared = sharing_field(group=_NEW)
    title = title_field()

    def __init__(self, read: Reading, position: str, submitted: StaffingAction, initial: Mapping[str, object]) -> None:
        super().__init__({**date_check_variables(read), **initial})
        self.unit = split_group(position)[1]
        if namesakes := people_named(read.session, submitted.typed_name, read.now):
            namesake_choices = {namesake.person: _describe_person(read, namesake.person) for namesake in namesakes}
            self.change("same", choices={**namesake_choices, OTHER: _("somebody else")})
        else:
            self.omit("same")
        offer_sharing(read, self, submitted.typed_email)

    def known_person(self) -> str:
        """Return the person who was chosen or recognised by the name. It is empty for a new person."""
        return self.person or (self.same if self.same not in {None, OTHER} else "")

    def candidate(self) -> AppointmentCandidate:
        """Return the known or new person that a valid form names."""
        if person := self.known_person():
            return AppointmentCandidate(person, email=self.email, leaves_positions=self.present == LEAVES)
        return AppointmentCandidate(name=self.name, email=self.email)

    @override
    def people(self, read: Reading, /) -> People:
        # People of this unit come first, and people who have left can be chosen too.
        return anybody(read, near=[self.unit], left=True)

    @override
    def submission(self) -> Submission:
        """Return the inputs, ignoring unresolved text in the search field if a new name was entered."""
        submission = super().submission()
        if "".join(submission.get("v:name", ())).strip() and not any(submission.get("v:person", ())):
            with current_or_new_reading() as read:
                search = look_up(self.people(read), "v:person", submission, label=_("Person"))
            if search.wrong and not search.searched:
                submission.pop("v:person:text", None)
        return submission

    @override
    def check(self, read: Reading, /) -> None:
        person = self.known_person()
        if self.person and self.name:
            self.add_error("name", _("Choose somebody or enter a new name, not both."))
        elif not person and not self.name:
            self.add_error("person", _("Choose a person, or enter the name of a new person."))
        elif not person:
            check_address(read, self)
        elif not self.present and (current_positions := _current_position_titles(read, person)):
            self.add_error("present", _("Say whether this ends: %(positions)s.", positions=current_positions))


def _describe_person(read: Reading, person: str) -> str:
    """Describe a person by name, current position or departure date, and last position if they have none now."""
    colleague = directory().find_choosable(read.session, person, Among(others=Others.EVERYBODY, left=True), read.now)
    if colleague is None:
        return person
    last_position = "" if _current_position_titles(read, person) else _last_position_title(read, person)
    return " · ".join(filter(None, (colleague.name, colleague.title, last_position)))


def _last_position_title(read: Reading, person: str) -> str:
    appointments, _orders = terms_of_person(read.session, person, limit=1)
    return directory().group_title(read.session, appointments[0].position) if appointments else ""


def _current_position_titles(read: Reading, person: str) -> str:
    """Return the titles of a person's current positions, or "" if there are none."""
    capacities = [
        capacity for capacity in directory().capacities_of(read.session, person, read.now) if not capacity.acting
    ]
    return ", ".join(capacity.title for capacity in capacities)
