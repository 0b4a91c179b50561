"""A lease that has run out is a line of history; work whose worker dies again and again becomes an incident."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final

from sqlalchemy import bindparam, update

from engine import codec
from engine.execution.jobs import read_payload
from engine.execution.rows import Columns
from engine.execution.run_locks import lock_run_or_skip
from engine.execution.transaction import Transaction
from engine.services.job_failures import Failure, fail_job
from engine.states import JobState
from engine.store import JobRow

LEASE_LAPSED: Final = "lease_lapsed"

_J: Final = JobRow.__table__.c
_COUNT: Final = update(JobRow).where(_J.id == bindparam("key")).values(payload=bindparam("counted"))


def still_offered(tx: Transaction, jobs: Sequence[Columns]) -> tuple[list[Columns], int]:
    """Note the leases that have run out; return the jobs that may be leased now, and how many were given up.

    The rows of the jobs are locked, so that nobody may wait for their instances: one that is busy is left for later.
    """
    most, offered, given_up = tx.config.lapsed_leases, [], 0
    for job in jobs:
        if most is None or job["state"] != JobState.LOCKED:
            offered.append(job)
            continue
        run = lock_run_or_skip(tx, job["instance_id"])
        if run is None:
            continue
        payload = read_payload(job["payload"])
        count = payload.get("lapsed", 0) + 1
        is_last = count >= most
        counted = codec.dumps({**payload, "lapsed": 0 if is_last else count}).decode()  # a retry counts anew
        tx.connection.execute(_COUNT, {"key": job["id"], "counted": counted})
        failure = Failure(LEASE_LAPSED, _words(job, count))
        fail_job(tx, run, dict(job), failure, retries=0 if is_last else job["retries"], back_off=dt.timedelta())
        if is_last:
            given_up += 1
        else:
            offered.append({**job, "due_at": tx.now, "error": failure.message})
    return offered, given_up


def _words(job: Columns, count: int) -> str:
    return (
        f"Expected an answer to work of the type {job['type']!r}, but its lease has run out {count} time(s), last with"
        f" the worker {job['lock_owner']!r}; mend the worker if it dies of this work, or give it a longer `lock`."
    )
