"""Times `/api/v1` on a plan with 500 projects and five years of quarterly reports."""

import sys
from contextlib import closing
from dataclasses import replace

from tests.benchmarks.databases import main
from tests.benchmarks.evaluation import fill
from tests.benchmarks.insight import milliseconds
from tests.support.api import Api
from tests.support.paper_records import LoneOffice
from web import create_app
from web.cli.bench.bulk import settle
from web.cli.serve.processes import tune_collector
from web.core.people_directory import OrganizationDirectory


def measure(database, folder):
    with closing(LoneOffice(database, folder)) as office:
        fill(office)
        settle(database)
        office.app = create_app(
            replace(office.settings, api=True), engine=office.engine, people=OrganizationDirectory()
        )
        tune_collector()
        client = Api(office).client(office.unit, ["plans"])
        plan = min(client.get("/api/v1/plans").json["items"], key=lambda one: one["fiscalYear"])
        year = client.get("/api/v1/budget-years").json["items"][0]
        lists = {
            "edition": f"plans/{plan['id']}/editions/1/projects",
            "search": "projects",
            "budget": f"budget-years/{year['id']}/projects",
        }
        for name, path in lists.items():
            url = f"/api/v1/{path}?limit=100"
            assert len(client.get(url).json["items"]) == 100
            times = sorted(milliseconds(client, url, "uid", cold=False) for _ in range(40))
            print(f"api/v1/{name}: median {times[20]:.0f} ms, p95 {times[37]:.0f} ms (100 projects)", flush=True)


if __name__ == "__main__":
    main(sys.argv[1:], measure)
