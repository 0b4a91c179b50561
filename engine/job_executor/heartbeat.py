"""The worker's polling timer, based on APScheduler. It polls at an interval, and sooner if work is due."""

from __future__ import annotations

import datetime as dt
import logging
import threading
from collections.abc import Callable
from contextlib import suppress
from typing import Final

from apscheduler.executors.pool import ThreadPoolExecutor
from apscheduler.jobstores.base import JobLookupError
from apscheduler.schedulers.background import BackgroundScheduler
from apscheduler.triggers.interval import IntervalTrigger
from typing_extensions import override

from saanphaen.engine.logs import EventLog
from saanphaen.engine.store.forks import ForkListener, register_fork_listener

log = EventLog(__name__)
# Waking the worker during a poll is normal, and `_poll_once` handles it, but APScheduler would warn of a skipped run.
_scheduler_log = logging.getLogger("apscheduler.scheduler.heartbeat")
_scheduler_log.addFilter(lambda record: "maximum number of running instances" not in record.getMessage())

_JOB_ID: Final = "heartbeat"
_MIN_DELAY: Final = dt.timedelta(milliseconds=20)


class Heartbeat(ForkListener):
    """Calls a poll function repeatedly, never concurrently.

    The function returns the delay until the next poll, or None for the maximum interval.
    """

    def __init__(self, poll: Callable[[], dt.timedelta | None], *, max_interval: dt.timedelta) -> None:
        self._poll = poll
        self._max_interval = max_interval
        self._reset()
        register_fork_listener(self)

    @override
    def after_fork(self, *, in_child: bool) -> None:
        if in_child:  # a child has none of the parent's threads, which may have held locks
            self._reset()

    def _reset(self) -> None:
        self._executor = ThreadPoolExecutor()
        # Daemon threads, so that a process that dies does not hang on its heartbeat.
        self._scheduler = BackgroundScheduler(
            executors={"default": self._executor}, timezone=dt.UTC, daemon=True, logger=_scheduler_log
        )
        self._stop_lock = threading.Lock()
        self._running = False
        self._woken = False
        self._ended = threading.Event()
        self._clock_watcher = threading.Thread()

    def start(self) -> None:
        """Poll immediately, and then at least once per maximum interval."""
        if self._ended.is_set():  # a scheduler that was shut down cannot run jobs again
            self._reset()
        self._running = True
        self._scheduler.add_job(
            self._poll_once,
            IntervalTrigger(seconds=self._max_interval.total_seconds(), timezone=dt.UTC),
            id=_JOB_ID,
            max_instances=1,
            coalesce=True,
            misfire_grace_time=None,
            next_run_time=self._machine_now(),
        )
        self._scheduler.start()
        self._clock_watcher = threading.Thread(target=self._watch_system_clock, name="heartbeat-steady", daemon=True)
        self._clock_watcher.start()

    def stop(self) -> None:
        """Wait for the current poll to finish, and stop polling."""
        with self._stop_lock:  # `Worker.run_forever` and the caller of `Worker.stop` arrive here together.
            if not self._running:
                return
            self._running = False
            self._ended.set()
            self._clock_watcher.join()
            # The scheduler would wait while it holds the lock that the poll needs to schedule the next one.
            self._scheduler.shutdown(wait=False)
        self._executor.shutdown(wait=True)

    def wake_at(self, _moment: dt.datetime) -> None:
        """Poll immediately because new work was scheduled. That poll determines the next delay."""
        self._woken = True
        self._schedule_poll(dt.timedelta())

    def _poll_once(self) -> None:
        self._woken = False
        delay = self._poll()
        if self._woken:  # woken during this poll, when the scheduler could not start another
            delay = _MIN_DELAY
        if delay is not None and delay < self._max_interval:
            self._schedule_poll(max(delay, _MIN_DELAY))

    def _schedule_poll(self, delay: dt.timedelta) -> None:
        if self._running:
            with suppress(JobLookupError):  # Another thread is starting or stopping the scheduler.
                self._scheduler.modify_job(_JOB_ID, next_run_time=self._machine_now() + delay)

    def _watch_system_clock(self) -> None:
        """Poll immediately if the next poll is too far away, which means the system clock was set back."""
        while not self._ended.wait(self._max_interval.total_seconds() / 4):  # uses the monotonic clock
            job = self._scheduler.get_job(_JOB_ID)
            if job is not None and job.next_run_time - self._machine_now() > self._max_interval:
                log.warning("clock_set_back")
                self.wake_at(self._machine_now())

    def _machine_now(self) -> dt.datetime:
        """Return the system time, which the scheduler uses regardless of the engine's clock."""
        return dt.datetime.now(dt.UTC)  # noqa: TID251
