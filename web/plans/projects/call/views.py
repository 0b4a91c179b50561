"""The page on which drafts are written and sent, and the planner's actions on a call for projects."""

from __future__ import annotations

from typing import Final

from flask import flash, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from web.core.composition import reading, transact
from web.core.pagination import offset_page
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.plans.projects.blueprint import blueprint
from web.plans.projects.call.forms import InvitationForm, SendingForm
from web.plans.projects.call.page import require_call
from workflows.plans.content.call.drafts import proposing_offices, send_drafts
from workflows.plans.content.call.intake import get_calling_plan, open_intake
from workflows.plans.content.call.invitations import close_call, invitable_offices, invitations_of, invite
from workflows.plans.content.projects.summaries import summary_of

DRAFTS_PER_PAGE: Final = 200


@blueprint.get("/call", endpoint="call")
@signed_in
@describe_route(_l("Call for projects"), expect.PROVINCE_DRAFT_EDITORS)
def show_call(cycle: str, unit: str) -> tuple[str, int]:
    """List the drafts. An office sees only its own."""
    return _call_page(cycle, unit)


@blueprint.post("/call")
@signed_in
@describe_route(_l("Send the ticked projects"), expect.PROVINCE_DRAFT_EDITORS.checked)
def send_to_call(cycle: str, unit: str) -> Response | tuple[str, int]:
    """Send the ticked drafts as proposals or revisions."""
    with reading() as read:
        plan = require_call(read, cycle, unit).plan
        key = plan.plan_key
        form = SendingForm(proposing_offices(read.session, plan))
    saved = form.submit(lambda uow: send_drafts(uow, key, form.uids, default_office=form.default_office or ""))
    if not saved:
        return _call_page(cycle, unit, form)
    flash(_("Proposals sent: %(count)s", count=saved.result), "done")
    return _back_to_call(cycle, unit)


@blueprint.post("/call/intake")
@signed_in
@describe_route(_l("Enter paper proposals"), expect.PROVINCE_DRAFT_EDITORS)
def start_intake(cycle: str, unit: str) -> Response:
    """Let planners draft proposals without inviting any office."""
    transact(lambda uow: open_intake(uow, require_call(uow, cycle, unit).plan.plan_key))
    return _back_to_call(cycle, unit)


@blueprint.get("/call/invite")
@signed_in
@describe_route(_l("Invite offices"), expect.PROVINCE_DRAFT_EDITORS)
def invitation_form(cycle: str, unit: str) -> Response | tuple[str, int]:
    """Ask which offices to invite."""
    return _invitation_page(cycle, unit)


@blueprint.post("/call/invite")
@signed_in
@describe_route(_l("Invite offices"), expect.PROVINCE_DRAFT_EDITORS.checked)
def invite_offices(cycle: str, unit: str) -> Response | tuple[str, int]:
    """Give the chosen offices the task of proposing projects."""
    return _invitation_page(cycle, unit)


@blueprint.post("/call/close")
@signed_in
@describe_route(_l("Close the call"), expect.PROVINCE_DRAFT_EDITORS)
def end_call(cycle: str, unit: str) -> Response:
    """End the offices' tasks."""
    transact(lambda uow: close_call(uow, require_call(uow, cycle, unit).plan.plan_key))
    flash(_("The call is closed. You can invite an office again at any time."), "done")
    return _back_to_call(cycle, unit)


def _invitation_page(cycle: str, unit: str) -> Response | tuple[str, int]:
    with reading() as read:
        call = require_call(read, cycle, unit)
        key = get_calling_plan(read, call.plan.plan_key, actor=current_user.actor).plan_key
        offices = invitable_offices(read, call.plan)
        invitations = invitations_of(read.session, call.intake) if call.intake else ()
        form = InvitationForm(offices, {invitation.position for invitation in invitations})
    if not form.submit(lambda uow: invite(uow, key, form.offices, due=form.due, note=form.note)):
        back = url_for(".call", cycle=cycle, unit=unit)
        return form.render("projects/call/invite.html", back=back, has_offices=bool(offices))
    flash(_("Offices invited: %(count)s", count=len(form.offices)), "done")
    return _back_to_call(cycle, unit)


def _call_page(cycle: str, unit: str, form: SendingForm | None = None) -> tuple[str, int]:
    with reading() as read:
        call = require_call(read, cycle, unit)
        form = form or SendingForm(proposing_offices(read.session, call.plan))
        return form.render(
            "projects/call/index.html",
            view=call,
            page=offset_page("page", len(call.drafts), size=DRAFTS_PER_PAGE),
            summaries=call.content.map_projects(summary_of),
        )


def _back_to_call(cycle: str, unit: str) -> Response:
    return redirect(url_for(".call", cycle=cycle, unit=unit), code=303)
