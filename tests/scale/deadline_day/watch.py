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
# A row lock shows as a lock on its table. A message to a plan locks the row of its subscription.
_LOCKING = """
SELECT pid, xact_start, 'waiting' FROM pg_stat_activity WHERE wait_event_type = 'Lock'
UNION
SELECT pid, xact_start, CASE relation WHEN 'bpm_process_instance'::regclass THEN 'process' ELSE 'plan' END
FROM pg_stat_activity JOIN pg_locks USING (pid)
WHERE wait_event_type IS DISTINCT FROM 'Lock' AND backend_xid IS NOT NULL AND mode <> 'AccessShareLock'
  AND relation IN ('bpm_process_instance'::regclass, 'plan_document'::regclass, 'bpm_subscription'::regclass)
"""


class Watch:
    """Records the peaks of each stage in a thread.

    `longest` has the longest time that one transaction spent in each state, to within one interval: "process" while it
    had locked any process instance, such as the national review, "plan" while it had locked any plan, even the user's
    own, and "waiting" for a lock.
    """

    def __init__(self, url: str, parts: Callable[[], Sequence[ProcessGroup]]) -> None:
        self.stage = ""
        self.longest: dict[tuple[str, str], float] = defaultdict(float)  # seconds, by stage and state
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
        seconds: dict[tuple[object, ...], float] = defaultdict(float)  # by transaction and state
        sampled_at = time.monotonic()
        with psycopg.connect(self._url, autocommit=True) as database:
            while not self._stop.wait(_LOCK_INTERVAL):
                transactions = database.execute(_LOCKING, prepare=True).fetchall()
                before, sampled_at = sampled_at, time.monotonic()
                for transaction in transactions:
                    seconds[transaction] += sampled_at - before
                    key = (self.stage, transaction[-1])
                    self.longest[key] = max(self.longest[key], seconds[transaction])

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
