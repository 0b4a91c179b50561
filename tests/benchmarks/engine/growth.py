"""Measures whether work gets slower with the age of an instance, or with the number of ended instances.

A task is completed after 1, 10, 100, 1,000 and 5,000 earlier steps of the same instance. The process returns a draft
repeatedly, and an instance's age is its number of earlier steps. `growth` is the time at the highest age. The cost of a
step must not grow with age, so `growth/1000-to-1` reports the ratio of those two medians, measured alternately. The
baseline is the same loop in plain SQL (`ApprovalBaseline`) at the same ages.

The rows `growth/ended/OPERATION` compare a database that has 100,000 ended instances with one that has a single one, as
the baseline. Both have 50 running instances, and nobody runs ANALYZE.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, closing, contextmanager
from functools import partial
from itertools import repeat
from typing import Final

from saanphaen.engine import ProcessEngine, UnitOfWork
from tests.benchmarks.baselines.approvals import ApprovalBaseline
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Timings, Work, alternate
from tests.benchmarks.workloads import installation
from tests.benchmarks.workloads.ended_instances import CLERK, Operation, Orders

_AGES: Final = (1, 10, 100, 1_000, 5_000)
_QUICK_AGES: Final = (1, 10, 100, 300)
_PROVINCE: Final = "TH-52"
_RETURNED: Final = {"approved": False, "comment": "ขอให้แก้ไขร่างตามความเห็นที่แนบ"}
_SLICE: Final = 8


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Measure both kinds of growth."""
    yield from _measure_ages(run)
    yield from _measure_ended_instances(run)


def _measure_ended_instances(run: BenchmarkRun) -> Iterator[Measurement]:
    with _orders_beside(run, 0) as small, _orders_beside(run, run.full_or_quick(100_000, 1_000)) as large:
        times: dict[tuple[str, Orders], Timings] = defaultdict(Timings)
        for _ in range(run.full_or_quick(40, 2)):
            for orders in (large, small):
                for name, command in orders.life_of_an_order():
                    times[name, orders].time_call(partial(_run_in, partial(orders.engine.unit_of_work, CLERK), command))
        for name in small.lists():
            sides = {
                (name, orders): repeat(
                    partial(_run_in, orders.engine.reading, orders.lists()[name]), run.full_or_quick(48, 2)
                )
                for orders in (large, small)
            }
            times |= alternate(sides, slice_size=_SLICE, warm_up=1)
    for name in dict.fromkeys(name for name, _orders in times):
        yield run.row(f"growth/ended/{name}", times[name, large].median, times[name, small].median)


@contextmanager
def _orders_beside(run: BenchmarkRun, ended: int) -> Iterator[Orders]:
    """Fill a database and connect again, because PostgreSQL keeps a connection's plans until autovacuum runs."""
    with run.database(empty=True) as url:
        with ProcessEngine.open(url, engine_only=True) as engine:
            orders = Orders(engine)
            if ended:
                orders.add_ended(ended)
        with ProcessEngine.open(url, engine_only=True) as orders.engine:
            yield orders


def _run_in(open_unit: Callable[[], AbstractContextManager[UnitOfWork]], operation: Operation) -> None:
    with open_unit() as uow:
        operation(uow)


def _measure_ages(run: BenchmarkRun) -> Iterator[Measurement]:
    """Advance instances to each age, then measure them alternately with their baselines ("floor")."""
    ages = run.full_or_quick(_AGES, _QUICK_AGES)
    with (
        run.database() as url,
        run.database(empty=True) as baseline_url,
        installation.installed(url, "bench-rework") as engine,
        closing(ApprovalBaseline(baseline_url)) as baseline,
    ):
        times = _time_completions(run, engine, baseline, ages)
    for name, age in [("growth", ages[-1]), *((f"growth/{age}", age) for age in ages)]:
        for suffix, figure in _FIGURES.items():
            yield run.row(name + suffix, figure(times["product", age]), figure(times["floor", age]))
    compared_age = 1_000 if 1_000 in ages else ages[-1]
    for suffix, figure in _FIGURES.items():
        growth, baseline_growth = (
            figure(times[side, compared_age]) / figure(times[side, 1]) for side in ("product", "floor")
        )
        yield run.row(f"growth/{compared_age}-to-1{suffix}", growth, baseline_growth, unit="x")


_FIGURES: Final[dict[str, Callable[[Timings], float]]] = {
    "": lambda times: times.median,
    "/quiet": lambda times: times.p10,
    "/cpu": lambda times: times.median_cpu,
}


def _time_completions(
    run: BenchmarkRun, engine: ProcessEngine, baseline: ApprovalBaseline, ages: tuple[int, ...]
) -> dict[tuple[str, int], Timings]:
    count = run.full_or_quick(160, 24)
    sides: dict[tuple[str, int], Work] = {}
    for age in ages:
        sides["product", age] = _product_work(engine, age, count)
        sides["floor", age] = _baseline_work(baseline, age, count)
    around = {side: run.profiled for side in sides if side[0] == "product"}
    return alternate(sides, slice_size=_SLICE, warm_up=1, around=around)


def _product_work(engine: ProcessEngine, age: int, count: int) -> Work:
    actor = installation.planner(_PROVINCE)
    # Each completion ages the instance, so age 1 needs a new instance for every measurement.
    reused_instance = _start_aged_instance(engine, age) if age > 1 else ""
    for _ in range(count):
        instance = reused_instance or _start_aged_instance(engine, 1)
        (task,) = engine.tasks(instance_id=instance)
        yield partial(engine.complete, task.id, _RETURNED, actor)


def _start_aged_instance(engine: ProcessEngine, age: int) -> str:
    actor = installation.planner(_PROVINCE)
    instance = engine.start("bench-rework", installation.offices(_PROVINCE), "bench:rework").id
    for _ in range(age):
        (task,) = engine.tasks(instance_id=instance)
        engine.complete(task.id, _RETURNED, actor)
    return instance


def _baseline_work(baseline: ApprovalBaseline, age: int, count: int) -> Work:
    reused_instance = _start_aged_baseline(baseline, age) if age > 1 else 0
    for _ in range(count):
        instance = reused_instance or _start_aged_baseline(baseline, 1)
        yield partial(_return_draft, baseline, baseline.open_task(instance))


def _start_aged_baseline(baseline: ApprovalBaseline, age: int) -> int:
    instance = baseline.start("planners@TH-52", {"unit": _PROVINCE})
    for _ in range(age):
        _return_draft(baseline, baseline.open_task(instance))
    return instance


def _return_draft(baseline: ApprovalBaseline, task: int) -> None:
    baseline.complete(task, "somebody", "planners@TH-52", _RETURNED, again=True)
