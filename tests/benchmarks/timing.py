"""Times competing implementations ("sides") in alternation, so that other load affects them equally."""

from __future__ import annotations

import time
from collections.abc import Callable, Hashable, Iterator, Mapping
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass, field
from statistics import median
from typing import Final, TypeAlias, TypeVar

TimedAction: TypeAlias = Callable[[], object]
"""A function whose call is timed."""

Work: TypeAlias = Iterator[TimedAction]
"""A sequence of actions. The code that a generator runs between two actions is not timed."""

Side = TypeVar("Side", bound=Hashable)

_MS_PER_NS: Final = 1e-6


CpuClock: TypeAlias = Callable[[], int]
"""Returns the CPU time used so far, in nanoseconds."""


@dataclass(slots=True)
class Timings:
    """The wall-clock and CPU milliseconds of each action. By default, the CPU time is this process's."""

    wall: list[float] = field(default_factory=list)
    cpu: list[float] = field(default_factory=list)
    clock: CpuClock = time.process_time_ns

    def time_call(self, action: TimedAction) -> None:
        """Run an action and record how long it took."""
        began = time.perf_counter_ns()
        began_cpu = self.clock()
        action()
        ended = time.perf_counter_ns()
        ended_cpu = self.clock()
        self.wall.append((ended - began) * _MS_PER_NS)
        self.cpu.append((ended_cpu - began_cpu) * _MS_PER_NS)

    @property
    def median(self) -> float:
        """The median wall-clock time."""
        return median(self.wall)

    @property
    def median_cpu(self) -> float:
        """The median CPU time."""
        return median(self.cpu)

    @property
    def p10(self) -> float:
        """The 10th percentile of the wall-clock times, which approximates the time on an idle machine."""
        return percentile(self.wall, 0.1)

    @property
    def p95(self) -> float:
        """The 95th percentile of the wall-clock times."""
        return percentile(self.wall, 0.95)


def percentile(values: list[float], share: float) -> float:
    """Return the percentile of the values, for a `share` between 0 and 1."""
    ordered = sorted(values)
    return ordered[min(len(ordered) - 1, round(share * (len(ordered) - 1)))]


def alternate(
    sides: Mapping[Side, Work],
    *,
    slice_size: int,
    warm_up: int = 0,
    around: Mapping[Side, Callable[[], AbstractContextManager[object]]] | None = None,
    report_progress: Callable[[int], None] | None = None,
) -> dict[Side, Timings]:
    """Time the actions of all sides, running a slice of each in turn until none has work left.

    Args:
        sides: The work of each side by name.
        slice_size: The number of actions that a side runs in one turn.
        warm_up: The number of actions of each side that run first, untimed.
        around: For each side, a context manager in which its actions run, such as a profiler.
        report_progress: Called after each slice with the number of actions in it.
    """
    times = {name: Timings() for name in sides}
    for work in sides.values():
        for _ in range(warm_up):
            action = next(work, None)
            if action is not None:
                action()
    unfinished = dict(sides)
    while unfinished:
        for name, work in list(unfinished.items()):
            action_count = _run_slice(work, times[name], slice_size, (around or {}).get(name, nullcontext))
            if action_count < slice_size:
                del unfinished[name]
            if report_progress is not None:
                report_progress(action_count)
    return times


def _run_slice(work: Work, times: Timings, count: int, around: Callable[[], AbstractContextManager[object]]) -> int:
    action_count = 0
    while action_count < count:
        action = next(work, None)
        if action is None:
            break
        with around():
            times.time_call(action)
        action_count += 1
    return action_count
