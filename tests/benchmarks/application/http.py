"""Measures task completions per second over HTTP, with 2 web processes and 4 clients on the same machine.

The web processes run as under `saanphaen serve`. Each client has its own province, and signs in first as its planner
and then as its governor. It sends the task's form as the page does, with the CSRF token and the idempotency key, and
the response redirects to the next task.

The baseline is a minimal Flask application with plain SQL that does the same work under the same server. The two are
measured alternately. A ratio of 1 means that the product is as fast as the baseline. `http/cpu` is the server's CPU
time for one completion.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from typing import TYPE_CHECKING, Final

from saanphaen.engine import Actor, SystemClock
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from tests.benchmarks.application.clients import Client, MeasuredApplication, complete, take_turns
from tests.benchmarks.baselines.approvals import ApprovalBaseline
from tests.benchmarks.baselines.flask_app import TABLES
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import (
    Browser,
    InProcessBrowser,
    RunningServer,
    in_this_process,
    serve_module,
    serve_product,
)
from tests.benchmarks.timing import Timings
from tests.benchmarks.workloads import installation

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

PROCESSES: Final = 2
THREADS: Final = 8
CLIENTS: Final = 4
_PASSWORD: Final = "วัดความเร็ว หนึ่งจังหวัด"


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Measure both applications with 4 clients and then with one. When profiling, use one client in this process."""
    if run.profile is not None:
        yield from _in_this_process(run)
        return
    application, baseline = _measure(
        run, clients=CLIENTS, instance_count=run.full_or_quick(300, 24), tasks_per_turn=run.full_or_quick(15, 3)
    )
    yield run.row("http", application.rate, baseline.rate, "1/s")
    yield run.row("http/p95", application.p95, baseline.p95)
    yield run.row("http/cpu", application.cpu_per_completion, baseline.cpu_per_completion)
    application, baseline = _measure(
        run, clients=1, instance_count=run.full_or_quick(100, 8), tasks_per_turn=run.full_or_quick(20, 4)
    )
    yield run.row("http/one-client", application.rate, baseline.rate, "1/s")


def _measure(
    run: BenchmarkRun, *, clients: int, instance_count: int, tasks_per_turn: int
) -> tuple[MeasuredApplication, MeasuredApplication]:
    provinces = installation.province_codes()[:clients]
    with (
        run.database() as url,
        run.database(empty=True) as baseline_url,
        product_side(url, provinces, instance_count) as application,
        baseline_side(baseline_url, provinces, instance_count) as baseline,
    ):
        take_turns((application, baseline), tasks_per_turn=tasks_per_turn, warm_up=run.full_or_quick(5, 1))
        return application, baseline


def _in_this_process(run: BenchmarkRun) -> Iterator[Measurement]:
    """Complete tasks without a server, so that the profiler sees the web application's code."""
    province = installation.province_codes()[0]
    with (
        run.database() as url,
        installation.installed(url, "bench-approval") as engine,
        in_this_process(url) as client,
    ):
        prepare(engine, [province], run.full_or_quick(200, 40))
        person = installation.planner(province)
        browser = InProcessBrowser(0, client=client)
        browser.sign_in(person.id.lower(), _PASSWORD)
        times = Timings()
        for task in _open_tasks(engine, person.capacity, 1_000):
            with run.profiled():
                times.time_call(partial(complete, browser, task))
        yield run.row("http/in-this-process", times.median)
        yield run.row("http/in-this-process/cpu", times.median_cpu)


@contextmanager
def product_side(
    url: str, provinces: Sequence[str], instance_count: int, *, processes: int = PROCESSES
) -> Iterator[MeasuredApplication]:
    """Serve the product with waiting instances in these provinces. Their steps are drafting and then signing."""
    with installation.installed(url, "bench-approval") as engine:
        prepare(engine, provinces, instance_count)
        with serve_product(url, processes=processes, threads=THREADS) as server, ExitStack() as connections:

            def clients(role: str, person: Callable[[str], Actor]) -> list[Client]:
                return [
                    Client(
                        signed_in(server, connections, person(province).id),
                        _open_tasks(engine, f"{role}@{province}", instance_count),
                    )
                    for province in provinces
                ]

            steps = [
                partial(clients, installation.PLANNERS, installation.planner),
                partial(clients, installation.GOVERNOR, installation.governor),
            ]
            yield MeasuredApplication(server, steps)


@contextmanager
def baseline_side(
    url: str, provinces: Sequence[str], instance_count: int, *, processes: int = PROCESSES
) -> Iterator[MeasuredApplication]:
    """Serve the baseline application with the same workload as `product_side`."""
    with closing(ApprovalBaseline(url)) as approvals:
        approvals.connection.script(TABLES)
        for province in provinces:
            for role in ("planner", "governor"):
                approvals.connection.execute(
                    "INSERT INTO bare_person VALUES (?, ?)", (f"{role}@{province}", f"{role} {province}")
                )
                approvals.connection.execute(
                    "INSERT INTO bare_holding VALUES (?, ?)", (f"{role}@{province}", f"{role}@{province}")
                )
        for number in range(instance_count):
            province = provinces[number % len(provinces)]
            approvals.start(f"planner@{province}", {"unit": province})
        module = (
            "tests.benchmarks.baselines.server",
            "--database",
            url,
            "--workers",
            str(processes),
            "--threads",
            str(THREADS),
        )
        with serve_module(module, {}, "/sign-in", processes=processes) as server, ExitStack() as connections:

            def clients(role: str) -> list[Client]:
                return [
                    Client(
                        signed_in(server, connections, f"{role}@{province}"),
                        approvals.open_tasks_of(f"{role}@{province}"),
                    )
                    for province in provinces
                ]

            yield MeasuredApplication(server, [partial(clients, "planner"), partial(clients, "governor")])


def prepare(engine: ProcessEngine, provinces: Sequence[str], instance_count: int) -> None:
    """Create accounts for the provinces' planners and governors, and start the instances across the provinces."""
    password_hash = hash_password(_PASSWORD)
    now = SystemClock().now()
    with engine.unit_of_work() as uow:
        for province in provinces:
            for person in (installation.planner(province).id, installation.governor(province).id):
                service.create_account(
                    uow.session, person_id=person, login=person.lower(), password_hash=password_hash, now=now
                )
    for number in range(instance_count):
        province = provinces[number % len(provinces)]
        engine.start("bench-approval", installation.offices(province), f"bench:http:{number}")


def signed_in(server: RunningServer, connections: ExitStack, login: str) -> Browser:
    """Return a signed-in browser that the exit stack closes, because a stopping server waits for open connections."""
    browser = connections.enter_context(closing(Browser(server.port)))
    browser.sign_in(login, _PASSWORD)
    return browser


def _open_tasks(engine: ProcessEngine, group: str, limit: int) -> list[str]:
    return [task.id for task in engine.tasks(candidate_groups=[group], limit=limit)]
