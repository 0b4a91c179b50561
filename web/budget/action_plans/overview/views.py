"""The pages and forms that open an action plan and change its envelope.

An action plan is the annual budget request of a province or cluster, and its envelope is the budget that it can expect.
The circular is the official letter that announces the year's criteria.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from flask import Blueprint, abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from web.budget.action_plans.overview.envelope_form import EnvelopeForm, read_envelope
from web.budget.action_plans.overview.page import action_plan_request, action_plan_tabs, visible_action_plan
from web.core.composition import Reading, reading, transact
from web.core.forms.confirm_questions import amount_question, require_confirmation
from web.core.forms.date_ranges import DUE_DATE_LIMITS, ISSUED_DATE_LIMITS
from web.core.forms.page_forms import add_error, date_field, folded, page_form, schema, text_field
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route, set_access_heading
from web.core.permissions.installation_scope import own_unit
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import BoundForm, TaskForm
from web.core.task_forms.translation import translated_form
from web.core.task_forms.values import Wrong
from web.core.text.areas import area_name
from web.core.text.formatting import fiscal_year
from web.core.text.years import format_year
from web.plans.cycles.forms import calendar_field, year_field
from web.plans.cycles.unit_picker import UNITS_ID, no_units_error, read_country
from web.plans.working_copy import plan_url_arguments
from workflows.budget.action_plans.process.opening import action_cycle, open_action_plans, set_envelope
from workflows.core.calendar import day_of, read_calendar
from workflows.core.money import is_implausible
from workflows.install import units_for_cycle
from workflows.organization.geography import NATION
from workflows.organization.structure.calendar_areas import areas_of
from workflows.plans.content.storage.working_copy import get_writable_plan
from workflows.plans.models import Document
from workflows.plans.schedule.cycle_permissions import may_open_cycle
from workflows.plans.schedule.cycles import find_cycle
from workflows.plans.schedule.local_calendar import proposed_calendar
from workflows.plans.states import CycleKind, is_action_key

_MAX_AMOUNT_LENGTH = 60

blueprint = Blueprint("action_plans", __name__, url_prefix="/action-plans")
set_access_heading(blueprint, "plans")
blueprint.add_app_template_global(action_plan_tabs)
blueprint.add_app_template_test(is_action_key, "action_key")
blueprint.add_app_template_global(action_plan_request)


class _OpeningPage:
    """The page that opens a year's action plans. Only users who may open cycles can use it."""

    def __init__(self, read: Reading) -> None:
        if not may_open_cycle(read.session, current_user.actor.groups):
            abort(403)
        unit = own_unit() or NATION
        # The provinces and clusters that the user can select.
        self.country = read_country(read.session, read.now)
        self.form = opening_form(read, {code: area_name(code) for code in sorted(self.country.codes)})
        holidays = read_calendar(read.session, areas_of(read.session, unit)).non_working_days
        dates = proposed_calendar(
            unit, CycleKind.ACTION_PLAN, "", today=day_of(read.now), days_off=holidays, notice_days=0
        )
        self.defaults: dict[str, object] = {"calendar": dates}

    def page(self, form: BoundForm, selected_units: Collection[str]) -> str:
        """Render the form."""
        return render_template(
            "action_plans/new.html",
            form=form,
            country=self.country,
            chosen=frozenset(selected_units),
            units_id=UNITS_ID,
        )


@blueprint.get("/new")
@signed_in
@describe_route(_l("Start an annual action plan"), expect.CYCLE_OPENERS)
def new() -> str:
    """Offer the next fiscal year that has no action plan."""
    with reading() as read:
        opening = _OpeningPage(read)
        year = fiscal_year(read.now) + 1
        while find_cycle(read.session, action_cycle(year).code):
            year += 1
        return opening.page(opening.form.open(opening.defaults | {"fiscal_year": str(year)}), ())


