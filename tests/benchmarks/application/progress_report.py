"""Measures a report task for 100 projects with 12 reports each, and the Progress tab of their year.

Requests go over HTTP to one process, as `saanphaen serve` runs it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import closing
from http import HTTPStatus

from saanphaen.engine import SystemClock
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.ledger.years import ProjectRow, activities_of, open_year
from saanphaen.workflows.budget.monitoring.reports.models import ReportSchedule
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, record_reports
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.organization.assignees import PROGRESS_REPORT
from tests.benchmarks.application.data_grid import text_of
from tests.benchmarks.application.inbox import signed_in
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Timings
from tests.benchmarks.workloads.bulk import run_maintenance
from tests.benchmarks.workloads.content_plans import UNIT
from tests.benchmarks.workloads.country import ROLES
from tests.benchmarks.workloads.country_people import populate


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Open the task and the tab repeatedly, then send the report once."""
    with run.database() as url:
        person, task, year_id, projects = _open_task(url, run.full_or_quick(100, 2))
        run_maintenance(url)
        with signed_in(run, url, {"planner": person}) as (browsers, _clock), run.profiled():
            browser = browsers["planner"]
            opening = Timings()
            listing = Timings()
            sending = Timings()
            for _ in range(run.full_or_quick(40, 1)):
                opening.time_call(lambda: text_of(browser.get(f"/tasks/{task}")))
                listing.time_call(lambda: text_of(browser.get(f"/budget/{year_id}/progress")))
            # Report every project as unchanged. The inputs of task forms have the prefix `v:`.
            fields = {f"v:progress:{key}:answer": "same" for key in projects}
            sending.time_call(lambda: text_of(browser.post(f"/tasks/{task}/complete", fields), HTTPStatus.SEE_OTHER))
    yield run.row("progress-report", opening.p95)
    yield run.row("progress-report/list", listing.p95)
    yield run.row("progress-report/send", sending.p95)


def _open_task(url: str, count: int) -> tuple[str, str, int, list[int]]:
    """Create a budget year with a report due. Return the IDs of the planner, task, year and projects."""
    with closing(open_engine(url, clock=SystemClock())) as engine:
        with engine.unit_of_work() as uow:
            people = populate(uow.session.connection(), uow.now)
            today = day_of(uow.now)
            week = dt.timedelta(weeks=1)
            rows = [ProjectRow(f"p{index}", f"ปรับปรุงถนนสายที่ {index}", []) for index in range(count)]
            year_id = open_year(uow, UNIT, fiscal_year(today), rows).id
            activities = activities_of(uow.session, year_id).values()
            lines = [NewLine(activity.name, 10**8, shares={activity.id: 10**8}) for activity in activities]
            record_statement(uow, year_id, NewStatement(StatementKind.REGISTERED, today, lines))
            project_ids = [activity.project_id for activity in activities]
            reports = [
                NewReport(project_id, today - weeks_ago * week, 50 - weeks_ago, today + week)
                for project_id in project_ids
                for weeks_ago in range(1, 13)
            ]
            record_reports(uow, year_id, reports)
            uow.session.add(ReportSchedule(year_id=year_id, period_end=today, check_at=uow.now))
        engine.run_due()
        return people[ROLES["planner"]][0], engine.tasks(process_id=PROGRESS_REPORT)[0].id, year_id, project_ids
