"""Finds jobs, runs due jobs and records failures. External jobs are handled in `job_leases`.

A job is automatic work, such as firing a timer or delivering a message. The engine runs internal jobs itself, and
separate worker programs lease external ones. A job is `held` while its instance is suspended.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from sqlalchemy import and_, bindparam, func, select, update

from saanphaen.engine.errors import InstanceNotFound, JobNotFound
from saanphaen.engine.execution.external_work import current_job_views
from saanphaen.engine.execution.jobs import POSTPONED_TEXT, read_payload, take_job
from saanphaen.engine.execution.rows import Columns, job_view
from saanphaen.engine.execution.run_locks import lock_instance, lock_instance_or_skip
from saanphaen.engine.services.authority import check_permission
from saanphaen.engine.services.due_dates import postponed_time
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.index_hints import hide_order, indexed_by
from saanphaen.engine.services.job_failures import JobFailure, fail_job
from saanphaen.engine.services.job_kinds import run_in_instance, run_start_job
from saanphaen.engine.services.job_leases import JOB_BY_ID, JobLeases
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.states import InstanceState, JobKind, JobState
from saanphaen.engine.store import JobRow
from saanphaen.engine.store.job import DUE, OPEN, TROUBLED
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.views import Job

_JOB: Final = JobRow.__table__.c
_DUE_NOW: Final = Prepared(
    select(_JOB.id).where(DUE, _JOB.due_at <= bindparam("now")).order_by(_JOB.due_at, _JOB.id).limit(bindparam("count"))
)
_EARLIEST: Final = Prepared(select(_JOB.due_at).where(DUE).order_by(_JOB.due_at, _JOB.id).limit(1))
# The job was read before its instance was locked: another transaction may have done it meanwhile.
_STILL_WAITING: Final = and_(_JOB.id == bindparam("key"), _JOB.state == str(JobState.WAITING))
_HOLD: Final = update(JobRow).where(_STILL_WAITING).values(held=True)
_POSTPONE: Final = update(JobRow).where(_STILL_WAITING).values(due_at=bindparam("at"))
_CANCEL: Final = update(JobRow).where(_STILL_WAITING).values(state=str(JobState.CANCELLED))


class Outcome(StrEnum):
    """The result of an attempt to run a job."""

    DONE = "done"
    GONE = "gone"  # The job is already done, cancelled or on hold.
    BUSY = "busy"  # Another transaction has locked the job's instance, so try again later.


@dataclass(frozen=True, slots=True)
class PostponedJob:
    """The job of a postponed step. It is stopped if its instance is suspended or its attempts have run out."""

    id: int
    is_stopped: bool


class Jobs(JobLeases):
    """Read jobs, run the engine's internal jobs, and lease external jobs to workers."""

    in_hand: Columns | None = None  #: The database row of the job most recently passed to `run`.

    def get(self, job_id: int, *, with_variables: bool = True) -> Job:
        """Return the job with this ID. Pass `with_variables=False` to skip loading its current variables.

        Raises:
            JobNotFound: The job does not exist.
        """
        row = self._load_row(job_id)
        return current_job_views(self._tx, [row])[0] if with_variables else job_view(row, with_variables=False)

    def get_many(self, job_ids: Sequence[int]) -> list[Job]:
        """Return jobs in the given order and with their current variables. Unknown IDs are omitted."""
        condition = _JOB.id.in_([parse_id(job_id, JobNotFound) for job_id in job_ids])
        rows = {
            row["id"]: row for row in self._tx.connection.execute(select(JobRow.__table__).where(condition)).mappings()
        }
        return current_job_views(self._tx, [dict(rows[job_id]) for job_id in job_ids if job_id in rows])

    def find(
        self,
        *,
        instance_id: str | None = None,
        kind: JobKind | None = None,
        troubled: bool = False,
        limit: int = 100,
        after: int | None = None,
    ) -> list[Job]:
        """List waiting, leased and failed jobs, oldest first. `troubled` selects those whose last attempt failed."""
        statement = select(JobRow.__table__).where(TROUBLED if troubled else OPEN)
        if instance_id is not None:
            statement = statement.where(_JOB.instance_id == parse_id(instance_id, InstanceNotFound))
        else:
            statement = indexed_by(statement, JobRow, "ix_bpm_job_troubled" if troubled else "ix_bpm_job_open")
        order = _JOB.id if instance_id is None else hide_order(_JOB.id)
        statement = statement.order_by(order).limit(bounded_page_size(self._tx, limit))
        if kind is not None:
            statement = statement.where(_JOB.kind == str(kind))
        if after is not None:
            statement = statement.where(_JOB.id > after)
        return current_job_views(self._tx, self._tx.connection.execute(statement).mappings().all())

    def count_due(self) -> int:
        """Return the number of internal jobs that are due."""
        statement = select(func.count()).select_from(JobRow.__table__).where(DUE, _JOB.due_at <= self._tx.now)
        return self._tx.connection.execute(statement).scalar_one()

    def postponed(self, instance_id: str | None = None) -> list[PostponedJob]:
        """List the steps that wait for the worker, after `CallAgain` or beyond `repeated_sends`."""
        statement = select(_JOB.id, _JOB.state, _JOB.held).where(OPEN, _JOB.payload == POSTPONED_TEXT)
        if instance_id is not None:
            statement = statement.where(_JOB.instance_id == parse_id(instance_id, InstanceNotFound))
        rows = self._tx.connection.execute(statement)
        return [PostponedJob(row.id, is_stopped=row.held or row.state == JobState.FAILED) for row in rows]

    def due(self, count: int) -> list[int]:
        """Return the IDs of up to `count` internal jobs that are due, earliest first."""
        return _DUE_NOW.column(self._tx.connection, {"now": self._tx.now, "count": count})

    def earliest_due(self) -> dt.datetime | None:
        """Return the next time at which an internal job is due, or None if there is no such job."""
        due_at: dt.datetime | None = _EARLIEST.scalar(self._tx.connection, {})
        return due_at

    def move_timers(self, instance_id: str, *, due_at: dt.datetime, to: dt.datetime) -> None:
        """Reschedule an instance's waiting timers that are due at `due_at`.

        Raises:
            InstanceNotFound: The instance does not exist.
            NotAuthorized: The actor may not run jobs early.
        """
        check_permission(self._tx, "run_job")
        instance = lock_instance(self._tx, parse_id(instance_id, InstanceNotFound))
        timers = (
            OPEN,
            _JOB.instance_id == instance.id,
            _JOB.kind == str(JobKind.TIMER),
            _JOB.state == str(JobState.WAITING),
        )
        self._tx.connection.execute(update(JobRow).where(*timers, _JOB.due_at == due_at).values(due_at=to))
        self._tx.note_due_time(to)

    def run(self, job_id: int, *, wait: bool = False) -> Outcome:
        """Run an internal job in this transaction. Only one transaction can ever commit a given job.

        Args:
            job_id: The ID of the job.
            wait: Whether to wait if another transaction has locked the job's instance.

        Raises:
            StepFailed: The job failed. Roll back, then call `record_failure` in a new unit of work.
            NotAuthorized: The job is not due yet, and the actor may not run it early.
        """
        tx = self._tx
        job = self.in_hand = JOB_BY_ID.row(tx.connection, {"key": job_id})
        if job is None or job["state"] != JobState.WAITING or job["held"]:
            return Outcome.GONE
        if job["due_at"] > tx.now:
            check_permission(tx, "run_job")
        if job["instance_id"] is not None and job["kind"] != JobKind.START_CHILD:
            return self._run_in_instance(job, wait=wait)
        if not take_job(tx, job_id):
            return Outcome.GONE
        run_start_job(tx, job, read_payload(job["payload"]))
        return Outcome.DONE

    def _run_in_instance(self, job: Columns, *, wait: bool) -> Outcome:
        tx = self._tx
        instance = lock_instance(tx, job["instance_id"]) if wait else lock_instance_or_skip(tx, job["instance_id"])
        if instance is None:
            return Outcome.BUSY
        if instance.state is InstanceState.SUSPENDED and job["kind"] != JobKind.CANCEL_CHILD:
            tx.connection.execute(_HOLD, {"key": job["id"]})
        elif instance.state in (InstanceState.COMPLETED, InstanceState.CANCELLED):
            tx.connection.execute(_CANCEL, {"key": job["id"]})
        elif later := postponed_time(tx, instance, job):
            tx.connection.execute(_POSTPONE, {"key": job["id"], "at": later})
            tx.note_due_time(later)
        elif take_job(tx, job["id"]):
            run_in_instance(tx, instance, job, read_payload(job["payload"]))
            return Outcome.DONE
        return Outcome.GONE

    def record_failure(self, job_id: int, failure: JobFailure) -> None:
        """Record the failure of an internal job, and schedule a retry or create an incident."""
        check_permission(self._tx, "run_job")
        job = self._load_row(job_id)
        instance = lock_instance(self._tx, job["instance_id"]) if job["instance_id"] is not None else None
        job = self._load_row(job_id)
        if job["state"] == JobState.WAITING:
            fail_job(self._tx, instance, job, failure)
