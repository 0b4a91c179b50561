"""Imports a CSV file of 5,000 rows and 30 years into a data catalogue."""

from __future__ import annotations

import random
from collections.abc import Iterator
from contextlib import closing

from engine import SystemClock
from web.cli.bench.rows import Row
from web.cli.bench.run import Run
from web.cli.bench.served import NotServed
from web.cli.bench.timing import Times
from workflows.data.imports.applying import compare
from workflows.data.imports.jobs import ImportRunner, start_import
from workflows.data.imports.reading import DataOptions, read_file
from workflows.imports.models import ImportKind, StoredImport
from workflows.imports.store import add_import, outcome_of
from workflows.install import open_engine
from workflows.province_table import province_rows

_YEARS = range(2538, 2568)


def import_rows(run: Run, url: str, catalogue: str) -> Iterator[Row]:
    """Time the three steps once each, without HTTP: reading the file, comparing it, and the job that records it."""
    count, reading, comparing, recording = run.size(5_000, 20), Times(), Times(), Times()
    file = _table(count)
    with closing(open_engine(url, clock=SystemClock())) as engine, run.profiled():
        ids: list[int] = []

        def upload() -> None:
            with engine.unit_of_work() as uow:
                parsed = read_file(uow.session, catalogue, file, DataOptions())
                ids.append(add_import(uow, ImportKind.DATA, catalogue, "table.csv", parsed).id)

        def preview() -> None:
            with engine.reading() as read:
                stored = read.session.get_one(StoredImport, ids[0])
                compare(read.session, catalogue, stored.name, stored.content, now=read.now)

        def record() -> None:
            with engine.unit_of_work() as uow:
                start_import(uow, uow.session.get_one(StoredImport, ids[0]), seen="", confirmed=False)
            ImportRunner(engine).run_due()

        reading.take(upload)
        comparing.take(preview)
        recording.take(record)
        with engine.reading() as read:
            counts = outcome_of(read.session.get_one(StoredImport, ids[0])).get("counts", {})
    if counts.get("new") != count * len(_YEARS):
        raise NotServed(f"Expected {count * len(_YEARS)} new values, but the import reports {counts}.")
    yield run.row("data/import", reading.p95 + recording.p95)
    yield run.row("data/import-job", recording.p95)
    yield run.row("data/import-preview", comparing.p95)


def _table(count: int) -> bytes:
    numbers, names = random.Random(1), [row["province_th"] for row in province_rows()]  # noqa: S311 (invented data)
    lines = [",".join(["ตัวชี้วัด", "หน่วย", "จังหวัด", *map(str, _YEARS)])]
    for row in range(count):
        kind, province = divmod(row, len(names))
        values = (f"{numbers.uniform(3_000, 9_000):.1f}" for _year in _YEARS)
        lines.append(",".join([f"สินค้าชนิดที่ {kind}", "ตัน", names[province], *values]))
    return "\n".join(lines).encode()
