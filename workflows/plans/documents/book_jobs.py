"""Orders and renders the plan book of an edition.

Anyone who may read the content can request the book, which is the whole plan as a PDF and a Word file. A background job
renders it, and no decision waits for that job.

A sealed edition has been submitted and is read-only. The office seal is unrelated: it is the installation's digital
signature on the PDF of a plan that was signed online.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import Actor
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.files.integrity import Damage
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.jobs.leases import Lease
from saanphaen.workflows.plans.content.checks.alignment import load_reference_trees
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.documents.annexes import ANSWERS_ANNEX, annexed_consultations
from saanphaen.workflows.plans.documents.forms import BookFormat
from saanphaen.workflows.plans.documents.models import BookPrinting, EarlierBook, Printing, PrintState
from saanphaen.workflows.plans.documents.print_data import FailureCallback, Manuscript, load_manuscript, printed_styles
from saanphaen.workflows.plans.documents.render_job import DocumentRenderer
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.rush import is_put_off
from saanphaen.workflows.plans.documents.signatures import build_seal_statement, online_signature
from saanphaen.workflows.plans.editions.lifecycle import includes_planner_group
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.references.names import ReferenceNames
from saanphaen.workflows.plans.seals.register import has_newer_key
from saanphaen.workflows.plans.seals.sealing import OfficeSeal
from saanphaen.workflows.plans.seals.statement import SealStatement, seal_note
from saanphaen.workflows.plans.states import EditionState

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine, UnitOfWork

DRAFT_PRINT_RETENTION: Final = dt.timedelta(days=1)
"""How long the book and the forms of a working copy are kept. The book of a sealed edition is kept permanently."""
_MAX_EARLIER_BOOKS: Final = 1_000
_MAX_REUSABLE: Final = 2  # an unsigned book, and the signed one that replaced it
_STEPS_BEFORE_OFFICE_SEAL: Final = 3


def find_book_job(session: Session, file: PlanFile) -> BookPrinting | None:
    """Return the book job of a content file, or None if there is none or its book is outdated.

    A book is outdated if it predates the sealing or an annex, or if it states a recalled signature.
    """
    book = session.get(BookPrinting, file.id)
    if book is None or book.state != PrintState.READY:
        return book
    edition = session.get_one(Edition, file.edition_id)
    if book.signature_id is not None:
        signature = online_signature(session, edition)
        if signature is None or signature.id != book.signature_id:  # Its cover states a recalled signature.
            return None
    published = (consultation.published_at for consultation in annexed_consultations(session, edition))
    lacks_annex = any(published_at > book.changed_at for published_at in published if published_at)
    return None if lacks_annex or book.of_draft != _is_draft(session, file) else book


def ask_for_book(uow: UnitOfWork, file: PlanFile) -> None:
    """Order a book for an actor. The caller has checked that the actor may read it."""
    order_book(uow.session, file, uow.now, force=can_add_office_seal(uow.session, file, uow.actor, uow.now))


def can_add_office_seal(session: Session, file: PlanFile, actor: Actor, now: dt.datetime) -> bool:
    """Return whether the actor may have the book printed again to add the office seal.

    The actor must be a drafter of the plan, the edition must have been signed online, and the book must be older than
    the office key.
    """
    book = session.get(BookPrinting, file.id)
    if book is None or book.state != PrintState.READY or not has_newer_key(session, book.changed_at, now):
        return False
    document = session.get_one(Document, file.document_id)
    if not includes_planner_group(actor.groups, document.level, document.unit):
        return False
    return online_signature(session, session.get_one(Edition, file.edition_id)) is not None


def order_book(session: Session, file: PlanFile, now: dt.datetime, *, force: bool = False) -> None:
    """Order a book. Only `force` replaces one that is being printed, or that a sealed edition already has."""
    # The lock serialises concurrent requests.
    if (locked_file := session.get(PlanFile, file.id, with_for_update=True)) is None:
        return
    existing = None if force else find_book_job(session, locked_file)
    if existing is not None and (existing.is_pending or (existing.state == PrintState.READY and not existing.of_draft)):
        return
    book = session.get(BookPrinting, file.id, with_for_update=True, populate_existing=True)
    if book is not None and book.state == PrintState.READY and not book.of_draft:
        session.add(
            EarlierBook(
                file_id=file.id,
                pdf_sha256=book.pdf_sha256,
                docx_sha256=book.docx_sha256,
                pdf=book.pdf,
                docx=book.docx,
                at=book.changed_at,
            )
        )
    book = book or BookPrinting(file_id=file.id, turn=0)
    if force:
        book.turn += 1  # A runner that is still printing the earlier book loses its lease.
    book.state = PrintState.WAITING
    book.due_at = now
    book.changed_at = now
    book.attempts = 0
    # the number of finished steps
    book.made = 0
    of_draft = _is_draft(session, locked_file)
    book.version = ""
    # the problems of the print, as JSON
    book.troubles = "[]"
    book.of_draft = of_draft
    book.content_sha256 = ""
    book.pdf_sha256 = ""
    book.docx_sha256 = ""
    book.pdf = b""
    book.docx = b""
    session.add(book)


def read_stored_book(session: Session, file: PlanFile, book_format: BookFormat) -> bytes | None:
    """Return the stored book in one format, or None if no current book is ready.

    Raises:
        SealBroken: The stored file does not match its hash.
    """
    book = find_book_job(session, file)
    if book is None or book.state != PrintState.READY:
        return None
    return book_bytes(book, book_format)


def earlier_books(session: Session, file: PlanFile) -> Sequence[EarlierBook]:
    """Return the prints of a book that were replaced, newest first."""
    prints = select(EarlierBook).filter_by(file_id=file.id).order_by(EarlierBook.id.desc())
    return session.scalars(prints.limit(_MAX_EARLIER_BOOKS)).all()


def book_bytes(book: BookPrinting | EarlierBook, book_format: BookFormat) -> bytes:
    """Return a file of a finished print, or raise `SealBroken` if it does not match its hash."""
    body = book.pdf if book_format is BookFormat.PDF else book.docx
    sha256 = book.hashes[book_format.suffix]
    if hashlib.sha256(body).hexdigest() != sha256:
        raise SealBroken(sha256=sha256, damage=Damage.ALTERED)
    return body


def book_manuscript(session: Session, file: PlanFile, *, site: str, now: dt.datetime) -> Manuscript:
    """Return the data from which a book is printed.

    The book repeats the edition's forms, so it first tries the template version in which they were printed.

    Raises:
        SealBroken: The content is not what was sealed.
    """
    manuscript = load_manuscript(session, file, site=site, now=now)
    printing = session.get(Printing, file.id)
    edition = session.get_one(Edition, file.edition_id)
    annex = [
        ANSWERS_ANNEX.get()(session, consultation, edition) for consultation in annexed_consultations(session, edition)
    ]
    trees = load_reference_trees(session, content_from_file(manuscript.file), sealed_at=edition.sealed_at)
    manuscript = replace(manuscript, annex=annex, references=ReferenceNames.of(trees))
    if manuscript.annual is None:
        manuscript = replace(manuscript, earlier_books=_reusable_books(session, file))
    if printing is None or printing.state != PrintState.READY:
        return manuscript
    return replace(manuscript, styles=printed_styles(session, file, printing))


def _reusable_books(session: Session, file: PlanFile) -> list[bytes]:
    """Return the latest intact PDFs of a content file's book."""
    current = session.get(BookPrinting, file.id)
    books: list[BookPrinting | EarlierBook] = [
        *([current] if current and current.hashes else []),
        *earlier_books(session, file),
    ]
    return [book.pdf for book in books[:_MAX_REUSABLE] if hashlib.sha256(book.pdf).hexdigest() == book.pdf_sha256]


