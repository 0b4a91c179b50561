"""Opens an incident for an external job that no worker fetches.

The job remains available, and the incident is resolved when a worker fetches it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from itertools import islice, takewhile
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import bindparam, func, select
from sqlalchemy.dialects import postgresql, sqlite

from saanphaen.engine.execution.incidents import open_incident, resolve_incident
from saanphaen.engine.execution.rows import Columns
from saanphaen.engine.execution.run_locks import lock_instance_or_skip
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.states import IncidentState, JobState
from saanphaen.engine.store import CommandRow, IncidentRow, JobRow
from saanphaen.engine.store.job import EXTERNAL, LEASED
from saanphaen.engine.store.prepared import Prepared

if TYPE_CHECKING:
    from sqlalchemy import Connection
    from sqlalchemy.orm import Session

NO_WORKER: Final = "no_worker"

_BATCH_SIZE: Final = 100
_MAX_UPDATES_PER_TIMEOUT: Final = 20  # Keeps workers from queuing to update the same activity row.
_JOB: Final = JobRow.__table__.c
_INCIDENT: Final = IncidentRow.__table__.c
_COMMAND: Final = CommandRow.__table__.c
_IS_OPEN: Final = _INCIDENT.state == str(IncidentState.OPEN)
_EXISTING_INCIDENT: Final = select(_INCIDENT.id).where(_INCIDENT.job_id == _JOB.id, _IS_OPEN)
_UNREPORTED_JOBS: Final = select(
    _JOB.id, _JOB.type, _JOB.instance_id, _JOB.element_id, _JOB.state, _JOB.due_at, _JOB.lock_until
).where(EXTERNAL, ~_JOB.held, ~_EXISTING_INCIDENT.exists())
_JOBS_OF_NEXT_TYPE: Final = Prepared(
    _UNREPORTED_JOBS.where(_JOB.type > bindparam("after"))
    .order_by(_JOB.type, _JOB.due_at, _JOB.id)
    .limit(bindparam("count"))
)
# As everywhere, the instance is locked before the job. A job that a worker is fetching right now is skipped.
_LOCK_UNREPORTED_JOB: Final = _UNREPORTED_JOBS.where(_JOB.id == bindparam("key")).with_for_update(
    of=JobRow, skip_locked=True
)
_INCIDENTS: Final = select(_INCIDENT.id, _INCIDENT.job_id, _INCIDENT.element_id).where(
    _INCIDENT.job_id.in_(bindparam("jobs", expanding=True)), _IS_OPEN
)
# The time of the last worker activity for a job type is stored in the command table, under a key that nobody would
# type. It is purged together with old commands.
_ACTIVITY_KEY: Final = "\x1ffetch_jobs:{}"
_LAST_ACTIVITY: Final = Prepared(select(_COMMAND.at).where(_COMMAND.key == bindparam("key")))
_LAST_ACTIVITY_AND_LEASE: Final = Prepared(
    select(
        select(_COMMAND.at).where(_COMMAND.key == bindparam("key")).label("noted_at"),
        select(func.max(_JOB.lock_until)).where(LEASED, _JOB.type == bindparam("work")).label("leased_until"),
    )
)
_UPSERT_ACTIVITY: Final = {
    name: insert(CommandRow).on_conflict_do_update(index_elements=["key"], set_={"at": insert(CommandRow).excluded.at})
    for name, insert in (("sqlite", sqlite.insert), ("postgresql", postgresql.insert))
}


class UnclaimedJobs:
    """Create and resolve `no_worker` incidents for external jobs that no worker fetches. The engine calls this."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def report(self, patience: dt.timedelta) -> int:
        """Create incidents for a batch of jobs left unfetched for the duration `patience`, and return their number."""
        tx = self._tx
        incident_count = 0
        overdue_jobs = (job for since, job in _waiting_jobs(tx.connection) if since + patience <= tx.now)
        for job in list(islice(overdue_jobs, _BATCH_SIZE)):
            instance = lock_instance_or_skip(tx, job["instance_id"])
            locked_job = (
                None
                if instance is None
                else tx.connection.execute(_LOCK_UNREPORTED_JOB, {"key": job["id"]}).mappings().first()
            )
            if instance is None or locked_job is None or _available_since(locked_job) + patience > tx.now:
                continue
            message = (
                f"Expected a handler or a worker for work of the type {job['type']!r}, but nobody has taken it for"
                f" {patience.total_seconds():g} seconds; start a worker that fetches this type, or retry in a program"
                " that has its handler."
            )
            open_incident(
                tx, instance, job_id=job["id"], element_id=locked_job["element_id"], code=NO_WORKER, message=message
            )
            instance.save()
            incident_count += 1
        return incident_count

    def taken(self, jobs: Sequence[Columns], *, leaves_more: bool) -> list[Columns]:
        """Resolve the incidents of jobs being fetched. Return the jobs, except those whose instance was locked.

        Args:
            jobs: Job rows of one type. They are already locked, so this method does not wait for instance locks.
            leaves_more: Whether more jobs of the type may be queued. They count as served while the queue moves.
        """
        tx = self._tx
        if not jobs:
            return []
        jobs_by_id = {job["id"]: job for job in jobs}
        for incident in tx.connection.execute(_INCIDENTS, {"jobs": list(jobs_by_id)}).all():
            instance = (
                lock_instance_or_skip(tx, jobs_by_id[incident.job_id]["instance_id"])
                if incident.job_id in jobs_by_id
                else None
            )
            if instance is None:
                jobs_by_id.pop(incident.job_id, None)
            elif resolve_incident(tx, instance, incident.id, incident.element_id):
                instance.save()
        if leaves_more:
            self._record_worker_activity(jobs[0]["type"])
        return list(jobs_by_id.values())

    def answered(self, job: Columns) -> None:
        """Give a worker that has reported on a job time to fetch the next one. Call this after taking other locks."""
        timeout = self._tx.config.unserved_after
        if timeout is not None and self._tx.now - job["due_at"] >= timeout / _MAX_UPDATES_PER_TIMEOUT:
            self._record_worker_activity(job["type"])

    def _record_worker_activity(self, job_type: str) -> None:
        tx = self._tx
        if (timeout := tx.config.unserved_after) is None:
            return
        key = _ACTIVITY_KEY.format(job_type)
        last_activity = _LAST_ACTIVITY.scalar(tx.connection, {"key": key})
        if last_activity is None or tx.now - last_activity >= timeout / _MAX_UPDATES_PER_TIMEOUT:
            activity_row = {"key": key, "digest": "", "answer": None, "at": tx.now}
            tx.connection.execute(_UPSERT_ACTIVITY[tx.connection.dialect.name], activity_row)


