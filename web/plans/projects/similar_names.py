"""Suggests projects with similar names as the user types, from the same plan and from submitted plans."""

from __future__ import annotations

from flask import render_template, url_for
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import reading
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.plans.projects.blueprint import blueprint, sealed
from saanphaen.web.plans.projects.search import sealed_project_url
from saanphaen.web.plans.projects.working_copy import load_project_workspace
from saanphaen.workflows.plans.content.projects.project_search import get_search_scope
from saanphaen.workflows.plans.content.projects.summaries import summary_of
from saanphaen.workflows.plans.content.similarity.similar_names import find_similar_in_plan, find_similar_in_sealed


class NameQuery(Query):
    """The name to compare, and the project or unit to leave out."""

    name = Code()
    search_text = Code(name="q")
    excluded = Code(name="but")


@blueprint.get("/similar-projects")
@signed_in
@describe_route(_l("Similar names in this plan"), expect.PLAN_STAFF)
def similar(cycle: str, unit: str) -> str:
    """List the similar projects that the user may see in the working copy, except the one being named."""
    with reading() as read:
        content = load_project_workspace(read, cycle, unit)[0].content
    query = NameQuery()
    matches = find_similar_in_plan(content, query.name, excluded_uid=query.excluded)
    summaries = content.map_projects(summary_of) if matches else {}
    rows = [(summaries[match.uid], url_for(".show", cycle=cycle, unit=unit, uid=match.uid), "") for match in matches]
    return render_template("projects/_similar.html", lines=rows, is_own=True)


@sealed.get("/similar")
@signed_in
@describe_route(_l("Similar names in plans that were submitted"), expect.ANY_USER)
def similar_elsewhere() -> str:
    """List the similar projects in sealed plans that the user may read, except those of the unit `but`.

    The search page sends its text as `q`.
    """
    query = NameQuery()
    name = query.name or query.search_text
    excluded_unit = query.excluded
    with reading() as read:
        sources = get_search_scope(read.session, user_visibility(), current_user.actor.capacity).sources
        other_sources = {sha256: source for sha256, source in sources.items() if source.document.unit != excluded_unit}
        rows = [
            (
                project,
                sealed_project_url(project, other_sources[project.sha256]),
                other_sources[project.sha256].document.title,
            )
            for project in find_similar_in_sealed(read.session, other_sources, name)
        ]
        return render_template("projects/_similar.html", lines=rows, is_own=False)
