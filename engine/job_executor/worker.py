"""The worker, which runs each due job in its own unit of work until it is stopped."""

from __future__ import annotations

import datetime as dt
import threading
import time
from collections.abc import Callable, Mapping
from typing import Final, Self, TypeVar

from saanphaen.engine.arguments import check_argument_type
from saanphaen.engine.callbacks import synchronous, synchronous_or_none
from saanphaen.engine.errors import DatabaseUnavailable, InvalidArgument, StateConflict
from saanphaen.engine.job_executor.heartbeat import Heartbeat
from saanphaen.engine.job_executor.subscription import JobFunction, Subscription
from saanphaen.engine.logs import EventLog
from saanphaen.engine.process_engine import ProcessEngine

log = EventLog(__name__)

F = TypeVar("F", bound=JobFunction)
_CLEANUP_INTERVAL: Final = dt.timedelta(hours=1)


class Worker:
    """A background thread that runs due timers, retries and scheduled jobs. Several workers can share a database.

    It also runs the functions registered with `job`. A `with` block starts and stops the worker.
    `after_beat` is called with the current time after each poll, for example to record that the worker is alive.
    The worker skips its hourly clean-up, which deletes data by its age, while `may_tidy` returns false.
    """

    def __init__(
        self,
        engine: ProcessEngine,
        *,
        after_beat: Callable[[dt.datetime], None] | None = None,
        may_tidy: Callable[[], bool] = lambda: True,
    ) -> None:
        self._engine = engine
        self._may_tidy = synchronous("may_tidy", may_tidy)
        self._after_beat = synchronous_or_none("after_beat", after_beat)  # for liveness reports, not scheduled jobs
        self._stopping = threading.Event()
        self._heartbeat = Heartbeat(self._poll, max_interval=engine.config.heartbeat)
        self._last_cleanup: float | None = None  # monotonic time
        self.last_beat: dt.datetime | None = None
        self._subscriptions: dict[str, Subscription] = {}
        self._threads: list[threading.Thread] | None = None  # None while the worker is not running

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_error: object) -> None:
        self.stop()

    def job(
        self,
        job_type: str,
        *,
        lock: dt.timedelta | None = None,
        errors: Mapping[type[Exception], str] | None = None,
        threads: int = 1,
    ) -> Callable[[F], F]:
        """Register the decorated function for external jobs. It takes a `Job` and returns variables or None.

        Args:
            job_type: The job type in the diagram.
            lock: The length of the lease, which is extended while the function runs. The default is
                `EngineConfig.lock_duration`.
            errors: BPMN error codes by exception class. Any other exception except `BpmnError` fails the attempt.
            threads: How many jobs of this type can run at once.

        Raises:
            InvalidArgument: A setting is invalid, or the type already has a function.
            AsyncCallback: The function is async.
            StateConflict: The worker is already running.
        """
        lease = self._engine.config.lock_duration if lock is None else lock
        check_argument_type("job_type", job_type, (str,))
        check_argument_type("lock", lease, (dt.timedelta,))
        check_argument_type("threads", threads, (int,))
        for error_class, code in (errors or {}).items():
            check_argument_type("a key of errors", error_class, (type,))
            check_argument_type("a value of errors", code, (str,))
        if not job_type or lease <= dt.timedelta(0) or threads < 1:
            raise InvalidArgument("Expected a job type, a positive lock and at least one thread.")

        def register(function: F) -> F:
            if self._threads is not None:
                raise StateConflict("Expected a stopped worker, but it is running. Register jobs before starting it.")
            if job_type in self._subscriptions:
                raise InvalidArgument(f"Expected one function for {job_type!r}, but it already has one.")
            self._subscriptions[job_type] = Subscription(
                engine=self._engine,
                job_type=job_type,
                function=synchronous(f"the job {job_type}", function),
                lock=lease,
                errors=errors or {},
                threads=threads,
            )
            return function

        return register

    def run_jobs(self) -> int:
        """Run the registered functions in this thread until no job waits, and return the number of attempts."""
        attempts = 0
        while new_attempts := sum(subscription.run_one() for subscription in self._subscriptions.values()):
            attempts += new_attempts
        return attempts

    def start(self) -> None:
        """Start the background threads and return."""
        self._stopping.clear()
        self._engine.on_due = self._heartbeat.wake_at
        self._heartbeat.start()
        if not any(thread.is_alive() for thread in self._threads or ()):
            self._threads = [
                threading.Thread(
                    target=subscription.serve, args=(self._stopping,), name=f"job-{subscription.job_type}", daemon=True
                )
                for subscription in self._subscriptions.values()
                for _ in range(subscription.threads)
            ]
            for thread in self._threads:
                thread.start()

    def stop(self) -> None:
        """Finish the current jobs, then stop the background threads."""
        self._stopping.set()
        self._engine.on_due = None
        self._heartbeat.stop()
        for thread in self._threads or ():
            if thread is not threading.current_thread():
                thread.join()
        self._threads = None

    def run_forever(self) -> None:
        """Start the worker and block until `stop` or `request_stop` is called."""
        with self:
            self._stopping.wait()

    def request_stop(self) -> None:
        """Ask `run_forever` to return. This is safe to call from a signal handler."""
        self._stopping.set()

    def _poll(self) -> dt.timedelta | None:
        """Run the due work, and return the time until more is due, or None if that is unknown."""
        try:
            earliest = self._engine.work(stopping=self._stopping.is_set).next_at
            now = self._engine.clock.now()
            if self._last_cleanup is None or time.monotonic() - self._last_cleanup >= _CLEANUP_INTERVAL.total_seconds():
                if self._may_tidy():
                    self._engine.tidy()
                self._last_cleanup = time.monotonic()
            if self._after_beat is not None:
                self._after_beat(now)
            self.last_beat = now
        except DatabaseUnavailable as error:
            log.warning("worker_without_database", extra={"reason": error.facts.get("reason", "")}, exc_info=True)
            return None
        return None if earliest is None else earliest - now
