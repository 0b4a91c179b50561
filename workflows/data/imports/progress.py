"""Shares an import's progress on SQLite, where its transaction blocks the heartbeat from updating the job.

The counts go into a file beside the database. One file is enough, because SQLite has one writer at a time.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from sqlalchemy.orm import Session

from saanphaen.workflows.core.jobs.models import QueuedJob
from saanphaen.workflows.core.jobs.queue import Progress


@contextmanager
def shared_progress(session: Session, key: str, progress: Progress) -> Iterator[Callable[[int, int], None]]:
    """Yield the function that reports progress. The import continues if the file cannot be written."""
    if (path := _progress_file(session)) is None:
        yield progress.report
        return

    def report(done: int, total: int) -> None:
        progress.report(done, total)
        with suppress(OSError):
            path.write_text(f"{key} {done} {total}", encoding="ascii")

    try:
        yield report
    finally:
        with suppress(OSError):
            path.unlink()


def progress_of(session: Session, job: QueuedJob) -> Progress:
    """Return how many values a running import has written."""
    if path := _progress_file(session):
        with suppress(OSError, ValueError):
            key, done, total = path.read_text(encoding="ascii").split()
            if key == job.key:
                return Progress(int(done), int(total))
    return Progress(job.done, job.total)


def _progress_file(session: Session) -> Path | None:
    """Return the path of the progress file, or None if the database is not an SQLite file."""
    url = session.get_bind().engine.url
    is_file = url.get_backend_name() == "sqlite" and Path(url.database or "").is_file()
    return Path(f"{url.database}-progress") if is_file else None
