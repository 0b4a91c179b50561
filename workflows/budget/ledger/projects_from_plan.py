"""Turns the submitted edition of an action plan (a budget request) into the projects of its budget year."""

from __future__ import annotations

from dataclasses import replace

from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow, activities_of, open_year, set_screening
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.plans.content.annual.requests import request_of, requested_by_activity
from saanphaen.workflows.plans.content.linking.offices import with_linked_offices
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.lead_offices import office_name, project_lead_offices
from saanphaen.workflows.plans.content.objects.project_issues import issues_of
from saanphaen.workflows.plans.content.objects.rows import content_from_file, file_of_items, read_file
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.storage.sealing import find_content_file, read_content_bytes
from saanphaen.workflows.plans.models import Cycle, Document, Edition


def open_from_edition(uow: Context, document: Document, edition_number: int) -> BudgetYear:
    """Open or refresh the budget year of a submitted action plan. The actor is the system, not the signer."""
    session = uow.session
    edition = session.scalars(select(Edition).filter_by(document_id=document.id, number=edition_number)).one()
    file = find_content_file(session, edition)
    rows = (
        project_rows(with_linked_offices(session, content_from_file(read_content_bytes(session, file)))) if file else []
    )
    fiscal_year = session.get_one(Cycle, document.cycle_id).fiscal_year
    year = open_year(ActorContext(session, SYSTEM, uow.now), document.unit, fiscal_year, rows)
    if year.edition_number not in (None, edition_number):  # Screening results belong to one edition.
        set_screening(uow, year.id, dict.fromkeys(activities_of(session, year.id)), on=day_of(uow.now))
    year.document_id = document.id
    year.edition_number = edition_number
    session.flush()
    return year


def project_rows(content: Content) -> list[ProjectRow]:
    """Return the requests for the unit's own budget in rank order, followed by the administration budget."""

    def order(project: Item[Project]) -> tuple[bool, bool, int]:
        request = request_of(project.body)
        return request.administration, request.order is None, request.order or 0

    unit_projects = sorted(
        (project for project in content.every(Project) if not request_of(project.body).ministry), key=order
    )
    rows = (project_row(content, project) for project in unit_projects)
    return [row if row.administration else replace(row, rank=rank) for rank, row in enumerate(rows, 1)]


def project_row(content: Content, project: Item[Project]) -> ProjectRow:
    """Convert a project of a plan to a `ProjectRow` without a rank, using its request for the fiscal year."""
    body = project.body
    request = request_of(project.body)
    activities = content.parts(project.uid, Activity)
    amounts = requested_by_activity(content, project)
    issue = next(iter(issues_of(content, project)), "")
    lead = next(iter(project_lead_offices(body, activities)), None)
    places = [*body.places, *(place for activity in activities for place in activity.body.places)]
    # The first four digits of an area code identify the district.
    districts = {place.area[:4] for place in places if place.area and place.area.isdigit()}
    parts = [replace(project, parent=None), *content.subtree(project.uid)[1:]]
    return ProjectRow(
        project.uid,
        body.name,
        [ActivityRow(activity.uid, activity.body.name, amounts[activity.uid]) for activity in activities],
        issue_uid="" if isinstance(issue, str) else issue.uid,
        issue_name=item_label(content, issue),
        owner=(lead.unit or "") if lead else "",
        owner_name=office_name(lead) if lead else "",
        district=districts.pop() if len(districts) == 1 else "",
        part=request.part,
        flagship=request.flagship,
        administration=request.administration,
        brief=file_of_items(content.frame, parts).decode(),
        codes={code.scheme: code.value for code in body.codes},
    )


def load_project_brief(project: YearProject) -> Content | None:
    """Return a project with its activities and indicators, or None if it has no brief."""
    return read_file(project.brief.encode()) if project.brief else None
