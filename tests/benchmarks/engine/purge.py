"""Measures how fast ended instances are purged, and how many bytes each leaves in the database.

Each instance has a business key, a user task and a timer. The database has only the
engine's tables, and 250 other instances keep waiting. `purge/N` is the speed for N ended instances.

`purge/kept` is the size of an ended instance until it is purged. `purge/steady` is the growth of all tables for each
instance over the last five of ten rounds, each of which runs and purges the smaller number. Only the removal
records should remain. PostgreSQL is vacuumed after each round.
"""

from __future__ import annotations

import datetime as dt
import time
from collections.abc import Iterator
from uuid import uuid4

from saanphaen.engine import ProcessEngine
from tests.benchmarks.engine.storage import table_sizes
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.workloads.bulk import run_maintenance
from tests.support.engine.bpmn import process

_ORDER = process("order").start().user_task("approve").end().boundary("approve", "late", timer="P30D").end("lapsed")
_ROUNDS = 10


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Purge ten small rounds and one large one."""
    large = run.full_or_quick(5_000, 100)
    small = large // _ROUNDS
    with run.database(empty=True) as url, ProcessEngine.open(url) as engine:
        engine.deploy(_ORDER.file())
        with engine.unit_of_work() as uow:
            for _ in range(small // 2):
                uow.instances.start("order", business_key=uuid4().hex)
        speeds, sizes = [], []
        for _ in range(_ROUNDS):
            _run_orders(engine, small)
            speeds.append(_purge(run, engine, small))
            sizes.append(_size(url))
        _run_orders(engine, large)
        full_size = _size(url)
        yield run.row(f"purge/{small}", sorted(speeds)[_ROUNDS // 2], unit="/s")
        yield run.row(f"purge/{large}", _purge(run, engine, large), unit="/s")
    yield run.row("purge/kept", (full_size - sizes[-1]) / large, unit="bytes")
    yield run.row("purge/steady", (sizes[-1] - sizes[_ROUNDS // 2 - 1]) / (large / 2), unit="bytes")


def _run_orders(engine: ProcessEngine, count: int) -> None:
    for _ in range(count // 10):
        with engine.unit_of_work() as uow:
            for _ in range(10):
                instance = uow.instances.start("order", {"amount": 40, "currency": "THB"}, uuid4().hex)
                uow.tasks.complete(uow.tasks.open_in(instance.id, limit=1)[0].id, {"approved": True})


def _purge(run: BenchmarkRun, engine: ProcessEngine, count: int) -> float:
    """Return the number of instances that are purged per second."""
    began = time.perf_counter()
    with run.profiled():
        report = engine.purge(older_than=dt.timedelta())
    assert report.deleted == count
    return count / (time.perf_counter() - began)


def _size(url: str) -> int:
    run_maintenance(url)
    return sum(table_sizes(url).values())
