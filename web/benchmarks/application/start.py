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

from engine import open_database
from web.benchmarks.baselines.approvals import ApprovalFloor
from web.benchmarks.baselines.flask_app import TABLES
from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.served import product, serving
from web.benchmarks.timing import Times, Work, alternate
from web.benchmarks.workloads import installation
from workflows.install import deploy_definitions, open_engine
from workflows.processes.definitions import bundle

_LARGEST: Final = "provincial-plan"
_OPEN: Final = "import sys; from workflows.install import open_engine; open_engine(sys.argv[1]).close()"
_CONNECT: Final = "import sys; from engine import open_database; open_database(sys.argv[1]).connect().close()"


def measure(run: Run) -> Iterator[Row]:
    """Start everything several times, alternating between the product and the baseline."""
    with run.database() as url, run.database(empty=True) as baseline_url:
        with installation.installed(url, "bench-approval") as engine:
            deploy_definitions(engine)
            instance = engine.start("bench-approval", installation.offices("TH-52"), "bench:start")
            (task,) = engine.tasks(instance_id=instance.id)
        baseline = ApprovalFloor(baseline_url)
        baseline.floor.script(TABLES)
        baseline.close()
        yield from _processes(run, url, baseline_url)
        yield _diagram(run, url, task.id)


def _processes(run: Run, url: str, baseline_url: str) -> Iterator[Row]:
    count = run.size(7, 1)
    for name, product_arguments, baseline_arguments in (
        ("help", ("-m", "web.cli", "--help"), ("-c", "")),
        ("engine", ("-c", _OPEN, url), ("-c", _CONNECT, baseline_url)),
    ):
        sides = {"product": _runs(product_arguments, count), "floor": _runs(baseline_arguments, count)}
        times = alternate(sides, slice_of=1, warm_up=run.size(1, 0))
        yield run.row(f"start/{name}", times["product"].median, times["floor"].median)
    served = {"product": _serves(url, count, bare=False), "floor": _serves(baseline_url, count, bare=True)}
    times = alternate(served, slice_of=1)
    yield run.row("start", times["product"].median, times["floor"].median)


def _runs(arguments: tuple[str, ...], count: int) -> Work:
    for _ in range(count):
        yield partial(subprocess.run, [sys.executable, *arguments], check=True, stdout=subprocess.DEVNULL)


def _serves(url: str, count: int, *, bare: bool) -> Work:
    """Yield actions that each start a server. Stopping the server is not timed."""
    module = ("web.benchmarks.baselines.server", "--database", url, "--workers", "1", "--threads", "8")
    for _ in range(count):
        with ExitStack() as opened:
            server = serving(module, {}, "/sign-in", processes=1) if bare else product(url, processes=1)
            yield partial(opened.enter_context, server)


def _diagram(run: Run, url: str, task_id: str) -> Row:
    """Move the task to the largest process, and query it in engines that have not loaded any diagram."""
    database = open_database(url)
    with database.begin() as connection:
        latest = "(SELECT max(id) FROM bpm_process_definition WHERE key = :process)"
        connection.execute(
            text(f"UPDATE bpm_task SET definition_id = {latest} WHERE id = :task"),  # noqa: S608 - constant SQL
            {"process": _LARGEST, "task": int(task_id)},
        )
    database.dispose()
    content = bundle(_LARGEST)[f"{_LARGEST}.bpmn"]
    first = Times()
    second = Times()
    baseline = Times()
    for _ in range(run.size(15, 3)):
        engine = open_engine(url)
        try:
            query_tasks = partial(engine.tasks, process_id=_LARGEST)
            engine.tasks(process_id="bench-approval")  # compiles the SQL without loading a diagram
            with run.profiled():
                first.take(query_tasks)
            second.take(query_tasks)
            baseline.take(partial(etree.fromstring, content))
        finally:
            engine.close()
    return run.row("start/diagram", max(first.median - second.median, 0), baseline.median)
