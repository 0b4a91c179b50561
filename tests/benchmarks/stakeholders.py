"""Times the import of a list of 1,000 stakeholders, which is the limit, and the register's page afterwards."""

from __future__ import annotations

import io
import time
from collections.abc import Iterator
from contextlib import closing

from saanphaen.workflows.participation.stakeholders.imports import MAX_ROWS
from saanphaen.workflows.participation.stakeholders.queries import list_stakeholders
from tests.benchmarks.measuring import (
    as_in_production,
    database_and_folder,
    latency_rows,
    seconds_since,
    time_page,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.imports.list_files import workbook
from tests.support.participation.stakeholders import HEAD
from tests.support.participation.surveys import submit
from tests.support.plans.paper_records import LoneOffice


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the time of the import, then that of the page."""
    count = run.full_or_quick(MAX_ROWS, 10)
    rows = [[number, f"กลุ่มสตรีสมมติ {number}", "ปัว", None, f"081000{number:04}"] for number in range(1, count + 1)]
    with database_and_folder(run) as (database, folder), closing(LoneOffice(database, folder)) as office:
        browser = office.browser("planner")
        url = f"/participation/{office.unit}/stakeholders"
        file = (io.BytesIO(workbook(HEAD, *rows)), "list.xlsx")
        began = time.perf_counter()
        submit(browser, browser.post(f"{url}/import", {"file": file}).location, f"//form[contains(@action, '{url}')]")
        yield seconds_since(run, "stakeholders/import", began)
        with office.engine.reading() as read:
            assert len(list_stakeholders(read.session, office.unit, read.now)) == count + 1
        with as_in_production(run, database):
            times = time_page(browser, url, "data-register", run.full_or_quick(20, 3))
        yield from latency_rows(run, "stakeholders/register", times)
