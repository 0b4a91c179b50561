"""Measures jobs per second through `/v2`, the API for external workers, on one server process.

It also times the task pages with and without 60 open long-polling requests for jobs.

One worker activates 300 jobs in batches of 20, and completes them one at a time. The tasks are those of `http`.
"""

from __future__ import annotations

import json
import select
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, closing
from functools import partial
from http import HTTPStatus
from http.client import HTTPConnection
from types import SimpleNamespace

from tests.benchmarks.application.clients import complete
from tests.benchmarks.application.http import prepare, signed_in
from tests.benchmarks.measuring import (
    database_and_folder,
    latency_rows,
)
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import HOST, SECRET, RunningServer, serve_module
from tests.benchmarks.timing import Timings
from tests.benchmarks.workloads import installation
from tests.support.api.client import Api
from tests.support.engine.bpmn import bundle, process

JOBS = 300
BATCH = 20
POLLS = 60
PAGES = 100
WARM_UP = 10
UNIT = "TH-52"
ACTIVATION_REQUEST = {"type": "external.bench", "timeout": 60_000, "maxJobsToActivate": BATCH, "requestTimeout": 60_000}


def _send(connection: HTTPConnection, token: str, path: str, body: Mapping[str, object]) -> HTTPConnection:
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    connection.request("POST", f"/v2/jobs/{path}", json.dumps(body).encode(), headers)
    return connection


def _jobs_per_second(api: Api, port: int) -> float:
    api.engine.deploy(bundle(process("bench-job").start().service_task("work", ACTIVATION_REQUEST["type"]).end()))
    for _ in range(JOBS):
        api.engine.start("bench-job", {"unit": UNIT})
    token = api.token(UNIT)
    began = time.perf_counter()
    with closing(HTTPConnection(HOST, port)) as connection:
        for _ in range(JOBS // BATCH):
            for job in json.load(_send(connection, token, "activation", ACTIVATION_REQUEST).getresponse())["jobs"]:
                _send(connection, token, f"{job['jobKey']}/completion", {"variables": {"n": 1}}).getresponse().read()
    rate = JOBS / (time.perf_counter() - began)
    assert not api.engine.instances(process_id="bench-job", state="active")
    return rate


def _time_pages(run: BenchmarkRun, api: Api, server: RunningServer, open_polls: int) -> Iterator[Measurement]:
    planner = installation.planner(UNIT)
    count = WARM_UP + run.full_or_quick(PAGES, 5)
    for _ in range(count):
        api.engine.start("bench-approval", installation.offices(UNIT))
    tasks = api.engine.tasks(candidate_groups=[planner.capacity], limit=count)
    with ExitStack() as stack:
        polls = [stack.enter_context(closing(HTTPConnection(HOST, server.port))) for _ in range(open_polls)]
        for connection in polls:
            _send(connection, api.token(UNIT), "activation", ACTIVATION_REQUEST)
        browser = signed_in(server, stack, planner.id)

        def load(path: str) -> None:
            assert browser.get(path).status == HTTPStatus.OK, path

        requests: dict[str, Callable[[str], object]] = {
            "inbox": lambda _task: load("/tasks"),
            "open-task": lambda task: load(f"/tasks/{task}"),
            "complete-task": lambda task: complete(browser, task),
        }
        for name, request in requests.items():
            times = Timings()
            for task in tasks:
                times.time_call(partial(request, task.id))
            yield from latency_rows(run, f"api-jobs/{name}/{open_polls}-polls", times.wall[WARM_UP:])
        assert not select.select([poll.sock for poll in polls], [], [], 0)[0], "a poll ended early"


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the rate of one worker that takes jobs in batches, then the times of the pages."""
    with database_and_folder(run) as (database, folder), installation.installed(database, "bench-approval") as engine:
        values = {"DATABASE_URL": database, "DATA_DIR": folder, "SECRET_KEY": SECRET, "LOG_LEVEL": "WARNING", "API": 1}
        settings = {f"SAANPHAEN_{name}": str(value) for name, value in values.items()}
        prepare(engine, [UNIT], 0)
        api = Api(SimpleNamespace(engine=engine))
        command = ("saanphaen.web.cli", "serve", "--workers", "1", "--with-parent")
        with serve_module(command, settings, "/healthz", processes=1) as server:
            yield run.row("api-jobs", _jobs_per_second(api, server.port), unit="/s")
            for open_polls in (0, POLLS):
                yield from _time_pages(run, api, server, open_polls)
