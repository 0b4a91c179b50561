"""Times the evaluation of a plan with 500 projects, 60 indicators and five years of quarterly reports."""

from __future__ import annotations

import datetime as dt
import time
from collections.abc import Iterator
from contextlib import closing
from http import HTTPStatus

from saanphaen.workflows.budget.evaluation.commands import conclude_evaluation
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, record_reports
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from tests.benchmarks.measuring import (
    as_in_production,
    database_and_folder,
    latency_rows,
    seconds_since,
    time_page,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.budget.evaluation import PLAN, YEAR, register_old_plan
from tests.support.budget.ledger import funded_year
from tests.support.plans.paper_records import LoneOffice


def fill(office: LoneOffice) -> None:
    """Register the plan, and fund and report on each of its years."""
    planned = {f"p{number}": (f"พัฒนาแหล่งน้ำแห่งที่ {number}", 2023 + number % 5) for number in range(500)}
    register_old_plan(office, planned, indicators=60)
    office.clock.advance(days=400)
    for year in range(2023, 2028):
        rows = [
            ProjectRow(uid, name, [ActivityRow(uid, name, 10**8)])
            for uid, (name, project_year) in planned.items()
            if project_year == year
        ]
        with office.engine.unit_of_work() as uow:
            budget_year = funded_year(uow, office.unit, to_buddhist_year(year), rows=rows)
            for month in (1, 4, 7, 9):
                day = dt.date(year, month, 1)
                record_reports(
                    uow,
                    budget_year.id,
                    [
                        NewReport(project_id, day, percent=month * 10, obstacles="ฝนตกหนัก")
                        for project_id in budget_year.projects.values()
                    ],
                )


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the times of the evaluation's pages and of its report."""
    with database_and_folder(run) as (database, folder), closing(LoneOffice(database, folder)) as office:
        fill(office)
        browser = office.browser("planner")
        url = f"/evaluations/{PLAN.key}"
        pages = {
            "year": f"/evaluations/{YEAR.key}",
            "plan": url,
            "next-plan": f"/plans/{office.key}/previous",
            "concluded": url,
        }
        with as_in_production(run, database):
            for name, page in pages.items():
                if name == "concluded":
                    with office.engine.unit_of_work() as uow:
                        conclude_evaluation(uow, PLAN)
                times = time_page(browser, page, "data-indicator", run.full_or_quick(40, 3))
                yield from latency_rows(run, f"evaluation/{name}", times)
            for suffix in ("pdf", "docx"):
                began = time.perf_counter()
                assert browser.get(f"{url}/report?format={suffix}").status_code == HTTPStatus.OK
                yield seconds_since(run, f"evaluation/{suffix}", began)
