"""Measures the time since each worker's last heartbeat, using a monotonic clock.

A heartbeat holds the system time. If the system clock is set back, a dead worker's last heartbeat is in the future, and
judging by the system clock alone would count that worker as alive until then.
"""

from __future__ import annotations

import datetime as dt
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Final

from flask import current_app
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.web.administration.operations.models import WorkerSign
from saanphaen.web.administration.operations.worker import LATE_AFTER

_MAX_WORKERS: Final = 20
_EXTENSION: Final = "saanphaen.watch"
_LATEST: Final = (
    select(WorkerSign.name, WorkerSign.started_at, WorkerSign.seen_at)
    .order_by(WorkerSign.seen_at.desc())
    .limit(_MAX_WORKERS)
)


@dataclass(frozen=True, slots=True)
class MonitoredWorker:
    """A worker and the time since its last heartbeat (`silence`)."""

    name: str
    started_at: dt.datetime
    seen_at: dt.datetime
    silence: dt.timedelta

    @property
    def is_alive(self) -> bool:
        """Whether the worker has a recent heartbeat."""
        return self.silence <= LATE_AFTER


class WorkerMonitor:
    """Remembers, within one process, each worker's last heartbeat and when it was first observed."""

    def __init__(self, monotonic_clock: Callable[[], float] = time.monotonic) -> None:
        self._monotonic = monotonic_clock
        self._heartbeats: dict[str, tuple[dt.datetime, float]] = {}

    def read_workers(self, session: Session, now: dt.datetime) -> list[MonitoredWorker]:
        """Return the workers that have written a heartbeat, the most recent first."""
        monotonic_now = self._monotonic()
        previous_heartbeats = self._heartbeats
        workers = []
        heartbeats = {}
        for name, started_at, seen_at in session.execute(_LATEST):
            previous = previous_heartbeats.get(name)
            heartbeats[name] = previous if previous is not None and previous[0] == seen_at else (seen_at, monotonic_now)
            silence = max(now - seen_at, dt.timedelta(seconds=monotonic_now - heartbeats[name][1]))
            workers.append(MonitoredWorker(name, started_at, seen_at if seen_at <= now else now - silence, silence))
        self._heartbeats = heartbeats
        return sorted(workers, key=lambda worker: worker.silence)


def monitored_workers(session: Session, now: dt.datetime) -> Sequence[MonitoredWorker]:
    """Return the workers as the current application's monitor sees them, the most recent heartbeat first."""
    monitor: WorkerMonitor = current_app.extensions.setdefault(_EXTENSION, WorkerMonitor())
    return monitor.read_workers(session, now)
