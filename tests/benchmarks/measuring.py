"""Shared helpers of the scenarios: temporary installations, timed requests and result rows.

Unless a scenario starts a server, it requests its pages within this process, without a network or a browser.
"""

from __future__ import annotations

import gc
import math
import statistics
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from saanphaen.web.cli.serve.processes import tune_collector
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.workloads.bulk import run_maintenance


@contextmanager
def database_and_folder(run: BenchmarkRun) -> Iterator[tuple[str, Path]]:
    """Create a database and a data folder, and remove both afterwards."""
    with run.database() as database, tempfile.TemporaryDirectory() as folder:
        yield database, Path(folder)


@contextmanager
def as_in_production(run: BenchmarkRun, database: str) -> Iterator[None]:
    """Update the database's statistics, and set up the garbage collector as a web process does."""
    run_maintenance(database)
    thresholds = gc.get_threshold()
    tune_collector()
    try:
        with run.profiled():
            yield
    finally:
        gc.unfreeze()
        gc.set_threshold(*thresholds)


def time_request(browser: Any, url: str, expected: str) -> float:
    """Return the milliseconds that a page takes, and check that it contains the expected text."""
    began = time.perf_counter()
    response = browser.get(url)
    elapsed = time.perf_counter() - began
    assert response.status_code == 200, response.status
    assert expected in response.text, f"{url} lacks {expected}"
    return elapsed * 1000


def time_page(browser: Any, url: str, expected: str, requests: int) -> list[float]:
    """Request a page once to warm it up, and return the times of the following requests."""
    browser.get(url)
    return [time_request(browser, url, expected) for _ in range(requests)]


def latency_rows(
    run: BenchmarkRun, name: str, times: Sequence[float], *, first: float | None = None
) -> Iterator[Measurement]:
    """Yield the 95th percentile under `name`, then the median and, if given, the time of the first request."""
    yield run.row(name, sorted(times)[math.ceil(0.95 * len(times)) - 1], unit="ms p95")
    yield run.row(f"{name}/median", statistics.median(times))
    if first is not None:
        yield run.row(f"{name}/first", first)


def seconds_since(run: BenchmarkRun, name: str, began: float) -> Measurement:
    """Return the row of an operation that ran once and began at this reading of `time.perf_counter`."""
    return run.row(name, time.perf_counter() - began, unit="s")
