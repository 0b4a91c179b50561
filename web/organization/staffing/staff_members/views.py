"""The page of a person, with their positions and the forms for corrections, transfers and departures.

All forms post to one URL, and their `act` field says which was sent. The flash style "due" marks a warning.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, Final

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.display.change_authors import describe_authors
from saanphaen.web.core.forms.change_commands import submit_change
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.organization.staffing.confirmations import submit_and_confirm
from saanphaen.web.organization.staffing.forms import StaffingForm, staffing_field_error
from saanphaen.web.organization.staffing.inputs import StaffingAction
from saanphaen.web.organization.staffing.permissions import describe_appointers, rules_for_current_user
from saanphaen.web.organization.staffing.staff_members.account_help import account_help
from saanphaen.web.organization.staffing.staff_members.corrections import (
    CORRECT,
    UNDO_DEPARTURE,
    UNDO_END,
    selected_appointment,
)
from saanphaen.web.organization.staffing.staff_members.forms import DepartureForm, PersonForm, TermForm, TransferForm
from saanphaen.web.organization.staffing.terms import as_terms, describe_corrections
from saanphaen.web.organization.staffing.views import blueprint
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.places.geography import province_of
from saanphaen.workflows.organization.approvals.authors import STAFFING_ACTIONS
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.directory.staff import terms_of_person
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.positions.corrections import corrections_of
from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.positions.departures import home_unit_of
from saanphaen.workflows.organization.positions.reversals import terms_ended_by_departure
from saanphaen.workflows.organization.safeguards.two_person_rule import waits_for_approval
from saanphaen.workflows.organization.staffing.people import (
    EndLastDay,
    UndoDeparture,
    leaves_tonight,
)
from saanphaen.workflows.organization.staffing.preview import StaffingCommand
from saanphaen.workflows.organization.staffing.rules import POLICY, StaffingRules, unexpired_appointments
from saanphaen.workflows.organization.staffing.term_commands import (
    UndoEnd,
    why_not_undo_appointment,
    why_not_undo_end,
)

AT_ONCE: Final = "at_once"
"""The action that makes a person whose last day is today leave immediately instead of at midnight."""


@blueprint.get("/people/<person_id>")
@signed_in
@describe_route(_l("A person with every position"), expect.PERSON_READERS)
def person(person_id: str) -> str:
    """Show a person with every position, and the forms for changing it."""
    with reading() as read:
        return _page(read, _get_permitted_person(read, person_id, only_reads=True))


@blueprint.post("/people/<person_id>")
@signed_in
@describe_route(_l("Edit a person, or record a transfer or departure"), expect.OFFICE_HEADS)
def change_person(person_id: str) -> str | tuple[str, int] | Response:
    """Correct a person's details, transfer them, record their departure, or undo a mistake."""
    sent = StaffingAction()
    action = sent.act
    if action in {UNDO_DEPARTURE, UNDO_END}:
        return _undo(person_id, action)
    if action == AT_ONCE:
        return _leave_at_once(person_id)
    with reading() as read:
        member = _get_permitted_person(read, person_id)
        if action == CORRECT:
            form: StaffingForm = TermForm(read, selected_appointment(read, member) or abort(403))
        else:
            form = sent_person_form(read, member, sent)
    if form.save():
        return redirect(url_for("staffing.person", person_id=person_id), code=303)
    with reading() as read:
        if isinstance(form, TransferForm):
            form.explain_ended(read)
        return _page(read, _get_permitted_person(read, person_id), form), form.status


def sent_person_form(read: Reading, member: Person, sent: StaffingAction) -> StaffingForm:
    """Return the form of a person's page that was sent."""
    if sent.act == "move":
        return TransferForm(read, member.id)
    if sent.act == "correct":
        return PersonForm(read, member, sent.typed_email)
    return DepartureForm(read, member)


def _undo(person_id: str, action: str) -> Response:
    """Undo a departure or the end of a term."""
    with reading() as read:
        member = _get_permitted_person(read, person_id)
        command: StaffingCommand[Any] = UndoDeparture(person_id)
        if action == UNDO_END:
            command = UndoEnd((selected_appointment(read, member) or abort(403)).id)
    try:
        submit_and_confirm(command)
    except DomainError as error:
        flash(staffing_field_error(error)[1], "due")
    return redirect(url_for("staffing.person", person_id=person_id), code=303)


