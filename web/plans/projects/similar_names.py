"""While the name of a project is typed: those that are called much the same, in its plan and in sealed ones."""

from __future__ import annotations

from flask import render_template, request, url_for
from flask_login import current_user

from web.core.composition import reading
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import sight
from web.plans.projects.blueprint import blueprint, sealed
from web.plans.projects.search import address_of
from web.plans.projects.working_copy import project_space
from workflows.plans.content.projects.project_search import searched_by
from workflows.plans.content.projects.summaries import summary_of
from workflows.plans.content.similarity.similar_names import in_plan, in_sealed


@blueprint.get("/similar-projects")
@signed_in
def similar(cycle: str, unit: str) -> str:
    """Name those that the person sees of the working copy, but for the project whose name it is."""
    with reading() as read:
        content = project_space(read, cycle, unit)[0].content
    found = in_plan(content, request.args.get("name", ""), but=request.args.get("but", ""))
    said = content.of_projects(summary_of) if found else {}
    lines = [(said[one.uid], url_for(".show", cycle=cycle, unit=unit, uid=one.uid), "") for one in found]
    return render_template("projects/_similar.html", lines=lines, is_own=True)


@sealed.get("/similar")
@signed_in
def similar_elsewhere() -> str:
    """Name those of the sealed plans that one reads, but for a unit's own; the search sends its words as `q`."""
    typed, but = request.args.get("name") or request.args.get("q", ""), request.args.get("but")
    with reading() as read:
        sources = searched_by(read.session, sight(), current_user.actor.capacity).sources
        among = {sha256: one for sha256, one in sources.items() if one.document.unit != but}
        lines = [
            (one, address_of(one, among[one.sha256]), among[one.sha256].document.title)
            for one in in_sealed(read.session, among, typed)
        ]
        return render_template("projects/_similar.html", lines=lines, is_own=False)
