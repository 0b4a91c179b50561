"""Writes the job rows for work that is left to a timer, an external worker or the next transaction.

A continuation job resumes an instance whose step did not finish in one transaction. A parked token is one that failed
at an element and has its own retry job. In the SQL statements, `run` is an instance's ID and `key` is a job's ID.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Final

from sqlalchemy import bindparam, insert, select, update

from saanphaen.engine import codec
from saanphaen.engine.execution.incidents import resolve_incidents_of_closed_jobs, resolve_job_incidents
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.states import JobKind, JobState
from saanphaen.engine.store import JobRow
from saanphaen.engine.store.job import OPEN
from saanphaen.engine.store.last_id import UnusedId
from saanphaen.engine.store.prepared import Prepared

POSTPONED_PAYLOAD: Final = {"postponed": True}
"""Marks the job of a token that was parked for the worker, and not because it failed."""
POSTPONED_TEXT: Final = codec.dumps(POSTPONED_PAYLOAD).decode()
_JOB: Final = JobRow.__table__.c
_INSERT: Final = Prepared(insert(JobRow).values(id=UnusedId(JobRow)).returning(_JOB.id))
_INSERT_FIRST: Final = Prepared(insert(JobRow).values(id=UnusedId(JobRow)).inline())
_INSERT_MANY: Final = Prepared(insert(JobRow))
_CLOSE: Final = (
    update(JobRow)
    .where(_JOB.instance_id == bindparam("run"), _JOB.wait_id.in_(bindparam("waits", expanding=True)), OPEN)
    .values(state=bindparam("becomes"), lock_owner=None, lock_until=None)
)
_HOLD: Final = update(JobRow).where(_JOB.instance_id == bindparam("run"), OPEN).values(held=bindparam("hold"))
_UPDATE_EXTERNAL_JOBS: Final = update(JobRow).where(
    _JOB.instance_id == bindparam("run"), OPEN, _JOB.kind == JobKind.EXTERNAL
)
_RESET_DUE_TIME: Final = _UPDATE_EXTERNAL_JOBS.where(
    _JOB.state == JobState.WAITING, _JOB.due_at < bindparam("at")
).values(due_at=bindparam("at"))
RETRY_VALUES: Final = {
    "state": str(JobState.WAITING),
    "due_at": bindparam("at"),
    "retries": bindparam("left"),
    "attempts": 0,
    "error": None,
    "lock_owner": None,
    "lock_until": None,
}
"""The column values that reset a job so that it is retried after a repair."""
_FAILED_EXTERNAL_JOBS: Final = select(_JOB.id, _JOB.wait_id).where(
    _JOB.instance_id == bindparam("run"), OPEN, _JOB.kind == JobKind.EXTERNAL, _JOB.state == JobState.FAILED
)
_RESET_FOR_RETRY: Final = update(JobRow).where(_JOB.id == bindparam("key")).values(RETRY_VALUES)
_TAKE: Final = Prepared(
    update(JobRow)
    .where(_JOB.id == bindparam("key"), _JOB.state == JobState.WAITING, ~_JOB.held)
    .values(state=str(JobState.DONE))
)
_MARK_DONE: Final = update(JobRow).where(_JOB.id == bindparam("key")).values(state=str(JobState.DONE))
_MARK_RETRY_JOBS_DONE: Final = (
    update(JobRow)
    .where(_JOB.instance_id == bindparam("run"), _JOB.wait_id.in_(bindparam("tokens", expanding=True)))
    .where(_JOB.kind == JobKind.CONTINUE, OPEN)
    .values(state=str(JobState.DONE))
)
_CONTINUATION_JOBS: Final = select(_JOB.id, _JOB.state).where(
    _JOB.instance_id == bindparam("run"), _JOB.wait_id.is_(None), _JOB.kind == JobKind.CONTINUE, OPEN
)


def job_values(tx: Transaction, kind: JobKind, due_at: dt.datetime, **values: Any) -> dict[str, Any]:
    """Return the column values of a new job. `payload` may be a mapping, which is serialised."""
    payload = values.pop("payload", None)
    tx.note_due_time(due_at)
    return {
        "kind": str(kind),
        "type": None,
        "definition_id": None,
        "instance_id": None,
        "element_id": None,
        "wait_id": None,
        "part": None,
        "state": str(JobState.WAITING),
        "held": False,
        "created_at": tx.now,
        "due_at": due_at,
        "retries": tx.config.job_retries,
        "attempts": 0,
        "lock_owner": None,
        "lock_until": None,
        "error": None,
        "payload": codec.dumps(payload).decode() if payload is not None else None,
        **values,
    }


def insert_immediate_job(tx: Transaction, kind: JobKind, **values: Any) -> int:
    """Insert a job that is due immediately, and return its ID. The command's caller runs it after the commit."""
    row = job_values(tx, kind, tx.now, **values)
    job_id: int = _INSERT.scalar(tx.connection, row)
    tx.immediate_job_ids.append(job_id)
    return job_id


