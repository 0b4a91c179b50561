"""Runs the chosen benchmarks on the chosen databases."""

from __future__ import annotations

import cProfile
import logging
import os
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from typing import Final, Self

import structlog

from tests.benchmarks.catalogue import load
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun, format_profile
from tests.benchmarks.stores import Store, postgres_store, sqlite_store

STORES: Final = ("sqlite", "postgresql")


@dataclass(frozen=True, slots=True)
class BenchmarkOptions:
    """The benchmarks, databases and options that the user chose."""

    names: Sequence[str]
    stores: Sequence[str] = STORES
    postgres: str | None = None
    quick: bool = False
    profile: bool = False


class BenchmarkRunner:
    """A context manager that opens the available databases and runs the benchmarks on them."""

    def __init__(self, options: BenchmarkOptions) -> None:
        self._options = options
        self._exit_stack = ExitStack()
        self.stores: list[Store] = []
        self.profiles: list[tuple[str, str]] = []
        self.notes: list[str] = []

    def __enter__(self) -> Self:
        with ExitStack() as stack:
            if "sqlite" in self._options.stores:
                self.stores.append(stack.enter_context(sqlite_store()))
            if "postgresql" in self._options.stores:
                server = stack.enter_context(postgres_store(self._options.postgres))
                if server is not None:
                    self.stores.append(server)
            # Logging for each instance would be included in the measured time.
            engine_logger = logging.getLogger("saanphaen.engine")
            stack.callback(engine_logger.setLevel, engine_logger.level)
            engine_logger.setLevel(logging.ERROR)
            stack.callback(structlog.configure, wrapper_class=structlog.get_config()["wrapper_class"])
            structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.ERROR))
            self._exit_stack = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._exit_stack.close()

    @property
    def lacks_postgres(self) -> bool:
        """Whether PostgreSQL was requested but is not available."""
        return "postgresql" in self._options.stores and all(store.name != "postgresql" for store in self.stores)

    @property
    def steps(self) -> int:
        """The number of combinations of benchmark and database."""
        return len(self._options.names) * len(self.stores)

    def rows(self, report_progress: Callable[[str], None]) -> Iterator[Measurement]:
        """Run the benchmarks and yield their results, calling `report_progress` before each starts."""
        for name in self._options.names:
            measure = load(name)
            for store in self.stores:
                report_progress(f"{name} · {store.name}")
                profile = cProfile.Profile() if self._options.profile else None
                run = BenchmarkRun(store, quick=self._options.quick, profile=profile)
                os.sync()  # flushes earlier writes, which would otherwise slow this benchmark's commits
                yield from measure(run)
                self.notes += [note for note in run.notes if note not in self.notes]
                if profile is not None:
                    self.profiles.append((f"{name} · {store.name}", format_profile(profile)))
