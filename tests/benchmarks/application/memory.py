"""Measures the resident memory of a web process and a worker, and its growth over 20,000 completions.

`memory` is the larger of two figures: a web process that has served only completions, and `saanphaen worker`. Its
baseline is the bare Flask application after the same requests.

`memory/growth` is the memory that a process gains over 20,000 completions through the engine's API. It is counted after
a warm-up of 6,000 completions, which fills SQLite's page cache (16 MiB). `memory/web-growth` is the memory that the web
process gains while it serves completions. A megabyte is 1,000,000 bytes.

Pages load further code and fill caches, so use `first-visit/web-memory` to size a server.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

import psutil
from sqlalchemy import Engine, func, select

from saanphaen.engine import open_database
from saanphaen.web.administration.operations.models import WorkerSign
from saanphaen.web.core.config.settings_file import without_installation
from tests.benchmarks.application.clients import MeasuredApplication, take_turns
from tests.benchmarks.application.http import baseline_side, product_side
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import SECRET, NotServed
from tests.benchmarks.workloads import installation

_MB: Final = 1e6
_STARTUP_TIMEOUT: Final = 60.0


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Measure the processes one after another."""
    instance_count = run.full_or_quick(1_000, 24)
    province_codes = installation.province_codes()[:1]
    with (
        run.database() as url,
        run.database(empty=True) as baseline_url,
        product_side(url, province_codes, instance_count, processes=1) as product,
        baseline_side(baseline_url, province_codes, instance_count, processes=1) as baseline,
    ):
        initial_megabytes = _memory_after_completions(product, baseline, run.full_or_quick(100, 4))
        take_turns((product, baseline), tasks_per_turn=run.full_or_quick(100, 4), warm_up=0)
        web = _resident_megabytes(product)
        web_baseline = _resident_megabytes(baseline)
        worker = measure_worker_memory(url)
    yield run.row("memory", max(web, worker), web_baseline, "MB")
    yield run.row("memory/web", web, web_baseline, "MB")
    yield run.row("memory/web-growth", web - initial_megabytes[0], unit="MB")
    yield run.row("memory/worker", worker, unit="MB")
    samples = _sample_engine_memory(run)
    yield run.row("memory/growth", max(samples[-1], samples[-2]) - samples[0], unit="MB")
    yield run.row("memory/engine", samples[-1], unit="MB")


def _memory_after_completions(
    product: MeasuredApplication, baseline: MeasuredApplication, count: int
) -> tuple[float, float]:
    """Complete `count` tasks on each server, and return the megabytes that each then uses."""
    for side in (product, baseline):
        side.work(side.steps[0](), count)
    return _resident_megabytes(product), _resident_megabytes(baseline)


def _resident_megabytes(side: MeasuredApplication) -> float:
    return max(psutil.Process(pid).memory_info().rss for pid in side.server.pids) / _MB


def measure_worker_memory(url: str) -> float:
    """Start a worker, wait for its first heartbeat, and return its resident memory in megabytes."""
    database = open_database(url)
    try:
        with _running_worker(url) as process:
            deadline = time.monotonic() + _STARTUP_TIMEOUT
            while not _has_heartbeat(database):
                if process.poll() is not None or time.monotonic() > deadline:
                    raise NotServed(f"Expected a worker heartbeat within {_STARTUP_TIMEOUT:.0f} s, but there was none.")
                time.sleep(0.2)
            return float(psutil.Process(process.pid).memory_info().rss) / _MB
    finally:
        database.dispose()


def _has_heartbeat(database: Engine) -> bool:
    with database.connect() as connection:
        return connection.scalar(select(func.count()).select_from(WorkerSign)) != 0


@contextmanager
def _running_worker(url: str) -> Iterator[subprocess.Popen[bytes]]:
    with tempfile.TemporaryDirectory(prefix="saanphaen-bench-") as folder:
        settings = {
            "SAANPHAEN_DATABASE_URL": url,
            "SAANPHAEN_DATA_DIR": folder,
            "SAANPHAEN_SECRET_KEY": SECRET,
            "SAANPHAEN_LOG_LEVEL": "WARNING",
        }
        process = subprocess.Popen(
            [sys.executable, "-m", "saanphaen.web.cli", "worker", "--with-parent"],
            stdin=subprocess.PIPE,
            env=without_installation(os.environ) | settings,
        )
        try:
            yield process
        finally:
            process.terminate()
            process.wait()
            if process.stdin is not None:
                process.stdin.close()


def _sample_engine_memory(run: BenchmarkRun) -> list[float]:
    """Complete tasks in a subprocess, and return its memory samples in megabytes, starting after the warm-up."""
    warm_up, count = run.full_or_quick((6_000, 20_000), (20, 80))
    with run.database() as url:
        command = (sys.executable, "-m", "tests.benchmarks.engine.completing", "--database", url)
        sizes = ("--warm-up", str(warm_up), "--count", str(count))
        process = subprocess.run([*command, *sizes], check=True, capture_output=True)
    return [byte_count / _MB for byte_count in json.loads(process.stdout)]
