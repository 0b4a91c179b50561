"""The page on which users select projects from the development plan."""

from __future__ import annotations

from flask import redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import fold
from saanphaen.web.budget.action_plans.proposals.list_forms import ProposalsQuery, TickedProjectsForm
from saanphaen.web.budget.action_plans.proposals.loading import (
    blueprint,
    load_proposal_workspace,
    pickable_projects,
    writable_plan_key,
)
from saanphaen.web.core.composition import reading
from saanphaen.web.core.forms.confirmations import confirm_count
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.workflows.budget.action_plans.proposals.copy_projects import CandidateProject, propose_from_plan

_PAGE_SIZE = 200


@blueprint.get("/pick")
@signed_in
@describe_route(_l("Pick from the development plan"), expect.ACTION_PLAN_DRAFTERS)
def pick_form(document_id: int) -> str:
    """List the projects that can still be picked."""
    return _render_picker(document_id, TickedProjectsForm())


@blueprint.post("/pick")
@signed_in
@describe_route(_l("Propose the ticked projects"), expect.ACTION_PLAN_DRAFTERS.checked)
def pick_projects(document_id: int) -> Response | tuple[str, int]:
    """Propose the ticked projects."""
    with reading() as read:
        key = writable_plan_key(read, document_id)
    form = TickedProjectsForm()
    if not (saved := form.submit(lambda uow: propose_from_plan(uow, key, form.uids))):
        return _render_picker(document_id, form), form.status
    message = _("Projects proposed from the development plan: %(count)s.", count=saved.result)
    confirm_count(saved.result, len(set(form.uids)), message)
    return redirect(url_for(".index", document_id=document_id), code=303)


def _render_picker(document_id: int, form: TickedProjectsForm) -> str:
    query = ProposalsQuery()
    with reading() as read:
        # Called only to check the permission.
        writable_plan_key(read, document_id)
        workspace, office = load_proposal_workspace(read, document_id)
        candidates = [
            project for project in pickable_projects(read, workspace, office) if _matches_filters(project, query)
        ]
        page = offset_page("page", len(candidates), size=_PAGE_SIZE)
        return render_template(
            "action_plans/proposals/pick.html",
            document=workspace.document,
            rows=page.slice(candidates),
            page=page,
            year=workspace.content.frame.fiscal_year,
            office=office,
            form=form,
            errors=form.errors,
            query=query,
        )


def _matches_filters(candidate: CandidateProject, query: ProposalsQuery) -> bool:
    """Return whether a project matches the search and the scope in the URL.

    By default, only projects that need money this year are listed. A namesake is an existing proposal of the same name.
    """
    body = candidate.item.body
    scope = query.scope
    text = fold(" ".join((body.name, *(lead.name for lead in candidate.leads), *(place.text for place in body.places))))
    is_listed = (
        candidate.namesake is not None if scope == "namesakes" else scope == "all" or candidate.needs_money_this_year
    )
    return is_listed and all(word in text for word in fold(query.search).split())
