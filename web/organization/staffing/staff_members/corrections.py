"""Corrects mistakes on a person's page: a job title and dates, the end of a term, or an appointment."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from flask import request
from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.task_forms.values import clean_text
from web.core.text.typed_text import whole
from web.organization.approvals.stored_forms import fill_from_stored
from web.organization.staffing.edit_conflicts import was_shown
from web.organization.staffing.forms import LONGEST_REASON
from web.organization.staffing.permissions import own_rules
from web.organization.staffing.staff_members.forms import TermForm
from web.organization.staffing.views import LONGEST_ID
from workflows.organization.approvals.lifecycle import RequestOutdated
from workflows.organization.approvals.stored_forms import StoredForm
from workflows.organization.models import Holding, Person
from workflows.organization.staffing.people import UndoDeparture
from workflows.organization.staffing.preview import StaffingCommand
from workflows.organization.staffing.term_commands import UndoAppointment, UndoEnd

CORRECT = "term"
GO_ON = "go_on"
CALL_OFF = "call_off"
RETURN = "return"
ACTS: Final = frozenset({CORRECT, GO_ON, CALL_OFF, RETURN})


def chosen_holding(read: Reading, person: Person) -> Holding | None:
    """Return the person's appointment that the URL or form names, if the signed-in user may change it."""
    raw_id = request.form.get("which", "") or request.args.get("term", "")
    if not (raw_id.isascii() and raw_id.isdecimal() and len(raw_id) < LONGEST_ID):
        return None
    appointment = read.session.get(Holding, int(raw_id))
    if appointment is None or appointment.person_id != person.id:
        return None
    return appointment if own_rules(read).may_change(appointment) else None


def undoing_of(appointment_id: int, form: Mapping[str, str]) -> UndoEnd | UndoAppointment:
    """Return the command for a form that undoes an appointment or its end."""
    if form["act"] == GO_ON:
        return UndoEnd(appointment_id)
    reason = whole(clean_text(form.get("why", "")).strip(), LONGEST_REASON)
    return UndoAppointment(appointment_id, reason or str(_("entered by mistake")))


def stored_correction(read: Reading, sent: StoredForm) -> StaffingCommand[Any]:
    """Convert a correction form that an earlier release stored into its command."""
    if sent.first("act") == RETURN:
        return UndoDeparture(sent.arguments["person_id"])
    appointment = read.session.get(Holding, int(sent.first("which"))) if sent.first("which").isdecimal() else None
    if appointment is None:
        raise RequestOutdated
    if sent.first("act") != CORRECT:
        return undoing_of(appointment.id, sent.fields)
    form = fill_from_stored(read, TermForm(read, appointment), sent.form)
    form.shown = was_shown(sent.fields)
    return form.command()
