"""Measures the database bytes of a completed and of a waiting instance of the approval process.

Instances are completed in batches, and the first batch is not counted. After each batch, the outbox is emptied and
PostgreSQL is vacuumed, so that space is reused as in production. The size covers all tables and indexes (on SQLite, the
pages in use), and `storage/table/…` breaks it down. The baseline is `ApprovalFloor`, which has no outbox.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import closing
from typing import TYPE_CHECKING, Final

from sqlalchemy import text
from sqlalchemy.exc import OperationalError

from engine import open_database
from web.benchmarks.baselines.approvals import ApprovalFloor
from web.benchmarks.engine.completion import SUBMITTED
from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.workloads import installation
from web.benchmarks.workloads.bulk import settle

if TYPE_CHECKING:
    from engine import ProcessEngine

_PLACE: Final = "TH-52"
_SHOWN: Final = 50  # bytes per instance; smaller tables are not listed
_SQLITE: Final = """
SELECT coalesce(m.tbl_name, s.name), sum(s.pgsize) FROM dbstat s LEFT JOIN sqlite_master m ON m.name = s.name
WHERE s.aggregate = TRUE GROUP BY 1
"""
_PRAGMAS: Final = ("page_count", "freelist_count", "page_size")
_POSTGRES: Final = """
SELECT relname, pg_total_relation_size(oid) FROM pg_class
WHERE relkind = 'r' AND relnamespace = current_schema()::regnamespace
"""


def measure(run: Run) -> Iterator[Row]:
    """Measure how the database grows with completed instances, and then with waiting ones."""
    with (
        run.database() as url,
        run.database(empty=True) as baseline_url,
        installation.installed(url, "bench-approval") as engine,
        closing(ApprovalFloor(baseline_url)) as baseline,
    ):
        completed = _grown(run, url, lambda count: _finish(engine, count))
        completed_baseline = _grown(run, baseline_url, lambda count: _finish_bare(baseline, count))
        waiting = _grown(run, url, lambda count: _start(engine, count), batches=1)
        waiting_baseline = _grown(run, baseline_url, lambda count: _start_bare(baseline, count), batches=1)
    yield run.row("storage", sum(completed.values()), sum(completed_baseline.values()), "bytes")
    yield run.row("storage/waiting", sum(waiting.values()), sum(waiting_baseline.values()), "bytes")
    for table, size in sorted(completed.items(), key=lambda table_size: -table_size[1]):
        if size > _SHOWN:
            yield run.row(f"storage/table/{table}", size, unit="bytes")


def _grown(run: Run, url: str, work: Callable[[int], None], *, batches: int = 4) -> Mapping[str, float]:
    """Return the growth of each table in bytes per instance."""
    count = run.size(250, 20)
    work(count)
    settle(url)
    before = _sizes(url)
    for _ in range(batches):
        work(count)
        settle(url)
    return {table: (size - before.get(table, 0)) / (batches * count) for table, size in _sizes(url).items()}


def _sizes(url: str) -> Mapping[str, int]:
    database = open_database(url)
    try:
        with database.connect() as connection:
            if connection.dialect.name == "postgresql":
                return {str(table): int(size) for table, size in connection.execute(text(_POSTGRES))}
            try:
                return {str(table): int(size) for table, size in connection.execute(text(_SQLITE))}
            except OperationalError:  # this SQLite was built without `dbstat`
                pages, free, size = (int(connection.scalar(text(f"PRAGMA {name}")) or 0) for name in _PRAGMAS)
                return {"all": (pages - free) * size}
    finally:
        database.dispose()


def _finish(engine: ProcessEngine, count: int) -> None:
    actors = (installation.planner(_PLACE), installation.governor(_PLACE))
    for number in range(count):
        instance = engine.start("bench-approval", installation.offices(_PLACE), f"bench:storage:{number}")
        for actor in actors:
            (task,) = engine.tasks(instance_id=instance.id)
            engine.complete(task.id, SUBMITTED, actor)
    _send(engine)


def _start(engine: ProcessEngine, count: int) -> None:
    for number in range(count):
        engine.start("bench-approval", installation.offices(_PLACE), f"bench:waiting:{number}")
    _send(engine)


def _send(engine: ProcessEngine) -> None:
    while True:
        with engine.unit_of_work() as uow:
            entries = uow.outbox.take(500)
            uow.outbox.sent(entry.id for entry in entries)
        if not entries:
            return


def _finish_bare(baseline: ApprovalFloor, count: int) -> None:
    for _ in range(count):
        instance = baseline.start("planners@TH-52", dict(installation.offices(_PLACE)))
        for _step in ("draft", "sign"):
            baseline.complete(baseline.open_task(instance), "somebody", "governor@TH-52", SUBMITTED)


def _start_bare(baseline: ApprovalFloor, count: int) -> None:
    for _ in range(count):
        baseline.start("planners@TH-52", dict(installation.offices(_PLACE)))