def _leave_at_once(person_id: str) -> Response:
    """End a person's last day now, which disables their account immediately."""
    with reading() as read:
        name = _get_permitted_person(read, person_id).name
    try:
        has_left = submit_change(EndLastDay(person_id))
    except DomainError as error:
        flash(staffing_field_error(error)[1], "due")
    else:
        confirm_outcome(
            has_left,
            _("%(who)s has left. The account can no longer be used.", who=name),
            otherwise=_("Someone else has already acted on this. Check the current status."),
        )
    return redirect(url_for("staffing.person", person_id=person_id), code=303)


def _get_permitted_person(read: Reading, person_id: str, *, only_reads: bool = False) -> Person:
    """Return a person who has or had a position under the signed-in user. Auditors may read anyone."""
    audits = only_reads and POLICY.works_as_auditor(read.session, current_user.actor, read.now)
    if not audits and not rules_for_current_user(read).manages(person_id):
        abort(403)
    return read.session.get(Person, person_id) or abort(404)


def _approval_hints(
    read: Reading,
    rules: StaffingRules,
    member: Person,
    appointment: PositionAppointment | None,
    staffed: Collection[str],
) -> dict[str, str]:
    """Return the actions that each form of the page can count as, so that it can say who has to approve."""
    moves_outside = administers(current_user.actor.groups) or any(
        province_of(home_unit_of(position)) for position in staffed
    )
    held = [term.position for term in unexpired_appointments(read, member.id)]
    actions = {
        "correct": ["account_access", *rules.rename_actions([member.id])],
        "move": ["appoint"] if moves_outside else [],
        UNDO_DEPARTURE: rules.actions(
            begins=[term.position for term in terms_ended_by_departure(read.session, member)]
        ),
        "leave": rules.actions(ends=held) if member.id != current_user.person_id else [],
    }
    if appointment is not None:
        actions[CORRECT] = rules.actions(begins=[appointment.position], ends=[appointment.position])
    return {form: " ".join(names) for form, names in actions.items()}


def _withdrawal_refusals(read: Reading, rules: StaffingRules, appointment: PositionAppointment) -> dict[str, str]:
    """Return why an appointment or its end cannot be withdrawn, by the kind of entry."""
    refusals = {
        "appointment": why_not_undo_appointment(read.session, rules, appointment),
        "term_end": why_not_undo_end(read.session, rules, appointment, read.now),
    }
    return {kind: staffing_field_error(refusal)[1] for kind, refusal in refusals.items() if refusal}


def _page(read: Reading, member: Person, rejected_form: StaffingForm | None = None) -> str:
    session = read.session
    transfer_form = rejected_form if isinstance(rejected_form, TransferForm) else TransferForm(read, member.id)
    appointments, orders = terms_of_person(session, member.id)
    terms = as_terms(read, [*appointments, *orders])
    rules = rules_for_current_user(read)
    may_leave = rules.may_record_departure(member)
    editable_positions = set(filter(rules.may_staff, {term.position for term in terms}))
    corrections = corrections_of(session, member, limit=20)
    appointment = selected_appointment(read, member)
    term_form = TermForm(read, appointment) if appointment is not None else None
    return render_template(
        "staffing/person.html",
        person=member,
        account=account_help(read, member.id),
        now=read.now,
        last_day=last_day(member.left_at),
        terms=terms,
        titles=directory().group_titles(session, {term.position for term in terms}),
        editable_positions=editable_positions,
        appointers=describe_appointers(
            read, {term.position for term in terms if not term.is_over} - editable_positions
        ),
        is_auditor=POLICY.works_as_auditor(session, current_user.actor, read.now),
        can_move=transfer_form is rejected_form or transfer_form.is_possible(read),
        can_leave=isinstance(rejected_form, DepartureForm) or may_leave,
        leaves_tonight=may_leave and leaves_tonight(member, read.now),
        person_form=rejected_form if isinstance(rejected_form, PersonForm) else PersonForm(read, member),
        transfer_form=transfer_form,
        departure_form=rejected_form if isinstance(rejected_form, DepartureForm) else DepartureForm(read, member),
        approval_hints=_approval_hints(read, rules, member, appointment, editable_positions),
        address_waits=waits_for_approval(session, current_user.actor, rules.email_change_actions([member.id])),
        name_waits=waits_for_approval(session, current_user.actor, rules.rename_actions([member.id])),
        withdrawal_refusals=_withdrawal_refusals(read, rules, appointment) if appointment else {},
        can_return=rules.may_undo_departure(member),
        selected_appointment_id=appointment.id if appointment is not None else None,
        term_form=rejected_form if isinstance(rejected_form, TermForm) else term_form,
        corrections=describe_corrections(corrections),
        names=describe_authors(
            session, STAFFING_ACTIONS, ((row.recorded_by, row.recorded_at, row.request_id) for row in corrections)
        ),
    )
