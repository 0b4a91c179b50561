"""Views in which a cluster's planners copy projects from its provinces' submitted editions."""

from __future__ import annotations

from flask import redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Action, Code, Parameter, Query, SearchText
from saanphaen.web.core.pagination import PAGE_SIZE, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.text.exchange_files import incoming_label
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.web.plans.working_copy import load_workspace, plan_to_write
from saanphaen.web.plans.writing.views import blueprint
from saanphaen.workflows.plans.content.objects.tree import ObjectOrigin
from saanphaen.workflows.plans.content.offers.answering import take_from_edition
from saanphaen.workflows.plans.content.offers.queries import cluster_project_uids, offers_to
from saanphaen.workflows.plans.content.projects.project_search import ProjectFilter, ProjectSearch, get_search_scope
from saanphaen.workflows.plans.models import PackageKind
from saanphaen.workflows.plans.paper_records.exchange.queries import latest_received
from saanphaen.workflows.plans.states import PlanLevel


class MemberQuery(Query):
    """The search among the provinces' projects."""

    text = SearchText(name="q")


class CopyAction(Action):
    """The project to copy, with its plan and edition."""

    plan = Parameter(clean_text, default="")
    edition = Parameter(int, default=0)
    uid = Code()


@blueprint.get("/members")
@signed_in
@describe_route(_l("Projects of the provinces"), expect.PLAN_STAFF)
def members(cycle: str, unit: str) -> str:
    """List the projects in each province's newest edition that the cluster may read."""
    query = MemberQuery().text
    with reading() as read:
        space = load_workspace(read, cycle, unit)
        sources = get_search_scope(read.session, user_visibility(), current_user.actor.capacity, cycle=cycle).sources
        province_sources = {
            sha256: source
            for sha256, source in sources.items()
            if (space.document.level, source.document.level) == (PlanLevel.CLUSTER, PlanLevel.PROVINCE)
        }
        search = ProjectSearch(read.session, province_sources, ProjectFilter(text=query))
        page = offset_page("page", search.count())
        rows = [
            (project, province_sources[project.sha256]) for project in search.page(skip=page.offset, limit=PAGE_SIZE)
        ]
        imported_editions = {
            file.sender: incoming_label(file.kind, file.edition, file.sender)
            for file in latest_received(read.session, space.document).values()
            if file.kind == PackageKind.EDITION
        }
        return render_template(
            "writing/members.html",
            space=space,
            lines=rows,
            imported_editions=imported_editions,
            pagination=page,
            search_text=query,
            plan_count=len(province_sources),
            cluster_project_uids=cluster_project_uids(space.content, offers_to(read.session, space.document)),
            # counts the amounts that could not be parsed
            unread_of=search.count_unreadable,
        )


@blueprint.post("/members")
@signed_in
@describe_route(_l("Copy a project of a province"), expect.DRAFT_EDITORS.not_found)
def copy_project(cycle: str, unit: str) -> Response:
    """Copy a province's project with its activities, and redirect to the copy."""
    with reading() as read:
        key = plan_to_write(read, cycle, unit).plan_key
    action = CopyAction()
    origin = ObjectOrigin(plan=action.plan, edition=action.edition, uid=action.uid)
    uid, is_copied = transact(lambda uow: take_from_edition(uow, key, origin))
    confirm_outcome(
        is_copied, _("The project is copied. Choose what it serves in this plan; that of the province stays as it is.")
    )
    return redirect(url_for("projects.show", cycle=cycle, unit=unit, uid=uid), code=303)
