"""Imports a CSV file of 5,000 rows and 30 years into a data catalogue."""

from __future__ import annotations

import random
import time
from contextlib import contextmanager

from workflows.data.imports.applying import compare
from workflows.data.imports.jobs import ImportRunner, start_import
from workflows.data.imports.reading import DataOptions, read_file
from workflows.imports.models import ImportKind, StoredImport
from workflows.imports.store import add_import, outcome_of
from workflows.province_table import province_rows

_YEARS = range(2538, 2568)


def measure_import(engine, catalogue, rows=5_000):
    """Time the three steps once each, without HTTP: reading the file, comparing it, and the job that records it."""
    file, seconds = _table(rows), {}

    @contextmanager
    def timed(step):
        began = time.perf_counter()
        yield
        seconds[step] = time.perf_counter() - began

    with timed("reading"), engine.unit_of_work() as uow:
        parsed = read_file(uow.session, catalogue, file, DataOptions())
        import_id = add_import(uow, ImportKind.DATA, catalogue, "table.csv", parsed).id
    with timed("preview"), engine.reading() as read:
        compare(read.session, catalogue, "table.csv", parsed.content, now=read.now)
    with timed("job"):
        with engine.unit_of_work() as uow:
            start_import(uow, uow.session.get_one(StoredImport, import_id), seen="", confirmed=False)
        ImportRunner(engine).run_due()
    with engine.reading() as read:
        assert outcome_of(read.session.get_one(StoredImport, import_id))["counts"]["new"] == rows * len(_YEARS)
    total, steps = seconds["reading"] + seconds["job"], ", ".join(f"{step} {n:.1f} s" for step, n in seconds.items())
    print(f"data/import: {steps}; reading and job {total:.1f} s (target 5 s: {'met' if total <= 5 else 'MISSED'})")


def _table(count: int) -> bytes:
    numbers, names = random.Random(1), [row["province_th"] for row in province_rows()]
    lines = [",".join(["ตัวชี้วัด", "หน่วย", "จังหวัด", *map(str, _YEARS)])]
    for row in range(count):
        kind, province = divmod(row, len(names))
        values = (f"{numbers.uniform(3_000, 9_000):.1f}" for _year in _YEARS)
        lines.append(",".join([f"สินค้าชนิดที่ {kind}", "ตัน", names[province], *values]))
    return "\n".join(lines).encode()
