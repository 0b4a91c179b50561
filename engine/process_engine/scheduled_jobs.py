"""Runs the scheduled jobs (`Duty`) of the host and the engine. A failure is logged and blocks no other job."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Sequence

from sqlalchemy.orm import Session

from saanphaen.engine.errors import DatabaseUnavailable
from saanphaen.engine.logs import EventLog
from saanphaen.engine.ports import AsksWhen, Duty
from saanphaen.engine.unit_of_work import UnitOfWork

log = EventLog(__name__)

DueTimes = list[dt.datetime | None]
DueTime = dt.datetime | None
RunQuery = Callable[[Callable[[UnitOfWork], DueTime]], DueTime]
RunCommand = Callable[[Callable[[UnitOfWork], int], dt.datetime | None], int]


class ScheduledJobRunner:
    """Runs the scheduled jobs of one engine, each batch in its own unit of work."""

    def __init__(self, scheduled_jobs: Sequence[Duty], *, run_query: RunQuery, run_command: RunCommand) -> None:
        self._scheduled_jobs = tuple(scheduled_jobs)
        self._run_query = run_query
        self._run_command = run_command
        # The indexes of the scheduled jobs whose last batch failed.
        self._failed: set[int] = set()

    def run(
        self, due_times: DueTimes, now: dt.datetime, fixed_now: dt.datetime | None, stopping: Callable[[], bool]
    ) -> int:
        """Run the scheduled jobs until none is due, and return the number of items processed.

        Args:
            due_times: When each scheduled job is due, as returned by `read_due_times` or `read_due_times_separately`.
            now: The time with which the due times are compared.
            fixed_now: The time to use for every unit of work, or None to use the clock.
            stopping: Is called between batches, and returns True to stop early.
        """
        done = 0
        for index, earliest in enumerate(due_times):
            while not stopping() and (item_count := self._run_batch(index, earliest, now, fixed_now)):
                done += item_count
                earliest = self._read_due_time(index)  # noqa: PLW2901 (the job's remaining work may be due too)
        return done

    def earliest(self, due_times: DueTimes) -> dt.datetime | None:
        """Return the earliest time at which a scheduled job is due.

        A job whose last batch failed is ignored, so that it is retried at each poll and not in a busy loop.
        """
        candidates = [due_at for index, due_at in enumerate(due_times) if index not in self._failed]
        return min((due_at for due_at in candidates if due_at is not None), default=None)

    def read_due_times(self, uow: UnitOfWork) -> DueTimes:
        """Return when each scheduled job is due. This runs at every poll, so all share one transaction."""
        for scheduled_job in self._scheduled_jobs:
            if isinstance(scheduled_job, AsksWhen):
                scheduled_job.ask_when(uow.session)
        return [scheduled_job.earliest(uow.session) for scheduled_job in self._scheduled_jobs]

    def read_due_times_separately(self) -> DueTimes:
        """Return when each scheduled job is due, using one transaction each so that failures are isolated."""
        return [self._read_due_time(index) for index in range(len(self._scheduled_jobs))]

    def _run_batch(
        self, index: int, earliest: dt.datetime | None, now: dt.datetime, fixed_now: dt.datetime | None
    ) -> int:
        if earliest is None or earliest > now:
            self._failed.discard(index)
            return 0
        try:
            item_count = self._run_command(self._scheduled_jobs[index].run, fixed_now)
        except Exception as error:  # noqa: BLE001 - an error in the host's code must not stop the engine's jobs
            self._failed.add(index)
            self._log_failure("duty_failed", index, error)
            return 0
        self._failed.discard(index)
        if item_count:
            log.info("duty_done", extra={"duty": self._name(index), "count": item_count})
        return item_count

    def _read_due_time(self, index: int) -> dt.datetime | None:
        try:
            return self._run_query(lambda uow: self._scheduled_jobs[index].earliest(uow.session))
        except Exception as error:  # noqa: BLE001 - the other due times must still be read
            self._log_failure("duty_unreadable", index, error)
            return None

    def _log_failure(self, event: str, index: int, error: Exception) -> None:
        """Log a failure with its traceback, unless the cause is an unavailable or busy database."""
        if isinstance(error, DatabaseUnavailable):
            log.warning("duty_waits", extra={"duty": self._name(index), "reason": error.facts.get("reason", "")})
        else:
            log.warning(event, extra={"duty": self._name(index)}, exc_info=error)

    def _name(self, index: int) -> str:
        return type(self._scheduled_jobs[index]).__name__


class BatchedMigrations:
    """A scheduled job that processes migration batches. Add it to `Ports.duties` to enable them."""

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the oldest unfinished batch was requested, or None if there is none."""
        from saanphaen.engine.migration.batches import oldest_pending_batch_time

        return oldest_pending_batch_time(session)

    def run(self, uow: UnitOfWork) -> int:
        """Process the next queued migration."""
        return uow.migration_batches.run_next()


class ApprovedDrafts:
    """A scheduled job that deploys approved drafts at their effective time. Add it to `Ports.duties`."""

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the next approved draft is due for deployment, or None if there is none."""
        from saanphaen.engine.drafts.proposals import next_scheduled_deployment

        return next_scheduled_deployment(session)

    def run(self, uow: UnitOfWork) -> int:
        """Deploy the next approved draft that is due."""
        return uow.proposals.deploy_due()
