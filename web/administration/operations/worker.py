"""Writes the workers' heartbeats to the database. `worker_monitor` reads them."""

from __future__ import annotations

import datetime as dt
import os
import socket
import threading
import time
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from sqlalchemy import delete, or_

from saanphaen.engine import EngineError
from saanphaen.web.administration.operations.models import WorkerSign

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

HEARTBEAT_INTERVAL: Final = dt.timedelta(seconds=10)
LATE_AFTER: Final = dt.timedelta(seconds=35)  # Pages poll every 15 seconds, so a warning shows within a minute.
MAX_JOB_DURATION: Final = dt.timedelta(minutes=10)
"""How long a worker may spend on one job and still count as alive."""
_FORGOTTEN_AFTER: Final = dt.timedelta(days=1)
_MAX_CLOCK_SKEW: Final = dt.timedelta(minutes=1)
"""A heartbeat further in the future was written before the clock was set back. A live worker writes a new one."""
_MAX_NAME_LENGTH: Final = 200


class HeartbeatWriter:
    """Writes a worker's heartbeat. The worker calls it after every poll, and `write_until_stopped` covers long jobs."""

    def __init__(self, engine: ProcessEngine) -> None:
        self._engine = engine
        self._name = f"{socket.gethostname()}:{os.getpid()}"[:_MAX_NAME_LENGTH]
        self._last_written_at: dt.datetime | None = None
        # monotonic, so that a clock change cannot make a hung worker seem alive
        self._last_poll: float | None = None

    def __call__(self, now: dt.datetime) -> None:
        """Write a heartbeat, unless one was written recently."""
        self._last_poll = time.monotonic()
        if self._is_due(now, HEARTBEAT_INTERVAL * 0.9):
            self._write_heartbeat(now)

    def write_until_stopped(self, ended: threading.Event) -> None:
        """Write heartbeats from a separate thread until `ended` is set, unless the worker has stopped polling."""
        while not ended.wait(HEARTBEAT_INTERVAL.total_seconds()):
            with suppress(EngineError):  # If the database is unavailable, the next round tries again.
                with self._engine.reading() as read:
                    now = read.now
                is_polling = (
                    self._last_poll is not None
                    and time.monotonic() - self._last_poll <= MAX_JOB_DURATION.total_seconds()
                )
                if is_polling and self._is_due(now, HEARTBEAT_INTERVAL * 1.5):
                    self._write_heartbeat(now)

    def _is_due(self, now: dt.datetime, pause: dt.timedelta) -> bool:
        """Return whether the last heartbeat is too old, or is in the future because the clock was set back."""
        return self._last_written_at is None or not dt.timedelta() <= now - self._last_written_at < pause

    def _write_heartbeat(self, now: dt.datetime) -> None:
        with self._engine.unit_of_work() as uow:
            is_other_worker = WorkerSign.name != self._name
            is_stale = or_(WorkerSign.seen_at < now - _FORGOTTEN_AFTER, WorkerSign.seen_at > now + _MAX_CLOCK_SKEW)
            uow.session.execute(delete(WorkerSign).where(is_other_worker, is_stale))
            heartbeat = uow.session.get(WorkerSign, self._name)
            if heartbeat is None:
                uow.session.add(WorkerSign(name=self._name, started_at=now, seen_at=now))
            else:
                heartbeat.seen_at = now
        self._last_written_at = now

    def withdraw(self) -> None:
        """Delete the heartbeat when the worker shuts down normally."""
        with self._engine.unit_of_work() as uow:
            uow.session.execute(delete(WorkerSign).where(WorkerSign.name == self._name))