class UnclaimedJobMonitor:
    """A scheduled job, present in every engine, that looks for external jobs that no worker fetches."""

    def __init__(self, timeout: dt.timedelta) -> None:
        self._timeout = timeout

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return the time at which the next job will have waited too long."""
        return min((since + self._timeout for since, _job in _waiting_jobs(session.connection())), default=None)

    def run(self, uow: Any) -> int:
        """Open incidents for a batch of jobs that have waited too long."""
        unclaimed_jobs: UnclaimedJobs = uow.unserved_work
        return unclaimed_jobs.report(self._timeout)


def _waiting_jobs(connection: Connection) -> Iterator[tuple[dt.datetime, Columns]]:
    """Yield the oldest jobs of each type that have no incident, each with the time since which it has had no worker.

    That time starts again after a retry delay or an expired lease. A lease on any job of the type counts as a worker,
    so a crashed worker is noticed only after its lease has expired.
    """
    page = _JOBS_OF_NEXT_TYPE.rows(connection, {"after": "", "count": _BATCH_SIZE})
    while page:
        job_type = page[0]["type"]
        # A worker at full capacity stops polling, so a lease also shows that the type has a worker.
        activity = (
            _LAST_ACTIVITY_AND_LEASE.row(connection, {"key": _ACTIVITY_KEY.format(job_type), "work": job_type}) or {}
        )
        last_activity = max(filter(None, activity.values()), default=None)
        for job in takewhile(lambda job: job["type"] == job_type, page):  # noqa: B023 (used up at once)
            since = _available_since(job)
            yield since if last_activity is None else max(since, last_activity), job
        page = _JOBS_OF_NEXT_TYPE.rows(connection, {"after": job_type, "count": _BATCH_SIZE})


def _available_since(job: Columns) -> dt.datetime:
    """Return when a job becomes available: at its due time, or when its lease expires."""
    since: dt.datetime = job["lock_until"] if job["state"] == JobState.LOCKED else job["due_at"]
    return since
