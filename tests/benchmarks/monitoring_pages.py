"""Measures the monitoring pages at 94 units and five years.

Each year has 25 projects, but no plans, opinions or leftover money. The national page compares all units.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing

from sqlalchemy import select

from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.budget.monitoring.signals.recompute import recompute_signals
from tests.benchmarks.measuring import (
    as_in_production,
    database_and_folder,
    latency_rows,
    time_request,
)
from tests.benchmarks.monitoring_data import ALL_UNITS, build
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.product import Product

MORNING = "2026-09-15T09:00:00+07:00"  # late in a fiscal year, when it has the most rows
REQUESTS = 100


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the times of the governor's, the national and the public page, the year's table and a project."""
    with database_and_folder(run) as (database, folder), closing(Product(database, folder, morning=MORNING)) as product:
        years = build(product.engine, run.full_or_quick(ALL_UNITS, ("TH-52", "TH-96")))
        fiscal_years = sorted({year for _unit, year in years})
        with product.engine.unit_of_work() as uow:
            recompute_signals(uow, [years["TH-52", year] for year in fiscal_years])
            for year in fiscal_years:
                # Publish the year's figures on the public site.
                publish_year_progress(uow, years["TH-52", year])
            year_id = years["TH-52", fiscal_years[-1]]
            project_id = uow.session.scalar(select(YearProject.id).filter_by(year_id=year_id).order_by(YearProject.id))
        with as_in_production(run, database):
            for name, position, path, expected in (
                ("governor", "governor@TH-52", "/monitoring?year={year}", "data-amount"),
                ("national", "nesdc@TH", "/monitoring?year={year}", 'data-unit="TH-96"'),
                ("public", "", "/p/TH-52/delivery/{year}", "data-amount"),
                ("table", "province_strategy@TH-52", f"/budget/{year_id}/projects", "data-status"),
                ("project", "province_strategy@TH-52", f"/budget/{year_id}/projects/{project_id}", "data-status"),
            ):
                browser = product.browser(product.holder(position).actor.id) if position else product.app.test_client()
                urls = (
                    path.format(year=fiscal_years[turn % len(fiscal_years)])
                    for turn in range(run.full_or_quick(REQUESTS, 3) + 1)
                )
                first, *times = (time_request(browser, url, expected) for url in urls)
                yield from latency_rows(run, f"monitoring-pages/{name}", times, first=first)
