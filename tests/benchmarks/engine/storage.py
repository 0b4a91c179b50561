"""Measures the database bytes of a completed and of a waiting instance of the approval process.

Instances are completed in batches, and the first batch is not counted. After each batch, the outbox is emptied and
PostgreSQL is vacuumed, so that space is reused as in production. The size covers all tables and indexes (on SQLite, the
pages in use), and `storage/table/…` breaks it down. The baseline is `ApprovalBaseline`, which has no outbox.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import closing
from typing import TYPE_CHECKING, Final

from sqlalchemy import text
from sqlalchemy.exc import OperationalError

from saanphaen.engine import open_database
from tests.benchmarks.baselines.approvals import ApprovalBaseline
from tests.benchmarks.engine.completion import SUBMITTED
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.workloads import installation
from tests.benchmarks.workloads.bulk import run_maintenance

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_PROVINCE: Final = "TH-52"
_REPORT_THRESHOLD: Final = 50  # bytes per instance; smaller tables are not listed
_SQLITE_TABLE_SIZES: Final = """
SELECT coalesce(m.tbl_name, s.name), sum(s.pgsize) FROM dbstat s LEFT JOIN sqlite_master m ON m.name = s.name
WHERE s.aggregate = TRUE GROUP BY 1
"""
_PRAGMAS: Final = ("page_count", "freelist_count", "page_size")
_POSTGRES_TABLE_SIZES: Final = """
SELECT relname, pg_total_relation_size(oid) FROM pg_class
WHERE relkind = 'r' AND relnamespace = current_schema()::regnamespace
"""


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Measure how the database grows with completed instances, and then with waiting ones."""
    with (
        run.database() as url,
        run.database(empty=True) as baseline_url,
        installation.installed(url, "bench-approval") as engine,
        closing(ApprovalBaseline(baseline_url)) as baseline,
    ):
        completed = _measure_growth(run, url, lambda count: _complete_instances(engine, count))
        completed_baseline = _measure_growth(
            run, baseline_url, lambda count: _complete_baseline_instances(baseline, count)
        )
        waiting = _measure_growth(run, url, lambda count: _start_instances(engine, count), batches=1)
        waiting_baseline = _measure_growth(
            run, baseline_url, lambda count: _start_baseline_instances(baseline, count), batches=1
        )
    yield run.row("storage", sum(completed.values()), sum(completed_baseline.values()), "bytes")
    yield run.row("storage/waiting", sum(waiting.values()), sum(waiting_baseline.values()), "bytes")
    for table, size in sorted(completed.items(), key=lambda table_size: -table_size[1]):
        if size > _REPORT_THRESHOLD:
            yield run.row(f"storage/table/{table}", size, unit="bytes")


def _measure_growth(
    run: BenchmarkRun, url: str, work: Callable[[int], None], *, batches: int = 4
) -> Mapping[str, float]:
    """Return the growth of each table in bytes per instance."""
    count = run.full_or_quick(250, 20)
    work(count)
    run_maintenance(url)
    before = table_sizes(url)
    for _ in range(batches):
        work(count)
        run_maintenance(url)
    return {table: (size - before.get(table, 0)) / (batches * count) for table, size in table_sizes(url).items()}


def table_sizes(url: str) -> Mapping[str, int]:
    """Return the bytes of each table, including its indexes."""
    database = open_database(url)
    try:
        with database.connect() as connection:
            if connection.dialect.name == "postgresql":
                return {str(table): int(size) for table, size in connection.execute(text(_POSTGRES_TABLE_SIZES))}
            try:
                return {str(table): int(size) for table, size in connection.execute(text(_SQLITE_TABLE_SIZES))}
            except OperationalError:  # this SQLite was built without `dbstat`
                pages, free, size = (int(connection.scalar(text(f"PRAGMA {name}")) or 0) for name in _PRAGMAS)
                return {"all": (pages - free) * size}
    finally:
        database.dispose()


def _complete_instances(engine: ProcessEngine, count: int) -> None:
    actors = (installation.planner(_PROVINCE), installation.governor(_PROVINCE))
    for number in range(count):
        instance = engine.start("bench-approval", installation.offices(_PROVINCE), f"bench:storage:{number}")
        for actor in actors:
            (task,) = engine.tasks(instance_id=instance.id)
            engine.complete(task.id, SUBMITTED, actor)
    _empty_outbox(engine)


def _start_instances(engine: ProcessEngine, count: int) -> None:
    for number in range(count):
        engine.start("bench-approval", installation.offices(_PROVINCE), f"bench:waiting:{number}")
    _empty_outbox(engine)


def _empty_outbox(engine: ProcessEngine) -> None:
    while True:
        with engine.unit_of_work() as uow:
            entries = uow.outbox.take(500)
            uow.outbox.sent(entry.id for entry in entries)
        if not entries:
            return


def _complete_baseline_instances(baseline: ApprovalBaseline, count: int) -> None:
    for _ in range(count):
        instance = baseline.start("planners@TH-52", dict(installation.offices(_PROVINCE)))
        for _step in ("draft", "sign"):
            baseline.complete(baseline.open_task(instance), "somebody", "governor@TH-52", SUBMITTED)


def _start_baseline_instances(baseline: ApprovalBaseline, count: int) -> None:
    for _ in range(count):
        baseline.start("planners@TH-52", dict(installation.offices(_PROVINCE)))
