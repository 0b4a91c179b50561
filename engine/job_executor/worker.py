"""Runs what is due, each job in its own unit of work, from a heartbeat until it is told to stop."""

from __future__ import annotations

import datetime as dt
import threading
import time
from collections.abc import Callable
from typing import Final

from engine.errors import DatabaseUnavailable
from engine.job_executor.heartbeat import Heartbeat
from engine.logs import EventLog
from engine.process_engine import ProcessEngine

log = EventLog(__name__)

_TIDY_EVERY: Final = dt.timedelta(hours=1)


class Worker:
    """A background thread that runs due timers, retries and scheduled jobs. Several workers can share a database.

    `after_beat` is called with the current time after each poll, for example to record that the worker is alive.
    """

    def __init__(self, engine: ProcessEngine, *, after_beat: Callable[[dt.datetime], None] | None = None) -> None:
        self._engine = engine
        self._after_beat = after_beat  # the host's sign of life; work that falls due is a `Duty`
        self._stopping = threading.Event()
        self._heartbeat = Heartbeat(self._beat, longest=engine.config.heartbeat)
        self._tidied: float | None = None  # by the steady clock, which nobody sets
        self.last_beat: dt.datetime | None = None

    def start(self) -> None:
        """Start the background thread and return."""
        self._stopping.clear()
        self._engine.on_due = self._heartbeat.wake_at
        self._heartbeat.start()

    def stop(self) -> None:
        """Finish the current job, then stop the background thread."""
        self._stopping.set()
        self._engine.on_due = None
        self._heartbeat.stop()

    def run_forever(self) -> None:
        """Start the worker and block until `stop` or `request_stop` is called."""
        self.start()
        self._stopping.wait()
        self._heartbeat.stop()

    def request_stop(self) -> None:
        """Ask `run_forever` to return. This is safe to call from a signal handler."""
        self._stopping.set()

    def _beat(self) -> dt.timedelta | None:
        """Do what is due and tell how long nothing will be."""
        try:
            earliest = self._engine.work(stopping=self._stopping.is_set).next_at
            now = self._engine.clock.now()
            if self._tidied is None or time.monotonic() - self._tidied >= _TIDY_EVERY.total_seconds():
                self._engine.tidy()
                self._tidied = time.monotonic()
            if self._after_beat is not None:
                self._after_beat(now)
            self.last_beat = now
        except DatabaseUnavailable as error:
            log.warning("worker_without_database", extra={"reason": error.facts.get("reason", "")}, exc_info=True)
            return None
        return None if earliest is None else earliest - now
