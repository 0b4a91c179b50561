"""The pages and forms that open an action plan and change its envelope.

An action plan is the annual budget request of a province or cluster, and its envelope is the budget that it can expect.
The circular is the official letter that announces the year's criteria.
"""

from __future__ import annotations

from flask import Blueprint, abort, flash, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.web.budget.action_plans.overview.envelope_form import EnvelopeForm
from saanphaen.web.budget.action_plans.overview.opening_form import ActionPlanOpeningForm
from saanphaen.web.budget.action_plans.overview.page import action_plan_request, action_plan_tabs, visible_action_plan
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.inputs import Query, RecordId
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.formatting import fiscal_year
from saanphaen.web.core.text.years import format_year
from saanphaen.web.plans.cycles.unit_picker import UNITS_ID
from saanphaen.web.plans.plan_page.shown_version import open_draft
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.budget.action_plans.process.opening import action_cycle, set_envelope
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan
from saanphaen.workflows.plans.errors import CycleExists
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.schedule.cycle_permissions import may_open_cycle
from saanphaen.workflows.plans.schedule.cycles import why_not_open
from saanphaen.workflows.plans.states import is_action_key

blueprint = Blueprint("action_plans", __name__, url_prefix="/action-plans")
set_access_heading(blueprint, "plans")
blueprint.add_app_template_global(action_plan_tabs)
blueprint.add_app_template_test(is_action_key, "action_key")
blueprint.add_app_template_global(action_plan_request)


class OpeningQuery(Query):
    """The fiscal year (B.E.) that a link proposes."""

    year = RecordId()


@blueprint.get("/new")
@signed_in
@describe_route(_l("Start an annual action plan"), expect.CYCLE_OPENERS)
def new() -> tuple[str, int]:
    """Offer the next fiscal year that has no action plan."""
    with reading() as read:
        _require_cycle_opener(read)
        year = OpeningQuery().year or fiscal_year(read.now) + 1
        while isinstance(why_not_open(read.session, action_cycle(year)), CycleExists):
            year += 1
        return _render_opening(ActionPlanOpeningForm(read, year))


@blueprint.post("/new")
@signed_in
@describe_route(_l("Start an annual action plan"), expect.CYCLE_OPENERS.checked)
def create() -> tuple[str, int] | Response:
    """Open the action plans of a fiscal year."""
    with reading() as read:
        _require_cycle_opener(read)
        form = ActionPlanOpeningForm(read)
    if not (saved := form.submit(form.open_plans)):
        return _render_opening(form)
    code = saved.result
    flash(_("The action plan for fiscal year %(year)s is open.", year=format_year(form.fiscal_year)), "done")
    if len(form.chosen) == 1:
        return redirect(url_for("plans.plan", cycle=code, unit=form.chosen[0]), code=303)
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
    if saved := form.submit(lambda uow: set_envelope(uow, key, form.envelope, provisional=not form.final)):
        confirm_edit(saved.result, _("The envelope is saved."))
        return redirect(url_for("plans.plan", **plan_url_arguments(key)), code=303)
    with reading() as read:
        return form.render("action_plans/envelope.html", document=_editable_plan(read, document_id))


def _editable_plan(read: Reading, document_id: int) -> Document:
    document = get_writable_plan(read, visible_action_plan(read, document_id).plan_key, actor=current_user.actor)
    open_draft(read.session, document)
    return document


def _require_cycle_opener(read: Reading) -> None:
    if not may_open_cycle(read.session, current_user.actor.groups):
        abort(403)


def _render_opening(form: ActionPlanOpeningForm) -> tuple[str, int]:
    return form.render("action_plans/new.html", country=form.country, chosen=frozenset(form.chosen), units_id=UNITS_ID)
