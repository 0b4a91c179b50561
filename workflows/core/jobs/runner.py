"""Runs background work in threads, so that it never delays the worker's timers."""

from __future__ import annotations

import datetime as dt
import logging
import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Hashable, Iterable, Iterator
from contextlib import contextmanager
from typing import Any, ClassVar

from saanphaen.engine import DatabaseUnavailable, ProcessEngine
from saanphaen.workflows.core.jobs.backoff import DEFAULT_BACKOFF

log = logging.getLogger(__name__)


def poll_each(components: Iterable[Callable[[dt.datetime], object]], now: dt.datetime) -> None:
    """Call each part of the worker after a poll. An error in one is logged, and the later ones are still called."""
    for component in components:
        try:
            component(now)
        except DatabaseUnavailable:
            raise
        except Exception as error:  # One queue must not hold up the others.
            log.warning("background_job_failed", extra={"kind": type(component).__name__}, exc_info=error)


class Runner(ABC):
    """One kind of background work. The worker calls it after each poll."""

    failure_event: ClassVar[str] = "background_job_failed"
    failure_level: ClassVar[int] = logging.WARNING
    offline_event: ClassVar[str] = "worker_without_database"

    def __init__(self, engine: ProcessEngine) -> None:
        self._engine = engine
        self._threads: dict[str, threading.Thread] = {}
        self._starting = threading.Lock()  # Two threads may poll a runner.
        self._stopping = threading.Event()
        self._failed_at: dict[Hashable, dt.datetime] = {}

    @abstractmethod
    def __call__(self, now: dt.datetime, /) -> None:
        """Pass any due work to `_start`, and return at once."""

    def wait(self, timeout: float) -> None:
        """Wait at most `timeout` seconds for the running work to end."""
        deadline = time.monotonic() + timeout
        for thread in list(self._threads.values()):
            thread.join(max(0.0, deadline - time.monotonic()))

    def stop(self, *, timeout: float = 0) -> None:
        """Start no more work, and give the running work `timeout` seconds to end."""
        self._stopping.set()
        self.wait(timeout)

    def _start(self, work: Callable[[], object], **labels: str) -> None:
        """Run `work` in a thread, unless one with the same labels is running. Errors are logged with the labels."""

        def run() -> None:
            try:
                work()
            except DatabaseUnavailable as error:
                log.warning(self.offline_event, extra={**labels, "kind": type(error).__name__})
            except Exception as error:  # noqa: BLE001 (the next poll starts a new thread)
                self._log_failure(error, **labels)

        name = "-".join([type(self).__name__.lower(), *labels.values()])
        with self._starting:
            running = self._threads.get(name)
            if not (self._stopping.is_set() or (running and running.is_alive())):
                thread = threading.Thread(target=run, name=name, daemon=True)
                thread.start()
                self._threads[name] = thread

    @contextmanager
    def _isolated(
        self, item: Hashable, record: Callable[[Exception], object] | None = None, *, record_dequeues: bool = False
    ) -> Iterator[None]:
        """Keep an error in the work on one item from ending the loop over its queue.

        The error is logged and passed to `record`, which stores it for the item's owner. The item is also `_skipped`
        for a minute, so that it cannot stay first in line even if nothing can be written to its row. Only the loss of
        the database ends the loop, because that concerns every item.

        With `record_dequeues`, `record` takes the item out of the queue, so it is skipped only if that fails too.
        """
        try:
            yield
        except DatabaseUnavailable:
            raise
        except Exception as error:  # noqa: BLE001 (one item must not hold up the others)
            self._log_failure(error, kind=type(self).__name__)
            if not record_dequeues:
                self._failed_at[item] = self._engine.clock.now()
            if record is not None:
                with self._isolated(item):
                    record(error)

    def _skipped(self) -> list[Any]:
        """Return the items that have just failed in `_isolated`. The query for due items must leave them out."""
        now = self._engine.clock.now()
        for item, failed_at in list(self._failed_at.items()):
            if abs(now - failed_at) >= DEFAULT_BACKOFF.first:
                self._failed_at.pop(item, None)
        return list(self._failed_at)

    def _log_failure(self, error: Exception, **labels: str) -> None:
        log.log(self.failure_level, self.failure_event, extra=labels, exc_info=error)
