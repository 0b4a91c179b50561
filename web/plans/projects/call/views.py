"""The list of proposals, and the actions of the call for projects, whose buttons it has."""

from __future__ import annotations

from flask import flash, make_response, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.forms.confirmations import confirm_count, confirm_outcome
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.web.plans.projects.call.forms import InvitationForm, SendingForm
from saanphaen.web.plans.projects.call.listing import render_proposals
from saanphaen.web.plans.projects.call.page import require_call
from saanphaen.web.plans.projects.cluster_offers.forms import ReplyForm
from saanphaen.web.plans.projects.cluster_offers.views import mention_late_referral, received_url, writable_plan_key
from saanphaen.workflows.plans.content.call.drafts import proposing_offices, send_drafts
from saanphaen.workflows.plans.content.call.intake import get_calling_plan, open_intake
from saanphaen.workflows.plans.content.call.invitations import (
    close_call,
    finish_proposing,
    invitable_offices,
    invitations_of,
    invite,
)
from saanphaen.workflows.plans.content.offers.answering import answer_together


@blueprint.get("/proposals")
@signed_in
@describe_route(_l("Proposals from offices"), expect.PLAN_STAFF)
def proposals(cycle: str, unit: str) -> str:
    """List the proposals that a plan has received. An office sees only its own."""
    return render_proposals(cycle, unit)


@blueprint.post("/proposals")
@signed_in
@describe_route(_l("Answer the ticked proposals"), expect.DRAFT_EDITORS.checked)
def answer_proposals(cycle: str, unit: str) -> Response:
    """Give the ticked proposals the same answer. If one of them cannot get it, none does."""
    key = writable_plan_key(cycle, unit)
    form = ReplyForm()
    saved = form.submit(lambda uow: answer_together(uow, key, dict(form.ticked), form.reply()))
    if saved is None:
        return make_response(render_proposals(cycle, unit, reply=form), form.status)
    flash(_("Proposals answered: %(count)s", count=len(saved.result)), "done")
    if unnotified_count := sum(not outcome.is_sender_notified for outcome in saved.result.values()):
        flash(_("Answers whose sender has nobody here to notify: %(count)s", count=unnotified_count), "due")
    mention_late_referral(key, form, len(saved.result))
    return redirect(received_url(cycle, unit), code=303)


@blueprint.post("/call")
@signed_in
@describe_route(_l("Send the ticked projects"), expect.PROVINCE_DRAFT_EDITORS.checked)
def send_to_call(cycle: str, unit: str) -> Response | tuple[str, int]:
    """Send the ticked drafts as proposals or revisions. An office can complete its task in the same step."""
    with reading() as read:
        call = require_call(read, cycle, unit)
        key = call.plan.plan_key
        form = SendingForm(proposing_offices(read.session, call.plan))

    def send(uow: UnitOfWork) -> tuple[int, bool]:
        count = send_drafts(uow, key, form.uids, default_office=form.default_office or "") if form.uids else 0
        return count, bool(form.finish) and finish_proposing(uow, key, call.position)

    saved = form.submit(send)
    if not saved:
        return render_proposals(cycle, unit, sending=form), form.status
    count, has_finished = saved.result
    sent = _("Proposals sent: %(count)s", count=count) if count or not has_finished else ""
    finished = _("Your office has finished proposing.") if has_finished else ""
    flash(" · ".join(filter(None, (sent, finished))), "done" if count or has_finished else "due")
    if skipped_count := len(set(form.uids)) - count:
        flash(_("Skipped, because this was already done: %(count)s", count=skipped_count), "due")
    return _back_to_list(cycle, unit)


@blueprint.post("/call/intake")
@signed_in
@describe_route(_l("Enter paper proposals"), expect.PROVINCE_DRAFT_EDITORS)
def start_intake(cycle: str, unit: str) -> Response:
    """Let planners draft proposals without inviting any office."""
    transact(lambda uow: open_intake(uow, require_call(uow, cycle, unit).plan.plan_key))
    return _back_to_list(cycle, unit)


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
    is_closed = transact(lambda uow: close_call(uow, require_call(uow, cycle, unit).plan.plan_key))
    confirm_outcome(is_closed, _("The call is closed. You can invite an office again at any time."))
    return _back_to_list(cycle, unit)


def _invitation_page(cycle: str, unit: str) -> Response | tuple[str, int]:
    with reading() as read:
        call = require_call(read, cycle, unit)
        key = get_calling_plan(read, call.plan.plan_key, actor=current_user.actor).plan_key
        offices = invitable_offices(read, call.plan)
        invitations = invitations_of(read.session, call.intake) if call.intake else ()
        form = InvitationForm(offices, {invitation.position for invitation in invitations})
    if not (saved := form.submit(lambda uow: invite(uow, key, form.offices, due=form.due, note=form.note))):
        back = url_for(".proposals", cycle=cycle, unit=unit)
        return form.render("projects/call/invite.html", back=back, has_offices=bool(offices))
    confirm_count(saved.result, len(set(form.offices)), _("Offices invited: %(count)s", count=saved.result))
    return _back_to_list(cycle, unit)


def _back_to_list(cycle: str, unit: str) -> Response:
    return redirect(url_for(".proposals", cycle=cycle, unit=unit), code=303)
