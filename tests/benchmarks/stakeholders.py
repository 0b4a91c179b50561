"""Times the import of a list of 1,000 stakeholders, which is the limit, and the register's page afterwards."""

import io
import sys
import time
from contextlib import closing

from tests.benchmarks.databases import main
from tests.benchmarks.insight import milliseconds
from tests.support.list_files import workbook
from tests.support.paper_records import LoneOffice
from tests.support.stakeholders import HEAD
from tests.support.surveys import submit
from web.cli.bench.bulk import settle
from web.cli.serve.processes import tune_collector
from workflows.stakeholders.imports import MAX_ROWS
from workflows.stakeholders.queries import stakeholders


def measure(database, folder):
    rows = [[one, f"กลุ่มสตรีสมมติ {one}", "ปัว", None, f"081000{one:04}"] for one in range(1, MAX_ROWS + 1)]
    with closing(LoneOffice(database, folder)) as office:
        browser, url = office.browser("planner"), f"/participation/{office.unit}/stakeholders"
        file, began = (io.BytesIO(workbook(HEAD, *rows)), "list.xlsx"), time.perf_counter()
        submit(browser, browser.post(f"{url}/import", {"file": file}).location, f"//form[contains(@action, '{url}')]")
        print(f"stakeholders/import: {time.perf_counter() - began:.1f} s (one run)", flush=True)
        with office.engine.reading() as read:
            assert len(stakeholders(read.session, office.unit, read.now)) == MAX_ROWS + 1
        settle(database)
        tune_collector()
        browser.get(url)
        times = sorted(milliseconds(browser, url, "data-register", cold=False) for _ in range(20))
        print(f"stakeholders/register: median {times[10]:.0f} ms, p95 {times[18]:.0f} ms", flush=True)


if __name__ == "__main__":
    main(sys.argv[1:], measure)
