"""Counts, in `job_queue`, the attempts at an email after which it may have arrived.

An attempt is counted when it begins, so that it also counts if the worker dies. A row exists only while the count is
above zero.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.jobs.models import QueuedJob

_KIND: Final = "uncertain_email"
_MAX_AGE: Final = dt.timedelta(days=30)  # for the count of an email that was withdrawn


def begin(session: Session, key: str, now: dt.datetime) -> int:
    """Count an attempt, and return the count. The caller must have reserved the email."""
    session.execute(delete(QueuedJob).filter_by(kind=_KIND).where(QueuedJob.changed_at < now - _MAX_AGE))
    row = session.scalar(select(QueuedJob).filter_by(kind=_KIND, key=key))
    row = row or QueuedJob(kind=_KIND, key=key, payload="{}", attempts=0, done=0, total=0, error="")
    row.attempts += 1
    row.changed_at = now
    session.add(row)
    return row.attempts


def withdraw(session: Session, key: str) -> None:
    """Do not count the latest attempt, because the email has certainly not arrived."""
    session.execute(update(QueuedJob).filter_by(kind=_KIND, key=key).values(attempts=QueuedJob.attempts - 1))
    session.execute(delete(QueuedJob).filter_by(kind=_KIND, key=key, attempts=0))


def forget(session: Session, key: str) -> None:
    """Delete the count of an email that has left the queue or is requested anew."""
    session.execute(delete(QueuedJob).filter_by(kind=_KIND, key=key))
