"""Measures pages at 94 units and five years: `python -m tests.benchmarks.monitoring_pages [sqlite] [postgresql]`."""

import gc
import math
import statistics
import sys
from contextlib import closing

from tests.benchmarks.databases import main
from tests.benchmarks.insight import milliseconds
from tests.benchmarks.monitoring_data import build
from tests.support.product import Product
from web.cli.bench.bulk import settle
from web.cli.serve.processes import tune_collector
from workflows.monitoring.releases.commands import release_year
from workflows.monitoring.signals.recompute import recompute

MORNING = "2026-09-15T09:00:00+07:00"  # late in a fiscal year, when it has the most rows
REQUESTS = 100


def measure(url, folder):
    with closing(Product(url, folder, morning=MORNING)) as product:
        years = build(product.engine)
        numbers = sorted({year for _unit, year in years})
        with product.engine.unit_of_work() as uow:
            recompute(uow, [years["TH-52", year] for year in numbers])
            for year in numbers:
                release_year(uow, years["TH-52", year])
        settle(url)
        thresholds = gc.get_threshold()
        tune_collector()
        for name, position, path, expected, target in (
            ("governor", "governor@TH-52", "/monitoring?year=", "data-amount", 200),
            ("national", "nesdc@TH", "/monitoring?year=", 'data-unit="TH-96"', 500),
            ("public", "", "/p/TH-52/delivery/", "data-amount", 200),
        ):
            browser = product.browser(product.holder(position).actor.id) if position else product.app.test_client()
            urls = (f"{path}{numbers[turn % len(numbers)]}" for turn in range(REQUESTS + 1))
            first, *times = (milliseconds(browser, one, expected, cold=False) for one in urls)
            p95 = sorted(times)[math.ceil(0.95 * REQUESTS) - 1]
            print(
                f"monitoring/{name}: first request {first:.0f} ms, median {statistics.median(times):.0f} ms,"
                f" p95 {p95:.0f} ms (target {target} ms: {'met' if p95 <= target else 'MISSED'})",
                flush=True,
            )
        gc.unfreeze()
        gc.set_threshold(*thresholds)


if __name__ == "__main__":
    main(sys.argv[1:], measure)
