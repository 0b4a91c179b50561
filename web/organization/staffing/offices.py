"""The pages that show an office with its staff and sub-offices, and add, correct, close or reopen it."""

from __future__ import annotations

from functools import partial

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.forms.change_commands import (
    WaitsForAnother,
    submit_change,
    submit_change_in,
    would_need_approval,
)
from saanphaen.web.core.forms.confirm_effects import Question, transact_shown
from saanphaen.web.core.forms.confirmations import confirm_edit, confirm_outcome
from saanphaen.web.core.forms.people_picker import manages_all_units
from saanphaen.web.core.inputs import Button, Code, Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.organization.staffing.confirmations import office_closed
from saanphaen.web.organization.staffing.inputs import StaffingAction
from saanphaen.web.organization.staffing.office_forms import ClosingForm, EditOfficeForm, NewOfficeForm, require_head
from saanphaen.web.organization.staffing.views import blueprint
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.roles import IN_PROVINCES
from saanphaen.workflows.organization.staffing.rules import POLICY
from saanphaen.workflows.organization.staffing.term_commands import CloseOffice
from saanphaen.workflows.organization.structure.office_listener import announce_offices
from saanphaen.workflows.organization.structure.offices import add_districts
from saanphaen.workflows.plans.process.action_preview import closed_office_effects


class OfficeChoice(Query):
    """The office to open, or whose vacancies on a day to list."""

    unit = Code()
    vacant = Button()
    on = Parameter(str)


@blueprint.get("/offices")
@signed_in
@describe_route(_l("The office you head"), expect.ANY_USER)
def offices() -> Response:
    """Redirect heads to their own or the selected office, and other users to the list of positions."""
    query = OfficeChoice()
    unit = query.unit or (current_user.capacity.unit if current_user.capacity else "")
    with reading() as read:
        is_head = POLICY.heads_unit(read.session, unit, current_user.actor, read.now)
    if query.vacant:
        return redirect(url_for("staffing.vacant", unit=unit, on=query.on), code=303)
    return redirect(url_for("staffing.office", unit=unit) if is_head else url_for("staffing.index"), code=303)


@blueprint.get("/offices/<unit>")
@signed_in
@describe_route(_l("An office with its people"), expect.OFFICE_HEADS)
def office(unit: str) -> str:
    """Show an office with its people and the offices in it."""
    with reading() as read:
        return _render_office(read, get_headed_unit(read, unit))


@blueprint.post("/offices/<unit>")
@signed_in
@describe_route(_l("Correct an office, or close it"), expect.OFFICE_HEADS)
def change_office(unit: str) -> str | tuple[str, int] | Response:
    """Correct an office, close it or open it again, or add the districts of a province."""
    with reading() as read:
        office_record = get_headed_unit(read, unit)
        form = EditOfficeForm(office_record) if StaffingAction().act == "correct" else ClosingForm(office_record)
    if StaffingAction().act == "districts":
        added = transact(lambda uow: _add_districts(uow, unit))
        confirm_outcome(
            added, ngettext("%(num)d district office was added.", "%(num)d district offices were added.", added)
        )
    elif not _save(form):
        with reading() as read:
            return _render_office(read, get_headed_unit(read, unit), form), form.status
    return redirect(url_for("staffing.office", unit=unit), code=303)


@blueprint.get("/offices/<unit>/new")
@signed_in
@describe_route(_l("The form for a new office"), expect.OFFICE_HEADS)
def new_office(unit: str) -> str:
    """Show the form that adds an office to a province."""
    with reading() as read:
        return _render_new_office(get_headed_unit(read, unit), NewOfficeForm())


@blueprint.post("/offices/<unit>/new")
@signed_in
@describe_route(_l("Add an office"), expect.OFFICE_HEADS)
def create_office(unit: str) -> str | tuple[str, int] | Response:
    """Add an office to a province. Its code is generated automatically."""
    with reading() as read:
        province = get_headed_unit(read, unit)
    form = NewOfficeForm()
    saved = form.submit(lambda uow: form.add_to(uow, unit))
    if not saved:
        return _render_new_office(province, form), form.status
    flash(_("The office is in the register. Now add its staff."), "done")
    return redirect(url_for("staffing.office", unit=saved.result), code=303)


def _add_districts(uow: UnitOfWork, province: str) -> int:
    require_head(uow, province)
    added = add_districts(uow.session, province)
    announce_offices(uow, province)
    return len(added)


def _save(form: EditOfficeForm | ClosingForm) -> bool:
    if isinstance(form, EditOfficeForm):
        if corrected := form.submit(form.correct):
            confirm_edit(corrected.result, _("Corrected. Every page shows it from now on."))
        return corrected is not None
    if form.record.closed_at is None:
        return form.attempt(lambda: _close_office(form)) is not None
    if saved := form.submit(form.reopen):
        flash(_("The office is open again. Appoint its staff."), "done")
    return saved is not None


def _close_office(form: ClosingForm) -> None:
    """Submit the command. If it applies at once, first show whose positions end and which tasks lose their assignee."""
    command = form.closing()

    def prepare_command(uow: UnitOfWork) -> CloseOffice:
        form.prepare(uow)
        return command

    back_url = url_for("staffing.office", unit=command.unit)
    if would_need_approval(command):
        submit_change(prepare_command, back=back_url)
    else:
        question = Question(str(_("Close this office?")), str(_("Close the office now")), back_url)
        effects = partial(closed_office_effects, command.unit)
        outcome = transact_shown(
            lambda uow: submit_change_in(uow, prepare_command(uow)), further=effects, question=question
        )
        if outcome.request is not None and outcome.waits:
            raise WaitsForAnother(outcome.request, back_url)
    office_closed(command, None)


def get_headed_unit(read: Reading, unit: str) -> Unit:
    """Return a unit that the signed-in user heads. Others get 403 whether or not the unit exists."""
    require_head(read, unit)
    return get_unit_or_404(read, unit)


def get_unit_or_404(read: Reading, unit: str) -> Unit:
    """Return a unit, or abort with 404."""
    return read.session.get(Unit, unit) or abort(404)


def _render_office(read: Reading, unit: Unit, rejected_form: EditOfficeForm | ClosingForm | None = None) -> str:
    from saanphaen.web.organization.staffing.offices_page import load_office_view

    return render_template(
        "staffing/office.html",
        view=load_office_view(read, unit),
        now=read.now,
        name_of_unit=lambda listed_unit: unit_name(listed_unit, language=language()),
        kinds=[(kind, labels.label(labels.UNIT_KINDS, kind)) for kind in IN_PROVINCES],
        edit_form=rejected_form if isinstance(rejected_form, EditOfficeForm) else EditOfficeForm(unit),
        closing=rejected_form if isinstance(rejected_form, ClosingForm) else ClosingForm(unit),
        area_choices=served_area_choices(clusters_too=True) if manages_all_units(read) else (),
    )


def _render_new_office(province: Unit, form: NewOfficeForm) -> str:
    return render_template(
        "staffing/new_office.html", province=province, name=unit_name(province, language=language()), form=form
    )
