"""Measures a task completion after 1, 10, 100, 1,000 and 5,000 earlier steps of the same instance.

The process returns a draft repeatedly, and an instance's age is its number of earlier steps. `growth` is the time at
the highest age. The cost of a step must not grow with age, so `growth/1000-to-1` reports the ratio of those two
medians, measured alternately. The baseline is the same loop in plain SQL (`ApprovalFloor`) at the same ages.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import closing
from functools import partial
from typing import TYPE_CHECKING, Final

from web.benchmarks.baselines.approvals import ApprovalFloor
from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.timing import Times, Work, alternate
from web.benchmarks.workloads import installation

if TYPE_CHECKING:
    from engine import ProcessEngine

_AGES: Final = (1, 10, 100, 1_000, 5_000)
_QUICK: Final = (1, 10, 100, 300)
_PLACE: Final = "TH-52"
_RETURNED: Final = {"approved": False, "comment": "ขอให้แก้ไขร่างตามความเห็นที่แนบ"}
_SLICE: Final = 8


def measure(run: Run) -> Iterator[Row]:
    """Advance instances to each age, then measure them alternately with their baselines."""
    ages = run.size(_AGES, _QUICK)
    with (
        run.database() as url,
        run.database(empty=True) as baseline_url,
        installation.installed(url, "bench-rework") as engine,
        closing(ApprovalFloor(baseline_url)) as baseline,
    ):
        times = _measure(run, engine, baseline, ages)
    for name, age in [("growth", ages[-1]), *((f"growth/{age}", age) for age in ages)]:
        for suffix, figure in _FIGURES.items():
            yield run.row(name + suffix, figure(times["product", age]), figure(times["floor", age]))
    compared_age = 1_000 if 1_000 in ages else ages[-1]  # noqa: PLR2004 - the age in the target
    for suffix, figure in _FIGURES.items():
        growth, baseline_growth = (
            figure(times[side, compared_age]) / figure(times[side, 1]) for side in ("product", "floor")
        )
        yield run.row(f"growth/{compared_age}-to-1{suffix}", growth, baseline_growth, unit="x")


_FIGURES: Final[dict[str, Callable[[Times], float]]] = {
    "": lambda times: times.median,
    "/quiet": lambda times: times.quiet,
    "/cpu": lambda times: times.median_cpu,
}


def _measure(
    run: Run, engine: ProcessEngine, baseline: ApprovalFloor, ages: tuple[int, ...]
) -> dict[tuple[str, int], Times]:
    count = run.size(160, 24)
    sides: dict[tuple[str, int], Work] = {}
    for age in ages:
        sides["product", age] = _product(engine, age, count)
        sides["floor", age] = _floor(baseline, age, count)
    around = {side: run.profiled for side in sides if side[0] == "product"}
    return alternate(sides, slice_of=_SLICE, warm_up=1, around=around)


def _product(engine: ProcessEngine, age: int, count: int) -> Work:
    actor = installation.planner(_PLACE)
    # Each completion ages the instance, so age 1 needs a new instance for every measurement.
    reused_instance = _grown(engine, age) if age > 1 else ""
    for _ in range(count):
        instance = reused_instance or _grown(engine, 1)
        (task,) = engine.tasks(instance_id=instance)
        yield partial(engine.complete, task.id, _RETURNED, actor)


def _grown(engine: ProcessEngine, age: int) -> str:
    actor = installation.planner(_PLACE)
    instance = engine.start("bench-rework", installation.offices(_PLACE), "bench:rework").id
    for _ in range(age):
        (task,) = engine.tasks(instance_id=instance)
        engine.complete(task.id, _RETURNED, actor)
    return instance


def _floor(baseline: ApprovalFloor, age: int, count: int) -> Work:
    reused_instance = _grown_floor(baseline, age) if age > 1 else 0
    for _ in range(count):
        instance = reused_instance or _grown_floor(baseline, 1)
        yield partial(_return, baseline, baseline.open_task(instance))


def _grown_floor(baseline: ApprovalFloor, age: int) -> int:
    instance = baseline.start("planners@TH-52", {"unit": _PLACE})
    for _ in range(age):
        _return(baseline, baseline.open_task(instance))
    return instance


def _return(baseline: ApprovalFloor, task: int) -> None:
    baseline.complete(task, "somebody", "planners@TH-52", _RETURNED, again=True)
