"""Reads the stored forms about offices and their staff."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any, Final

from flask_babel import gettext as _
from typing_extensions import override
from werkzeug.datastructures import MultiDict

from saanphaen.engine import UnitOfWork
from saanphaen.web.conversions.steps.step_007_stored_forms.stored_form import Converter, StoredForm, fill_from_stored
from saanphaen.web.core.composition import Reading
from saanphaen.web.organization.staffing.edit_conflicts import RegisterEditForm
from saanphaen.web.organization.staffing.inputs import StaffingAction
from saanphaen.web.organization.staffing.office_forms import ClosingForm
from saanphaen.web.organization.staffing.staff_import.command import ImportStaffList, Selection
from saanphaen.web.organization.staffing.staff_import.preview import choice_in_form
from saanphaen.web.organization.staffing.staff_import.store import choice_of
from saanphaen.web.organization.staffing.staff_import.views import typed_reason
from saanphaen.web.organization.staffing.staff_members.corrections import (
    CORRECT,
    UNDO_DEPARTURE,
    UNDO_END,
)
from saanphaen.web.organization.staffing.staff_members.forms import TermForm
from saanphaen.web.organization.staffing.staff_members.new_member import MemberForm, fillable_positions
from saanphaen.web.organization.staffing.staff_members.person_field import CandidateForm
from saanphaen.web.organization.staffing.staff_members.successor import (
    SuccessorForm,
    find_current_appointment,
    parse_appointment_id,
)
from saanphaen.web.organization.staffing.staff_members.views import sent_person_form
from saanphaen.web.organization.staffing.views import sent_position_form
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.store import find_import
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated
from saanphaen.workflows.organization.models import PositionAppointment, Unit
from saanphaen.workflows.organization.positions.appointments import get_person
from saanphaen.workflows.organization.staffing.people import UndoDeparture
from saanphaen.workflows.organization.staffing.preview import StaffingCommand
from saanphaen.workflows.organization.staffing.rules import StaffingRules
from saanphaen.workflows.organization.staffing.term_commands import CloseOffice, UndoAppointment, UndoEnd

_UNDO_APPOINTMENT: Final = "call_off"
_CORRECTION_ACTIONS: Final = frozenset({CORRECT, UNDO_END, _UNDO_APPOINTMENT, UNDO_DEPARTURE})


class _StoredAction(StaffingAction):
    """Reads a stored form in place of the request."""

    def __init__(self, stored_form: StoredForm) -> None:
        self._stored_form = stored_form

    @override
    def sent_values(self) -> MultiDict[str, str]:
        return MultiDict(self._stored_form.fields)


def _shown_values(stored_form: StoredForm) -> Mapping[str, str]:
    """Return the values that the page displayed, with which the command notices later changes."""
    return {key: str(value) for key, value in json.loads(stored_form.first("shown") or "{}").items()}


def _candidate_command(read: Reading, form: CandidateForm, stored_form: StoredForm) -> StaffingCommand[Any]:
    """Return the command of a form that names a person. A new name overrides text that was left in the search field."""
    ignored = "v:person:text" if stored_form.first("v:name").strip() else ""
    submission = {name: texts for name, texts in stored_form.form.items() if name != ignored}
    return fill_from_stored(read, form, submission).command()


def _stored_closing(uow: UnitOfWork, stored_form: StoredForm) -> CloseOffice:
    office = uow.session.get_one(Unit, stored_form.arguments["unit"])
    return fill_from_stored(uow, ClosingForm(office), stored_form.form).closing()


def _stored_import(uow: UnitOfWork, stored_form: StoredForm) -> ImportStaffList:
    stored = find_import(
        uow.session, ImportKind.STAFF, stored_form.arguments["province"], stored_form.arguments["list_id"]
    )
    if stored is None:
        raise RequestOutdated
    form = MultiDict((name, value) for name, values in stored_form.form.items() for value in values)
    selection = Selection.of(choice_in_form(form, choice_of(stored)))
    return ImportStaffList(
        stored_form.arguments["province"], stored.id, selection, typed_reason(form), file_name=stored.name
    )


def _stored_correction(read: Reading, stored_form: StoredForm) -> StaffingCommand[Any]:
    if stored_form.first("act") == UNDO_DEPARTURE:
        return UndoDeparture(stored_form.arguments["person_id"])
    appointment = (
        read.session.get(PositionAppointment, int(stored_form.first("which")))
        if stored_form.first("which").isdecimal()
        else None
    )
    if appointment is None:
        raise RequestOutdated
    if stored_form.first("act") == UNDO_END:
        return UndoEnd(appointment.id)
    if stored_form.first("act") == _UNDO_APPOINTMENT:
        reason = " ".join(stored_form.first("why").split())
        return UndoAppointment(appointment.id, reason or str(_("entered by mistake")))
    form = fill_from_stored(read, TermForm(read, appointment), stored_form.form)
    form.shown = _shown_values(stored_form)
    return form.command()


def _stored_member(uow: UnitOfWork, stored_form: StoredForm) -> StaffingCommand[Any]:
    positions = fillable_positions(uow, uow.session.get_one(Unit, stored_form.arguments["unit"]), StaffingRules(uow))
    if not positions or stored_form.first("v:position") not in {"", *positions}:
        raise RequestOutdated
    form = MemberForm(uow, positions, _StoredAction(stored_form))
    return _candidate_command(uow, form, stored_form)


def _stored_succession(uow: UnitOfWork, stored_form: StoredForm) -> StaffingCommand[Any]:
    position = stored_form.arguments["position"]
    after = parse_appointment_id(stored_form.first("after"))
    leaving = find_current_appointment(uow, position, after)
    if after is not None and leaving is None:
        raise RequestOutdated
    form = SuccessorForm(uow, position, leaving, StaffingRules(uow), _StoredAction(stored_form))
    return _candidate_command(uow, form, stored_form)


def _stored_person_change(uow: UnitOfWork, stored_form: StoredForm) -> StaffingCommand[Any]:
    if stored_form.first("act") in _CORRECTION_ACTIONS:
        return _stored_correction(uow, stored_form)
    form = sent_person_form(
        uow, get_person(uow.session, stored_form.arguments["person_id"]), _StoredAction(stored_form)
    )
    if isinstance(form, RegisterEditForm):
        form.shown = _shown_values(stored_form)
    return fill_from_stored(uow, form, stored_form.form).command()


def _stored_position_change(uow: UnitOfWork, stored_form: StoredForm) -> StaffingCommand[Any]:
    if (form := sent_position_form(uow, stored_form.arguments["position"], _StoredAction(stored_form))) is None:
        raise RequestOutdated
    return fill_from_stored(uow, form, stored_form.form).command()


CONVERTERS: Final[Mapping[str, Converter]] = {
    "staffing.change_office": _stored_closing,
    "staffing.list_change": _stored_import,
    "staffing.add_member": _stored_member,
    "staffing.follow": _stored_succession,
    "staffing.change_person": _stored_person_change,
    "staffing.change": _stored_position_change,
}
