"""Measures the job that recomputes budget warnings ("signals") for 94 provinces and clusters over five years."""

from __future__ import annotations

import statistics
import time
import timeit
from collections.abc import Iterator
from contextlib import closing

from sqlalchemy import func, select, update

from saanphaen.engine import SYSTEM, ProcessEngine
from saanphaen.workflows import install
from saanphaen.workflows.budget.monitoring.signals.models import SignalCheck, SignalItem
from saanphaen.workflows.budget.monitoring.signals.recompute import RecomputeSignals
from tests.benchmarks.measuring import (
    as_in_production,
)
from tests.benchmarks.monitoring_data import ALL_UNITS, build
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.support.clock import ManualClock

RUNS = 3


def _recompute_all(engine: ProcessEngine, expected: int) -> float:
    """Make every year due, and return the seconds that the job needs for them."""
    with engine.unit_of_work(SYSTEM) as uow:
        uow.session.execute(update(SignalCheck).values(due_at=uow.now))
    began = time.perf_counter()
    counts: list[int] = []
    while 0 not in counts:
        with engine.unit_of_work(SYSTEM) as uow:
            counts.append(RecomputeSignals().run(uow))
    assert sum(counts) == expected
    return time.perf_counter() - began


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the slowest of three runs, their processor time, the number of warnings, and the cost of an idle poll."""
    clock = ManualClock("2026-07-06T09:00:00+07:00")
    with run.database() as database, closing(install.open_engine(database, clock=clock)) as engine:
        years = len(build(engine, run.full_or_quick(ALL_UNITS, ALL_UNITS[:2])))
        with as_in_production(run, database):
            began = time.process_time()
            yield run.row("signals", max(_recompute_all(engine, years) for _ in range(RUNS)), unit="s")
            yield run.row("signals/cpu", (time.process_time() - began) / RUNS, unit="s")
            with engine.reading() as read:
                warning_count = read.session.scalar(select(func.count(SignalItem.id)))
                polls = timeit.repeat(lambda: RecomputeSignals().earliest(read.session), number=1, repeat=20)
    assert warning_count
    yield run.row("signals/flagged", warning_count, unit="items")
    yield run.row("signals/idle-poll", statistics.median(polls) * 1000)
