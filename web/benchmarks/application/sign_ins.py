"""Sixty people of one office who sign in at the same moment, until each has the first page.

They send name and password together to 2 web processes as `saanphaen serve` runs them, and then ask for the page to
which they are led. The floor is the hashing alone: as many passwords, one on each core at a time. `sign-ins/cpu` is the
servers' processor time for one of them.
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

from engine import SystemClock
from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.served import Browser, InProcess, Server, in_this_process, product
from web.benchmarks.timing import Times
from web.benchmarks.workloads import installation
from web.organization.accounts import service
from web.organization.accounts.credentials.password_hashing import hash_password, is_password

if TYPE_CHECKING:
    from engine import ProcessEngine

PROCESSES: Final = 2
THREADS: Final = 8
_PASSWORD: Final = "วัดความเร็ว เช้าวันจันทร์"  # noqa: S105 - of a database that is thrown away


@dataclass(frozen=True, slots=True)
class Office:
    """People with accounts at one address, and what they sign in to."""

    server: Server
    logins: Sequence[str]


@dataclass(slots=True)
class Mornings:
    """What sixty sign-ins at once took, each time."""

    medians: list[float] = field(default_factory=list)  # ms
    lasts: list[float] = field(default_factory=list)  # ms
    cpu: list[float] = field(default_factory=list)  # ms for each

    def note(self, ended: Sequence[float], used: int) -> None:
        """Note when each was done, and the nanoseconds of processor time of all."""
        self.medians.append(median(ended))
        self.lasts.append(max(ended))
        self.cpu.append(used / 1e6 / len(ended))


def measure(run: Run) -> Iterator[Row]:
    """Let everybody sign in at once and hash as many passwords, in turns."""
    people = run.size(60, 8)
    if run.profile is not None:
        yield from _in_this_process(run, people)
        return
    own, floor = Mornings(), Mornings()
    stored = hash_password(_PASSWORD)
    with run.database() as url, office(url, people) as there:
        sign_in_at_once(there)  # warms up
        for _ in range(run.size(5, 1)):
            used = there.server.cpu()
            ended = sign_in_at_once(there)
            own.note(ended, there.server.cpu() - used)
            used = time.process_time_ns()
            ended = _at_once([partial(is_password, stored, _PASSWORD)] * people, threads=PROCESSES)
            floor.note(ended, time.process_time_ns() - used)
    yield run.row("sign-ins", median(own.medians), median(floor.medians))
    yield run.row("sign-ins/last", median(own.lasts), median(floor.lasts))
    yield run.row("sign-ins/cpu", median(own.cpu), median(floor.cpu))


@contextmanager
def office(url: str, people: int) -> Iterator[Office]:
    """Serve the product to so many people."""
    with installation.installed(url) as engine:
        logins = _accounts(engine, people)
        with product(url, processes=PROCESSES, threads=THREADS) as server:
            yield Office(server, logins)


def sign_in_at_once(there: Office) -> list[float]:
    """Let everybody sign in at the same moment; returns after how many ms each had the first page.

    Raises:
        NotServed: Somebody was refused.
    """
    browsers = [Browser(there.server.port) for _ in there.logins]
    for browser in browsers:
        browser.read_token("/sign-in")
    try:
        return _at_once(
            [partial(browser.enter, login, _PASSWORD) for browser, login in zip(browsers, there.logins, strict=True)]
        )
    finally:
        for browser in browsers:
            browser.close()


def _at_once(acts: Sequence[Callable[[], object]], *, threads: int = 0) -> list[float]:
    """Begin all acts together, or as many as there are threads; returns after how many ms each was done."""
    number, began = threads or len(acts), 0

    def begin() -> None:
        nonlocal began
        began = time.perf_counter_ns()

    def done(act: Callable[[], object]) -> float:
        act()
        return (time.perf_counter_ns() - began) / 1e6

    with ThreadPoolExecutor(number, initializer=Barrier(number, action=begin).wait) as pool:
        return list(pool.map(done, acts))


def _in_this_process(run: Run, people: int) -> Iterator[Row]:
    """Let one after another sign in without a server, so that the profile sees what it is made of."""
    times = Times()
    with run.database() as url, installation.installed(url) as engine, in_this_process(url) as client:
        for login in _accounts(engine, people):
            browser = InProcess(0, client=client)
            browser.read_token("/sign-in")
            with run.profiled():
                times.take(partial(browser.enter, login, _PASSWORD))
    yield run.row("sign-ins/in-this-process", times.median)
    yield run.row("sign-ins/in-this-process/cpu", times.median_cpu)


def _accounts(engine: ProcessEngine, people: int) -> list[str]:
    """Give planners of so many provinces accounts; returns the names."""
    secret, now = hash_password(_PASSWORD), SystemClock().now()
    persons = [installation.planner(place).id for place in installation.province_codes()[:people]]
    with engine.unit_of_work() as uow:
        for person in persons:
            service.create_account(uow.session, person_id=person, login=person.lower(), password_hash=secret, now=now)
    return [person.lower() for person in persons]
