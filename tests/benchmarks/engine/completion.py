"""Measures task completions through the engine's API, in random order among 200 waiting instances.

Each transaction includes the permission check, the hash-chained history, three kinds of outbox events and the domain's
listeners. The baseline is `ApprovalBaseline`.

`completion/clocks` adds due dates. The product and the baseline then write two more rows when a task is created, and
two more when it ends.
"""

from __future__ import annotations

import random
from collections.abc import Callable, Iterator
from contextlib import closing
from functools import partial
from statistics import median
from typing import TYPE_CHECKING, Final

from tests.benchmarks.baselines.approvals import ApprovalBaseline
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Timings, Work, alternate
from tests.benchmarks.workloads import installation

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

COMMENT: Final = "ตรวจแล้วครบถ้วนตามหลักเกณฑ์และวิธีการ"
SUBMITTED: Final = {"approved": True, "comment": COMMENT}
_SLICE: Final = 15
_SEED: Final = 2570


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Measure completions against the baseline, without and with due dates."""
    yield from summarise_rounds(run, "completion", _measure_rounds(run, "bench-approval", deadlines=False))
    yield from list(
        summarise_rounds(run, "completion/clocks", _measure_rounds(run, "bench-approval-due", deadlines=True))
    )[:1]


def _measure_rounds(run: BenchmarkRun, process: str, *, deadlines: bool) -> list[dict[str, Timings]]:
    with (
        run.database() as url,
        run.database(empty=True) as baseline_url,
        installation.installed(url, process) as engine,
        closing(ApprovalBaseline(baseline_url, deadlines=deadlines)) as baseline,
    ):
        return [
            _measure_round(run, engine, baseline, process, round_number)
            for round_number in range(run.full_or_quick(3, 1))
        ]


def summarise_rounds(
    run: BenchmarkRun, name: str, rounds: list[dict[str, Timings]], side: str = "product"
) -> Iterator[Measurement]:
    """Yield the results of one side against the baseline ("floor"). Each figure is the median of the rounds."""

    def median_of_rounds(side_name: str, figure: Callable[[Timings], float]) -> float:
        return median(figure(round_times[side_name]) for round_times in rounds)

    for suffix, unit, figure in _FIGURES:
        yield run.row(name + suffix, median_of_rounds(side, figure), median_of_rounds("floor", figure), unit)


_FIGURES: Final[tuple[tuple[str, str, Callable[[Timings], float]], ...]] = (
    ("", "ms", lambda times: times.median),
    ("/p95", "ms", lambda times: times.p95),
    ("/quiet", "ms", lambda times: times.p10),
    ("/cpu", "ms", lambda times: times.median_cpu),
    ("/throughput", "1/s", lambda times: 1_000 * len(times.wall) / sum(times.wall)),
)


def completion_order(instance_count: int, round_number: int) -> list[int]:
    """Return the instance indexes in random order. Each occurs twice, once for each of its tasks."""
    order = [index for index in range(instance_count) for _ in range(2)]
    random.Random(_SEED + round_number).shuffle(order)
    return order


def baseline_work(baseline: ApprovalBaseline, instance_count: int, round_number: int) -> Work:
    """Start the baseline's instances, then yield the completion of each task."""
    codes = installation.province_codes()
    provinces = [codes[index % len(codes)] for index in range(instance_count)]
    instance_ids = [baseline.start(f"planners@{province}", {"unit": province}) for province in provinces]
    for index in completion_order(instance_count, round_number):
        task = baseline.open_task(instance_ids[index])
        province = provinces[index]
        yield partial(baseline.complete, task, f"person-{province}", f"governor@{province}", SUBMITTED)


def _measure_round(
    run: BenchmarkRun, engine: ProcessEngine, baseline: ApprovalBaseline, process: str, round_number: int
) -> dict[str, Timings]:
    instance_count = run.full_or_quick(200, 30)
    sides = {
        "product": _product_work(engine, process, instance_count, round_number),
        "floor": baseline_work(baseline, run.full_or_quick(500, 30), round_number),
    }
    return alternate(sides, slice_size=_SLICE, warm_up=_SLICE, around={"product": run.profiled})


def _product_work(engine: ProcessEngine, process: str, instance_count: int, round_number: int) -> Work:
    codes = installation.province_codes()
    provinces = [codes[index % len(codes)] for index in range(instance_count)]
    instance_ids = [
        engine.start(process, installation.offices(province), f"bench:{round_number}:{index}").id
        for index, province in enumerate(provinces)
    ]
    actors = [installation.planner, installation.governor]
    steps = [0] * instance_count
    for index in completion_order(instance_count, round_number):
        (task,) = engine.tasks(instance_id=instance_ids[index])
        actor = actors[steps[index]](provinces[index])
        steps[index] += 1
        yield partial(engine.complete, task.id, SUBMITTED, actor)
