"""Lists a year's projects with their progress, and the open report tasks."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session, undefer

from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition, load_year_positions
from saanphaen.workflows.budget.ledger.balances.excerpts import load_project_positions
from saanphaen.workflows.budget.ledger.models import YearActivity, YearProject
from saanphaen.workflows.budget.ledger.reconciliation import SpendingFigure
from saanphaen.workflows.budget.ledger.spans import Spans, load_project_spans, load_spans
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.monitoring.reports.models import ReportRequest, ReportSchedule
from saanphaen.workflows.budget.monitoring.reports.status import (
    ReportedStatus,
    accepts_reports,
    has_budget_left,
    is_progress_monitored,
    reported_statuses,
)
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year_start


class FundedActivity(NamedTuple):
    """An activity whose money an office reports, with the spending figure that counts now."""

    id: int
    name: str
    money: BudgetPosition
    figure: SpendingFigure | None
    is_imported: bool  # Whether the payments of that figure come from a sheet.
    contracted: int = 0  # The sum of the activity's shares in recorded contracts.
    # Whether its project's row is newer than its own payments, and holds payments that may be its own.
    has_unknown_payments: bool = False
    lapsed_with: BudgetPosition | None = None  # The project's position, if the year end treats it as one line.


@dataclass(frozen=True, slots=True)
class ProjectProgress:
    """A project with its money and progress. It is `waiting` while its report for the open period is missing."""

    project: YearProject
    money: BudgetPosition
    # The date of the project's oldest spending figure.
    paid_on: dt.date | None
    status: ReportedStatus | None
    waiting: bool
    ledger: YearPosition
    activities: Sequence[FundedActivity]
    owes_payment: bool  # The office has reported money, and a contract is not yet paid in full.
    is_asked_later: bool = False  # A later year of the same work asks for this period's progress.

    @property
    def closed(self) -> bool:
        """Whether the project is reported as finished or stopped, with no payment left to report."""
        return self.status is not None and self.status.closed and not self.owes_payment


class ReportScope(NamedTuple):
    """The projects that a report form lists now, and all projects of the office that fills it in."""

    listed: Sequence[ProjectProgress]
    owned: Sequence[ProjectProgress]

    def recordable(self, answered: Collection[str]) -> list[ProjectProgress]:
        """Return the listed projects, and the answered ones that have left the list but still accept reports."""
        unlisted = set(answered) - {str(row.project.id) for row in self.listed}
        rows = (row for row in self.owned if str(row.project.id) in unlisted)
        return [*self.listed, *(replace(row, waiting=False) for row in rows if accepts_reports(row.project, row.money))]


def current_report_period_end(session: Session, year_id: int) -> dt.date | None:
    """Return the last day of the latest period for which reports were requested."""
    return session.scalar(select(ReportSchedule.period_end).filter_by(year_id=year_id))


def spending_dates(session: Session, year_id: int, position: YearPosition) -> dict[int, dt.date]:
    """Return the date of each project's oldest spending figure."""
    days = position.activity_dates()
    paid_on = dict[int, dt.date]()
    for activity_id, project_id in session.execute(
        select(YearActivity.id, YearActivity.project_id).filter_by(year_id=year_id)
    ):
        if day := days.get(activity_id):
            paid_on[project_id] = min(day, paid_on.get(project_id, day))
    return paid_on


def funded_project_progress(
    session: Session, year_id: int, today: dt.date, *, load_briefs: bool = False
) -> list[ProjectProgress]:
    """Return a year's funded projects by rank. `load_briefs` adds the descriptions that the report form needs."""
    return [
        row
        for row in all_progress(session, year_id, today, load_briefs=load_briefs)
        if is_progress_monitored(row.project, row.money)
    ]


def all_progress(session: Session, year_id: int, today: dt.date, *, load_briefs: bool = False) -> list[ProjectProgress]:
    """Return all of a year's projects by rank, including those that owe no reports."""
    spans = load_spans(session, [year_id])
    positions = load_year_positions(session, {year_id, *(year.year_id for year in spans.sharing_progress([year_id]))})
    statuses = reported_statuses(session, [year_id], today, spans)
    period_end = current_report_period_end(session, year_id)
    query = select(YearProject).filter_by(year_id=year_id).order_by(YearProject.rank.nulls_last(), YearProject.id)
    projects = session.scalars(query.options(undefer(YearProject.brief)) if load_briefs else query)
    asked_later = _asked_in_later_years(spans, positions, period_end) if period_end else set()
    return [
        _build_project_progress(
            project, positions[year_id], statuses.get(project.id), period_end, is_asked_later=project.id in asked_later
        )
        for project in projects
    ]


def project_progress(session: Session, project: YearProject, today: dt.date) -> ProjectProgress:
    """Return one row of `all_progress`, without loading the other projects."""
    spans = load_project_spans(session, project.year_id, [project.id])
    positions = load_project_positions(session, project, spans)
    status = reported_statuses(session, [project.year_id], today, spans, project_ids=[project.id]).get(project.id)
    period_end = current_report_period_end(session, project.year_id)
    is_asked_later = period_end is not None and project.id in _asked_in_later_years(spans, positions, period_end)
    position = positions[project.year_id]
    return _build_project_progress(project, position, status, period_end, is_asked_later=is_asked_later)


