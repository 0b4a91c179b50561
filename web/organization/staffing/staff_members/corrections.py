"""Corrects mistakes on a person's page: a job title and dates, the end of a term, or an appointment."""

from __future__ import annotations

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.organization.staffing.inputs import StaffingAction
from saanphaen.web.organization.staffing.permissions import rules_for_current_user
from saanphaen.web.organization.staffing.views import ID_DIGIT_LIMIT
from saanphaen.workflows.organization.models import Person, PositionAppointment

# The values of the form's `act` field.
CORRECT = "term"
UNDO_END = "go_on"
UNDO_DEPARTURE = "return"


class TermQuery(Query):
    """The appointment that is opened for correction."""

    term = Code()


def selected_appointment(read: Reading, person: Person) -> PositionAppointment | None:
    """Return the person's appointment that the URL or form names, if the signed-in user may change it."""
    raw_id = StaffingAction().term_key or TermQuery().term
    if not (raw_id.isascii() and raw_id.isdecimal() and len(raw_id) < ID_DIGIT_LIMIT):
        return None
    appointment = read.session.get(PositionAppointment, int(raw_id))
    if appointment is None or appointment.person_id != person.id:
        return None
    return appointment if rules_for_current_user(read).may_change(appointment) else None
