"""Keeps the records that could not be indexed in `job_queue`, from where they return to the index's queue."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable
from typing import Final

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.jobs.backoff import DEFAULT_BACKOFF
from saanphaen.workflows.core.jobs.models import QueuedJob
from saanphaen.workflows.core.search.models import SearchChange

KIND: Final = "search_record"
_MAX_RETRIES_AT_ONCE: Final = 100


def record_failure(session: Session, source: str, record: int, error: Exception, *, now: dt.datetime) -> None:
    """Schedule another attempt at a record, after a delay that grows."""
    key = _key(source, record)
    job = session.scalar(select(QueuedJob).filter_by(kind=KIND, key=key))
    job = job or QueuedJob(kind=KIND, key=key, payload="{}", attempts=0, done=0, total=0)
    job.attempts += 1
    job.error = type(error).__name__
    job.changed_at = now
    job.due_at = now + DEFAULT_BACKOFF.after(job.attempts)
    session.add(job)


def due_retries(session: Session, now: dt.datetime) -> list[QueuedJob]:
    """Return the failures whose delay has passed."""
    due = select(QueuedJob).filter_by(kind=KIND).where(QueuedJob.due_at <= now)
    return list(session.scalars(due.order_by(QueuedJob.due_at).limit(_MAX_RETRIES_AT_ONCE)))


def queue_retries(session: Session, now: dt.datetime) -> None:
    """Queue the due records again. Their failures stay on record until they are indexed."""
    for job in due_retries(session, now):
        source, _colon, record = job.key.rpartition(":")
        session.add(SearchChange(source=source, record=int(record), part=""))
        job.due_at = now + DEFAULT_BACKOFF.longest


def forget_failures(session: Session, source: str, records: Iterable[int]) -> None:
    """Delete the failures of records that are now wholly indexed."""
    keys = [_key(source, record) for record in records]
    session.execute(delete(QueuedJob).filter_by(kind=KIND).where(QueuedJob.key.in_(keys)))


def _key(source: str, record: int) -> str:
    return f"{source}:{record}"
