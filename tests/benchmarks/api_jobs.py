"""Measures jobs per second through `/v2`, and task pages with and without 60 open polls, on one server process."""

import json
import select
import sys
import time
from contextlib import ExitStack, closing
from http.client import HTTPConnection
from types import SimpleNamespace

from tests.benchmarks.databases import main
from tests.support.api import Api
from tests.support.bpmn import bundle, process
from web.cli.bench import installation
from web.cli.bench.clients import complete
from web.cli.bench.http import _prepare, _signed_in
from web.cli.bench.served import HOST, SECRET, serving

JOBS, BATCH, POLLS, PAGES, WARM_UP = 300, 20, 60, 100, 10
UNIT = "TH-52"
ASK = {"type": "external.bench", "timeout": 60_000, "maxJobsToActivate": BATCH, "requestTimeout": 60_000}


def send(connection, token, path, body):
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    connection.request("POST", f"/v2/jobs/{path}", json.dumps(body).encode(), headers)
    return connection


def time_jobs(api, port):
    api.engine.deploy(bundle(process("bench-job").start().service_task("work", ASK["type"]).end()))
    for _ in range(JOBS):
        api.engine.start("bench-job", {"unit": UNIT})
    token, began = api.token(UNIT), time.perf_counter()
    with closing(HTTPConnection(HOST, port)) as connection:
        for _ in range(JOBS // BATCH):
            for job in json.load(send(connection, token, "activation", ASK).getresponse())["jobs"]:
                send(connection, token, f"{job['jobKey']}/completion", {"variables": {"n": 1}}).getresponse().read()
    rate = JOBS / (time.perf_counter() - began)
    assert not api.engine.instances(process_id="bench-job", state="active")
    print(f"api/jobs: {rate:.0f} per second ({JOBS} jobs, one worker, batches of {BATCH})", flush=True)


def time_requests(name, target, request, tasks):
    times = []
    for task in tasks:
        began = time.perf_counter()
        request(task.id)
        times.append(1000 * (time.perf_counter() - began))
    times = sorted(times[WARM_UP:])
    median, p95 = times[PAGES // 2], times[PAGES * 95 // 100 - 1]
    verdict = "met" if p95 <= target else "MISSED"
    print(f"api/{name}: median {median:.1f} ms, p95 {p95:.1f} ms (target {target} ms: {verdict})", flush=True)


def time_pages(api, server, count):
    planner = installation.planner(UNIT)
    for _ in range(WARM_UP + PAGES):
        api.engine.start("bench-approval", installation.offices(UNIT))
    tasks = api.engine.tasks(candidate_groups=[planner.capacity], limit=WARM_UP + PAGES)
    with ExitStack() as stack:
        polls = [stack.enter_context(closing(HTTPConnection(HOST, server.port))) for _ in range(count)]
        for connection in polls:
            send(connection, api.token(UNIT), "activation", ASK)
        browser = _signed_in(server, stack, planner.id)

        def load(path):
            assert browser.get(path).status == 200, path

        for name, target, request in (
            ("inbox", 40, lambda _: load("/tasks")),
            ("open-task", 100, lambda task: load(f"/tasks/{task}")),
            ("complete-task", 200, lambda task: complete(browser, task)),
        ):
            time_requests(f"{name}, {count} polls", target, request, tasks)
        assert not select.select([one.sock for one in polls], [], [], 0)[0], "a poll ended early"


def measure(database, folder):
    values = {"DATABASE_URL": database, "DATA_DIR": folder, "SECRET_KEY": SECRET, "LOG_LEVEL": "WARNING", "API": 1}
    settings = {f"SAANPHAEN_{name}": str(value) for name, value in values.items()}
    with installation.installed(database, "bench-approval") as engine:
        _prepare(engine, [UNIT], 0)
        api = Api(SimpleNamespace(engine=engine))
        with serving(
            ("web.cli", "serve", "--workers", "1", "--with-parent"), settings, "/healthz", processes=1
        ) as server:
            time_jobs(api, server.port)
            for count in (0, POLLS):
                time_pages(api, server, count)


if __name__ == "__main__":
    main(sys.argv[1:], measure)
