"""The context that each benchmark receives, and optional profiling of the product's code."""

from __future__ import annotations

import cProfile
import io
import pstats
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass, field
from typing import Final, TypeVar

from tests.benchmarks.rows import Measurement
from tests.benchmarks.stores import Store

MAX_PROFILED_FUNCTIONS: Final = 25

T = TypeVar("T")


@dataclass(slots=True)
class BenchmarkRun:
    """The context of one benchmark: its kind of database, data size, progress callback and profiler."""

    store: Store
    quick: bool = False
    report_progress: Callable[[str], None] = lambda _message: None
    profile: cProfile.Profile | None = None
    notes: list[str] = field(default_factory=list)

    def full_or_quick(self, full: T, quick: T) -> T:
        """Return the full size, or that of a quick run."""
        return quick if self.quick else full

    @contextmanager
    def database(self, *, empty: bool = False) -> Iterator[str]:
        """Create a temporary database and yield its URL."""
        url = self.store.database(empty=empty)
        try:
            yield url
        finally:
            self.store.drop(url)

    def profiled(self) -> AbstractContextManager[object]:
        """Return a context manager that profiles its block if profiling is enabled."""
        return _profiling(self.profile)

    def row(self, name: str, value: float, baseline: float | None = None, unit: str = "ms") -> Measurement:
        """Return a measurement for this run's kind of database."""
        ratio = value / baseline if baseline else None
        return Measurement(name, self.store.name, value, unit, baseline, ratio)


@contextmanager
def _profiling(profile: cProfile.Profile | None) -> Iterator[None]:
    if profile is None:
        yield
        return
    profile.enable()
    try:
        yield
    finally:
        profile.disable()


def format_profile(profile: cProfile.Profile) -> str:
    """Return a table of the functions that took the most time, excluding their callees."""
    profile.create_stats()
    if not profile.stats:
        return "Nothing: the work is done by processes of its own.\n"
    text = io.StringIO()
    pstats.Stats(profile, stream=text).strip_dirs().sort_stats("tottime").print_stats(MAX_PROFILED_FUNCTIONS)
    return text.getvalue()
