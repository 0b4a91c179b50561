"""Times the results of the default survey with 20,000 open replies (target: 300 ms), and an import of 19,999."""

import io
import sys
import time
from contextlib import closing

from tests.benchmarks.databases import main
from tests.benchmarks.insight import milliseconds
from tests.support.paper_records import LoneOffice
from tests.support.surveys import csv_file, form_rows, results_of, submit
from web.cli.bench.bulk import settle
from web.cli.serve.processes import tune_collector
from workflows.replay.participation.surveys import add_survey


def measure(database, folder):
    with closing(LoneOffice(database, folder)) as office:
        url = f"/surveys/{add_survey(office.engine, office.unit, 20_000)}"
        settle(database)
        tune_collector()
        browser = office.browser("planner")
        for name, page, mark in (("results", url, "data-question"), ("groups", f"{url}/results/1", "data-groups")):
            browser.get(page)
            times = sorted(milliseconds(browser, page, mark, cold=False) for _ in range(20))
            print(f"surveys/{name}: median {times[10]:.0f} ms, p95 {times[18]:.0f} ms", flush=True)
        file, began = (io.BytesIO(csv_file(form_rows(19_999))), "form.csv"), time.perf_counter()
        submit(browser, browser.post(f"/participation/{office.unit}/surveys/import", {"file": file}).location)
        print(f"surveys/import: {time.perf_counter() - began:.1f} s (one run)", flush=True)
        assert results_of(office, 2).replies == 19_999


if __name__ == "__main__":
    main(sys.argv[1:], measure)
