"""Shows an action plan's ranked list, and moves, cuts and drops its projects.

The committee's resolution seals the list, which makes that edition read-only. The projector view shows the list in the
meeting. A `SavedStep` identifies a saved change by its first and last history entry, so that the page can offer to undo
it.
"""

from __future__ import annotations

from functools import partial
from http import HTTPStatus
from typing import Any

from flask import Blueprint, abort, flash, jsonify, make_response, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized
from saanphaen.web.budget.action_plans.funding_conflicts import funding_conflicts
from saanphaen.web.budget.action_plans.overview.page import visible_action_plan
from saanphaen.web.budget.action_plans.ranking.forms import AmountsForm, RankingAction, RankingQuery
from saanphaen.web.budget.action_plans.ranking.page import RankedListView, ranking_page, threshold_lines
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.error_pages.error_handlers import http_status_for_error
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal
from saanphaen.web.core.pagination import int_cursor, page_number
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import background, signed_in
from saanphaen.web.core.task_forms import FormError
from saanphaen.web.plans.attachments.files import log_file_access
from saanphaen.web.plans.attachments.read_permissions import readable_contents
from saanphaen.web.plans.plan_page.shown_version import follow_change_to_draft, requested_version, shows_edition
from saanphaen.web.plans.working_copy import reads_working_copy
from saanphaen.workflows.budget.action_plans.ranking import commands
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.core.typed_values.numbers import parse_baht, parse_number
from saanphaen.workflows.plans.access.read_log import FileAccessMethod
from saanphaen.workflows.plans.content.annual.ranked_list import ranked_list
from saanphaen.workflows.plans.content.annual.requests import request_of
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.projects.batches import SavedStep
from saanphaen.workflows.plans.content.queries import load_shown_content
from saanphaen.workflows.plans.content.storage.cache import get_sealed_content, get_working_content
from saanphaen.workflows.plans.editions.lifecycle import latest_edition_status
from saanphaen.workflows.plans.models import Document, PlanFile
from saanphaen.workflows.plans.states import EditionState

blueprint = Blueprint("ranking", __name__, url_prefix="/action-plans")
set_access_heading(blueprint, "plans")


@blueprint.get("/<int:document_id>/ranking")
@signed_in
@describe_route(_l("Ranked list"), expect.ACTION_PLAN_VIEWERS)
@shows_edition
def show(document_id: int) -> str | Response:
    """Show the current list to the plan's own unit. Others go to the newest sealed list that they may read."""
    return _render_current_list(document_id)


def _render_current_list(document_id: int, error: FormError | None = None) -> str | Response:
    with reading() as read:
        document = visible_action_plan(read, document_id)
        editions = _sealed_files(read, document)
        if not reads_working_copy(read, document):
            if editions:
                return redirect(_url(".sealed", document_id, edition=max(editions)), HTTPStatus.SEE_OTHER)
            return render_template("action_plans/ranking/unavailable.html", document=document)
        shown = requested_version(read.session, document)
        may_rank = shown.is_working_copy and _may_rank(read, document)
        sealed_edition = None if may_rank else shown.sealed_number
        content = load_shown_content(read.session, document, shown)
        view = RankedListView(read, document, content, sealed_edition, ministries=_is_ministries())
        undo_step = SavedStep(int_cursor("first") or 0, int_cursor("last") or 0)
        return _render(
            view,
            editions=editions,
            may_rank=may_rank,
            state=_state_token(read, document, content),
            step=undo_step,
            conflicts=funding_conflicts(read, content),
            error=error,
        )


@blueprint.get("/<int:document_id>/ranking/sealed")
@signed_in
@describe_route(_l("Ranked list"), expect.ACTION_PLAN_VIEWERS.not_found, trace=_l("File access is logged."))
def sealed(document_id: int) -> str:
    """Show the list of a sealed edition, by default the newest."""
    with reading() as read:
        document = visible_action_plan(read, document_id)
        editions = _sealed_files(read, document)
        file = editions.get(number := int_cursor("edition") or max(editions, default=0))
        if file is None:
            abort(HTTPStatus.NOT_FOUND)
        content = get_sealed_content(read.session, file)
        view = RankedListView(read, document, content, number, ministries=_is_ministries())
        shows_conflicts = number == max(editions) and reads_working_copy(read, document)
        conflicts = funding_conflicts(read, content) if shows_conflicts else []
        page = _render(view, editions=editions, may_rank=False, state="", step=None, conflicts=conflicts, error=None)
    log_file_access(file, FileAccessMethod.SHOWN, is_continuation=True)
    return page


