"""Gives each job to one runner at a time, retries it, and gives up on a job that keeps crashing its runner."""

from __future__ import annotations

import datetime as dt
import threading
from abc import abstractmethod
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from dataclasses import dataclass
from typing import Any, ClassVar, Final, TypeAlias

from sqlalchemy import ColumnElement, select, true, update
from typing_extensions import override

from saanphaen.engine import DatabaseUnavailable, EngineError, ProcessEngine, UnitOfWork
from saanphaen.workflows.core.jobs.backoff import DEFAULT_BACKOFF
from saanphaen.workflows.core.jobs.models import LeasedRow
from saanphaen.workflows.core.jobs.runner import Runner

LEASE: Final = dt.timedelta(minutes=5)
MAX_ATTEMPTS: Final = 3
HEARTBEAT_SECONDS: Final = 1.0

Save: TypeAlias = Callable[[UnitOfWork], object]
"""Stores a job's result, in the transaction that ends the job."""


class AttemptsExhaustedError(Exception):
    """No attempt at a job ended, so the job itself may be what crashes its runners."""


class JobStalledError(Exception):
    """A job has reported no progress within its `stall_timeout`."""


@dataclass(frozen=True, slots=True)
class Lease:
    """One claim of a job. It is lost when the job is claimed again, replaced, ended or deleted."""

    job_id: int
    # The job's version counter at the time of the claim. A write succeeds only while the row still has it.
    turn: int
    attempt: int


