"""Measures the completion of one of 76 or 760 parallel tasks, in random order.

`multi-instance` is the time with 76 tasks. The cost must not grow with the number of sibling tasks, so
`multi-instance/760-to-76` reports the ratio of the two medians, measured alternately. The baseline completes one of the
same number of tasks in plain SQL.
"""

from __future__ import annotations

import random
from collections.abc import Callable, Iterable, Iterator
from contextlib import closing
from functools import partial
from statistics import median
from typing import TYPE_CHECKING, Final

from tests.benchmarks.baselines.approvals import ApprovalBaseline
from tests.benchmarks.engine.completion import SUBMITTED
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Timings, Work, alternate
from tests.benchmarks.workloads import installation

if TYPE_CHECKING:
    from saanphaen.engine import Actor, ProcessEngine

FEW = 76
MANY = 760
_SLICE: Final = 19
_SEED: Final = 2571


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Measure instances with 76 and with 760 tasks, each against its baseline ("floor")."""
    with (
        run.database() as url,
        run.database(empty=True) as baseline_url,
        installation.installed(url, "bench-provinces") as engine,
        closing(ApprovalBaseline(baseline_url)) as baseline,
    ):
        rounds = [_measure_round(run, engine, baseline, number) for number in range(run.full_or_quick(3, 1))]
    for suffix, figure in _FIGURES.items():
        medians = {
            (side, task_count): median(figure(times[side, task_count]) for times in rounds)
            for side in ("product", "floor")
            for task_count in (FEW, MANY)
        }
        for name, task_count in _ROWS:
            yield run.row(f"{name}{suffix}", medians["product", task_count], medians["floor", task_count])
        growth, baseline_growth = (medians[side, MANY] / medians[side, FEW] for side in ("product", "floor"))
        yield run.row(f"multi-instance/{MANY}-to-{FEW}{suffix}", growth, baseline_growth, unit="x")


_ROWS: Final = (("multi-instance", FEW), (f"multi-instance/{FEW}", FEW), (f"multi-instance/{MANY}", MANY))
_FIGURES: Final[dict[str, Callable[[Timings], float]]] = {
    "": lambda times: times.median,
    "/quiet": lambda times: times.p10,
    "/cpu": lambda times: times.median_cpu,
}


def _measure_round(
    run: BenchmarkRun, engine: ProcessEngine, baseline: ApprovalBaseline, number: int
) -> dict[tuple[str, int], Timings]:
    instance_counts = run.full_or_quick({FEW: 4, MANY: 1}, {FEW: 1, MANY: 1})
    max_completions = run.full_or_quick(MANY, 2 * FEW)  # a quick run completes only some of the 760
    sides = {
        (side, task_count): _chain_instances(
            work, task_count, range(number * 10, number * 10 + instance_counts[task_count]), max_completions
        )
        for task_count in (FEW, MANY)
        for side, work in (("product", partial(_product_work, engine)), ("floor", partial(_baseline_work, baseline)))
    }
    around = {side: run.profiled for side in sides if side[0] == "product"}
    return alternate(sides, slice_size=_SLICE, around=around)


def _chain_instances(
    work: Callable[[int, int, int], Work], task_count: int, numbers: Iterable[int], max_completions: int
) -> Work:
    for number in numbers:
        yield from work(task_count, number, max_completions)


def _repeat_provinces(task_count: int) -> list[str]:
    codes = installation.province_codes()
    return [codes[index % len(codes)] for index in range(task_count)]


def _product_work(engine: ProcessEngine, task_count: int, number: int, max_completions: int) -> Work:
    offices = [installation.offices(code) for code in _repeat_provinces(task_count)]
    instance = engine.start("bench-provinces", {"items": offices}, f"bench:{task_count}:{number}")
    tasks = engine.tasks(instance_id=instance.id, limit=1_000)
    work: list[tuple[str, Actor]] = [
        (task.id, installation.planner(task.candidate_groups[0].partition("@")[2])) for task in tasks
    ]
    random.Random(_SEED + number).shuffle(work)
    for task, actor in work[:max_completions]:
        yield partial(engine.complete, task, SUBMITTED, actor)


def _baseline_work(baseline: ApprovalBaseline, task_count: int, number: int, max_completions: int) -> Work:
    tasks = baseline.start_many([f"planners@{code}" for code in _repeat_provinces(task_count)])
    random.Random(_SEED + number).shuffle(tasks)
    for task in tasks[:max_completions]:
        yield partial(baseline.complete_one_of_many, task, "somebody", SUBMITTED)
