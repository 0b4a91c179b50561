"""Measures the firing of 500 due timers among 10,000, and the cost of a poll when none is due.

The product runs `run_due` as the worker does. It fetches due jobs in batches, and moves each instance to its next task
in a separate transaction. The baseline uses the same kind of index and writes the same rows: it updates the timer and
the instance, and inserts a task and two audit entries.

An idle poll queries the due jobs, the domain's scheduled jobs and the next due time. Its baseline ("floor") is two
SELECTs on the same number of rows.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from typing import TYPE_CHECKING, Final

from sqlalchemy import update

from saanphaen.engine import EngineTables, SystemClock, TaskFilter, open_database
from tests.benchmarks.baselines.due_timers import TimerBaseline
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Work, alternate
from tests.benchmarks.workloads import installation
from tests.benchmarks.workloads.bulk import clone, run_maintenance

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_GROUPS: Final = 10
_CLONE_ID_OFFSET: Final = 1_000_000
_PROVINCE: Final = "TH-52"


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Measure idle polls, fire the due timers, then measure idle polls again with many more timers."""
    waiting, due = run.full_or_quick((10_000, 500), (500, 100))
    large_count = run.full_or_quick(1_000_000, 5_000)
    with (
        run.database() as url,
        run.database(empty=True) as baseline_url,
        installation.installed(url, "bench-timer") as engine,
        closing(TimerBaseline(baseline_url)) as baseline,
    ):
        now = SystemClock().now()
        moments = [now + dt.timedelta(hours=number + 1) for number in range(_GROUPS)]
        _create_waiting_instances(engine, url, waiting, due, moments)
        baseline.fill(waiting, due, moments)
        yield from _measure_idle_polls(run, engine, baseline, now, waiting)
        yield from _measure_firing(run, engine, baseline, moments)
        _add_timers(url, waiting, large_count)
        baseline.fill(large_count, 0, moments)
        yield from _measure_idle_polls(run, engine, baseline, now, large_count)


def _measure_idle_polls(
    run: BenchmarkRun, engine: ProcessEngine, baseline: TimerBaseline, now: dt.datetime, waiting: int
) -> Iterator[Measurement]:
    def product_polls() -> Work:
        for _ in range(run.full_or_quick(300, 20)):
            yield partial(_poll, engine, now)

    def baseline_polls() -> Work:
        for _ in range(run.full_or_quick(300, 20)):
            yield partial(baseline.poll, now)

    engine.run_due(now)  # clears pending work, such as a new installation's welcome messages
    sides = {"product": product_polls(), "floor": baseline_polls()}
    times = alternate(sides, slice_size=20, warm_up=5, around={"product": run.profiled})
    yield run.row(f"timers/idle-{waiting}", times["product"].median, times["floor"].median)
    yield run.row(f"timers/idle-{waiting}/cpu", times["product"].median_cpu, times["floor"].median_cpu)


def _poll(engine: ProcessEngine, now: dt.datetime) -> None:
    if engine.work(now).done:
        raise AssertionError("Expected nothing to be due, but something was done.")


def _measure_firing(
    run: BenchmarkRun, engine: ProcessEngine, baseline: TimerBaseline, moments: list[dt.datetime]
) -> Iterator[Measurement]:
    def product_work() -> Work:
        for moment in moments:
            yield partial(engine.run_due, moment)

    def baseline_work() -> Work:
        for moment in moments:
            yield partial(baseline.fire_due, moment)

    times = alternate(
        {"product": product_work(), "floor": baseline_work()}, slice_size=1, around={"product": run.profiled}
    )
    with engine.reading() as read:  # the count from `run_due` includes other scheduled jobs
        fired_count = read.tasks.count(TaskFilter(element_id="draft"))
    if fired_count != run.full_or_quick(500, 100):
        raise AssertionError(f"Expected every due timer to fire once, but {fired_count} did.")
    yield run.row("timers", sum(times["product"].wall) / 1_000, sum(times["floor"].wall) / 1_000, "s")
    yield run.row("timers/cpu", sum(times["product"].cpu) / 1_000, sum(times["floor"].cpu) / 1_000, "s")


def _create_waiting_instances(
    engine: ProcessEngine, url: str, waiting: int, due: int, moments: list[dt.datetime]
) -> None:
    """Start one waiting instance and clone it. `due` of the timers are spread evenly over `moments`."""
    far_future = moments[-1] + dt.timedelta(days=400)
    variables = {"at": far_future, **installation.offices(_PROVINCE)}
    template = int(engine.start("bench-timer", variables, "bench:timer:0").id)
    id_sql = f"{_CLONE_ID_OFFSET} + n"
    jobs = EngineTables.jobs
    database = open_database(url)
    with database.begin() as connection:
        key = f"'bench:timer:' || {'n' if connection.dialect.name == 'sqlite' else 'n::text'}"
        instance_changes = {"id": id_sql, "root_id": id_sql, "business_key": key}
        clone(connection, "bpm_process_instance", f"id = {template}", waiting - 1, instance_changes)
        clone(connection, "bpm_state_part", f"instance_id = {template}", waiting - 1, {"instance_id": id_sql})
        clone(connection, "bpm_history", f"instance_id = {template}", waiting - 1, {"instance_id": id_sql})
        clone(connection, "bpm_job", f"instance_id = {template}", waiting - 1, {"id": id_sql, "instance_id": id_sql})
        per_moment = due // len(moments)
        for index, moment in enumerate(moments):
            first = _CLONE_ID_OFFSET + 1 + index * per_moment
            connection.execute(
                update(jobs).where(jobs.c.id.between(first, first + per_moment - 1)).values(due_at=moment)
            )
    database.dispose()
    run_maintenance(url)


def _add_timers(url: str, existing_count: int, target_count: int) -> None:
    """Add timers to the existing instances until there are `target_count`."""
    database = open_database(url)
    with database.begin() as connection:
        last = _CLONE_ID_OFFSET + existing_count - 1  # this timer has not fired, because only the first ones were due
        changes = {
            "id": f"{2 * _CLONE_ID_OFFSET} + n",
            "instance_id": f"{_CLONE_ID_OFFSET} + 1 + n % {existing_count - 1}",
            "wait_id": "'w' || " + ("n" if connection.dialect.name == "sqlite" else "n::text"),
        }
        clone(connection, "bpm_job", f"id = {last}", target_count - existing_count, changes)
    database.dispose()
    run_maintenance(url)
