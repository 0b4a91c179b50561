"""Times the statistics pages at 1.1 million values, and an import of 5,000 rows and 30 years.

A measure is a statistic, such as income, with values by area and year. Each province keeps a catalogue of them.
"""

from __future__ import annotations

import random
import time
from collections.abc import Iterator, Sequence
from contextlib import closing
from decimal import Decimal

from geothai import districts
from sqlalchemy import func, select

from saanphaen.engine import SYSTEM, ProcessEngine
from saanphaen.web.organization.accounts.demo import create_demo_accounts
from saanphaen.workflows.core.places.geography import NATION, clusters, provinces, regions
from saanphaen.workflows.core.places.province_table import province_rows
from saanphaen.workflows.data.imports.applying import compare
from saanphaen.workflows.data.imports.jobs import ImportRunner, prepare_small_import, start_import
from saanphaen.workflows.data.imports.reading import DataOptions, read_file
from saanphaen.workflows.data.models import Measure, SeriesValue
from saanphaen.workflows.data.observations import Observation, ObservationOrigin
from saanphaen.workflows.data.recording import record
from saanphaen.workflows.data.states import Channel
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.store import add_import, outcome_of
from tests.benchmarks.insight import NOW, load_demo
from tests.benchmarks.measuring import (
    as_in_production,
    database_and_folder,
    latency_rows,
    seconds_since,
    time_request,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.product import Product

CATALOGUE = "TH-52"
MEASURES = 100
YEARS = [str(year) for year in range(2016, 2026)]
IMPORTED_YEARS = range(2538, 2568)
REVISED = 0.13  # the share of values with a second version
REQUESTS = 100


def _record_measures(engine: ProcessEngine, measures: int) -> list[int]:
    """Record ten years of every measure for every area down to districts, and return the measures' IDs."""
    rng = random.Random(1)
    origin = ObservationOrigin(Channel.IMPORT, "สำนักงานสถิติแห่งชาติ", invented=True)
    measure_ids: list[int] = []
    areas = [NATION, *regions(), *clusters(), *provinces()]
    areas += [district.code for code in provinces() for district in districts(code.removeprefix("TH-"))]
    for number in range(measures):
        rows = [
            Observation(year, Decimal(rng.randrange(20_000, 90_000)) / 10, f"รายได้ประเภทที่ {number}", "บาท", area)
            for area in areas
            for year in YEARS
        ]
        revised = [row._replace(number=(row.number or Decimal()) + 1) for row in rows if rng.random() < REVISED]
        with engine.unit_of_work() as uow:
            record(uow.session, CATALOGUE, rows, origin, actor=SYSTEM, now=NOW, confirmed=True)
        with engine.unit_of_work() as uow:
            changes = record(uow.session, CATALOGUE, revised, origin, actor=SYSTEM, now=NOW, confirmed=True)
        measure_ids += changes.measure_ids
    return measure_ids


def _time_pages(run: BenchmarkRun, product: Product, measure_ids: Sequence[int]) -> Iterator[Measurement]:
    """Request each page for one measure after another, so that no request repeats the previous one's rows."""
    browser = product.browser(product.holder(f"province_strategy@{CATALOGUE}").actor.id)
    with product.engine.reading() as read:
        others = read.session.scalars(
            select(Measure.id).where(Measure.catalogue == CATALOGUE, Measure.id.not_in(measure_ids))
        )
        in_plan = [other for other in others.all() if "data-target" in browser.get(f"/data/measures/{other}").text]
    assert in_plan, "No measure of the demo has targets."
    for name, page, measures, expected in (
        ("indicator", "/data/measures/{}", measure_ids, 'data-comparison="parts"'),
        ("indicator-in-plan", "/data/measures/{}", in_plan, "data-target"),
        ("map-provinces", "/data/measures/{}/map", measure_ids, "ภูเก็ต"),
        ("map-districts", "/data/measures/{}/map?by=district", measure_ids, "แม่เมาะ"),
        ("profile", "/data/profile", measure_ids, "data-wider"),
        ("catalogue", "/data", measure_ids, "data-measure"),
    ):
        urls = (page.format(measures[turn % len(measures)]) for turn in range(run.full_or_quick(REQUESTS, 3) + 1))
        first, *times = (time_request(browser, url, expected) for url in urls)
        yield from latency_rows(run, f"data-pages/{name}", times, first=first)


def _time_import(run: BenchmarkRun, engine: ProcessEngine, rows: int) -> Iterator[Measurement]:
    """Time the three steps once each, without HTTP: reading the file, comparing it, and the job that records it."""
    file = _csv_file(rows)
    began = time.perf_counter()
    with engine.unit_of_work() as uow:
        parsed = read_file(uow.session, CATALOGUE, file, DataOptions())
        import_id = add_import(uow, ImportKind.DATA, CATALOGUE, "table.csv", parsed).id
    reading = seconds_since(run, "data-pages/import/reading", began)
    began = time.perf_counter()
    with engine.reading() as read:
        compare(read.session, CATALOGUE, "table.csv", parsed.content, now=read.now)
    preview = seconds_since(run, "data-pages/import/preview", began)
    began = time.perf_counter()
    with engine.unit_of_work() as uow:
        stored = uow.session.get_one(StoredImport, import_id)
        start_import(uow, stored, prepare_small_import(uow, stored, uow.actor), preview_fingerprint="", confirmed=False)
    ImportRunner(engine).run_due()
    job = seconds_since(run, "data-pages/import/job", began)
    with engine.reading() as read:
        assert outcome_of(read.session.get_one(StoredImport, import_id))["counts"]["new"] == rows * len(IMPORTED_YEARS)
    yield run.row("data-pages/import", reading.value + job.value, unit="s")
    yield from (reading, preview, job)


def _csv_file(rows: int) -> bytes:
    rng = random.Random(1)
    names = [row["province_th"] for row in province_rows()]
    lines = [",".join(["ตัวชี้วัด", "หน่วย", "จังหวัด", *map(str, IMPORTED_YEARS)])]
    for row in range(rows):
        kind, province = divmod(row, len(names))
        values = (f"{rng.uniform(3_000, 9_000):.1f}" for _year in IMPORTED_YEARS)
        lines.append(",".join([f"สินค้าชนิดที่ {kind}", "ตัน", names[province], *values]))
    return "\n".join(lines).encode()


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the size of the catalogue, the times of its pages, and the times of the import."""
    with database_and_folder(run) as (database, folder):
        load_demo(database, folder)
        with closing(Product(database, folder, morning=NOW.isoformat(), prepared=True)) as product:
            create_demo_accounts(product.engine)
            measure_ids = _record_measures(product.engine, run.full_or_quick(MEASURES, 2))
            with product.engine.reading() as read:
                values = read.session.scalar(select(func.count(SeriesValue.version)))
            yield run.row("data-pages/values", values, unit="values")
            with as_in_production(run, database):
                yield from _time_pages(run, product, measure_ids)
            yield from _time_import(run, product.engine, run.full_or_quick(5_000, 100))
