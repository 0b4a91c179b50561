"""Lists the needs in agencies' replies, so that a planner can add them to the plan."""

from __future__ import annotations

from flask import Blueprint, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.inputs import Action, Code
from saanphaen.web.core.pagination import int_cursor, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.working_copy import load_workspace, plan_to_write
from saanphaen.workflows.plans.content.editing.agency_needs import adopt_agency_need, agency_needs

blueprint = Blueprint("needs", __name__)
set_access_heading(blueprint, "plans")


class NeedAction(Action):
    """The need to add to the plan."""

    uid = Code(name="need")


@blueprint.get("/plans/<cycle>/<unit>/needs")
@signed_in
@describe_route(_l("Needs that agencies stated"), expect.PLAN_STAFF)
def index(cycle: str, unit: str) -> str:
    """Show each need, and whether the plan has it."""
    with reading() as read:
        space = load_workspace(read, cycle, unit)
        needs = agency_needs(read.session, space.document)
        page = offset_page("page", len(needs))
        return render_template("plans/agency_needs.html", space=space, needs=page.slice(needs), page=page)


@blueprint.post("/plans/<cycle>/<unit>/needs")
@signed_in
@describe_route(_l("Add to the plan as a need"), expect.DRAFT_EDITORS)
def adopt(cycle: str, unit: str) -> Response:
    """Add a need to the plan, and return to its place in the list."""
    with reading() as read:
        plan_key = plan_to_write(read, cycle, unit).plan_key
    uid = NeedAction().uid
    is_adopted = transact(lambda uow: adopt_agency_need(uow, plan_key, uid))
    if not is_adopted:
        # The category "due" is styled as a warning.
        flash(_("Nothing has been changed."), "due")
    anchor = uid if is_adopted else None
    return redirect(url_for(".index", cycle=cycle, unit=unit, page=int_cursor("page"), _anchor=anchor), code=303)