def _asked_in_later_years(spans: Spans, positions: Mapping[int, YearPosition], period_end: dt.date) -> set[int]:
    """Return the projects whose work continues in a funded year that was running when the period ended."""
    project_ids: set[int] = set()
    for span in spans.work.values():
        for index, year in enumerate(span.years):
            money = positions[year.year_id].projects.get(year.id) if year.year_id in positions else None
            was_running = max(fiscal_year_start(year.fiscal_year), day_of(year.opened_at)) <= period_end
            if was_running and year.state == ProjectState.ACTIVE and has_budget_left(money):
                project_ids.update(earlier.id for earlier in span.years[:index])
    return project_ids


def _is_asked(project: YearProject, position: YearPosition, period_end: dt.date) -> bool:
    """Return whether a project has money left, or could still spend its lapsed money when a period ended."""
    money = position.projects.get(project.id, BudgetPosition())
    if period_end <= (position.carry_until if money.carried else position.last_day):
        return accepts_reports(project, money) and not project.administration
    return is_progress_monitored(project, money)


def _build_project_progress(
    project: YearProject,
    position: YearPosition,
    status: ReportedStatus | None,
    period_end: dt.date | None,
    *,
    is_asked_later: bool,
) -> ProjectProgress:
    money = position.projects.get(project.id, BudgetPosition())
    activity_ids = position.project_activities.get(project.id, [])
    owes_payment = any(
        position.has_office_figures(activity_id)
        and position.activities[activity_id].committed
        and position.spending_position(activity_id).committed
        for activity_id in activity_ids
    )
    if period_end is None:
        is_due = False
    elif owes_payment:  # Payments belong to one year, so another year's report does not cover them.
        is_due = status is None or (status.own_report_on or dt.date.min) < period_end
        if is_asked_later or (status and status.closed):  # Only the money is missing, which a sheet can supply.
            is_due = is_due and not _has_spending_since(position, project.id, period_end)
    else:
        is_due = not is_asked_later and (status is None or (status.as_of < period_end and not status.closed))
    return ProjectProgress(
        project,
        money,
        position.spending_date(activity_ids),
        status,
        waiting=is_due and period_end is not None and _is_asked(project, position, period_end),
        ledger=position,
        activities=[
            _funded_activity(position, activity_id)
            for activity_id in activity_ids
            if position.activity_or_pool(activity_id).budget
        ],
        owes_payment=owes_payment,
        is_asked_later=is_asked_later,
    )


def _funded_activity(position: YearPosition, activity_id: int) -> FundedActivity:
    figure = position.figures.get(activity_id)
    has_contracts = activity_id in position.contracts.by_activity
    whole = position.whole_projects.get(activity_id)
    return FundedActivity(
        id=activity_id,
        name=position.activity_names[activity_id],
        money=position.activity_or_pool(activity_id),
        figure=figure,
        is_imported=figure is not None and not figure.report_id and activity_id in position.imported,
        contracted=position.spending_of(activity_id).contracted() if has_contracts else 0,
        has_unknown_payments=bool(
            whole and whole.undivided_paid and not whole.spending.has_newer_payments(activity_id)
        ),
        lapsed_with=whole.money if whole else None,
    )


def open_requests(session: Session, year_id: int) -> dict[str, ReportRequest]:
    """Return the requests whose task is open, by office."""
    query = select(ReportRequest).where(ReportRequest.year_id == year_id, ReportRequest.task_id.is_not(None))
    query = query.order_by(ReportRequest.id).execution_options(populate_existing=True)
    return {request.office: request for request in session.scalars(query)}


def count_offices_owing_figures(
    session: Session, year_id: int, position: YearPosition, projects: Sequence[YearProject]
) -> int:
    """Count the open requests whose payments and commitments no sheet has supplied."""
    requests = open_requests(session, year_id)
    offices = set()
    for project in (project for project in projects if not project.administration):
        request = requests.get(project.owner) or requests.get("")
        if request and not _has_spending_since(position, project.id, request.period_end):
            offices.add(request.office)
    return len(offices)


def _has_spending_since(position: YearPosition, project_id: int, day: dt.date) -> bool:
    """Return whether each funded activity has payments and commitments that are dated on or after a day."""
    funded = (key for key in position.project_activities.get(project_id, ()) if position.activities[key].budget)
    for key in funded:
        row = position.whole_projects[key].spending.row.figures[-1] if key in position.whole_projects else None
        if row and row.as_of >= day and None not in (row.paid, row.committed):
            continue
        figure = position.figures.get(key)
        if figure is None or not (figure.report_id or key in position.imported):  # A contract states no payments.
            return False
        if figure.as_of < day or None in (figure.paid, figure.committed):
            return False
    return True


def projects_for_request(session: Session, request: ReportRequest, today: dt.date) -> list[ProjectProgress]:
    """Return the projects that a request asks about now."""
    return list(request_scope(session, request, today).listed)


def request_scope(session: Session, request: ReportRequest, today: dt.date) -> ReportScope:
    """Return the projects of a request. The planners' request lists those that no office's request covers."""
    rows = all_progress(session, request.year_id, today, load_briefs=True)
    owned = [row for row in rows if request.office in ("", row.project.owner)]
    rows = [row for row in owned if _is_asked(row.project, row.ledger, request.period_end)]
    rows = [row for row in rows if row.owes_payment or not row.is_asked_later]
    if request.office:
        return ReportScope(rows, owned)
    same_period = select(ReportRequest.office).filter_by(year_id=request.year_id, period_end=request.period_end)
    asked_offices = set(session.scalars(same_period)) - {""}
    open_offices = open_requests(session, request.year_id).keys() - {""}
    rows = [row for row in rows if row.project.owner not in (open_offices if row.waiting else asked_offices)]
    return ReportScope(rows, owned)
