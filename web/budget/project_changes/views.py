"""The list of a year's project changes, the request form and the change page.

A change is a request to edit, cancel or fund projects. Its route is the list of steps, including the committees
(`BODIES`) that must approve it.
"""

from __future__ import annotations

from flask import Blueprint, flash, redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.engine import TaskFilter
from saanphaen.web.budget.layout import YearFrame, load_readable_year
from saanphaen.web.budget.project_changes import labels
from saanphaen.web.budget.project_changes.page import ChangePage
from saanphaen.web.budget.project_changes.paper_form import paper_record_form
from saanphaen.web.budget.project_changes.reports import print_changes, print_request
from saanphaen.web.budget.project_sections import HistoryEntry, ProjectLink, ProjectSection, add_project_section
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.error_pages.refusals import redirect_if_refused
from saanphaen.web.core.forms.confirm_effects import sent_again
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.post_redirect_get import keep_page
from saanphaen.web.core.http.request_limits import takes_files, takes_long_form
from saanphaen.web.core.inputs import Code, Parameter, Query, QueryOrAction
from saanphaen.web.core.pagination import PAGE_SIZE, cursor_page, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.organization.approvals.forms import redirect_to_waiting_request, send_for_confirmation
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.permissions import budget_access_of, readable_project
from saanphaen.workflows.budget.project_changes import commands, queries
from saanphaen.workflows.budget.project_changes.errors import ChangeClosed, FormOutdated
from saanphaen.workflows.budget.project_changes.fund_sources import readable_sources
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.paper_resolution import RecordChangeDecision, RecordSignedOrder
from saanphaen.workflows.budget.project_changes.proposals import (
    build_change_proposal,
    why_not_request_change,
)
from saanphaen.workflows.budget.project_changes.values import ChangeState, digest
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.plans.paper_records.recording import task_request_subject

blueprint = Blueprint("project_changes", __name__)
set_access_heading(blueprint, "budget")
blueprint.add_app_template_global(lambda: labels, "project_change_words")
blueprint.add_app_template_global(queries.readable_projects, "changed_projects")
blueprint.add_app_template_global(thai_area_name, "area_full_name")
blueprint.get("/project-changes/<int:change_id>/report")(print_request)
blueprint.get("/budget/<int:year_id>/changes/report")(print_changes)


class ChangesQuery(Query):
    """The filter of the list of changes."""

    state = Code()


class ResolutionTask(QueryOrAction):
    """The task whose resolution is recorded from paper."""

    task_id = Parameter(str, name="task")
    signed = Parameter(str)  # Set if the transfer order is already signed, so that missing money does not stop it.


@blueprint.get("/budget/<int:year_id>/changes")
@signed_in
@describe_route(_l("Project changes"), expect.UNIT_READERS)
def index(year_id: int) -> str:
    """List the changes of a year."""
    with reading() as read:
        frame = load_readable_year(read, year_id, require_full_access=False)
        query = queries.readable_changes(frame.year, frame.access).limit(PAGE_SIZE + 1)
        if pending_only := ChangesQuery().state == ChangeState.PENDING:
            query = query.where(ProjectChange.state == ChangeState.PENDING)
        if before := int_cursor("before"):
            query = query.where(ProjectChange.id < before)
        changes, page = cursor_page("before", read.session.scalars(query).all(), PAGE_SIZE, lambda change: change.id)
        return render_template(
            "project_changes/index.html",
            frame=frame,
            tab="project_changes.index",
            changes=changes,
            pending_only=pending_only,
            page=page,
            free_funds=load_year_position(read.session, year_id).pool.available,
            may_request=not why_not_request_change(frame.access, frame.year),
        )


@blueprint.route("/budget/<int:year_id>/changes/new", methods=["GET", "POST"])
@signed_in
@takes_long_form
@describe_route(_l("Request a project change"), expect.UNIT_PLANNERS, post=expect.UNIT_PLANNERS.checked)
def new(year_id: int) -> ResponseReturnValue:
    """Show the form, then a preview of the route and funds, and submit the request once it is confirmed."""
    from saanphaen.web.budget.project_changes.form import ChangeForm

    with reading() as read:
        frame = load_readable_year(read, year_id, require_full_access=False)
        project_id = int_cursor("project")
        # "again" names an unsuccessful request that this one corrects.
        earlier_id = int_cursor("again")
        project = readable_project(read.session, frame.year, project_id, frame.access) if project_id else None
        earlier = queries.readable_change(read.session, earlier_id, frame.access)[0] if earlier_id else None
        pending_id = queries.pending_changes(read.session, year_id).get(project.uid) if project else None
        refusal = why_not_request_change(frame.access, frame.year, pending_id)
        if earlier:
            refusal = commands.why_not_send_again(frame.access, frame.year, earlier) or refusal
        if response := redirect_if_refused(refusal, url_for(".index", year_id=year_id)):
            return response
        form = ChangeForm(read, frame.year, frame.access, project, earlier.proposal if earlier else None)
    project_digest = form.seen if form.project_digest is None else form.project_digest
    if form.search.is_requested:
        form.show_as_typed()
        keep_page()
    elif form.validate():
        try:
            change_request = form.request(project_digest)
            if form.previewed_digest:
                change_id = transact(
                    lambda uow: (
                        commands.send_change(
                            uow, change_request, preview_digest=form.previewed_digest, replaces=earlier_id
                        ).id
                    )
                )
                flash(_("The change request is sent."), "done")
                return redirect(url_for(".show", change_id=change_id), code=303)
            with reading() as read:
                proposal = build_change_proposal(read.session, frame.access, change_request)
            # The preview page posts the same inputs again, together with the digest of what it showed.
            hidden_fields = sent_again({"shown": digest(proposal)})
            sources = readable_sources(proposal, frame.year, frame.access)
            return render_template(
                "project_changes/preview.html", proposal=proposal, sources=sources, sent=hidden_fields
            )
        except DomainError as error:
            form.show_refusal(error)
            project_digest = form.seen if isinstance(error, FormOutdated) else project_digest
    return form.render("project_changes/form.html", project_digest=project_digest, year_id=year_id)


