"""Runs background work in threads, so that it never delays the worker's timers."""

from __future__ import annotations

import datetime as dt
import logging
import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Callable
from typing import ClassVar

from engine import DatabaseUnavailable, ProcessEngine

log = logging.getLogger("workflows.jobs.runner")


class Runner(ABC):
    """One kind of background work. The worker calls it after each poll."""

    failure_event: ClassVar[str] = "background_job_failed"
    failure_level: ClassVar[int] = logging.WARNING
    offline_event: ClassVar[str] = "worker_without_database"

    def __init__(self, engine: ProcessEngine) -> None:
        self._engine = engine
        self._threads: dict[str, threading.Thread] = {}
        self._stopping = threading.Event()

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
        running = self._threads.get(name)
        if not (self._stopping.is_set() or (running and running.is_alive())):
            thread = threading.Thread(target=run, name=name, daemon=True)
            thread.start()
            self._threads[name] = thread

    def _log_failure(self, error: Exception, **labels: str) -> None:
        log.log(self.failure_level, self.failure_event, extra=labels, exc_info=error)
