"""Searches stored books for citizen numbers, and records each result under the file's hash."""

from __future__ import annotations

import datetime as dt
from dataclasses import asdict
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen.workflows.core.files.errors import FileGone
from saanphaen.workflows.core.files.integrity import is_intact
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.personal_data.documents import DocumentCheck, check_document
from saanphaen.workflows.plans.content.publication.models import FileSearch
from saanphaen.workflows.plans.content.publication.rule import find_check, why_private
from saanphaen.workflows.plans.models import Document, PlanFile
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_PLAN
from saanphaen.workflows.plans.states import FileRole

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine


def search_file(
    engine: ProcessEngine, store: FileStore, sha256: str, media_type: str, *, timeout: float | None = None
) -> DocumentCheck:
    """Return what a stored file contains, and search it first if nobody has. Call this outside a transaction.

    Raises:
        FileGone: The file is missing or altered. Nothing is recorded, so it is searched after it has been restored.
        TimeoutError: The search takes longer than `timeout` seconds.
    """
    with engine.reading() as read:
        if check := find_check(read.session, sha256):
            return check
    if not is_intact(store, sha256):
        raise FileGone(f"Expected the stored bytes {sha256}, but they are missing or altered.")
    with store.open(sha256) as file:
        check = check_document(file, media_type, timeout=timeout)
    with engine.unit_of_work() as uow:
        return record_search(uow.session, sha256, media_type, check, uow.now)


def record_search(
    session: Session, sha256: str, media_type: str, check: DocumentCheck, now: dt.datetime
) -> DocumentCheck:
    """Store a result and return it. An earlier result stays, because planners may have decided on it."""
    queue_search(session, sha256, media_type)
    search = session.get_one(FileSearch, sha256, with_for_update=True, populate_existing=True)
    if search.check:
        return search.check
    search.searched_at = now
    search.is_clean = why_private(check) is None
    search.findings = asdict(check)
    return check


def queue_search(session: Session, sha256: str, media_type: str) -> None:
    """Ask the worker to search a file that is not a book of an edition. It finds those by itself."""
    insert = sqlite.insert if session.get_bind().dialect.name == "sqlite" else postgresql.insert
    session.execute(insert(FileSearch).values(sha256=sha256, media_type=media_type).on_conflict_do_nothing())


def unsearched_files(session: Session) -> dict[str, str]:
    """Return the media types of the files that wait for a search, by hash. The newest books come first."""
    queued = select(FileSearch.sha256, FileSearch.media_type).filter_by(searched_at=None)
    books = (
        select(PlanFile.sha256, PlanFile.media_type)
        .join(Document, Document.id == PlanFile.document_id)
        .where(PlanFile.role == FileRole.PLAN, PlanFile.edition_id.is_not(None), DEVELOPMENT_PLAN)
        .where(~select(FileSearch.sha256).filter_by(sha256=PlanFile.sha256).exists())
        .order_by(PlanFile.id.desc())
    )
    return {row.sha256: row.media_type for query in (queued, books) for row in session.execute(query)}
