"""The page that follows a project from its origin to its results.

A `YearFrame` holds the budget year and the user's permissions. A promise is a published answer to citizens that names
the project. Other features add to its history and menu with `add_project_section`.
"""

from __future__ import annotations

from collections.abc import Collection

from flask import redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from werkzeug.wrappers import Response

from saanphaen.web.budget.layout import YearFrame, load_readable_year, load_writable_year
from saanphaen.web.budget.ledger.project_form import ProjectForm
from saanphaen.web.budget.ledger.project_history import ledger_history
from saanphaen.web.budget.project_sections import project_sections
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.inputs import Flag, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.plan_content import SCHEMES
from saanphaen.workflows.budget.ledger.balances import YearPosition
from saanphaen.workflows.budget.ledger.breakdown import budget_breakdown, project_breakdown, sum_breakdowns
from saanphaen.workflows.budget.ledger.corrections import correct_project
from saanphaen.workflows.budget.ledger.models import LedgerStatement, StatementLine, YearActivity, YearProject
from saanphaen.workflows.budget.ledger.origins import ProjectOrigin, find_project_origin
from saanphaen.workflows.budget.ledger.permissions import readable_project
from saanphaen.workflows.budget.ledger.projects_from_plan import load_project_brief
from saanphaen.workflows.budget.ledger.spans import load_project_spans
from saanphaen.workflows.budget.monitoring.project_rows import ProjectSummary
from saanphaen.workflows.budget.monitoring.public_commitments import promises_of_year
from saanphaen.workflows.budget.monitoring.reports.recording import may_report
from saanphaen.workflows.budget.monitoring.reports.status import accepts_reports
from saanphaen.workflows.budget.monitoring.schedule import suggested_predecessor
from saanphaen.workflows.budget.monitoring.signals.queries import project_warning
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.places.area_names import thai_area_name


class ProjectQuery(Query):
    """The sections of a project's page that a link opens."""

    edit = Flag()


@signed_in
@describe_route(_l("Project"), expect.UNIT_READERS)
def project(year_id: int, project_id: int) -> str:
    """Show a project."""
    with reading() as read:
        frame = load_readable_year(read, year_id, require_full_access=False)
        year_project = readable_project(read.session, frame.year, project_id, frame.access)
        return _render_project(
            read, frame, year_project, ProjectForm(read, frame.year, year_project) if frame.may_write else None
        )


@signed_in
@describe_route(_l("Correct the details"), expect.UNIT_PLANNERS)
def correct(year_id: int, project_id: int) -> Response | tuple[str, int]:
    """Save a project's owner, issue, district and external codes."""
    with reading() as read:
        frame = load_writable_year(read, year_id)
        form = ProjectForm(read, frame.year, readable_project(read.session, frame.year, project_id, frame.access))
    if saved := form.submit(lambda uow: correct_project(uow, year_id, project_id, form.details())):
        confirm_edit(saved.result, _("The project's details were saved."))
        return redirect(url_for(".project", year_id=year_id, project_id=project_id), 303)
    with reading() as read:
        frame = load_writable_year(read, year_id)
        year_project = readable_project(read.session, frame.year, project_id, frame.access)
        return _render_project(read, frame, year_project, form), form.status


def _render_project(read: Reading, frame: YearFrame, year_project: YearProject, form: ProjectForm | None) -> str:
    spans = load_project_spans(read.session, frame.year.id, [year_project.id])
    span = spans.work.get(year_project.id)
    ledgers = frame.load_project_years(read, year_project, spans)
    years = {year: project_breakdown(position, year.id) for year, position in ledgers.items()}
    ledger = frame.ledger(read)
    row = ProjectSummary.of(year_project, ledger, frame.progress(read).get(year_project.id))
    brief = load_project_brief(year_project)
    activities = read.session.scalars(
        select(YearActivity).filter_by(project_id=year_project.id).order_by("position")
    ).all()
    activity_ids = {activity.id for activity in activities}
    promises = [
        promise for promise in promises_of_year(read.session, year_project.year_id) if promise.project is year_project
    ]
    origin = _readable_origin(read, frame, year_project)
    sections = project_sections(read, frame, year_project)
    entries = list(ledger_history(read, frame, row, origin, promises))
    entries += [entry for section in sections.values() for entry in section.history]
    newest_first = sorted(entries, key=lambda entry: entry.day)[::-1]
    history = [entry for entry in newest_first if not entry.is_withdrawn]
    page = offset_page("page", len(history))
    return render_template(
        "budget/project.html",
        frame=frame,
        project=year_project,
        row=row,
        brief=brief.items[year_project.uid].body if brief and year_project.uid in brief.items else None,
        district=thai_area_name(year_project.district),
        schemes=SCHEMES,
        position=ledger,
        spent_on=ledger.spending_date(activity_ids),
        whole=ledger.whole_project(year_project.id),
        activities=[
            (activity, budget_breakdown(ledger, ledger.activity_or_pool(activity.id))) for activity in activities
        ],
        lines=_budget_lines(ledger, activity_ids),
        origin=origin,
        warning=project_warning(read.session, frame.year.id, year_project.id, day_of(read.now))
        if frame.reads_all
        else None,
        may_report=accepts_reports(year_project, row.position) and may_report(frame.access, frame.year, year_project),
        promises=promises,
        span=span,
        years=years,
        all_years=sum_breakdowns(years.values()),
        predecessor=suggested_predecessor(read.session, spans, year_project.id) if frame.may_write else None,
        sections=sections,
        history=page.slice(history),
        withdrawn=[entry for entry in newest_first if entry.is_withdrawn],
        page=page,
        form=form,
        query=ProjectQuery(),
    )


def _readable_origin(read: Reading, frame: YearFrame, year_project: YearProject) -> ProjectOrigin:
    """Return the plans that contain a project. Only the planners get a link to a plan that is not yet announced."""
    entries = find_project_origin(read.session, year_project)
    return ProjectOrigin(*(entry if entry and (entry.announced_on or frame.may_write) else None for entry in entries))


def _budget_lines(
    ledger: YearPosition, activity_ids: Collection[int]
) -> list[tuple[LedgerStatement, StatementLine, int]]:
    """Return the lines of the current statements in which the activities have a share, with that share."""
    statements = ledger.counted_statements
    return [
        (
            statements[assigned.line.statement_id],
            assigned.line,
            sum(assigned.portions[key].amount for key in matching_ids),
        )
        for lines in ledger.lines.values()
        for assigned in lines
        if (matching_ids := assigned.portions.keys() & activity_ids)
    ]
