"""Measures how long sixty people who sign in at the same moment wait for their first page.

They send their credentials to two web processes, as `saanphaen serve` runs them, and follow the redirect. The baseline
only hashes the same number of passwords, one per core at a time. `sign-ins/cpu` is the servers' CPU time for one
sign-in.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from statistics import median
from threading import Barrier
from typing import TYPE_CHECKING, Final

from saanphaen.engine import SystemClock
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password, matches_password_hash
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.served import Browser, InProcessBrowser, RunningServer, in_this_process, serve_product
from tests.benchmarks.timing import Timings
from tests.benchmarks.workloads import installation

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

PROCESSES: Final = 2
THREADS: Final = 8
_PASSWORD: Final = "วัดความเร็ว เช้าวันจันทร์"


@dataclass(frozen=True, slots=True)
class SimulatedOffice:
    """A server, and the logins of the people who sign in to it from one IP address."""

    server: RunningServer
    logins: Sequence[str]


@dataclass(slots=True)
class SignInTimings:
    """The timings of several rounds of simultaneous sign-ins, with one entry per round."""

    medians: list[float] = field(default_factory=list)  # ms
    slowest_times: list[float] = field(default_factory=list)  # ms
    cpu: list[float] = field(default_factory=list)  # ms per sign-in

    def record_round(self, finish_times: Sequence[float], cpu_ns: int) -> None:
        """Record when each sign-in finished, and the nanoseconds of CPU time that all of them used."""
        self.medians.append(median(finish_times))
        self.slowest_times.append(max(finish_times))
        self.cpu.append(cpu_ns / 1e6 / len(finish_times))


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Alternate between simultaneous sign-ins and hashing the same number of passwords."""
    people = run.full_or_quick(60, 8)
    if run.profile is not None:
        yield from _profile_sign_ins(run, people)
        return
    product_timings = SignInTimings()
    baseline_timings = SignInTimings()
    password_hash = hash_password(_PASSWORD)
    with run.database() as url, serve_office(url, people) as served_office:
        sign_in_at_once(served_office)  # warms up
        for _ in range(run.full_or_quick(5, 1)):
            cpu_before = served_office.server.cpu()
            finish_times = sign_in_at_once(served_office)
            product_timings.record_round(finish_times, served_office.server.cpu() - cpu_before)
            cpu_before = time.process_time_ns()
            finish_times = _run_concurrently(
                [partial(matches_password_hash, password_hash, _PASSWORD)] * people, threads=PROCESSES
            )
            baseline_timings.record_round(finish_times, time.process_time_ns() - cpu_before)
    yield run.row("sign-ins", median(product_timings.medians), median(baseline_timings.medians))
    yield run.row("sign-ins/last", median(product_timings.slowest_times), median(baseline_timings.slowest_times))
    yield run.row("sign-ins/cpu", median(product_timings.cpu), median(baseline_timings.cpu))


@contextmanager
def serve_office(url: str, people: int) -> Iterator[SimulatedOffice]:
    """Create accounts for the given number of people, and start a server for them."""
    with installation.installed(url) as engine:
        logins = _create_accounts(engine, people)
        with serve_product(url, processes=PROCESSES, threads=THREADS) as server:
            yield SimulatedOffice(server, logins)


def sign_in_at_once(served_office: SimulatedOffice) -> list[float]:
    """Sign everybody in at the same moment, and return the ms until each had the first page.

    Raises:
        NotServed: A sign-in failed.
    """
    browsers = [Browser(served_office.server.port) for _ in served_office.logins]
    for browser in browsers:
        browser.read_token("/sign-in")
    try:
        return _run_concurrently(
            [
                partial(browser.submit_credentials, login, _PASSWORD)
                for browser, login in zip(browsers, served_office.logins, strict=True)
            ]
        )
    finally:
        for browser in browsers:
            browser.close()


def _run_concurrently(actions: Sequence[Callable[[], object]], *, threads: int = 0) -> list[float]:
    """Start all actions together, or `threads` at a time, and return the ms until each finished."""
    thread_count = threads or len(actions)
    began = 0

    def begin() -> None:
        nonlocal began
        began = time.perf_counter_ns()

    def run_action(act: Callable[[], object]) -> float:
        act()
        return (time.perf_counter_ns() - began) / 1e6

    with ThreadPoolExecutor(thread_count, initializer=Barrier(thread_count, action=begin).wait) as pool:
        return list(pool.map(run_action, actions))


def _profile_sign_ins(run: BenchmarkRun, people: int) -> Iterator[Measurement]:
    """Sign people in one at a time without a server, so that the profiler sees the work."""
    times = Timings()
    with run.database() as url, installation.installed(url) as engine, in_this_process(url) as client:
        for login in _create_accounts(engine, people):
            browser = InProcessBrowser(0, client=client)
            browser.read_token("/sign-in")
            with run.profiled():
                times.time_call(partial(browser.submit_credentials, login, _PASSWORD))
    yield run.row("sign-ins/in-this-process", times.median)
    yield run.row("sign-ins/in-this-process/cpu", times.median_cpu)


def _create_accounts(engine: ProcessEngine, people: int) -> list[str]:
    """Create accounts for the given number of planners, one per province, and return the logins."""
    password_hash = hash_password(_PASSWORD)
    now = SystemClock().now()
    persons = [installation.planner(province_code).id for province_code in installation.province_codes()[:people]]
    with engine.unit_of_work() as uow:
        for person in persons:
            service.create_account(
                uow.session, person_id=person, login=person.lower(), password_hash=password_hash, now=now
            )
    return [person.lower() for person in persons]
