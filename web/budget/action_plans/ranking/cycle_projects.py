"""The list of all projects that were submitted in one year's action plans, and its export.

National screening rates their money as Y1 (supported), Y2 (in reserve) or unsupported.
"""

from __future__ import annotations

from collections import defaultdict
from http import HTTPStatus
from typing import TYPE_CHECKING

from flask import Response, abort, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.web.budget.action_plans.ranking.views import blueprint
from saanphaen.web.core.composition import reading
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.inputs import Code, OneOf, Query, SearchText
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.text.areas import area_choices, area_name
from saanphaen.web.plans.cycles.views import cycle_header_context
from saanphaen.web.plans.projects.search_export import AmountColumns, cluster_name
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.ledger.states import ScreeningOutcome
from saanphaen.workflows.core.money import to_fixed_baht
from saanphaen.workflows.core.spreadsheets import ExportSheet
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.plans.content.projects.project_goals import GoalNames
from saanphaen.workflows.plans.content.projects.project_search import (
    AmountLine,
    ProjectFilter,
    ProjectSearch,
    get_search_scope,
)
from saanphaen.workflows.plans.models import Cycle, CycleUnit
from saanphaen.workflows.plans.states import CycleKind

if TYPE_CHECKING:
    from saanphaen.workflows.budget.action_plans.ranking.cycle_projects import CycleProjects


class CycleProjectsQuery(Query):
    """The filters of the submitted projects, and the format of their export."""

    search = SearchText(limit=100, name="q")
    area = SearchText(limit=100)
    part = Code()
    outcome = Code()
    file_format = OneOf(("csv", "xlsx"), name="format")


@blueprint.get("/cycles/<int:cycle_id>/projects")
@signed_in
@describe_route(_l("Submitted projects"), expect.OPEN_CYCLE_VIEWERS)
def cycle_projects(cycle_id: int) -> str | Response:
    """Show one page of the matching projects with the totals of all, or export all of them."""
    from saanphaen.workflows.budget.action_plans.ranking.cycle_projects import (
        UNSCREENED,
        CycleProjectFilter,
        CycleProjects,
    )

    outcomes = {
        ScreeningOutcome.Y1: "Y1",
        ScreeningOutcome.Y2: "Y2",
        ScreeningOutcome.UNSUPPORTED: _("Unsupported"),
        UNSCREENED: _("Not screened"),
    }
    query = CycleProjectsQuery()
    outcome = query.outcome if query.outcome in outcomes else ""
    filters = CycleProjectFilter(tidy(query.search), query.area, {"1": 1, "2": 2}.get(query.part), outcome)
    with reading() as read:
        visible = select(CycleUnit.cycle_id).where(CycleUnit.cycle_id == cycle_id, user_visibility().of_units())
        cycle = read.session.scalar(select(Cycle).where(Cycle.id.in_(visible), Cycle.kind == CycleKind.ACTION_PLAN))
        if cycle is None:
            abort(HTTPStatus.NOT_FOUND)
        projects = CycleProjects(read.session, cycle_id, budget_access_of(read, current_user.actor), filters)
        totals = projects.totals()
        if query.file_format:
            return download_sheet(_export_sheet(read.session, cycle, projects, totals.projects), query.file_format)
        page = offset_page("page", totals.projects)
        codes = {
            code for cycle_unit in projects.units for code in (cycle_unit.unit, cycle_unit.cluster, cycle_unit.region)
        }
        return render_template(
            "action_plans/ranking/cycle_projects.html",
            **cycle_header_context(read, cycle.code),
            filters=filters,
            totals=totals,
            pagination=page,
            rows=projects.rows(page.offset, page.size),
            areas=[
                choice for choice in area_choices(clusters_too=True) if choice[0] in codes and len(projects.units) > 1
            ],
            outcomes=outcomes,
            area_name=area_name,
        )


def _export_sheet(session: Session, cycle: Cycle, projects: CycleProjects, count: int) -> ExportSheet:
    """Return a row for each project. The columns from its edition stay empty if the user may not read that."""
    scope = get_search_scope(
        session, user_visibility(), current_user.actor.capacity, cycle=cycle.code, only_submitted=True
    )
    search = ProjectSearch(session, scope.sources, ProjectFilter())
    columns = AmountColumns(GoalNames(session, search.goals_by_unit()))
    editions = {source.document.unit: source.edition for source in search.sources.values()}
    exported = projects.rows(0, count)
    units = {row.unit for row in exported}
    lines: defaultdict[tuple[str, str], list[AmountLine]] = defaultdict(list)
    for sha256, source in search.sources.items():
        for line in search.lines(sha256) if source.document.unit in units else ():
            lines[source.document.unit, line.project.uid].append(line)
    headings = [
        *(_("Province or cluster"), _("Rank"), _("Project"), _("Office in charge"), _("Part of the request")),
        *(_("Requested (baht)"), _("Y1 (baht)"), _("Y2 (baht)")),
        *(_("Cluster"), _("Edition"), _("Fiscal year"), *columns.headings),
    ]
    rows = [
        [
            area_name(row.unit),
            row.rank,
            row.name,
            row.owner_name,
            row.part,
            to_fixed_baht(row.requested),
            *(to_fixed_baht(satang) if row.screened else None for satang in (row.y1, row.y2)),
            cluster_name(row.unit),
            editions.get(row.unit),
            cycle.fiscal_year,
            *columns.merged_cells(row.unit, lines[row.unit, row.uid]),
        ]
        for row in exported
    ]
    return ExportSheet(f"{cycle.code}-projects", headings, rows)
