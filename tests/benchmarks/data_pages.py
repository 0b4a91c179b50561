"""Measures the data pages at 1.1 million values: `python -m tests.benchmarks.data_pages [sqlite] [postgresql]`."""

from __future__ import annotations

import gc
import logging
import math
import random
import statistics
import sys
import tempfile
from contextlib import closing
from decimal import Decimal
from pathlib import Path
from unittest.mock import patch

import structlog
from geothai import districts
from sqlalchemy import func, select

from engine import SYSTEM
from tests.benchmarks.data_import import measure_import
from tests.benchmarks.databases import STORES
from tests.benchmarks.insight import NOW, milliseconds
from tests.support.product import Product
from web.accounts.demo import create_demo_accounts
from web.cli.bench.bulk import settle
from web.cli.serve.processes import tune_collector
from workflows import demo
from workflows.data.models import Measure, Value
from workflows.data.observations import Observation, Origin
from workflows.data.recording import record
from workflows.data.states import Channel
from workflows.files.store import DirectoryStore
from workflows.organization.geography import NATION, clusters, provinces, regions
from workflows.papers import manuscripts

CATALOGUE = "TH-52"
MEASURES = 100
YEARS = [str(year) for year in range(2016, 2026)]
REVISED = 0.13  # the share of values with a second version
REQUESTS = 100


def fill(engine):
    """Record ten years of every measure for every area down to districts, and return the measures' IDs."""
    chance, origin, ids = random.Random(1), Origin(Channel.IMPORT, "สำนักงานสถิติแห่งชาติ", invented=True), []
    areas = [NATION, *regions(), *clusters(), *provinces()]
    areas += [district.code for code in provinces() for district in districts(code.removeprefix("TH-"))]
    for number in range(MEASURES):
        rows = [
            Observation(year, Decimal(chance.randrange(20_000, 90_000)) / 10, f"รายได้ประเภทที่ {number}", "บาท", area)
            for area in areas
            for year in YEARS
        ]
        revised = [row._replace(number=row.number + 1) for row in rows if chance.random() < REVISED]
        for batch in (rows, revised):
            with engine.unit_of_work() as uow:
                changes = record(uow.session, CATALOGUE, batch, origin, actor=SYSTEM, now=NOW, confirmed=True)
        ids += changes.measure_ids
    return ids


def measure_pages(product, ids):
    """Request each page for one measure after another, so that no request repeats the previous one's rows."""
    browser = product.browser(product.holder(f"province_strategy@{CATALOGUE}").actor.id)
    with product.engine.reading() as read:
        others = read.session.scalars(select(Measure.id).where(Measure.catalogue == CATALOGUE, Measure.id.not_in(ids)))
        in_plan = [one for one in others.all() if "data-target" in browser.get(f"/data/measures/{one}").text]
    assert in_plan, "No measure of the demo has targets."
    for name, page, measures, expected, target in (
        ("indicator", "/data/measures/{}", ids, 'data-comparison="parts"', 50),
        ("indicator-in-plan", "/data/measures/{}", in_plan, "data-target", 50),
        ("map-provinces", "/data/measures/{}/map", ids, "ภูเก็ต", 100),
        ("map-districts", "/data/measures/{}/map?by=district", ids, "แม่เมาะ", 100),
        ("profile", "/data/profile", ids, "data-wider", 200),
        ("catalogue", "/data", ids, "data-measure", 200),
    ):
        urls = (page.format(measures[turn % len(measures)]) for turn in range(REQUESTS + 1))
        first, *times = (milliseconds(browser, url, expected, cold=False) for url in urls)
        p95 = sorted(times)[math.ceil(0.95 * REQUESTS) - 1]
        print(
            f"data/{name}: first request {first:.0f} ms, median {statistics.median(times):.0f} ms, p95 {p95:.0f} ms"
            f" (target {target} ms: {'met' if p95 <= target else 'MISSED'})",
            flush=True,
        )


def measure(store, folder):
    url = store.database()
    with patch.object(manuscripts, "printed", return_value=b"paper"):
        demo.load(url, now=NOW, store=DirectoryStore(folder / "files"))
    with closing(Product(url, folder, morning=NOW.isoformat(), prepared=True)) as product:
        create_demo_accounts(product.engine)
        ids = fill(product.engine)
        settle(url)
        with product.engine.reading() as read:
            print(f"The catalogue has {read.session.scalar(select(func.count(Value.version))):,} values.", flush=True)
        thresholds = gc.get_threshold()
        tune_collector()
        measure_pages(product, ids)
        gc.unfreeze()
        gc.set_threshold(*thresholds)
        measure_import(product.engine, CATALOGUE)


def main(names):
    if not set(names) <= set(STORES):
        sys.exit(f"Choose among these databases: {', '.join(STORES)}.")
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.ERROR))
    for name in names or STORES:
        with STORES[name]() as store, tempfile.TemporaryDirectory() as folder:
            print(store.durability if store else "PostgreSQL is not installed, so it was not measured.", flush=True)
            if store:
                measure(store, Path(folder))


if __name__ == "__main__":
    main(sys.argv[1:])
