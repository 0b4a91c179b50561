"""The page and the Excel file from which projects are copied into the national e-Budgeting and eMENSCR systems."""

from __future__ import annotations

from itertools import pairwise

from flask import Response, render_template
from flask_babel import lazy_gettext as _l
from sqlalchemy import Select, select
from sqlalchemy.orm import undefer

from saanphaen.web.budget.layout import YearFrame, load_readable_year
from saanphaen.web.core.composition import reading
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.permissions import readable_project
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.core.files.kinds import XLSX


@signed_in
@describe_route(_l("Copy to e-Budgeting and eMENSCR"), expect.UNIT_READERS)
def copy_fields(year_id: int, project_id: int) -> str:
    """Show a project's fields, each with a copy button."""
    from saanphaen.workflows.budget.documents.copy_sheet import build_copy_entries

    with reading() as read:
        frame = load_readable_year(read, year_id, require_full_access=False)
        project = readable_project(read.session, frame.year, project_id, frame.access)
        (entry,) = build_copy_entries(read.session, frame.year, [project])
        ids = read.session.scalars(_active_projects_query(frame).with_only_columns(YearProject.id)).all()
        next_project_id = dict(pairwise(ids)).get(project_id)
        return render_template(
            "budget/copy.html", frame=frame, project=project, entry=entry, next_project_id=next_project_id
        )


@signed_in
@describe_route(_l("Copy to e-Budgeting and eMENSCR"), expect.UNIT_READERS)
def copy_sheet(year_id: int) -> Response:
    """Download the same fields for all active projects that the user may read."""
    from saanphaen.workflows.budget.documents.copy_sheet import build_copy_entries, copy_workbook

    with reading() as read:
        frame = load_readable_year(read, year_id, require_full_access=False)
        projects = read.session.scalars(_active_projects_query(frame).options(undefer(YearProject.brief))).all()
        entries = build_copy_entries(read.session, frame.year, projects)
        name = f"e-Budgeting-eMENSCR-{frame.year.fiscal_year}-{frame.year.unit}.xlsx"
    return download(copy_workbook(entries), name, XLSX)


def _active_projects_query(frame: YearFrame) -> Select[YearProject]:
    query = select(YearProject).where(frame.access.projects(frame.year), YearProject.state == ProjectState.ACTIVE)
    return query.order_by(YearProject.rank.nulls_last(), YearProject.id)