@blueprint.get("/<int:document_id>/ranking/version")
@signed_in
@background
@describe_route(_l("Projector view"), expect.ACTION_PLAN_STAFF)
@shows_edition
def version(document_id: int) -> dict[str, str]:
    """Return the list's version and state, with which the projector view detects changes."""
    with reading() as read:
        document = visible_action_plan(read, document_id)
        if not reads_working_copy(read, document):
            abort(HTTPStatus.FORBIDDEN)
        content = load_shown_content(read.session, document, requested_version(read.session, document))
        ranking = ranked_list(content, ministries=_is_ministries())
        return {"version": ranking.version, "state": _state_token(read, document, content)}


@blueprint.post("/<int:document_id>/ranking/move")
@signed_in
@describe_route(_l("Move a project in the ranked list"), expect.ACTION_PLAN_DRAFTERS.conflict)
def move(document_id: int) -> Response:
    """Move a project, and open the page that it is on now. The script gets that page's URL and totals as JSON."""
    key = _plan_key(document_id)
    action = RankingAction()
    number = parse_number(action.rank or "") or 0
    rank = int(number) if number == int(number) else 0
    wants_json = request.accept_mimetypes.best == "application/json"
    try:
        ranking, before = transact(
            lambda uow: commands.move_project(uow, key, action.uid, rank, version=action.version)
        )
    except DomainError as error:
        if not wants_json:
            return _render_refusal(document_id, error, f"rank-{action.uid}")
        status = http_status_for_error(error)
        return make_response({"code": error.code, "title": describe_form_refusal(error, status)}, status)
    message = _(
        "“%(name)s” moved from rank %(old)s to %(new)s. Its running total is %(total)s baht.",
        name=shortened(before.item.body.name, 60),
        old=before.rank,
        new=rank,
        total=format_baht(ranking.rows[rank - 1].running_total),
    )
    if rank == before.rank:
        message = _("Nothing was changed.")
    page = ranking_page(ranking, action.uid)
    if not wants_json:
        flash(message, "due" if rank == before.rank else "done")
        return _redirect_to_list(document_id, action.uid, page=page.number)
    with reading() as read:
        document = read.session.get_one(Document, document_id)
        content = get_working_content(read.session, document)
        lines = threshold_lines(read, document, content, ranking)
        state = _state_token(read, document, content)
    return jsonify(
        version=ranking.version,
        state=state,
        message=message,
        former_rank=before.rank,
        url=_url(".show", document_id, page=page.number),
        rows=[(row.uid, format_baht(row.running_total)) for row in page.slice(ranking.rows)],
        lines={code: line.after for code, line in lines.items()},
    )


@blueprint.post("/<int:document_id>/ranking/project")
@signed_in
@describe_route(_l("Change the amount or drop the project"), expect.ACTION_PLAN_DRAFTERS.conflict)
def change(document_id: int) -> str | Response:
    """Save a project's amounts, or drop it."""
    key = _plan_key(document_id)
    action = RankingAction()
    try:
        return _change_project(document_id, key, action)
    except DomainError as error:
        return _render_refusal(document_id, error, str(error.facts.get("field", f"project-{action.uid}")))


def _change_project(document_id: int, key: str, action: RankingAction) -> str | Response:
    if action.drop:
        dropped = transact(lambda uow: commands.drop_project(uow, key, action.uid, version=action.version))
        return _redirect_to_list(document_id, action.neighbour, dropped=1, **dropped._asdict())
    form = _amounts_form(document_id, action.uid, action.version)
    if form and not form.validate():
        if action.goes_back:
            return _render_current_list(document_id)
        raise commands.RankingAmountInvalid(field=next(cell.field.key for cell in form.bound.walk() if cell.error))
    amounts = {uid: parse_baht(text) for uid, text in action.amounts.items()}
    saved = transact(lambda uow: commands.set_amounts(uow, key, action.uid, amounts, version=action.version))
    return _redirect_to_list(document_id, action.uid, **(saved._asdict() if saved else {}))