@blueprint.post("/new")
@signed_in
@describe_route(_l("Start an annual action plan"), expect.CYCLE_OPENERS.checked)
def create() -> tuple[str, int] | Response:
    """Open the action plans of a fiscal year."""
    form_data = request.form.to_dict(flat=False)
    with reading() as read:
        opening = _OpeningPage(read)
        selected_units = opening.country.chosen(
            form_data.get("unit", ()), [NATION] if own_unit() else form_data.get("area", ())
        )
        form = opening.form.submit(opening.defaults, form_data)
        envelopes = {unit: read_envelope_field(form, envelope_key(unit)) for unit in selected_units}
        year = int(str(form.values.get("fiscal_year") or 0))
        if find_cycle(read.session, action_cycle(year).code):
            add_error(form, "fiscal_year", _("This fiscal year already has an action plan. Find it under Plans."))
        if form.values.get("number") and not form.values.get("date"):
            add_error(form, "date", _("Enter the date of the circular too."))
        if not selected_units:
            form.errors = (*form.errors, no_units_error())
        if form.errors:
            return opening.page(form, selected_units), 422
        implausible_envelopes = {
            unit: satang for unit, satang in envelopes.items() if satang and is_implausible(satang)
        }
        require_confirmation(
            form, [amount_question(area_name(unit), satang) for unit, satang in implausible_envelopes.items()]
        )
        units = units_for_cycle(read.session, selected_units, read.now)
    calendar = form.values["calendar"]
    circular = {key: form.values.get(key) for key in ("number", "date")}
    code = transact(
        lambda uow: open_action_plans(uow, year, units, envelopes=envelopes, calendar=calendar, circular=circular)
    )
    flash(_("The action plan for fiscal year %(year)s is open.", year=format_year(year)), "done")
    if len(selected_units) == 1:
        return redirect(url_for("plans.plan", cycle=code, unit=selected_units[0]), code=303)
    return redirect(url_for("cycles.cycle", code=code), code=303)


@blueprint.get("/<int:document_id>/envelope")
@signed_in
@describe_route(_l("Change the envelope"), expect.ACTION_PLAN_DRAFTERS)
def envelope(document_id: int) -> tuple[str, int]:
    """Show the envelope for editing."""
    with reading() as read:
        document = _editable_plan(read, document_id)
        return EnvelopeForm(document).render("action_plans/envelope.html", document=document)


@blueprint.post("/<int:document_id>/envelope")
@signed_in
@describe_route(_l("Change the envelope"), expect.ACTION_PLAN_DRAFTERS)
def save_envelope(document_id: int) -> tuple[str, int] | Response:
    """Change the envelope."""
    with reading() as read:
        form = EnvelopeForm(_editable_plan(read, document_id))
        key = form.record.plan_key
    if form.submit(lambda uow: set_envelope(uow, key, form.envelope, provisional=not form.final)):
        flash(_("The envelope is saved."), "done")
        return redirect(url_for("plans.plan", **plan_url_arguments(key)), code=303)
    with reading() as read:
        return form.render("action_plans/envelope.html", document=_editable_plan(read, document_id))


def _editable_plan(read: Reading, document_id: int) -> Document:
    return get_writable_plan(read, visible_action_plan(read, document_id).plan_key, actor=current_user.actor)


def envelope_key(unit: str) -> str:
    """Return the key of the field for a unit's envelope."""
    return f"envelope_{unit.replace('-', '')}"


def opening_form(read: Reading, units: Mapping[str, str]) -> TaskForm:
    """Return the form that opens a fiscal year. `units` maps unit codes to names."""
    if len(units) == 1:
        hint = _("Last year's amount is enough for now. You can change it later.")
        main_fields = [_amount_field(envelope_key(code), _("Budget envelope (baht)"), hint) for code in units]
        collapsed_fields = []
    else:
        amounts = [_amount_field(envelope_key(code), name) for code, name in units.items()]
        main_fields = []
        collapsed_fields = [
            folded({"type": "group", "label": _("Envelope of each unit (baht)"), "components": amounts})
        ]
    fields = (
        year_field("fiscal_year", _("Fiscal year (C.E. or B.E.)")),
        *main_fields,
        calendar_field(_("Due dates"), DUE_DATE_LIMITS),
        folded(text_field("number", _("Number of the circular"), longest=80, required=False)),
        folded(date_field("date", _("Date of the circular"), required=False, within=ISSUED_DATE_LIMITS)),
        *collapsed_fields,
    )
    return page_form(read, translated_form(schema("action-opening", *fields)))


def read_envelope_field(form: BoundForm, key: str) -> int | None:
    """Return the amount in a field. An unreadable amount becomes an error of that field."""
    text = str(form.values.get(key) or "").strip()
    try:
        return read_envelope(text) if text else None
    except Wrong as error:
        add_error(form, key, str(error))
        return None


def _amount_field(key: str, label: str, hint: str = "") -> dict[str, object]:
    return text_field(key, label, hint=hint, longest=_MAX_AMOUNT_LENGTH, required=False)
