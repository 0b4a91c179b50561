"""Prints a public book for every approved plan, and reprints it when the public content changes.

A public book is the whole plan as a PDF without personal data. Its `PublicBook` row is also the print job: a worker
leases the row, and `stamp` identifies the version to print.

After data is withdrawn or a person is anonymised, the book is hidden until the worker has checked it again.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Callable
from contextlib import AbstractContextManager
from functools import partial
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.jobs import unqueued
from saanphaen.workflows.core.jobs.leases import Lease, LeasedRunner
from saanphaen.workflows.core.places.geography import cluster_of, provinces_overlapping
from saanphaen.workflows.data.releases.models import Release
from saanphaen.workflows.participation.documents.masked_manuscript import masked_manuscript
from saanphaen.workflows.participation.opinions.public_queries import public_content
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.publication.editions import approved_edition, public_edition_files
from saanphaen.workflows.plans.content.publication.rule import private_pictures_of
from saanphaen.workflows.plans.documents.book_jobs import ask_for_book, book_manuscript
from saanphaen.workflows.plans.documents.forms import BookFormat
from saanphaen.workflows.plans.documents.models import PrintKind, PublicBook
from saanphaen.workflows.plans.documents.print_data import Manuscript
from saanphaen.workflows.plans.documents.print_records import PrintSource, record_print
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.models import Decision, Document, PlanFile, Withholding
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_PLAN
from saanphaen.workflows.plans.states import DocumentState, FileRole

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_CHECK_EVERY: Final = dt.timedelta(seconds=30)
_RETRY_AFTER: Final = dt.timedelta(hours=1)


def public_book(session: Session, document: Document) -> PublicBook | None:
    """Return a plan's public book, unless it is still to be printed or may show something that is not public."""
    book = session.get(PublicBook, document.id)
    if book is None or book.due_at or not book.size:
        return None
    if private_pictures_of(session, document, approved_edition(session, document)):
        return None
    stamp = _version_stamps(session, Document.id == document.id).get(document.id)
    return book if stamp and book.stamp == stamp() else None


def has_printing_failed(session: Session, document: Document) -> bool:
    """Return whether the latest attempt to queue or print a plan's public book failed."""
    failed = select(PublicBook.document_id).where(PublicBook.document_id == document.id, PublicBook.has_failed())
    return session.scalar(failed) is not None or unqueued.has_failed(session, _failure_key(document.id))


