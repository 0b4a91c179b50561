"""The background job that searches new books, and keeps the planners' tasks in step with their plans."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.jobs.runner import Runner
from saanphaen.workflows.plans.content.publication.models import FileSearch, PublicationTask
from saanphaen.workflows.plans.content.publication.queries import undecided_files
from saanphaen.workflows.plans.content.publication.searches import search_file, unsearched_files
from saanphaen.workflows.plans.content.publication.tasks import end_task, update_task
from saanphaen.workflows.plans.models import Consultation, Document, Edition, Withholding
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_PLAN
from saanphaen.workflows.plans.states import DocumentState

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_CHECK_EVERY: Final = dt.timedelta(seconds=5)
_REVIEW_ALL_EVERY: Final = dt.timedelta(minutes=10)


class PublicationChecker(Runner):
    """Finds its work in the plans themselves, so it covers every way in which a file can enter one or become public."""

    failure_event = "book_check_failed"

    def __init__(self, engine: ProcessEngine, files: FileStore, *, has_public_site: bool = True) -> None:
        super().__init__(engine)
        self._files = files
        self._has_public_site = has_public_site
        self._checked_at: dt.datetime | None = None
        self._reviewed_all_at: dt.datetime | None = None
        self._stamps: dict[int, tuple[object, ...]] = {}

    @override
    def __call__(self, now: dt.datetime, /) -> None:
        if self._checked_at is None or abs(now - self._checked_at) >= _CHECK_EVERY:
            self._checked_at = now
            self._start(self.search_files, part="search")
            self._start(self.update_tasks, part="tasks")

    def search_files(self) -> None:
        """Search the files that wait for it. Each result is stored at once, so an interruption loses one search."""
        with self._engine.reading() as read:
            waiting = unsearched_files(read.session) if self._has_public_site else {}
        for sha256, media_type in waiting.items():
            if sha256 not in self._skipped() and not self._stopping.is_set():
                with self._isolated(sha256):
                    search_file(self._engine, self._files, sha256, media_type)

    def update_tasks(self) -> None:
        """Start or end the tasks of the plans that have changed, and now and then of all, because periods also end."""
        with self._engine.reading() as read:
            stamps = plan_stamps(read.session)
            if self._reviewed_all_at is None or abs(read.now - self._reviewed_all_at) >= _REVIEW_ALL_EVERY:
                self._reviewed_all_at = read.now
                self._stamps = {}
        for document_id, stamp in stamps.items():
            if self._stamps.get(document_id) != stamp and document_id not in self._skipped():
                with self._isolated(document_id):
                    self._update_task(document_id)
                    self._stamps[document_id] = stamp

    def _update_task(self, document_id: int) -> None:
        with self._engine.reading() as read:
            document = read.session.get_one(Document, document_id)
            is_needed = self._has_public_site and bool(undecided_files(read.session, document, read.now).hashes)
            task = read.session.get(PublicationTask, document_id)
            if is_needed == bool(task and task.instance_id):
                return
        with self._engine.unit_of_work() as uow:
            change = update_task if self._has_public_site else end_task
            change(uow, uow.session.get_one(Document, document_id))


def plan_stamps(session: Session) -> dict[int, tuple[object, ...]]:
    """Return a value for each plan that is public or has a task, which changes when its need for a task may."""
    rounds = select(func.count(Consultation.window_opens_at)).filter_by(document_id=Document.id).scalar_subquery()
    changed = select(func.max(Edition.changed_at)).filter_by(document_id=Document.id).scalar_subquery()
    withholding = select(func.max(Withholding.id)).filter_by(document_id=Document.id).scalar_subquery()
    is_approved = Document.state.in_((DocumentState.APPROVED, DocumentState.ANNOUNCED))
    plans = (
        select(Document.id, Document.state, PublicationTask.instance_id, rounds, changed, withholding)
        .outerjoin(PublicationTask, PublicationTask.document_id == Document.id)
        .where(DEVELOPMENT_PLAN, is_approved | (rounds > 0) | (PublicationTask.instance_id != ""))
    )
    doubtful_files = session.scalar(select(func.count(FileSearch.searched_at)).where(~FileSearch.is_clean))
    return {document_id: (doubtful_files, *facts) for document_id, *facts in session.execute(plans)}