def insert_jobs(tx: Transaction, rows: list[dict[str, Any]]) -> None:
    """Insert jobs that wait for their due time or for an external worker."""
    if rows:
        _INSERT_FIRST.put(tx.connection, rows[0])
        _INSERT_MANY.put(tx.connection, *rows[1:])  # Their IDs follow that of the first.


def close_jobs(tx: Transaction, instance_id: int, wait_ids: list[str], state: JobState) -> None:
    """Set the open jobs of finished waits to the given final state."""
    if wait_ids:
        tx.connection.execute(_CLOSE, {"run": instance_id, "waits": wait_ids, "becomes": str(state)})


def hold_jobs(tx: Transaction, instance_id: int, *, hold: bool) -> None:
    """Pause or resume an instance's open jobs.

    On resuming, overdue external jobs become due now, because workers could not fetch them during the pause.
    """
    tx.connection.execute(_HOLD, {"run": instance_id, "hold": hold})
    if not hold:
        tx.connection.execute(_RESET_DUE_TIME, {"run": instance_id, "at": tx.now})


def retry_failed_external_jobs(instance: LockedInstance, attempts_at: Callable[[LockedInstance, str], int]) -> None:
    """Retry an instance's failed external jobs. Each job's incident is resolved when a worker fetches it."""
    tx = instance.tx
    for job in tx.connection.execute(_FAILED_EXTERNAL_JOBS, {"run": instance.id}).all():
        tx.connection.execute(
            _RESET_FOR_RETRY, {"key": job.id, "at": tx.now, "left": attempts_at(instance, job.wait_id)}
        )


def retry_job(instance: LockedInstance, job_id: int) -> None:
    """Close the incident of a failed job, and run the job again after the commit."""
    tx = instance.tx
    tx.connection.execute(_RESET_FOR_RETRY, {"key": job_id, "at": tx.now, "left": tx.config.job_retries})
    resolve_job_incidents(tx, instance, job_id, is_retry=True)
    tx.note_due_time(tx.now)
    tx.immediate_job_ids.append(job_id)


def take_job(tx: Transaction, job_id: int) -> bool:
    """Mark a waiting job as done by this transaction. Return False if it is no longer waiting or is paused."""
    return _TAKE.run(tx.connection, {"key": job_id}) == 1


def continue_later(instance: LockedInstance, steps: int) -> None:
    """Schedule a job to continue a step, unless one exists. An existing job that has failed awaits its repair."""
    if instance.tx.connection.execute(_CONTINUATION_JOBS, {"run": instance.id}).first() is None:
        insert_immediate_job(
            instance.tx,
            JobKind.CONTINUE,
            instance_id=instance.id,
            definition_id=instance.definition_id,
            payload={"steps": steps},
        )


def schedule_token_retries(
    instance: LockedInstance, tokens: Mapping[str, int | None], *, for_worker: bool = False
) -> None:
    """Schedule a separate retry job for each parked token, so that a failure affects only that token.

    Args:
        instance: The instance that the tokens belong to.
        tokens: The number of attempts that the diagram allows, by token ID. None means the engine's default.
        for_worker: Leave the jobs to the worker. By default, the command's caller runs them after the commit.
    """
    tx = instance.tx
    rows = []
    for token, attempts in tokens.items():
        overrides = {} if attempts is None else {"retries": max(1, attempts)}
        columns = {"instance_id": instance.id, "definition_id": instance.definition_id, "wait_id": token}
        if for_worker:
            rows.append(job_values(tx, JobKind.CONTINUE, tx.now, payload=POSTPONED_PAYLOAD, **columns, **overrides))
        else:
            insert_immediate_job(tx, JobKind.CONTINUE, payload={}, **columns, **overrides)
    insert_jobs(tx, rows)


def close_token_retries(instance: LockedInstance, tokens: Sequence[str]) -> None:
    """Close the retry jobs and incidents of parked tokens that have moved on or been removed."""
    if tokens:
        instance.tx.connection.execute(_MARK_RETRY_JOBS_DONE, {"run": instance.id, "tokens": list(tokens)})
        resolve_incidents_of_closed_jobs(instance.tx, instance)


def close_continuation_job(instance: LockedInstance) -> None:
    """Close the continuation job and its incident, after the instance reached its wait states without that job."""
    for row in instance.tx.connection.execute(_CONTINUATION_JOBS, {"run": instance.id}).all():
        instance.tx.connection.execute(_MARK_DONE, {"key": row.id})
    resolve_incidents_of_closed_jobs(instance.tx, instance)


def read_payload(text: str | None) -> Mapping[str, Any]:
    """Decode a job's payload."""
    return codec.loads(text) if text else {}
