"""The pages for agencies' annual plans and the governor's objections.

Agencies report their own plans under the province's action plan. An objection gives the agency a task to reply. If a
planner records it or its withdrawal from a paper letter, a second person must confirm it.
"""

from __future__ import annotations

from flask import Blueprint, abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import func, select

from saanphaen.engine import Task
from saanphaen.web.budget.action_plans.ministries.forms import (
    REPLIES,
    AgencyPlanForm,
    FormResponse,
    ObjectionForm,
    ReplyForm,
    require_position,
    submit_or_render,
)
from saanphaen.web.budget.action_plans.overview.page import visible_action_plan
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.pagination import PAGE_SIZE, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import is_waiting_agency
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.organization.approvals.descriptions import CommandDescription, describes
from saanphaen.web.organization.approvals.forms import redirect_to_waiting_request
from saanphaen.workflows.budget.action_plans.ministries.models import AgencyPlan, Objection
from saanphaen.workflows.budget.action_plans.ministries.objections import (
    OBJECTION,
    REPLY,
    WITHDRAWN,
    AddAgencyPlan,
    RaiseObjection,
    RecordObjection,
    RecordObjectionReply,
    RecordObjectionWithdrawal,
    governor_of,
    letter_subjects,
    open_objection,
    plan_with_document,
    selectable_agencies,
    waiting_letters,
    withdrawals_after_replies,
)
from saanphaen.workflows.organization.approvals.commands import command_of
from saanphaen.workflows.organization.approvals.models import ApprovalFile
from saanphaen.workflows.organization.approvals.queries import may_read
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.plans.editions.lifecycle import includes_planner_group, planner_group_of
from saanphaen.workflows.plans.models import Document

blueprint = Blueprint("objections", __name__, url_prefix="/action-plans/<int:document_id>/agency-plans")
set_access_heading(blueprint, "plans")


@blueprint.get("")
@signed_in
@describe_route(_l("Agencies' plans and objections"), expect.ACTION_PLAN_VIEWERS)
def page(document_id: int) -> str:
    """List the agencies' plans with their objections. An agency sees only its own."""
    with reading() as read:
        session = read.session
        document = visible_action_plan(read, document_id)
        groups = current_user.actor.groups
        offices = selectable_agencies(read, document, groups)
        reads_all = may_read(groups, document.unit)
        query = select(AgencyPlan).filter_by(document_id=document.id)
        if not reads_all:
            query = query.where(AgencyPlan.office.in_([office.code for office in offices]))
        pagination = offset_page("page", session.scalars(select(func.count()).select_from(query.subquery())).one())
        plans = session.execute(
            query.add_columns(Unit.name_th, ApprovalFile)
            .join(Unit, Unit.code == AgencyPlan.office)
            .outerjoin(ApprovalFile, ApprovalFile.request_id == AgencyPlan.request_id)
            .order_by(AgencyPlan.id.desc())
            .offset(pagination.offset)
            .limit(PAGE_SIZE)
        ).all()
        plan_ids = [row[0].id for row in plans]
        objections_query = select(Objection).where(Objection.agency_plan_id.in_(plan_ids))
        objections = session.scalars(objections_query.order_by(Objection.id)).all()
        return render_template(
            "action_plans/ministries/agency_plans.html",
            document=document,
            plans=plans,
            objections=objections,
            tasks={
                objection.id: OBJECTION.open_task(read, objection, REPLY)
                for objection in objections
                if not objection.outcome
            },
            withdrawals={
                objection_id: (withdrawal.id, command_of(withdrawal))
                for objection_id, withdrawal in withdrawals_after_replies(session, objections).items()
            },
            waiting=waiting_letters(session, plan_ids) if reads_all else {},
            now=read.now,
            reply_labels=REPLIES,
            may_add=bool(offices),
            reads_all=reads_all,
            is_planner=includes_planner_group(groups, document.level, document.unit),
            pagination=pagination,
            is_governor=governor_of(document) in groups,
        )


