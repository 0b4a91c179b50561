"""Views in which a cluster's planners copy projects from its provinces' sealed editions."""

from __future__ import annotations

from typing import Final

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from web.core.composition import reading, transact
from web.core.pagination import PAGE_SIZE, offset_page
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import sight
from web.core.task_forms.values import clean_text
from web.plans.working_copy import plan_to_write, workspace
from web.plans.writing.views import blueprint
from workflows.plans.content.objects.tree import Origin
from workflows.plans.content.offers.answering import derive
from workflows.plans.content.offers.queries import homes_in, offers_to
from workflows.plans.content.projects.project_search import Search, Wish, searched_by
from workflows.plans.states import Level

_LONGEST: Final = 200


@blueprint.get("/members")
@signed_in
def members(cycle: str, unit: str) -> str:
    """List the projects in each province's newest edition that the cluster may read."""
    query = clean_text(request.args.get("q", ""))[:_LONGEST]
    with reading() as read:
        space = workspace(read, cycle, unit)
        sources = searched_by(read.session, sight(), current_user.actor.capacity, cycle=cycle).sources
        province_sources = {
            sha256: source
            for sha256, source in sources.items()
            if (space.document.level, source.document.level) == (Level.CLUSTER, Level.PROVINCE)
        }
        search = Search(read.session, province_sources, Wish(text=query))
        page = offset_page("page", search.total().projects)
        rows = [
            (project, province_sources[project.sha256]) for project in search.page(skip=page.offset, limit=PAGE_SIZE)
        ]
        return render_template(
            "writing/members.html",
            space=space,
            lines=rows,
            paged=page,
            sought=query,
            plans=len(province_sources),
            homes=homes_in(space.content, offers_to(read.session, space.document)),
            unread_of=search.unread,
        )


@blueprint.post("/members")
@signed_in
def copy_project(cycle: str, unit: str) -> Response:
    """Copy a province's project with its activities, and redirect to the copy."""
    with reading() as read:
        key = plan_to_write(read, cycle, unit).plan_key
        form = request.form
    plan = clean_text(form.get("plan", ""))
    number = form.get("edition", 0, type=int)
    origin = Origin(plan=plan, edition=number, uid=form.get("uid", ""))
    uid = transact(lambda uow: derive(uow, key, origin))
    flash(_("The project is copied. Choose what it serves in this plan; that of the province stays as it is."), "done")
    return redirect(url_for("projects.show", cycle=cycle, unit=unit, uid=uid), code=303)
