"""Measures the job that recomputes all warnings: `python -m tests.benchmarks.signals [sqlite] [postgresql]`."""

import logging
import statistics
import sys
import time
import timeit
from contextlib import closing

import structlog
from sqlalchemy import func, select, update

from engine import SYSTEM
from tests.benchmarks.databases import STORES
from tests.benchmarks.monitoring_data import build
from tests.support.clock import ManualClock
from web.cli.bench.bulk import settle
from web.cli.serve.processes import tune_collector
from workflows import install
from workflows.monitoring.signals.models import SignalCheck, SignalItem
from workflows.monitoring.signals.recompute import RecomputeSignals

TARGET, RUNS = 30, 3


def recompute_all(engine, expected):
    """Make every year due, and return the seconds that the job needs for them."""
    with engine.unit_of_work(SYSTEM) as uow:
        uow.session.execute(update(SignalCheck).values(due_at=uow.now))
    began, counts = time.perf_counter(), []
    while 0 not in counts:
        with engine.unit_of_work(SYSTEM) as uow:
            counts.append(RecomputeSignals().run(uow))
    assert sum(counts) == expected
    return time.perf_counter() - began


def measure(database):
    with closing(install.open_engine(database, clock=ManualClock("2026-07-06T09:00:00+07:00"))) as engine:
        years = len(build(engine))
        settle(database)
        tune_collector()
        began = time.process_time()
        slowest = max(recompute_all(engine, years) for _ in range(RUNS))
        print(f"signals/worker-cpu: {(time.process_time() - began) / RUNS:.1f} s per run")
        with engine.reading() as read:
            items = read.session.scalar(select(func.count(SignalItem.id)))
            polls = timeit.repeat(lambda: RecomputeSignals().earliest(read.session), number=1, repeat=20)
    assert items
    verdict = f"target {TARGET} s: {'met' if slowest <= TARGET else 'MISSED'}"
    print(f"signals/recompute: {years} years, {items} flagged items, slowest of {RUNS} {slowest:.1f} s ({verdict})")
    print(f"signals/idle-poll: median {statistics.median(polls) * 1000:.1f} ms", flush=True)


def main(names):
    if not set(names) <= set(STORES):
        sys.exit(f"Choose among these databases: {', '.join(STORES)}.")
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.ERROR))
    for name in names or STORES:
        with STORES[name]() as store:
            print(store.durability if store else "PostgreSQL is not installed, so it was not measured.", flush=True)
            if store:
                measure(store.database())


if __name__ == "__main__":
    main(sys.argv[1:])
