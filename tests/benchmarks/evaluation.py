"""Times the evaluation of a plan with 500 projects, 60 indicators and five years of quarterly reports."""

import datetime as dt
import sys
import time
from contextlib import closing

from tests.benchmarks.databases import main
from tests.benchmarks.insight import milliseconds
from tests.support.budget import funded_year
from tests.support.evaluation import PLAN, YEAR, register_old_plan
from tests.support.paper_records import LoneOffice
from web.cli.bench.bulk import settle
from web.cli.serve.processes import tune_collector
from workflows.budget.years import ActivityRow, ProjectRow
from workflows.evaluation.commands import conclude
from workflows.monitoring.reports.recording import NewReport, record_reports


def fill(office):
    planned = {f"p{number}": (f"พัฒนาแหล่งน้ำแห่งที่ {number}", 2023 + number % 5) for number in range(500)}
    register_old_plan(office, planned, indicators=60)
    office.clock.advance(days=400)
    for year in range(2023, 2028):
        rows = [
            ProjectRow(uid, name, [ActivityRow(uid, name, 10**8)])
            for uid, (name, own) in planned.items()
            if own == year
        ]
        with office.engine.unit_of_work() as uow:
            made = funded_year(uow, office.unit, year + 543, rows=rows)
            for month in (1, 4, 7, 9):
                day = dt.date(year, month, 1)
                record_reports(
                    uow,
                    made.id,
                    [NewReport(key, day, percent=month * 10, obstacles="ฝนตกหนัก") for key in made.projects.values()],
                )


def measure(database, folder):
    with closing(LoneOffice(database, folder)) as office:
        fill(office)
        settle(database)
        tune_collector()
        browser, url = office.browser("planner"), f"/evaluations/{PLAN.key}"
        pages = {
            "year": f"/evaluations/{YEAR.key}",
            "plan": url,
            "next-plan": f"/plans/{office.key}/previous",
            "concluded": url,
        }
        for name, page in pages.items():
            if name == "concluded":
                with office.engine.unit_of_work() as uow:
                    conclude(uow, PLAN)
            browser.get(page)
            times = sorted(milliseconds(browser, page, "data-indicator", cold=False) for _ in range(40))
            print(f"evaluation/{name}: median {times[20]:.0f} ms, p95 {times[37]:.0f} ms", flush=True)
        for suffix in ("pdf", "docx"):
            began = time.perf_counter()
            assert browser.get(f"{url}/report?format={suffix}").status_code == 200
            print(f"evaluation/{suffix}: {time.perf_counter() - began:.1f} s (one run)", flush=True)


if __name__ == "__main__":
    main(sys.argv[1:], measure)
