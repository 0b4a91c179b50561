"""Views for two settings behind due dates: working hours, and the date up to which holidays are announced."""

from __future__ import annotations

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.http.preferences import select_locale
from saanphaen.web.core.inputs import Parameter, QueryOrAction
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms import (
    Form,
)
from saanphaen.web.core.text.areas import area_choices, area_name
from saanphaen.web.deadlines.holidays.forms import AnnouncedForm, HoursForm
from saanphaen.web.deadlines.holidays.moved_due_dates import (
    MovedDueDates,
    apply_calendar_change,
    preview_moved_due_dates,
    recalculate_briefly,
)
from saanphaen.web.deadlines.holidays.views import blueprint
from saanphaen.workflows.core.calendar import DEFAULT_HOURS
from saanphaen.workflows.core.calendar.queries import working_hours_in_force
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.organization.units import unit_names, units_below


class HoursQuery(QueryOrAction):
    """The province whose offices the form for working hours lists."""

    province = Parameter(lambda code: code if code in provinces() else "", default="", name="of")


@blueprint.get("/hours")
@requires_role(ADMINISTRATOR)
@describe_route(_l("View working hours"), expect.ADMINS)
def hours() -> str:
    """Show the working hours and the form that changes them."""
    with reading() as read:
        return _render_hours_page(read, HoursForm(_areas(read)))


@blueprint.post("/hours")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Set working hours"), expect.ADMINS.checked)
def hours_submit() -> str | tuple[str, int] | Response:
    """Preview the due dates that new working hours would move, or save them once confirmed."""
    with reading() as read:
        form = HoursForm(_areas(read))
        if not form.validate():
            return _render_hours_page(read, form), form.status
        change = form.calendar_change()
        if not form.is_confirmed:
            return _render_hours_page(read, form, preview_moved_due_dates(read, change))
    revision = apply_calendar_change(change, form.previewed_revision, note=form.note)
    if revision is None:
        with reading() as read:
            return _render_hours_page(read, form, preview_moved_due_dates(read, change), changed=True), 409
    flash(_("The working hours are set."), "done")
    return redirect(url_for("holidays.change", revision=revision), code=303)


@blueprint.get("/announced")
@requires_role(ADMINISTRATOR)
@describe_route(_l("View the announced holiday period"), expect.ADMINS)
def announced() -> str:
    """Show the form for the date up to which all holidays are announced."""
    with reading() as read:
        form = AnnouncedForm(read)
        return render_template("holidays/announced.html", form=form, until=form.record)


@blueprint.post("/announced")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Set the announced holiday period"), expect.ADMINS.checked)
def announced_submit() -> str | tuple[str, int] | Response:
    """Set the date up to which all holidays are announced. Earlier due dates are then final."""
    with reading() as read:
        form = AnnouncedForm(read)
    saved = form.submit_change(form.command)
    if not saved:
        return form.render("holidays/announced.html", until=form.record)
    recalculate_briefly()
    flash(_("The announced holiday period has been saved."), "done")
    return redirect(url_for("holidays.change", revision=saved.result), code=303)


def _render_hours_page(read: Reading, form: Form, moves: MovedDueDates | None = None, *, changed: bool = False) -> str:
    rows = working_hours_in_force(read.session)
    offices = unit_names(read.session, {row.area for row in rows if row.area not in dict(area_choices())})
    names = {code: unit_name(office, language=select_locale()) for code, office in offices.items()}
    return render_template(
        "holidays/hours.html",
        form=form,
        hours_by_area=[(names.get(row.area) or area_name(row.area), row) for row in rows],
        default_hours=DEFAULT_HOURS,
        moves=moves,
        changed=changed,
        selected_province=HoursQuery().province,
        provinces=[(code, name) for code, name in served_area_choices() if code in provinces()],
    )


def _areas(read: Reading) -> dict[str, str]:
    """Return the choices for whose hours are set: all areas, and the selected province's offices."""
    province = HoursQuery().province
    offices = units_below(read.session, [province]) if province else ()
    office_choices = [
        (unit.code, unit_name(unit, language=select_locale()))
        for unit in sorted(offices, key=lambda office: office.name_order)
    ]
    return dict([*office_choices, *served_area_choices()])
