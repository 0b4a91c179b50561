"""Records why a job failed, and either schedules another attempt or opens an incident."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import bindparam, update

from saanphaen.engine.errors import EngineError
from saanphaen.engine.events import JobFailed
from saanphaen.engine.execution.handlers import describe_failure
from saanphaen.engine.execution.incidents import open_incident, resolve_job_incidents
from saanphaen.engine.execution.retry import decide
from saanphaen.engine.execution.stepper import StepFailed
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.states import JobKind, JobState
from saanphaen.engine.store import JobRow

_JOB: Final = JobRow.__table__.c
_RECORD_FAILURE: Final = (
    update(JobRow)
    .where(
        _JOB.id == bindparam("key"), _JOB.state == bindparam("seen_state"), _JOB.retries == bindparam("seen_retries")
    )
    .values(
        state=bindparam("becomes"),
        retries=bindparam("left"),
        attempts=_JOB.attempts + 1,
        due_at=bindparam("at"),
        error=bindparam("why"),
        lock_owner=None,
        lock_until=None,
    )
)
_MAX_ERROR_LENGTH: Final = 10_000


@dataclass(frozen=True, slots=True)
class JobFailure:
    """The cause of a job's failure: a stable code, a message and the element."""

    code: str
    message: str
    element_id: str | None = None
    # Caused by the diagram, its data or application code; the message fully explains it.
    is_expected: bool = False

    @classmethod
    def of(cls, error: Exception) -> JobFailure:
        """Create a failure from an exception."""
        if isinstance(error, StepFailed):
            return cls(error.code, error.message, error.element_id or None, is_expected=True)
        if isinstance(error, EngineError):
            return cls(error.code, error.message, is_expected=True)
        return cls("internal_error", describe_failure(error))


def fail_job(
    tx: Transaction,
    instance: LockedInstance | None,
    job: Mapping[str, Any],
    failure: JobFailure,
    *,
    retries: int | None = None,
    back_off: dt.timedelta | None = None,
) -> None:
    """Record a failed attempt of a job whose instance is locked. A worker may supply `retries` and `back_off`."""
    decision = decide(
        tx.config,
        # A worker gives the attempts that remain after this one, and `decide` subtracts this one again.
        retries=job["retries"] if retries is None else retries + 1,
        code=failure.code,
        now=tx.now,
        attempt=job["attempts"],
    )
    due_at = decision.due_at if back_off is None or decision.due_at is None else tx.now + back_off
    # Null characters and lone surrogates cannot be stored, so they are replaced.
    message = failure.message[:_MAX_ERROR_LENGTH].replace("\0", "?").encode(errors="replace").decode()
    values = {
        "key": job["id"],
        "seen_state": job["state"],
        "seen_retries": job["retries"],
        "becomes": str(JobState.FAILED if due_at is None else JobState.WAITING),
        "left": decision.retries,
        "at": due_at or job["due_at"],
        "why": message,
    }
    if tx.connection.execute(_RECORD_FAILURE, values).rowcount != 1:
        return  # another worker has recorded its own failure of the same attempt
    element = _failed_element_id(instance, failure.element_id or job["element_id"])
    if instance is not None:
        if job["kind"] == JobKind.EXTERNAL:  # A worker whose lease has expired may still report a result.
            resolve_job_incidents(tx, instance, job["id"])
        details = {"job": job["id"], "code": failure.code, "error": message, "retries": decision.retries}
        instance.record("job_failed", element, details)
    tx.emit(
        JobFailed(
            at=tx.now,
            actor=tx.actor.id,
            capacity=tx.actor.capacity,
            job_id=job["id"],
            instance_id=str(instance.id) if instance else None,
            element_id=element,
            error=message,
            retries=decision.retries,
        )
    )
    if due_at is None:
        open_incident(tx, instance, job_id=job["id"], element_id=element, code=failure.code, message=message)
    else:
        tx.note_due_time(due_at)
    if instance is not None:
        instance.save()
    tx.dispatch()


def _failed_element_id(instance: LockedInstance | None, failed_at: str | None) -> str | None:
    """Return the ID of the failed element. A failed flow condition is attributed to the flow's source."""
    if instance is None or failed_at is None:
        return failed_at
    flow = instance.deployed.process.flows.get(failed_at)
    return flow.source if flow is not None else failed_at
