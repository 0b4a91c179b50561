"""Records, in `job_queue`, the jobs that a runner could not queue, so that `doctor` and the pages can report them."""

from __future__ import annotations

from typing import Final

from sqlalchemy import delete, exists, select
from sqlalchemy.orm import Session

from saanphaen.engine import ProcessEngine
from saanphaen.workflows.core.jobs.models import QueuedJob

_KIND: Final = "unqueued_job"


def record_failure(engine: ProcessEngine, key: str, error: Exception) -> None:
    """Store that a job could not be queued, in a transaction of its own."""
    with engine.unit_of_work() as uow:
        forget_failure(uow.session, key)
        facts = {"error": type(error).__name__, "changed_at": uow.now}
        uow.session.add(QueuedJob(kind=_KIND, key=key, payload="{}", done=0, total=0, **facts))


def forget_failure(session: Session, key: str) -> None:
    """Delete the failure of a job that is now queued."""
    session.execute(delete(QueuedJob).filter_by(kind=_KIND, key=key))


def has_failed(session: Session, key: str) -> bool:
    """Return whether the latest attempt to queue a job failed."""
    return bool(session.scalar(select(exists().where(QueuedJob.kind == _KIND, QueuedJob.key == key))))
