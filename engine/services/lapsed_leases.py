"""Records expired leases in the history, and opens an incident if a job's lease expires repeatedly.

A lease gives one external worker a job for a limited time. It expires (lapses) if the worker reports no result.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final

from sqlalchemy import bindparam, update

from saanphaen.engine import codec
from saanphaen.engine.execution.jobs import read_payload
from saanphaen.engine.execution.rows import Columns
from saanphaen.engine.execution.run_locks import lock_instance_or_skip
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.job_failures import JobFailure, fail_job
from saanphaen.engine.states import JobState
from saanphaen.engine.store import JobRow

LEASE_LAPSED: Final = "lease_lapsed"

_JOB: Final = JobRow.__table__.c
_UPDATE_PAYLOAD: Final = update(JobRow).where(_JOB.id == bindparam("key")).values(payload=bindparam("counted"))


def record_lapsed_leases(tx: Transaction, jobs: Sequence[Columns]) -> tuple[list[Columns], int]:
    """Record expired leases. Return the jobs that can be leased and the number that have failed for good.

    The job rows are already locked, so this function must not wait for an instance lock. A job whose instance is busy
    is left for later.
    """
    max_lapses = tx.config.lapsed_leases
    offered = []
    failed_count = 0
    for job in jobs:
        if max_lapses is None or job["state"] != JobState.LOCKED:
            offered.append(job)
            continue
        instance = lock_instance_or_skip(tx, job["instance_id"])
        if instance is None:
            continue
        payload = read_payload(job["payload"])
        lapse_count = payload.get("lapsed", 0) + 1
        is_last = lapse_count >= max_lapses
        # A retry starts from zero.
        encoded_payload = codec.dumps({**payload, "lapsed": 0 if is_last else lapse_count}).decode()
        tx.connection.execute(_UPDATE_PAYLOAD, {"key": job["id"], "counted": encoded_payload})
        failure = JobFailure(LEASE_LAPSED, _lapse_message(job, lapse_count))
        fail_job(tx, instance, dict(job), failure, retries=0 if is_last else job["retries"], back_off=dt.timedelta())
        if is_last:
            failed_count += 1
        else:
            offered.append({**job, "due_at": tx.now, "error": failure.message})
    return offered, failed_count


def _lapse_message(job: Columns, count: int) -> str:
    return (
        f"Expected an answer to work of the type {job['type']!r}, but its lease has run out {count} time(s), last with"
        f" the worker {job['lock_owner']!r}; mend the worker if it dies of this work, or give it a longer `lock`."
    )
