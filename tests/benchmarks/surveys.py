"""Times the results of the default survey with 20,000 open replies, and an import of 19,999."""

from __future__ import annotations

import io
import time
from collections.abc import Iterator
from contextlib import closing

from saanphaen.workflows.simulation.replay.participation.surveys import add_survey
from tests.benchmarks.measuring import (
    as_in_production,
    database_and_folder,
    latency_rows,
    seconds_since,
    time_page,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.participation.surveys import csv_file, form_rows, results_of, submit
from tests.support.plans.paper_records import LoneOffice


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the times of the two result pages, then that of the import."""
    replies = run.full_or_quick(20_000, 200)
    with database_and_folder(run) as (database, folder), closing(LoneOffice(database, folder)) as office:
        url = f"/surveys/{add_survey(office.engine, office.unit, replies)}"
        browser = office.browser("planner")
        pages = (("results", url, "data-question"), ("groups", f"{url}/results/1", "data-groups"))
        with as_in_production(run, database):
            for name, page, expected in pages:
                yield from latency_rows(
                    run, f"surveys/{name}", time_page(browser, page, expected, run.full_or_quick(20, 3))
                )
            file = (io.BytesIO(csv_file(form_rows(replies - 1))), "form.csv")
            began = time.perf_counter()
            submit(browser, browser.post(f"/participation/{office.unit}/surveys/import", {"file": file}).location)
            yield seconds_since(run, "surveys/import", began)
        assert results_of(office, 2).replies == replies - 1
