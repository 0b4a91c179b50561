"""Worker processes with manual clocks. Each receives a time, runs the due jobs and reports back."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from multiprocessing.connection import Connection
from random import Random
from typing import Any

import structlog
from sqlalchemy.exc import SQLAlchemyError

from saanphaen.engine import EngineError
from saanphaen.workflows.install import open_engine
from tests.support.clock import ManualClock
from tests.support.engine.killed_workers import FORKS

_TIMEOUT_SECONDS = 300.0  # seconds: the machine may be very busy
_RETRY_SECONDS = 0.05


class ManualClockWorker:
    """One worker in a process of its own."""

    def __init__(self, url: str) -> None:
        self._ours, theirs = FORKS.Pipe()
        self._process = FORKS.Process(target=work, args=(theirs, url))
        self._process.start()
        theirs.close()

    def go(self, now: str) -> None:
        """Ask the worker to run the jobs that are due at `now`."""
        self._ours.send(now)

    def wait(self) -> None:
        """Wait until the worker has no due jobs left."""
        if not self._ours.poll(_TIMEOUT_SECONDS):
            raise TimeoutError("Expected a worker that comes to an end, but it works on and on.")
        self._ours.recv()

    def kill(self) -> None:
        """Kill the worker immediately."""
        self._process.kill()
        self._process.join()
        self._process.close()
        self._ours.close()


class WorkerPool:
    """Several workers on one database, which die and are replaced."""

    def __init__(self, url: str, count: int, random: Random) -> None:
        self.url = url
        self._random = random
        self._workers = [ManualClockWorker(url) for _ in range(count)]
        self.killed = 0

    def work(self, now: str, *, kill: bool = False, meanwhile: Callable[[], None] | None = None) -> None:
        """Run the due jobs in all workers. With `kill`, one worker is killed and replaced midway."""
        for worker in self._workers:
            worker.go(now)
        if meanwhile is not None:
            time.sleep(self._random.uniform(0, 0.05))
            meanwhile()
        if kill:
            time.sleep(self._random.uniform(0, 0.05))
            number = self._random.randrange(len(self._workers))
            self._workers[number].kill()
            self._workers[number] = ManualClockWorker(self.url)
            self._workers[number].go(now)
            self.killed += 1
        for worker in self._workers:
            worker.wait()

    def end(self) -> None:
        """Kill all workers."""
        for worker in self._workers:
            worker.kill()


@contextmanager
def running_workers(url: str, count: int, random: Random) -> Iterator[WorkerPool]:
    """Start a pool of workers, and kill them on exit."""
    pool = WorkerPool(url, count, random)
    try:
        yield pool
    finally:
        pool.end()


def work(pipe: Connection[Any, Any], url: str) -> None:
    """Run the due jobs for each time that arrives on the pipe."""
    logging.disable(logging.CRITICAL)
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.CRITICAL))
    clock = ManualClock()
    engine = None
    while True:
        clock.set(pipe.recv())
        while True:
            try:
                engine = engine or open_engine(url, clock=clock)
                engine.run_due()
                break
            except (EngineError, SQLAlchemyError):  # the database restarts
                time.sleep(_RETRY_SECONDS)
        pipe.send("done")