class LeasedRunner(Runner):
    """Runs the jobs of a table, oldest first. Any number of runners can share a database."""

    table: ClassVar[type[LeasedRow]]
    lease_time: ClassVar[dt.timedelta] = LEASE
    stall_timeout: ClassVar[dt.timedelta] = dt.timedelta(hours=1)
    retry_on: ClassVar[tuple[type[Exception], ...]] = ()
    # values that a claim writes to the subclass table's own columns
    on_claim: ClassVar[Mapping[str, object]] = {}
    # The values that are written when a job is released for another attempt.
    on_release: ClassVar[Mapping[str, object]] = {}
    # The values that end a job if `_fail` itself fails. Without any, the job returns when its lease expires.
    on_failure: ClassVar[Mapping[str, object]] = {}

    def __init__(self, engine: ProcessEngine) -> None:
        super().__init__(engine)
        self._id: ColumnElement[Any] = self.table.__mapper__.primary_key[0]
        self._current_lease: Lease | None = None

    @override
    def __call__(self, now: dt.datetime, /) -> None:
        if self._find_due_job(now, self._worker_may_start()) is not None:
            self._start(lambda: self.run_due(self._worker_may_start()))

    @override
    def stop(self, *, timeout: float = 0) -> None:
        """Stop, and release an unfinished job for another runner without using up an attempt."""
        super().stop(timeout=timeout)
        if (lease := self._current_lease) is not None:
            self._release(lease, dt.timedelta(), attempts=lease.attempt - 1)

    def run_due(self, *where: ColumnElement[bool]) -> int:
        """Run the due jobs that match `where` in this thread, and return how many were claimed."""
        claimed = 0
        while not self._stopping.is_set():
            previous_lease = self._find_due_job(self._engine.clock.now(), *where)
            if previous_lease is None:
                break
            with self._turn(), self._isolated(previous_lease.job_id):
                if not self._stopping.is_set() and (lease := self._claim(previous_lease, *where)) is not None:
                    claimed += 1
                    self._current_lease = lease
                    try:
                        self._attempt(lease)
                    finally:
                        self._current_lease = None
        return claimed

    @abstractmethod
    def _execute(self, lease: Lease) -> None:
        """Do the work, and call `_finish`."""

    @abstractmethod
    def _fail(self, lease: Lease, error: Exception) -> None:
        """Record with `_finish` that the job has failed and is not retried."""

    def _turn(self) -> AbstractContextManager[None]:
        """Wait for what the runners of a process share. The job is not claimed yet, so another process may take it."""
        return nullcontext()

    def _scope(self) -> ColumnElement[bool]:
        """Select the rows of the table that belong to this runner."""
        return true()

    def _worker_may_start(self) -> ColumnElement[bool]:
        """Select the due jobs that the worker need not put off. A direct call of `run_due` runs the others too."""
        return true()

    def _renew(self, lease: Lease, /, **values: object) -> None:
        """Store progress and extend the lease."""
        self._write(lease, {**values, "due_at": self._engine.clock.now() + self.lease_time})

    def _finish(self, lease: Lease, save: Save | None = None, /, **values: object) -> None:
        """End the job and store its result."""
        self._write(lease, {**values, "due_at": None}, save=save)

    def _abandon(self, lease: Lease) -> None:
        """Fail a hung job. Its thread cannot be killed, so the next poll starts another for the remaining jobs."""
        error = JobStalledError(f"no progress for {self.stall_timeout}")
        with self._isolated(lease.job_id):
            self._give_up(lease, error)
        self._threads.clear()
        self._log_failure(error)

    @contextmanager
    def _heartbeat(self, lease: Lease, progress: Callable[[], Mapping[str, object]] = dict) -> Iterator[None]:
        """Renew the lease and store the `progress` every second, so that a short lease suits a long job."""
        ended = threading.Event()

        def renew() -> None:
            # Counting heartbeats ignores a jump of the clock.
            last = progress()
            idle = 0.0
            while not ended.wait(HEARTBEAT_SECONDS):
                current = progress()
                idle = idle + HEARTBEAT_SECONDS if current == last else 0.0
                last = current
                with suppress(EngineError):  # the next heartbeat tries again
                    if idle > self.stall_timeout.total_seconds():
                        self._abandon(lease)
                        return
                    self._renew(lease, **current)

        thread = threading.Thread(target=renew, name=f"heartbeat-{type(self).__name__.lower()}", daemon=True)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()

    def _find_due_job(self, now: dt.datetime, *where: ColumnElement[bool]) -> Lease | None:
        """Return the latest lease of the job that has been due the longest, or None if no job is due."""
        table = self.table
        due = select(self._id, table.turn, table.attempts).where(table.due_at <= now, self._scope(), *where)
        if skipped := [item for item in self._skipped() if isinstance(item, int)]:
            due = due.where(self._id.not_in(skipped))
        with self._engine.reading() as read:
            row = read.session.execute(due.order_by(table.due_at, self._id).limit(1)).first()
        return None if row is None else Lease(*row)

    def _claim(self, previous_lease: Lease, *where: ColumnElement[bool]) -> Lease | None:
        """Take a new lease on a job. Return None if the job has changed, as when another runner has claimed it."""
        now = self._engine.clock.now()
        lease = Lease(previous_lease.job_id, previous_lease.turn + 1, previous_lease.attempt + 1)
        values = {**self.on_claim, "turn": lease.turn, "attempts": lease.attempt, "due_at": now + self.lease_time}
        return lease if self._write(previous_lease, values, self.table.due_at <= now, *where) else None

    def _attempt(self, lease: Lease) -> None:
        if lease.attempt > MAX_ATTEMPTS:
            exhausted = AttemptsExhaustedError(f"begun {MAX_ATTEMPTS} times and never ended")
            self._log_failure(exhausted)
            self._give_up(lease, exhausted)
            return
        try:
            self._execute(lease)
        except DatabaseUnavailable:  # the job returns when its lease expires
            raise
        except Exception as error:  # noqa: BLE001 (one job must not hold up the others)
            self._log_failure(error)
            if isinstance(error, self.retry_on) and lease.attempt < MAX_ATTEMPTS:
                self._release(lease, DEFAULT_BACKOFF.after(lease.attempt))
            else:
                self._give_up(lease, error)

    def _give_up(self, lease: Lease, error: Exception) -> None:
        """Fail a job. If the details cannot be stored, store at least that it has failed."""
        try:
            self._fail(lease, error)
        except Exception as second_error:
            if self.on_failure and not isinstance(second_error, DatabaseUnavailable):
                self._finish(lease, **self.on_failure)
            raise

    def _release(self, lease: Lease, delay: dt.timedelta, **values: object) -> None:
        due_at = self._engine.clock.now() + delay
        with suppress(DatabaseUnavailable):  # the job then returns when its lease expires
            self._write(lease, {**self.on_release, **values, "turn": lease.turn + 1, "due_at": due_at})

    def _write(
        self, lease: Lease, values: Mapping[str, object], *where: ColumnElement[bool], save: Save | None = None
    ) -> bool:
        """Update the job. If the lease is lost, write nothing and return False."""
        lease_conditions = self._id == lease.job_id, self.table.turn == lease.turn, self.table.due_at.is_not(None)
        with self._engine.unit_of_work() as uow:
            change = update(self.table).where(*lease_conditions, *where).values(changed_at=uow.now, **values)
            if uow.session.scalar(change.returning(self.table.turn)) is None:
                return False
            if save is not None:
                save(uow)
        return True
