"""Leases external jobs to workers for `EngineConfig.lock_duration`, renews leases and accepts results.

An external job is a step that a separate worker program performs; `work` is its job type. A job is `held` while its
instance is suspended. Its `wait_id` and `part` locate the step in the instance's saved state.

A worker must not set the results of protected decisions, such as approvals. A restricted worker must also not change
"steering" variables, which choose who gets a task.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from types import NoneType
from typing import Any, Final

from sqlalchemy import Select, and_, bindparam, func, or_, select, update

from saanphaen.engine import codec
from saanphaen.engine.arguments import check_argument_type
from saanphaen.engine.errors import InvalidArgument, JobNotFound, JobNotLocked
from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.external_work import current_job_views
from saanphaen.engine.execution.jobs import read_payload
from saanphaen.engine.execution.reserved import expect_unprotected_variables
from saanphaen.engine.execution.rows import job_view
from saanphaen.engine.execution.run_locks import lock_instance
from saanphaen.engine.execution.stepper import StepFailed
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.services.authority import check_permission
from saanphaen.engine.services.checked_variables import checked_variables
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.job_failures import JobFailure, fail_job
from saanphaen.engine.services.lapsed_leases import record_lapsed_leases
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.services.steering import expect_no_steering, expect_no_steering_error
from saanphaen.engine.services.targets import check_target
from saanphaen.engine.services.unclaimed_jobs import UnclaimedJobs
from saanphaen.engine.states import JobKind, JobState
from saanphaen.engine.store import DefinitionRow, InstanceRow, JobRow
from saanphaen.engine.store.job import EXTERNAL, OPEN
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.views import Job

_JOB: Final = JobRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c
_DEFINITION: Final = DefinitionRow.__table__.c
JOB_BY_ID: Final = Prepared(select(JobRow.__table__).where(_JOB.id == bindparam("key")))
_AVAILABLE: Final = and_(
    EXTERNAL,
    ~_JOB.held,
    _JOB.due_at <= bindparam("now"),
    or_(_JOB.state == str(JobState.WAITING), _JOB.lock_until <= bindparam("now")),
)
# A subquery, because `EXTERNAL` is SQL text whose column names would be ambiguous in a join.
_OF_TYPES: Final = (
    select(_JOB.type, _JOB.instance_id).where(_AVAILABLE, _JOB.type.in_(bindparam("types", expanding=True))).subquery()
)
_COUNTS: Final = (
    select(_OF_TYPES.c.type, _INSTANCE.tenant, _DEFINITION.key, func.count().label("jobs"))
    .where(_INSTANCE.id == _OF_TYPES.c.instance_id, _DEFINITION.id == _INSTANCE.definition_id)
    .group_by(_OF_TYPES.c.type, _INSTANCE.tenant, _DEFINITION.key)
)
_SELECT_AVAILABLE: Final = (
    select(JobRow.__table__)
    .where(_AVAILABLE, _JOB.type == bindparam("work"))
    .order_by(_JOB.due_at, _JOB.id)
    .limit(bindparam("count"))
)
_LEASE: Final = (
    update(JobRow)
    .where(_JOB.id.in_(bindparam("jobs", expanding=True)))
    .values(state=str(JobState.LOCKED), lock_owner=bindparam("worker"), lock_until=bindparam("until"))
)
_LEASED_BY_WORKER: Final = and_(
    _JOB.id == bindparam("key"), _JOB.state == str(JobState.LOCKED), _JOB.lock_owner == bindparam("worker")
)
_FINISH: Final = update(JobRow).where(_LEASED_BY_WORKER).values(state=str(JobState.DONE), lock_until=None)
_EXTEND: Final = update(JobRow).where(_LEASED_BY_WORKER).values(lock_until=bindparam("until"))


class JobLeases:
    """The operations that external workers use to fetch jobs and report results."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def fetch(
        self,
        work: str,
        *,
        worker: str = "worker",
        limit: int = 1,
        lock: dt.timedelta | None = None,
        tenants: Collection[str] | None = None,
        process_ids: Collection[str] | None = None,
    ) -> list[Job]:
        """Lease up to `limit` external jobs of the type `work`, and return them with their current variables.

        The lease lasts for `lock`, by default `EngineConfig.lock_duration`. After that, another worker can fetch the
        job. `tenants` and `process_ids` limit the instances whose jobs are leased.

        Raises:
            NotAuthorized: The actor lacks permission.
        """
        return current_job_views(
            self._tx, self._lease(work, worker, limit, lock, tenants=tenants, process_ids=process_ids)
        )

    def lease(
        self,
        work: str,
        *,
        worker: str = "worker",
        limit: int = 1,
        lock: dt.timedelta | None = None,
        tenants: Collection[str] | None = None,
        process_ids: Collection[str] | None = None,
    ) -> list[int]:
        """Lease jobs as `fetch` does, but return only their IDs.

        Read the jobs with `get_many` after the commit, so that large variables do not keep the write lock busy.

        Raises:
            NotAuthorized: The actor lacks permission.
        """
        return [row["id"] for row in self._lease(work, worker, limit, lock, tenants=tenants, process_ids=process_ids)]

    def _lease(
        self,
        job_type: str,
        worker: str,
        limit: int,
        lease_duration: dt.timedelta | None,
        *,
        tenants: Collection[str] | None,
        process_ids: Collection[str] | None,
    ) -> list[dict[str, Any]]:
        check_permission(self._tx, "fetch_jobs", name=job_type, tenants=tenants, process_ids=process_ids)
        if not worker:
            raise InvalidArgument("Expected the name of the worker, but got none.")
        until = self._lease_end(lease_duration)
        count = bounded_page_size(self._tx, limit)
        parameters = {"work": job_type, "now": self._tx.now, "count": count}
        statement = _select_available_jobs(tenants, process_ids).with_for_update(skip_locked=True)
        while True:  # Look past failed jobs, because an empty result tells the worker that no jobs are left.
            rows = self._tx.connection.execute(statement, parameters).mappings().all()
            offered, failed_count = record_lapsed_leases(self._tx, rows)
            if offered or not failed_count:
                break
        jobs = UnclaimedJobs(self._tx).taken(offered, leaves_more=len(rows) == count)
        if jobs:
            ids = [row["id"] for row in jobs]
            self._tx.connection.execute(_LEASE, {"jobs": ids, "worker": worker, "until": until})
        lease_columns = {"state": str(JobState.LOCKED), "lock_owner": worker, "lock_until": until}
        return [{**row, **lease_columns} for row in jobs]

    def is_available(
        self, work: str, *, tenants: Collection[str] | None = None, process_ids: Collection[str] | None = None
    ) -> bool:
        """Return whether `fetch` would find a job. This only reads, so it never waits for a write lock.

        Raises:
            NotAuthorized: The actor may not fetch these jobs.
        """
        check_permission(self._tx, "fetch_jobs", name=work, tenants=tenants, process_ids=process_ids)
        parameters = {"work": work, "now": self._tx.now, "count": 1}
        return self._tx.connection.execute(_select_available_jobs(tenants, process_ids), parameters).first() is not None

    def count_available(self, types: Collection[str]) -> dict[tuple[str, str | None, str], int]:
        """Count the external jobs that can be fetched now, by job type, tenant and process ID."""
        rows = self._tx.connection.execute(_COUNTS, {"types": list(types), "now": self._tx.now})
        return {(row.type, row.tenant, row.key): row.jobs for row in rows}

    def set_retries(self, job_id: int, retries: int) -> Job:
        """Set the attempts left for an open external job. A failed job still waits until its incident is retried.

        Raises:
            JobNotFound: The job does not exist or has finished.
            NotAuthorized: The actor may not report failures of this job.
        """
        if retries < 1:
            raise InvalidArgument(f"Expected retries of at least 1, but got {retries}.")
        instance, job = self._lock_external(job_id, "fail_job")
        statement = update(JobRow).where(_JOB.id == job_id, OPEN).values(retries=retries)
        if not self._tx.connection.execute(statement).rowcount:
            raise JobNotFound(job_id=job_id)
        instance.record("job_retries_set", job["element_id"], {"job": job_id, "retries": retries}, by=self._tx.actor)
        return self._save_and_reload(instance, job_id)

    def extend(self, job_id: int, *, worker: str = "worker", lock: dt.timedelta | None = None) -> Job:
        """Renew a worker's lease on a job for the duration `lock`.

        Raises:
            JobNotFound: The job does not exist.
            JobNotLocked: The job has finished, or this worker does not hold its lease.
            NotAuthorized: The actor may not fetch jobs.
        """
        check_permission(self._tx, "fetch_jobs")
        until = self._lease_end(lock)
        job = self._load_row(job_id)
        self._check_job("fetch_jobs", job)
        if self._tx.connection.execute(_EXTEND, {"key": job_id, "worker": worker, "until": until}).rowcount != 1:
            raise _not_locked_error(job)
        return job_view(self._load_row(job_id))

    def finish(
        self,
        job_id: int,
        variables: Mapping[str, object] | None = None,
        *,
        worker: str = "worker",
        with_variables: bool = True,
    ) -> Job:
        """Complete a leased job with its result variables, and continue its process instance.

        Pass `with_variables=False` to skip loading the variables of the returned job.

        Raises:
            JobNotFound: The job does not exist.
            JobNotLocked: The job has finished, or this worker does not hold its lease.
            InstanceNotActive: The instance is suspended or has ended.
            InvalidVariables: A variable cannot be stored without loss.
            DecidedByOthers: A variable belongs to a protected decision step.
        """
        result = checked_variables(self._tx, variables)
        instance, job = self._lock_leased_job(job_id, worker, "finish_job", result)
        expect_unprotected_variables(self._tx, instance.deployed.process, result)
        expect_no_steering(instance, result, job)
        self._tx.connection.execute(_FINISH, {"key": job_id, "worker": worker})
        details = {"job": job_id, "worker": worker, "variables": result}
        instance.record("job_finished", job["element_id"], details, by=self._tx.actor)
        wait_id = job["wait_id"]
        part = job["part"]
        try:
            stepper.advance(
                instance, lambda process: process.complete(wait_id, part, result), part=part, submitted=result
            )
        except StepFailed as failure:
            fail_job(self._tx, instance, self._load_row(job_id), JobFailure.of(failure), retries=0)
        return self._save_worker_response(instance, job, with_variables=with_variables)

    def fail(
        self,
        job_id: int,
        error: str,
        *,
        retries: int | None = None,
        back_off: dt.timedelta | None = None,
        variables: Mapping[str, object] | None = None,
        worker: str = "worker",
    ) -> Job:
        """Report a failed attempt at a leased job. When no attempts are left, the engine creates an incident.

        `retries` overrides the number of attempts left, and `back_off` overrides the delay before the next one.
        Later attempts at this job receive `variables`; the process does not.

        Raises:
            JobNotFound: The job does not exist.
            JobNotLocked: The job has finished, or this worker does not hold its lease.
        """
        if retries is not None and retries < 0:
            raise InvalidArgument(f"Expected retries of at least 0, but got {retries}.")
        instance, job = self._lock_leased_job(job_id, worker, "fail_job")
        if valid_variables := checked_variables(self._tx, variables):
            expect_unprotected_variables(self._tx, instance.deployed.process, valid_variables)
            payload = read_payload(job["payload"])
            job_variables = checked_variables(self._tx, {**payload.get("local", {}), **valid_variables})
            encoded_payload = codec.dumps({**payload, "local": job_variables}).decode()
            self._tx.connection.execute(update(JobRow).where(_JOB.id == job_id).values(payload=encoded_payload))
        fail_job(self._tx, instance, job, JobFailure("job_failed", str(error)), retries=retries, back_off=back_off)
        return self._save_worker_response(instance, job)

    def throw_error(
        self,
        job_id: int,
        code: str,
        message: str = "",
        variables: Mapping[str, object] | None = None,
        *,
        worker: str = "worker",
    ) -> Job:
        """End a leased job with a BPMN error. If no error event catches `code`, the engine creates an incident.

        Raises:
            JobNotFound: The job does not exist.
            JobNotLocked: The job has finished, or this worker does not hold its lease.
            InvalidVariables: A variable cannot be stored without loss.
            DecidedByOthers: A variable belongs to a protected decision step.
        """
        valid_variables = checked_variables(self._tx, variables)
        instance, job = self._lock_leased_job(job_id, worker, "throw_error", valid_variables)
        expect_unprotected_variables(self._tx, instance.deployed.process, valid_variables)
        expect_no_steering_error(instance, valid_variables, job, code, message)
        details = {"job": job_id, "worker": worker, "code": code, "message": message, "variables": valid_variables}
        instance.record("job_threw_error", job["element_id"], details, by=self._tx.actor)
        wait_id = job["wait_id"]
        part = job["part"]
        try:
            stepper.advance(
                instance,
                lambda process: process.throw_error(wait_id, part, code, message, valid_variables),
                part=part,
                submitted=valid_variables,
            )
        except StepFailed as failure:
            fail_job(self._tx, instance, job, JobFailure.of(failure), retries=0)
        return self._save_worker_response(instance, job)

    def _lease_end(self, lease_duration: dt.timedelta | None) -> dt.datetime:
        check_argument_type("lock", lease_duration, (dt.timedelta, NoneType))
        if lease_duration is not None and lease_duration < dt.timedelta(0):
            raise InvalidArgument(
                f"Expected a lock that is not negative, but got {lease_duration.total_seconds():g} seconds."
            )
        return self._tx.now + (self._tx.config.lock_duration if lease_duration is None else lease_duration)

    def _check_job(self, action: str, job: Mapping[str, Any], variables: Mapping[str, object] | None = None) -> None:
        target = {"instance_id": job["instance_id"], "element_id": job["element_id"]}
        check_target(self._tx, action, name=job["type"] or "", variables=variables or {}, **target)

    def _lock_external(
        self, job_id: int, action: str, variables: Mapping[str, object] | None = None
    ) -> tuple[LockedInstance, dict[str, Any]]:
        """Check permission, lock the instance of an external job, and reload the job under that lock."""
        check_permission(self._tx, action)
        job = self._load_row(job_id)
        if job["kind"] != JobKind.EXTERNAL:
            raise JobNotFound(job_id=job_id)
        self._check_job(action, job, variables)
        instance = lock_instance(self._tx, job["instance_id"])
        job = self._load_row(job_id)
        return instance, job

    def _lock_leased_job(
        self, job_id: int, worker: str, action: str, variables: Mapping[str, object] | None = None
    ) -> tuple[LockedInstance, dict[str, Any]]:
        instance, job = self._lock_external(job_id, action, variables)
        if job["state"] != JobState.LOCKED or job["lock_owner"] != worker:
            raise _not_locked_error(job)
        instance.ensure_active()
        return instance, job

    def _save_worker_response(
        self, instance: LockedInstance, job: Mapping[str, Any], *, with_variables: bool = True
    ) -> Job:
        saved_job = self._save_and_reload(instance, job["id"], with_variables=with_variables)
        UnclaimedJobs(self._tx).answered(job)
        return saved_job

    def _save_and_reload(self, instance: LockedInstance, job_id: int, *, with_variables: bool = True) -> Job:
        instance.save()
        self._tx.dispatch()
        return job_view(self._load_row(job_id), with_variables=with_variables)

    def _load_row(self, job_id: int) -> dict[str, Any]:
        row = JOB_BY_ID.row(self._tx.connection, {"key": parse_id(job_id, JobNotFound)})
        if row is None:
            raise JobNotFound(job_id=job_id)
        return dict(row)


def _select_available_jobs(tenants: Collection[str] | None, process_ids: Collection[str] | None) -> Select[Any]:
    conditions = [] if tenants is None else [_INSTANCE.tenant.in_(tenants)]
    if process_ids is not None:
        conditions.append(_INSTANCE.definition_id.in_(select(_DEFINITION.id).where(_DEFINITION.key.in_(process_ids))))
    return (
        _SELECT_AVAILABLE.where(select(_INSTANCE.id).where(_INSTANCE.id == _JOB.instance_id, *conditions).exists())
        if conditions
        else _SELECT_AVAILABLE
    )


def _not_locked_error(job: Mapping[str, Any]) -> JobNotLocked:
    state = f"locked by `{job['lock_owner']}`" if job["state"] == JobState.LOCKED else job["state"]
    return JobNotLocked(
        f"Expected a job locked by this worker, but it is {state}.",
        job_id=job["id"],
        state=job["state"],
        by=job["lock_owner"],
    )
