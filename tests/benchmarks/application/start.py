"""Measures the start-up time of a command, the engine and the web server, and the first use of a diagram.

`start/help` compares `saanphaen --help` with an interpreter that does nothing. `start/engine` compares a process that
opens the engine and the planning domain on a prepared database with one that opens a plain connection. `start` is the
time from the command to the first response, compared with the bare Flask application.

`start/diagram` is the difference between a new engine's first and second query for a task of the largest shipped
process. Its baseline parses the same XML.
"""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from functools import partial
from typing import Final

from lxml import etree
from sqlalchemy import text

from saanphaen.engine import open_database
from saanphaen.workflows.install import deploy_definitions, open_engine
from saanphaen.workflows.processes.definitions import bundle
from tests.benchmarks.baselines.approvals import ApprovalBaseline
from tests.benchmarks.baselines.flask_app import TABLES
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import serve_module, serve_product
from tests.benchmarks.timing import Timings, Work, alternate
from tests.benchmarks.workloads import installation

_LARGEST_PROCESS: Final = "provincial-plan"
_OPEN: Final = "import sys; from saanphaen.workflows.install import open_engine; open_engine(sys.argv[1]).close()"
_CONNECT: Final = "import sys; from saanphaen.engine import open_database; open_database(sys.argv[1]).connect().close()"


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Start everything several times, alternating between the product and the baseline."""
    with run.database() as url, run.database(empty=True) as baseline_url:
        with installation.installed(url, "bench-approval") as engine:
            deploy_definitions(engine)
            instance = engine.start("bench-approval", installation.offices("TH-52"), "bench:start")
            (task,) = engine.tasks(instance_id=instance.id)
        baseline = ApprovalBaseline(baseline_url)
        baseline.connection.script(TABLES)
        baseline.close()
        yield from _measure_processes(run, url, baseline_url)
        yield _measure_diagram_loading(run, url, task.id)


def _measure_processes(run: BenchmarkRun, url: str, baseline_url: str) -> Iterator[Measurement]:
    count = run.full_or_quick(7, 1)
    for name, product_arguments, baseline_arguments in (
        ("help", ("-m", "saanphaen.web.cli", "--help"), ("-c", "")),
        ("engine", ("-c", _OPEN, url), ("-c", _CONNECT, baseline_url)),
    ):
        # "floor" is the key of the baseline.
        sides = {
            "product": _interpreter_starts(product_arguments, count),
            "floor": _interpreter_starts(baseline_arguments, count),
        }
        times = alternate(sides, slice_size=1, warm_up=run.full_or_quick(1, 0))
        yield run.row(f"start/{name}", times["product"].median, times["floor"].median)
    served = {
        "product": _server_starts(url, count, bare=False),
        "floor": _server_starts(baseline_url, count, bare=True),
    }
    times = alternate(served, slice_size=1)
    yield run.row("start", times["product"].median, times["floor"].median)


def _interpreter_starts(arguments: tuple[str, ...], count: int) -> Work:
    for _ in range(count):
        yield partial(subprocess.run, [sys.executable, *arguments], check=True, stdout=subprocess.DEVNULL)


def _server_starts(url: str, count: int, *, bare: bool) -> Work:
    """Yield actions that each start a server. Stopping the server is not timed."""
    module = ("tests.benchmarks.baselines.server", "--database", url, "--workers", "1", "--threads", "8")
    for _ in range(count):
        with ExitStack() as opened:
            server = serve_module(module, {}, "/sign-in", processes=1) if bare else serve_product(url, processes=1)
            yield partial(opened.enter_context, server)


def _measure_diagram_loading(run: BenchmarkRun, url: str, task_id: str) -> Measurement:
    """Move the task to the largest process, and query it in engines that have not loaded any diagram."""
    database = open_database(url)
    with database.begin() as connection:
        latest = "(SELECT max(id) FROM bpm_process_definition WHERE key = :process)"
        connection.execute(
            text(f"UPDATE bpm_task SET definition_id = {latest} WHERE id = :task"),
            {"process": _LARGEST_PROCESS, "task": int(task_id)},
        )
    database.dispose()
    content = bundle(_LARGEST_PROCESS)[f"{_LARGEST_PROCESS}.bpmn"]
    first = Timings()
    second = Timings()
    baseline = Timings()
    for _ in range(run.full_or_quick(15, 3)):
        engine = open_engine(url)
        try:
            query_tasks = partial(engine.tasks, process_id=_LARGEST_PROCESS)
            engine.tasks(process_id="bench-approval")  # compiles the SQL without loading a diagram
            with run.profiled():
                first.time_call(query_tasks)
            second.time_call(query_tasks)
            baseline.time_call(partial(etree.fromstring, content))
        finally:
            engine.close()
    return run.row("start/diagram", max(first.median - second.median, 0), baseline.median)
