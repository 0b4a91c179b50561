"""Lists a year's projects with their progress, and the open report tasks."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session, undefer

from workflows.budget.ledger.balances import Position, YearPosition, position_of
from workflows.budget.ledger.models import YearActivity, YearProject
from workflows.budget.monitoring.reports.models import ReportRequest, ReportSchedule
from workflows.budget.monitoring.reports.status import Status, is_followed, statuses_of


@dataclass(frozen=True, slots=True)
class ProjectProgress:
    """A funded project. It is `waiting` while its report for the open period is missing."""

    project: YearProject
    money: Position
    paid_on: dt.date | None
    status: Status | None
    waiting: bool

    @property
    def closed(self) -> bool:
        """Whether it is reported as finished or stopped."""
        return self.status is not None and self.status.closed


def open_period(session: Session, year_id: int) -> dt.date | None:
    """Return the last day of the latest period for which reports were requested."""
    return session.scalar(select(ReportSchedule.period_end).filter_by(year_id=year_id))


def spending_dates(session: Session, year_id: int, position: YearPosition) -> dict[int, dt.date]:
    """Return the date of each project's oldest spending figure."""
    days, paid_on = position.activity_dates(), dict[int, dt.date]()
    for key, parent in session.execute(select(YearActivity.id, YearActivity.project_id).filter_by(year_id=year_id)):
        if day := days.get(key):
            paid_on[parent] = min(day, paid_on.get(parent, day))
    return paid_on


def progress_of(session: Session, year_id: int, today: dt.date, *, briefs: bool = False) -> list[ProjectProgress]:
    """Return a year's funded projects by rank. The report form needs their `briefs` too."""
    position, statuses = position_of(session, year_id), statuses_of(session, [year_id], today)
    period_end, rows = open_period(session, year_id), []
    paid_on = spending_dates(session, year_id, position)
    projects = select(YearProject).filter_by(year_id=year_id).order_by(YearProject.rank.nulls_last(), YearProject.id)
    for project in session.scalars(projects.options(undefer(YearProject.brief)) if briefs else projects):
        money, status = position.projects.get(project.id, Position()), statuses.get(project.id)
        if is_followed(project, money):
            waiting = period_end is not None and (status is None or (not status.closed and status.as_of < period_end))
            rows.append(ProjectProgress(project, money, paid_on.get(project.id), status, waiting))
    return rows


def open_requests(session: Session, year_id: int) -> dict[str, ReportRequest]:
    """Return the requests whose task is open, by office."""
    wanted = select(ReportRequest).where(ReportRequest.year_id == year_id, ReportRequest.task_id.is_not(None))
    wanted = wanted.order_by(ReportRequest.id).execution_options(populate_existing=True)
    return {one.office: one for one in session.scalars(wanted)}


def projects_of(session: Session, request: ReportRequest, today: dt.date) -> list[ProjectProgress]:
    """Return the funded projects that a request covers now. The planners get those that no office answers for."""
    rows = progress_of(session, request.year_id, today, briefs=True)
    if request.office:
        return [one for one in rows if one.project.owner == request.office]
    same_period = select(ReportRequest.office).filter_by(year_id=request.year_id, period_end=request.period_end)
    asked, still_open = set(session.scalars(same_period)) - {""}, open_requests(session, request.year_id).keys() - {""}
    return [one for one in rows if one.project.owner not in (still_open if one.waiting else asked)]
