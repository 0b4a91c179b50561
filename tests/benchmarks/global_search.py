"""Measures the search page at 94 units and five years. The main figure is that of the slowest role."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from urllib.parse import urlencode

from saanphaen.workflows.simulation.replay.people import agency_position
from tests.benchmarks.engine.storage import table_sizes
from tests.benchmarks.measuring import as_in_production, database_and_folder, latency_rows, time_page
from tests.benchmarks.monitoring_data import ALL_UNITS
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.search_data import build
from tests.support.product import Product

POSITIONS = {
    "planner": "province_strategy@TH-52",
    "agency": agency_position("TH-52"),
    "national": "nesdc@TH",
    "administrator": "system_admin@TH",
}
COMMON_QUERIES = (
    "โครงการ",
    "การ",
    "น้ำ",
    "ชลประทาน",
    "ท่องเที่ยว ลำปาง",
    "ผู้สูงอายุ",
    "ฒนาจัง",
    "0017.2/1",
    "Lampang",
    "plan",
    "ปร",
)
MISSPELT_QUERIES = ("ชลปะทาน", "ท่องเทียว ลำปาง", "ผู้สูงอายู", "Lampnag", "holliday")  # codespell:ignore
RARE_QUERIES = ("หมู่ที่ 4321", "นราธิวาส กาแฟ", "อวกาศยาน", "holiday")


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield each role's times for common, rare, short, misspelt and unknown words, then the size of the database."""
    with database_and_folder(run) as (database, folder), closing(Product(database, folder)) as product:
        build(product, run.full_or_quick(ALL_UNITS, ("TH-52", "TH-96")))
        slowest = 0.0
        with as_in_production(run, database):
            for name, position in POSITIONS.items():
                browser = product.browser(product.holder(position).actor.id)
                times = []
                for query in (*COMMON_QUERIES, *MISSPELT_QUERIES, *RARE_QUERIES):
                    expected = "data-summary" if query in RARE_QUERIES else "data-result"
                    times += time_page(browser, f"/search?{urlencode({'q': query})}", expected, run.full_or_quick(4, 1))
                p95, median = latency_rows(run, f"global-search/{name}", times)
                slowest = max(slowest, p95.value)
                yield from (p95, median)
        yield run.row("global-search", slowest, unit="ms p95")
        yield run.row("global-search/database", sum(table_sizes(database).values()) / 1e6, unit="MB")
