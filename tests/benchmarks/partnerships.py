"""Times the pages of a province with 200 agreements and 1,000 commitments."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing

from tests.benchmarks.measuring import (
    database_and_folder,
    latency_rows,
    time_page,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.workloads.bulk import run_maintenance
from tests.support.budget.project_changes import ChangeOffice
from tests.support.participation.partnerships import pledge, recorded

PAGES = {"list": "/participation/TH-55/partnerships", "summary": "/budget/1/summary", "public": "/p/TH-55/support"}


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the times of the list, the budget's summary and the public page."""
    with (
        database_and_folder(run) as (database, folder),
        closing(ChangeOffice(database, folder, fiscal_year=2570)) as office,
    ):
        for number in range(run.full_or_quick(200, 3)):
            with office.engine.unit_of_work() as uow:
                recorded(uow, office.unit, *(pledge(uow, days=5 * number + row, about="water") for row in range(5)))
        run_maintenance(database)
        browser = office.browser("planner")
        for name, page in PAGES.items():
            yield from latency_rows(
                run, f"partnerships/{name}", time_page(browser, page, "ส่งมอบแล้ว", run.full_or_quick(40, 3))
            )
