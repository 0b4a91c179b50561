"""The pages that add, edit, merge and remove an organisation in the stakeholder register.

They also set the quotas, which are the minimum numbers of invitees from each group. `writable_frame` checks the user's
permission and returns the unit's page header.
"""

from __future__ import annotations

from flask import Blueprint, abort, redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.participation.stakeholders.forms import (
    EditOrganisationForm,
    MergeForm,
    NewOrganisationForm,
    QuotasForm,
    RemovalForm,
)
from saanphaen.web.participation.stakeholders.layout import writable_frame
from saanphaen.workflows.participation.office_merging import merge_offices
from saanphaen.workflows.participation.stakeholders import commands
from saanphaen.workflows.participation.stakeholders.queries import provinces_of
from saanphaen.workflows.participation.stakeholders.quotas import quotas_of, set_quotas


class MergeQuery(Query):
    """The entry from which the merge was started."""

    office = Code()


def add_routes(blueprint: Blueprint) -> None:
    """Add the forms to the register's blueprint."""
    for path, show, store in (("new", new, create), ("entries/<office>", edit, save), ("quotas", quotas, save_quotas)):
        blueprint.get(f"/<unit>/stakeholders/{path}")(show)
        blueprint.post(f"/<unit>/stakeholders/{path}")(store)
    blueprint.post("/<unit>/stakeholders/entries/<office>/remove")(remove)
    blueprint.route("/<unit>/stakeholders/merge", methods=["GET", "POST"])(merge)


@signed_in
@describe_route(_l("Add an organisation"), expect.UNIT_PLANNERS_AND_SECRETARY)
def new(unit: str) -> ResponseReturnValue:
    """Show the form for a new organisation."""
    return _new_entry(unit)


@signed_in
@describe_route(_l("Add an organisation"), expect.UNIT_PLANNERS_AND_SECRETARY.checked)
def create(unit: str) -> ResponseReturnValue:
    """Add an organisation."""
    return _new_entry(unit)


@signed_in
@describe_route(_l("Correct the details"), expect.UNIT_PLANNERS_AND_SECRETARY)
def edit(unit: str, office: str) -> ResponseReturnValue:
    """Show an entry for editing."""
    return _edit_entry(unit, office)


@signed_in
@describe_route(_l("Correct the details"), expect.UNIT_PLANNERS_AND_SECRETARY.checked)
def save(unit: str, office: str) -> ResponseReturnValue:
    """Change an entry."""
    return _edit_entry(unit, office)


@signed_in
@describe_route(_l("Remove from the register"), expect.UNIT_PLANNERS_AND_SECRETARY.checked)
def remove(unit: str, office: str) -> ResponseReturnValue:
    """Remove an organisation from the register."""
    frame = writable_frame(unit)
    with reading() as read:
        form = EditOrganisationForm(read, unit, commands.get_editable_entry(read.session, unit, office))
    removal_form = RemovalForm()
    if removal_form.submit(lambda uow: commands.remove(uow, unit, office, reason=removal_form.reason)):
        return _redirect_to_register(unit, _("Removed from the register"))
    page = render_template(
        "stakeholders/entry.html", frame=frame, form=form, entry=form.record, removal_form=removal_form
    )
    return page, removal_form.status


@signed_in
@describe_route(_l("Merge duplicates"), expect.UNIT_PLANNERS, post=expect.UNIT_PLANNERS.checked)
def merge(unit: str) -> ResponseReturnValue:
    """Merge a duplicate into another entry."""
    frame = writable_frame(unit)
    if not frame.access.plans_for(unit):
        abort(403)
    with reading() as read:
        form = MergeForm(read, unit, MergeQuery().office)
    if form.submit(lambda uow: merge_offices(uow, unit, form.duplicate, form.kept)):
        return _redirect_to_register(unit, _("The two entries are merged."))
    return form.render("stakeholders/merge.html", frame=frame)


@signed_in
@describe_route(_l("Quotas"), expect.UNIT_PLANNERS_AND_SECRETARY)
def quotas(unit: str) -> ResponseReturnValue:
    """Show the quotas."""
    return _edit_quotas(unit)


@signed_in
@describe_route(_l("Quotas"), expect.UNIT_PLANNERS_AND_SECRETARY)
def save_quotas(unit: str) -> ResponseReturnValue:
    """Store the quotas."""
    return _edit_quotas(unit)


def _new_entry(unit: str) -> ResponseReturnValue:
    frame = writable_frame(unit)
    with reading() as read:
        form = NewOrganisationForm(provinces_of(read.session, unit, read.now))
    if saved := form.submit(lambda uow: commands.add(uow, unit, form.values)):
        return _redirect_to_register(unit, _("“%(name)s” is in the register.", name=saved.result.name))
    return form.render("stakeholders/entry.html", frame=frame, entry=None)


def _edit_entry(unit: str, office: str) -> ResponseReturnValue:
    frame = writable_frame(unit)
    with reading() as read:
        form = EditOrganisationForm(read, unit, commands.get_editable_entry(read.session, unit, office))
    if form.submit(lambda uow: commands.edit(uow, unit, office, form.values)):
        return _redirect_to_register(unit, _("Saved."), is_changed=form.is_changed)
    return form.render("stakeholders/entry.html", frame=frame, entry=form.record, removal_form=RemovalForm())


def _edit_quotas(unit: str) -> ResponseReturnValue:
    frame = writable_frame(unit)
    with reading() as read:
        form = QuotasForm(unit, quotas_of(read.session, unit))
    if form.submit(lambda uow: set_quotas(uow, unit, form.quotas())):
        return _redirect_to_register(unit, _("Saved."), is_changed=form.is_changed)
    return form.render("stakeholders/quotas.html", frame=frame)


def _redirect_to_register(unit: str, message: str, *, is_changed: bool = True) -> Response:
    confirm_edit(is_changed, message)
    return redirect(url_for(".register", unit=unit), 303)
