"""Samples the database's locks and the processes' memory while the deadline day runs."""

from __future__ import annotations

import threading
import time
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Self

import psutil
import psycopg
from sqlalchemy import make_url

from tests.scale.cpu import ProcessGroup

_LOCK_INTERVAL = 0.1  # seconds
_MEMORY_INTERVAL = 2.0  # seconds
# A command locks the row of its process instance first, and that of each plan that it changes.
_LOCKS = """
SELECT
  (SELECT max(clock_timestamp() - xact_start) FROM pg_stat_activity JOIN pg_locks USING (pid)
   WHERE backend_xid IS NOT NULL AND mode IN ('RowShareLock', 'RowExclusiveLock')
     AND relation IN ('bpm_process_instance'::regclass, 'bpm_subscription'::regclass)
      OR relation = 'plan_document'::regclass AND mode = 'RowExclusiveLock'),
  (SELECT max(clock_timestamp() - waitstart) FROM pg_locks WHERE NOT granted)
"""


class Watch:
    """Records the peaks of each stage in a thread.

    `longest_lock` is the age of the oldest transaction that had locked any process or plan, so it is an upper bound for
    the time that one unit's plan was locked by others. A peak can be up to one interval too low.
    """

    def __init__(self, url: str, parts: Callable[[], Sequence[ProcessGroup]]) -> None:
        self.stage = ""
        self.longest_lock: dict[str, float] = defaultdict(float)  # seconds, by stage
        self.longest_wait: dict[str, float] = defaultdict(float)  # seconds that a statement waited for a lock, by stage
        self.peak_megabytes: Counter[str] = Counter()  # proportional set size, by part and in "all"
        self._url = make_url(url).set(drivername="postgresql").render_as_string(hide_password=False)
        self._parts = parts
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=self._watch_locks), threading.Thread(target=self._watch_memory)]

    def __enter__(self) -> Self:
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_error: object) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()

    def _watch_locks(self) -> None:
        with psycopg.connect(self._url, autocommit=True) as database:
            while not self._stop.is_set():
                stage = self.stage
                ages = database.execute(_LOCKS, prepare=True).fetchone()
                for peaks, age in zip((self.longest_lock, self.longest_wait), ages, strict=True):
                    peaks[stage] = max(peaks[stage], age.total_seconds() if age else 0.0)
                time.sleep(_LOCK_INTERVAL)

    def _watch_memory(self) -> None:
        while not self._stop.wait(_MEMORY_INTERVAL):
            now = Counter({part.name: sum(map(_megabytes, part.pids)) for part in self._parts()})
            now["all"] = now.total()
            self.peak_megabytes |= now


def _megabytes(pid: int) -> int:
    """Return the memory of a process and of all below it. Shared pages are divided among their users."""
    total = 0
    with suppress(psutil.NoSuchProcess):
        leader = psutil.Process(pid)
        for process in (leader, *leader.children(recursive=True)):
            with suppress(psutil.NoSuchProcess):
                total += process.memory_full_info().pss
    return total // 2**20
