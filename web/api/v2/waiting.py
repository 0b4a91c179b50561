"""Long polling. Waiting requests hold no database connection; one watcher thread reads for all and wakes them."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Collection, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Final, TypeVar

import structlog
from flask import current_app, request

from saanphaen.engine import ProcessEngine
from saanphaen.web.api.common.authentication import caller, reauthenticate
from saanphaen.web.api.common.problems import ApiProblem
from saanphaen.web.core.composition import composition
from saanphaen.web.core.runtime.cpu_slots import ABANDONED, WAITING

T = TypeVar("T")
DEFAULT_WAIT_MS: Final = 10_000
MAX_WAIT_MS: Final = 60_000
# seconds that a surplus poll, which exceeds the quota `POLLS`, may wait
SURPLUS_PAUSE: Final = 0.5
# seconds between the watcher's database reads
INTERVAL: Final = 0.25
EXTENSION: Final = "saanphaen_watcher"

log = structlog.get_logger(__name__)


@dataclass(frozen=True, eq=False, slots=True)
class WaiterQuota:
    """How many requests of one kind can wait in a server process. Each of them keeps an idle thread."""

    per_account: int
    total: int


# The Python SDK opens at most 100 connections, and polls must leave some of them for its other calls.
POLLS: Final = WaiterQuota(per_account=64, total=256)
SURPLUS_POLLS: Final = WaiterQuota(per_account=16, total=64)
RESULTS: Final = WaiterQuota(per_account=64, total=128)


@dataclass(frozen=True, slots=True)
class JobPollFilter:
    """The jobs that a poll asks for. None means that there is no restriction."""

    type: str
    limit: int
    tenants: Collection[str] | None
    process_ids: Collection[str] | None

    def take(self, available: dict[tuple[str, str | None, str], int]) -> bool:
        """Subtract this poll's share from the counts, so that one job wakes one poll. Return whether it got any."""
        remaining = self.limit
        for (job_type, tenant, process_id), count in available.items():
            if (
                job_type == self.type
                and (self.tenants is None or tenant in self.tenants)
                and (self.process_ids is None or process_id in self.process_ids)
            ):
                available[job_type, tenant, process_id] = max(0, count - remaining)
                remaining = max(0, remaining - count)
        return remaining < self.limit


@dataclass(eq=False, slots=True)
class Waiter:
    """A request that waits for jobs, or for the end of the instance with an ID."""

    account: int
    quota: WaiterQuota
    is_abandoned: Callable[[], bool]
    waiting_for: JobPollFilter | str | None = None
    woken: threading.Event = field(default_factory=threading.Event)

    def wait(self, target: JobPollFilter | str, deadline: float) -> bool:
        """Block until it is worth reading again. Return False after a timeout, a disconnect or a shutdown."""
        if (seconds := deadline - time.monotonic()) <= 0:
            return False
        self.woken.clear()
        self.waiting_for = target
        with request.environ.get(WAITING, nullcontext)():
            woken = self.woken.wait(seconds)
        self.waiting_for = None
        return woken and not self.is_abandoned()


class Watcher:
    """Keeps the waiters of one process, oldest first. Its thread runs only while there are any."""

    def __init__(self, engine: ProcessEngine) -> None:
        self.waiters: list[Waiter] = []
        self._engine = engine
        self._lock = threading.Lock()
        self._running = False

    @contextmanager
    def watching(self, waiter: Waiter) -> Iterator[Waiter | None]:
        """Register a waiter for the block. Yield None instead if its quota is used up."""
        if not self._admit(waiter):
            yield None
            return
        try:
            yield waiter
        finally:
            with self._lock:
                self.waiters.remove(waiter)

    def _admit(self, waiter: Waiter) -> bool:
        with self._lock:
            accounts = [other.account for other in self.waiters if other.quota is waiter.quota]
            if len(accounts) >= waiter.quota.total or accounts.count(waiter.account) >= waiter.quota.per_account:
                return False
            if not self._running:
                threading.Thread(target=self._run, name="api-watcher", daemon=True).start()
                self._running = True
            self.waiters.append(waiter)
            return True

    def _run(self) -> None:
        while True:
            time.sleep(INTERVAL)
            with self._lock:
                if not (waiters := list(self.waiters)):
                    self._running = False
                    return
            for waiter in waiters:
                if waiter.is_abandoned():
                    waiter.woken.set()
            try:
                for waiter in self._ready(waiters):
                    waiter.woken.set()
            except Exception as error:  # noqa: BLE001 - the waiters still time out, and the next round tries again
                log.warning("api_watcher_failed", error=type(error).__name__)

    def _ready(self, waiters: list[Waiter]) -> list[Waiter]:
        """Return the waiters whose jobs are available or whose instance has ended."""
        targets = {waiter: waiter.waiting_for for waiter in waiters if not waiter.woken.is_set()}
        polls = {waiter: target for waiter, target in targets.items() if isinstance(target, JobPollFilter)}
        awaited_instances = {waiter: target for waiter, target in targets.items() if isinstance(target, str)}
        with self._engine.reading() as read:
            available = read.jobs.count_available({target.type for target in polls.values()}) if polls else {}
            instances = read.instances.get_many(awaited_instances.values()) if awaited_instances else {}
        ready = [waiter for waiter, target in polls.items() if target.take(available)]
        return ready + [
            waiter for waiter, instance_id in awaited_instances.items() if instances[instance_id].ended_at is not None
        ]


@contextmanager
def reserve_result_waiter() -> Iterator[Waiter]:
    """Reserve a slot for waiting until an instance ends.

    Enter this block before starting the instance, because clients repeat the request after a 503.
    """
    with _reserve_waiter(RESULTS) as waiter:
        if waiter is None:
            raise ApiProblem(
                HTTPStatus.SERVICE_UNAVAILABLE,
                "too_many_waiting",
                f"At most {RESULTS.per_account} starts per account and {RESULTS.total} in all can wait. Retry later.",
                title="RESOURCE_EXHAUSTED",
                headers={"Retry-After": "1"},
            )
        yield waiter


def poll(wanted_jobs: JobPollFilter, deadline: float, lease: Callable[[], list[T]]) -> list[T]:
    """Wait until `lease` returns jobs, or until the deadline.

    A surplus poll waits briefly or not at all. It is never refused, because a 503 makes an SDK throttle all its calls.
    """
    for quota, until in ((POLLS, deadline), (SURPLUS_POLLS, min(deadline, time.monotonic() + SURPLUS_PAUSE))):
        with _reserve_waiter(quota) as waiter:
            if waiter is None:
                continue
            while waiter.wait(wanted_jobs, until):
                reauthenticate()
                if jobs := lease():
                    return jobs
            break
    return []


def _reserve_waiter(quota: WaiterQuota) -> AbstractContextManager[Waiter | None]:
    watcher: Watcher = current_app.extensions.setdefault(EXTENSION, Watcher(composition().engine))
    return watcher.watching(Waiter(caller().id, quota, abandonment_check()))


def abandonment_check() -> Callable[[], bool]:
    """Return a function that checks whether this request's client has disconnected or the server is stopping."""
    check: Callable[[], bool] = request.environ.get(ABANDONED, lambda: False)
    return check


def deadline_after(request_timeout: int) -> float:
    """Return the monotonic time at which a wait ends. The timeout is in milliseconds, and 0 selects the default."""
    return time.monotonic() + min(request_timeout or DEFAULT_WAIT_MS, MAX_WAIT_MS) / 1000
