"""Times `/api/v1` on a plan with 500 projects and five years of quarterly reports.

Each request reads 100 projects: from an edition, through the search, or from a budget year with money and progress.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace

from saanphaen.web import create_app
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from tests.benchmarks.evaluation import fill
from tests.benchmarks.measuring import (
    as_in_production,
    database_and_folder,
    latency_rows,
    time_page,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.api.client import Api
from tests.support.plans.paper_records import LoneOffice

PAGE_SIZE = 100


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the times of three lists of projects."""
    with database_and_folder(run) as (database, folder), closing(LoneOffice(database, folder)) as office:
        fill(office)
        settings = replace(office.settings, api=True)
        office.app = create_app(settings, engine=office.engine, people=OrganizationDirectory())
        client = Api(office).client(office.unit, ["plans"])
        plan = min(client.get("/api/v1/plans").json["items"], key=lambda listed_plan: listed_plan["fiscalYear"])
        year = client.get("/api/v1/budget-years").json["items"][0]
        lists = {
            "edition": f"plans/{plan['id']}/editions/1/projects",
            "search": "projects",
            "budget": f"budget-years/{year['id']}/projects",
        }
        with as_in_production(run, database):
            for name, path in lists.items():
                url = f"/api/v1/{path}?limit={PAGE_SIZE}"
                assert len(client.get(url).json["items"]) == PAGE_SIZE
                yield from latency_rows(
                    run, f"api-planning/{name}", time_page(client, url, "uid", run.full_or_quick(40, 3))
                )