@blueprint.get("/project-changes/<int:change_id>")
@signed_in
@describe_route(_l("Change request"), expect.UNIT_READERS)
def show(change_id: int) -> str:
    """Show a change with its route and decisions."""
    with reading() as read:
        return render_template("project_changes/show.html", page=_load_change_page(read, change_id))


@blueprint.route("/project-changes/<int:change_id>/from-paper", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(_l("Record the resolution from paper"), expect.UNIT_PLANNERS, post=expect.UNIT_PLANNERS.checked)
def record(change_id: int) -> ResponseReturnValue:
    """Record from paper the resolution that a change waits for, or any step of an order that is already signed."""
    kind = RecordSignedOrder if ResolutionTask().signed else RecordChangeDecision
    with reading() as read:
        page = _load_change_page(read, change_id)
        page.access.require_write(page.year.unit)
        tasks = read.tasks.find(TaskFilter(instance_id=page.change.instance_id), limit=20)
        task_ids = [
            candidate.id
            for candidate in tasks
            if kind.can_record(read, candidate) and ResolutionTask().task_id in {None, candidate.id}
        ]
        if not task_ids:
            raise ChangeClosed
        task = read.tasks.get(task_ids[0])
        if waiting := redirect_to_waiting_request(read, task_request_subject(task.id)):
            return waiting
        obstacle = page.obstacle
        form = paper_record_form(read, task, kind)
    if response := send_for_confirmation(form, form.command):
        return response
    return form.render(
        "project_changes/record.html", page=page, task=task, obstacle=obstacle, is_order_signed=kind.is_order_signed
    )


@blueprint.post("/project-changes/<int:change_id>/lower-compensation")
@signed_in
@describe_route(_l("Lower the compensation"), expect.UNIT_PLANNERS)
def lower_compensation(change_id: int) -> ResponseReturnValue:
    """Lower a transferred compensation to what is still owed."""
    confirm_outcome(
        transact(lambda uow: commands.lower_compensation(uow, change_id)),
        _("The compensation is lowered. The money that this frees is leftover money."),
        otherwise=_("Nothing was lowered. Only transferred money that is neither owed nor used can be withdrawn."),
    )
    return redirect(url_for(".show", change_id=change_id), code=303)


def _load_change_page(read: Reading, change_id: int) -> ChangePage:
    access = budget_access_of(read, current_user.actor)
    return ChangePage(read, *queries.readable_change(read.session, change_id, access), access)


def _load_project_section(read: Reading, frame: YearFrame, project: YearProject) -> ProjectSection:
    changes = read.session.scalars(queries.readable_changes(frame.year, frame.access, project.uid)).all()
    history = [_history_entry(change, frame.year.fiscal_year) for change in reversed(changes)]
    pending_id = next((change.id for change in changes if change.state == ChangeState.PENDING), None)
    refusal = why_not_request_change(frame.access, frame.year, pending_id)
    url = url_for("project_changes.new", year_id=project.year_id, project=project.id)
    cover_url = "" if refusal else url_for("project_changes.new", year_id=project.year_id, project=project.id, cover=1)
    return ProjectSection(history, [ProjectLink(_("Request a project change"), url, refusal)], {"cover_url": cover_url})


def _history_entry(change: ProjectChange, fiscal_year: int) -> HistoryEntry:
    label, tone = labels.STATES[ChangeState(change.state)]
    return HistoryEntry(
        "change",
        day_of(change.recorded_at),
        _("Change request") + f" {change.number}/{fiscal_year}",
        str(labels.CASES[change.proposal.case]),
        url_for("project_changes.show", change_id=change.id),
        status=(str(label), tone),
        is_withdrawn=change.state == ChangeState.WITHDRAWN,
    )


add_project_section("changes", _load_project_section)