@blueprint.route("/new", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(_l("Add an agency's plan"), expect.OBJECTORS_AND_AGENCIES, post=expect.OBJECTORS_AND_AGENCIES.checked)
def add(document_id: int) -> FormResponse:
    """Add an agency's annual plan."""
    with reading() as read:
        offices = selectable_agencies(read, visible_action_plan(read, document_id), current_user.actor.groups) or abort(
            403
        )
        form = AgencyPlanForm(offices)

    def command() -> AddAgencyPlan:
        return AddAgencyPlan(document_id=document_id, office=form.office, reference=form.reference, file=form.file)

    return submit_or_render(document_id, form, command, heading=_("Add an agency's plan"))


@blueprint.route("/<int:agency_plan_id>/objection", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(_l("Governor's objection"), expect.OBJECTORS, post=expect.OBJECTORS.checked)
def raise_objection(document_id: int, agency_plan_id: int) -> FormResponse:
    """Object as the governor, or record the governor's letter as a planner."""
    with reading() as read:
        document = visible_action_plan(read, document_id)
        require_position(governor_of(document), planner_group_of(document))
        about = _agency_plan_labels(read, document, agency_plan_id)
        if waiting := redirect_to_waiting_request(read, *letter_subjects(read.session, [agency_plan_id])):
            return waiting
        on_paper = governor_of(document) not in current_user.actor.groups
        form = ObjectionForm(read, document.unit, on_paper=on_paper)

    def command() -> RaiseObjection:
        return (RecordObjection if on_paper else RaiseObjection)(
            agency_plan_id=agency_plan_id,
            reason=form.reason,
            due_on=form.due_on,
            letter=form.letter,
            dated=form.dated,
            file=form.file,
        )

    heading = _("Record the governor's objection") if on_paper else _("Object to this plan")
    return submit_or_render(document_id, form, command, heading=heading, about=about, needs_second=on_paper)


@blueprint.route("/<int:agency_plan_id>/reply", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(
    _l("Record the reply or withdrawal"), expect.ACTION_PLAN_DRAFTERS, post=expect.ACTION_PLAN_DRAFTERS.checked
)
def record_reply(document_id: int, agency_plan_id: int) -> FormResponse:
    """Record the letter that settles an objection."""
    with reading() as read:
        document = visible_action_plan(read, document_id)
        require_position(planner_group_of(document))
        about = _agency_plan_labels(read, document, agency_plan_id)
        if waiting := redirect_to_waiting_request(read, *letter_subjects(read.session, [agency_plan_id])):
            return waiting
        agency_plan = read.session.get_one(AgencyPlan, agency_plan_id)
        if request.method == "GET" and open_objection(read.session, agency_plan) is None:
            flash(_("No objection to this plan awaits a reply."), "due")
            return redirect(url_for("objections.page", document_id=document_id), code=303)
        form = ReplyForm(read)

    def command() -> RecordObjectionReply:
        return (RecordObjectionWithdrawal if form.result == WITHDRAWN else RecordObjectionReply)(
            agency_plan_id=agency_plan_id,
            outcome=form.result,
            reply=form.reason,
            letter=form.letter,
            dated=form.dated,
            file=form.file,
        )

    return submit_or_render(document_id, form, command, heading=_("Record the reply or withdrawal"), about=about)


def install_panels(panels: Panels) -> None:
    """Register the contribution to task pages."""
    panels.contribute(_objection_panel, order=6, details=[])


def _objection_panel(read: Reading, task: Task) -> Contribution | None:
    """Show the objection on the agency's task, but not to other agencies."""
    objection = OBJECTION.record_of_task(read.session, task)
    if objection is None or is_waiting_agency(current_user, task):
        return None
    plan, document = plan_with_document(read.session, objection.agency_plan_id)
    may_record = (
        includes_planner_group(current_user.actor.groups, document.level, document.unit) and not objection.outcome
    )
    may_record = may_record and OBJECTION.action_of(read, task) is not None
    context = {
        "about": _agency_plan_labels(read, document, plan.id),
        "reason": objection.reason,
        "letter": objection.letter,
        "request_id": objection.request_id,
        "record": may_record and url_for("objections.record_reply", document_id=document.id, agency_plan_id=plan.id),
    }
    return Contribution("action_plans/ministries/slots/objection.html", context)


def _agency_plan_labels(read: Reading, document: Document, agency_plan_id: int) -> list[str]:
    """Return the office and title of an agency's plan. Abort with 404 if it is in another action plan."""
    plan = read.session.scalar(select(AgencyPlan).filter_by(id=agency_plan_id, document_id=document.id)) or abort(404)
    return [translated(get_unit(read.session, plan.office).name_th), plan.reference]


def _describe_plan(_read: Reading, command: AddAgencyPlan) -> CommandDescription:
    facts = [(_("Title, letter number or link"), command.reference)]
    return CommandDescription(facts, "", url_for("objections.page", document_id=command.document_id))


def _describe_letter(read: Reading, command: RaiseObjection | RecordObjectionReply) -> CommandDescription:
    plan, document = plan_with_document(read.session, command.agency_plan_id)
    facts = [(_("Agency's annual plan"), " · ".join(_agency_plan_labels(read, document, plan.id)))]
    if command.dated:
        facts += [(_("Letter number"), command.letter), (_("Letter date"), long_date(command.dated))]
    result_url = url_for("objections.page", document_id=document.id)
    if isinstance(command, RecordObjectionReply):
        facts.append((str(REPLIES[command.outcome]), command.reply))
        form_url = url_for("objections.record_reply", document_id=document.id, agency_plan_id=plan.id)
        return CommandDescription(facts, "", result_url, form_url)
    facts += [(_("Reason"), command.reason), (_("Reply due"), long_date(command.due_on))]
    form_url = url_for("objections.raise_objection", document_id=document.id, agency_plan_id=plan.id)
    effect = _("The agency gets a task to reply. If it has no account, the planning office does.")
    return CommandDescription(facts, effect, result_url, form_url)


# Registers how each command is shown on the page of its approval request.
describes(AddAgencyPlan, _l("Agency's annual plan"), _describe_plan)
describes(RaiseObjection, _l("Governor's objection"), _describe_letter)
describes(RecordObjection, _l("Governor's objection"), _describe_letter)
describes(RecordObjectionReply, _l("Reply to an objection"), _describe_letter)
describes(RecordObjectionWithdrawal, _l("Withdrawal of an objection"), _describe_letter)