@blueprint.post("/<int:document_id>/ranking/undo")
@signed_in
@describe_route(_l("Undo this change"), expect.ACTION_PLAN_DRAFTERS.conflict)
def undo(document_id: int) -> Response:
    """Undo a change of amounts or a drop."""
    key = _plan_key(document_id)
    action = RankingAction()
    step = SavedStep(action.first or 0, action.last or 0)
    transact(lambda uow: commands.undo(uow, key, step))
    flash(_("The change is undone."), "done")
    return _redirect_to_list(document_id)


def _plan_key(document_id: int) -> str:
    with reading() as read:
        document = visible_action_plan(read, document_id)
        follow_change_to_draft(read.session, document)
        return document.plan_key


def _render_refusal(document_id: int, error: DomainError, html_id: str) -> Response:
    """Show the current list with what the user typed, and the error at the element `html_id`."""
    status = http_status_for_error(error)
    if status not in {HTTPStatus.CONFLICT, HTTPStatus.UNPROCESSABLE_ENTITY}:
        raise error
    message = describe_form_refusal(error, status)
    return make_response(_render_current_list(document_id, FormError(html_id, message)), status)


def _amounts_form(document_id: int, uid: str, version: str) -> AmountsForm | None:
    """Return the form of a project's amounts, or None if the command is going to refuse the page as outdated."""
    with reading() as read:
        document = visible_action_plan(read, document_id)
        commands.ensure_may_rank(read, document.plan_key, actor=current_user.actor)
        content = get_working_content(read.session, document)
    project = next((project for project in content.every(Project) if project.uid == uid), None)
    if project is None or ranked_list(content, ministries=bool(request_of(project.body).ministry)).version != version:
        return None
    return AmountsForm(content, project)


def _state_token(read: Reading, document: Document, content: Content) -> str:
    """Return a token that changes when the plan is sealed or edited, as by an override or a new envelope."""
    number, is_draft = latest_edition_status(read.session, document)
    return f"{number}:{is_draft}:{sum(item.revision for item in content.items.values())}"


def _may_rank(read: Reading, document: Document) -> bool:
    try:
        commands.ensure_may_rank(read, document.plan_key, actor=current_user.actor)
    except (NotAuthorized, DomainError):
        return False
    return True


def _sealed_files(read: Reading, document: Document) -> dict[int, PlanFile]:
    return {
        edition.number: file
        for edition, file in readable_contents(read, document)
        if edition.state != EditionState.DRAFT
    }


def _is_ministries() -> bool:
    return RankingQuery().list_name == "ministries"


def _is_projector() -> bool:
    return RankingQuery().view == "projector"


def _url(endpoint: str, document_id: int, *, page: int = 1, **query: Any) -> str:
    """Return a URL that keeps the chosen list and view."""
    current_query: dict[str, Any] = {
        "list": "ministries" if _is_ministries() else None,
        "view": "projector" if _is_projector() else None,
        "page": page if page > 1 else None,
    }
    return url_for(endpoint, document_id=document_id, **(current_query | query))


def _redirect_to_list(document_id: int, uid: str = "", **query: Any) -> Response:
    anchor = f"project-{uid[:100]}" if uid else None
    query.setdefault("page", page_number())
    return redirect(_url(".show", document_id, _anchor=anchor, **query), HTTPStatus.SEE_OTHER)


def _render(view: RankedListView, **values: object) -> str:
    query = RankingQuery()
    sent = RankingAction()
    page = ranking_page(view.ranking, sent.uid or query.edit)
    list_url = partial(_url, document_id=view.document.id)
    return render_template(
        f"action_plans/ranking/{'projector' if _is_projector() else 'page'}.html",
        document=view.document,
        view=view,
        list_endpoint="ranking.show" if request.method == "POST" else request.endpoint,
        query=query,
        sent=sent,
        list_page=page,
        projector=_is_projector(),
        list_url=list_url,
        list_page_url=partial(list_url, page=page.number),
        **values,
    )