class PublicBookPrinter(LeasedRunner):
    """The job that prints the public books.

    It searches for approved plans itself, so it also covers plans from earlier releases and from custom diagrams.
    """

    table = PublicBook
    failure_event = "printing_failed"
    offline_event = "printing_without_database"

    def __init__(self, engine: ProcessEngine, *, site: str, files: FileStore | None = None) -> None:
        super().__init__(engine)
        self._site = site
        self._files = files
        self._checked_at: dt.datetime | None = None

    @override
    def __call__(self, now: dt.datetime, /) -> None:
        if self._checked_at is None or abs(now - self._checked_at) >= _CHECK_EVERY:
            self._checked_at = now
            self._start(self.print_due)

    def print_due(self) -> int:
        """Queue the books that are missing or outdated, print them, and return how many jobs ran."""
        with self._engine.reading() as read:
            ordered = {tuple(row) for row in read.session.execute(select(PublicBook.document_id, PublicBook.stamp))}
            stamps = _version_stamps(read.session)
        for document_id in sorted(stamps.keys() - set(self._skipped())):
            with self._isolated(document_id, partial(unqueued.record_failure, self._engine, _failure_key(document_id))):
                if (document_id, stamp := stamps[document_id]()) not in ordered:
                    self._queue_book(document_id, stamp)
        return self.run_due()

    def _queue_book(self, document_id: int, stamp: str) -> None:
        with self._engine.unit_of_work() as uow:
            # The lock serialises concurrent workers.
            uow.session.get(Document, document_id, with_for_update=True)
            book = uow.session.get(PublicBook, document_id, with_for_update=True)
            book = book or PublicBook(document_id=document_id, turn=0)
            unqueued.forget_failure(uow.session, _failure_key(document_id))
            if book.stamp != stamp:
                book.stamp = stamp
                book.turn += 1  # A job that is still printing loses its lease.
                book.attempts = 0
                book.due_at = book.changed_at = uow.now
                uow.session.add(book)

    @override
    def _turn(self) -> AbstractContextManager[None]:
        return printing_turn()

    @override
    def _execute(self, lease: Lease) -> None:
        with self._engine.reading() as read:
            source = self._load_manuscript(read.session, read.session.get_one(Document, lease.job_id), read.now)
            printed_sha256 = read.session.get_one(PublicBook, lease.job_id).source_sha256
        if source is None:
            self._finish(lease, pdf=b"", size=0, source_sha256="")
            return
        file, manuscript = source
        sha256 = hashlib.sha256(manuscript.file + repr((manuscript.imprint, manuscript.annex)).encode()).hexdigest()
        if sha256 == printed_sha256:
            self._finish(lease)
            return
        files, _style = manuscript.print_book(
            lambda _version, _error: None, lambda _steps: self._renew(lease), files=self._files, with_word=False
        )
        pdf = files[BookFormat.PDF]
        printed_from = PrintSource(PrintKind.PUBLIC_BOOK, file.document_id, manuscript.imprint.edition)

        def save(uow: UnitOfWork) -> None:
            record_print(uow.session, pdf, printed_from, uow.now)
            ask_for_book(uow, file)  # the office's own, unmasked book

        self._finish(lease, save, pdf=pdf, size=len(pdf), source_sha256=sha256)

    @override
    def _fail(self, lease: Lease, error: Exception) -> None:
        self._release(lease, _RETRY_AFTER, attempts=0)

    def _load_manuscript(
        self, session: Session, document: Document, now: dt.datetime
    ) -> tuple[PlanFile, Manuscript] | None:
        """Return the content file and the masked manuscript to print, if any.

        A plan whose chapters were written outside the application has only its uploaded book.
        """
        number = approved_edition(session, document)
        content = None if document.is_registered else public_content(session, document, number)
        if content is None or not any(chapter.body.is_written for chapter in content.every(Section)):
            return None
        file = public_edition_files(session, document, number, FileRole.CONTENT)[0]
        return file, masked_manuscript(book_manuscript(session, file, site=self._site, now=now), content)


def _failure_key(document_id: int) -> str:
    return f"public_book:{document_id}"


def _version_stamps(session: Session, *conditions: ColumnElement[bool]) -> dict[int, Callable[[], str]]:
    """Return a stamp for each approved plan, which changes whenever its book's public content may change.

    The stamp combines the plan's state, its last decision, the last withholding of a file from the public, and the
    latest release of each data catalogue that the plan can use. It is computed when called, so that a damaged plan
    fails alone.
    """
    newest = select(Release.catalogue, func.max(Release.id)).group_by(Release.catalogue)
    releases = {row[0]: row[1] for row in session.execute(newest)}
    decision = select(func.max(Decision.id)).where(Decision.document_id == Document.id).scalar_subquery()
    withholding = select(func.max(Withholding.id)).where(Withholding.document_id == Document.id).scalar_subquery()
    is_approved = Document.state.in_((DocumentState.APPROVED, DocumentState.ANNOUNCED))
    plans = select(Document.id, Document.unit, Document.state, decision, withholding)

    def stamp(unit: str, *facts: object) -> str:
        catalogues = sorted({unit, cluster_of(unit) or unit, *provinces_overlapping(unit)})
        return " ".join(map(str, [*facts, *(releases.get(code, 0) for code in catalogues)]))

    rows = session.execute(plans.where(is_approved, DEVELOPMENT_PLAN, *conditions))
    return {document_id: partial(stamp, *facts) for document_id, *facts in rows}