class BookRenderer(DocumentRenderer):
    """Renders the requested books. Between two books, waiting forms go first."""

    table = BookPrinting

    def __init__(
        self, engine: ProcessEngine, *, site: str, files: FileStore | None = None, seal: OfficeSeal | None = None
    ) -> None:
        super().__init__(engine, site=site)
        self._files = files
        self._seal = seal

    @override
    def _worker_may_start(self) -> ColumnElement[bool]:
        return BookPrinting.of_draft | ~is_put_off(self._engine.clock, BookPrinting.due_at)

    @override
    def _render_and_store(self, lease: Lease, failed: FailureCallback) -> None:
        with self._engine.reading() as read:
            file = read.session.get_one(PlanFile, lease.job_id)
            manuscript = book_manuscript(read.session, file, site=self._site, now=read.now)
            signature_id, statement = _signature_of(read.session, file)
        sealer = self._seal.sealer() if self._seal and statement else None
        if statement is not None:
            lines = _cover_lines(statement, is_sealed=sealer is not None)
            manuscript = replace(manuscript, imprint=replace(manuscript.imprint, signature=lines))
        files, style = manuscript.print_book(failed, lambda steps: self._renew(lease, made=steps), files=self._files)
        files_by_suffix = {book_format.suffix: body for book_format, body in files.items()}
        if sealer is not None and statement is not None:
            self._renew(lease, made=_STEPS_BEFORE_OFFICE_SEAL)
            files_by_suffix["pdf"] = sealer.seal(files_by_suffix["pdf"], statement)
        bodies_by_hash_column = {
            f"{name}_sha256": body for name, body in (*files_by_suffix.items(), ("content", manuscript.file))
        }
        self._finish(
            lease,
            state=PrintState.READY,
            # only a sealed edition has a verification code
            of_draft=not manuscript.imprint.code,
            signature_id=signature_id,
            version=style.version,
            **files_by_suffix,
            **{name: hashlib.sha256(body).hexdigest() for name, body in bodies_by_hash_column.items()},
        )


def _signature_of(session: Session, file: PlanFile) -> tuple[int | None, SealStatement | None]:
    """Return the id and statement of the edition's online signature, or two Nones if it has none."""
    edition = session.get_one(Edition, file.edition_id)
    signature = online_signature(session, edition)
    if signature is None:
        return None, None
    document = session.get_one(Document, file.document_id)
    signer = Actor.recorded(signature.actor, signature.capacity)
    return signature.id, build_seal_statement(session, document, edition, signer, signature.at)


def _cover_lines(statement: SealStatement, *, is_sealed: bool) -> tuple[str, ...]:
    return (
        f"ลงนามทางอิเล็กทรอนิกส์โดย {statement.signer}",
        statement.capacity,
        f"เมื่อวันที่ {DocumentStyle().day(day_of(statement.signed_at))}",
        f"ต้นฉบับ PDF {seal_note(is_sealed=is_sealed)}",  # The Word file has the same cover.
    )


def _is_draft(session: Session, file: PlanFile) -> bool:
    return session.get_one(Edition, file.edition_id).state == EditionState.DRAFT
