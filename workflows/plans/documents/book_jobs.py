"""The book of an edition: asked for by whoever reads its content, and made by a job that no decision waits for."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from engine import Actor
from workflows.core.calendar import day_of
from workflows.core.files.integrity import Damage
from workflows.core.files.store import FileStore
from workflows.core.jobs.leases import Lease
from workflows.plans.content.checks.alignment import trees_of
from workflows.plans.content.errors import SealBroken
from workflows.plans.content.objects.rows import from_file
from workflows.plans.documents.annexes import ANSWERS_ANNEX, annexed_to
from workflows.plans.documents.form_versions import style_of, with_chosen_digits
from workflows.plans.documents.forms import BookFormat
from workflows.plans.documents.models import BookPrinting, EarlierBook, Printing, PrintState, Template
from workflows.plans.documents.print_data import Failed, Manuscript, manuscript_of
from workflows.plans.documents.render_job import Press
from workflows.plans.documents.rendering.style import Style
from workflows.plans.documents.signatures import online_signature, statement_of
from workflows.plans.editions.lifecycle import drafts_for
from workflows.plans.models import Document, Edition, PlanFile
from workflows.plans.references.names import ReferenceNames
from workflows.plans.seals.register import has_newer_key
from workflows.plans.seals.sealing import OfficeSeal
from workflows.plans.seals.statement import Statement, seal_note
from workflows.plans.states import EditionState

if TYPE_CHECKING:
    from engine import ProcessEngine, UnitOfWork

DRAFTS_KEPT: Final = dt.timedelta(days=1)
"""How long the book of a working copy stays; that of a sealed edition stays for good."""
_MOST_EARLIER_BOOKS: Final = 1_000
_STEPS_BEFORE_SEALING: Final = 3


def book_beside(session: Session, file: PlanFile) -> BookPrinting | None:
    """Return how far the book of a file of content is; one from before its sealing or its annex is none."""
    book = session.get(BookPrinting, file.id)
    if book is None or book.state != PrintState.READY:
        return book
    edition = session.get_one(Edition, file.edition_id)
    if book.signature_id is not None:
        signature = online_signature(session, edition)
        if signature is None or signature.id != book.signature_id:  # Its cover states a recalled signature.
            return None
    published = (consultation.published_at for consultation in annexed_to(session, edition))
    lacks_annex = any(at > book.changed_at for at in published if at)
    return None if lacks_annex or book.of_draft != _is_draft(session, file) else book


def ask_for_book(uow: UnitOfWork, file: PlanFile) -> None:
    """Order a book for an actor. The caller has checked that the actor may read it."""
    order_book(uow.session, file, uow.now, again=can_be_sealed(uow.session, file, uow.actor, uow.now))


def can_be_sealed(session: Session, file: PlanFile, actor: Actor, now: dt.datetime) -> bool:
    """Tell whether the actor drafts the plan, and its book was signed online and is older than the office key."""
    book = session.get(BookPrinting, file.id)
    if book is None or book.state != PrintState.READY or not has_newer_key(session, book.changed_at, now):
        return False
    document = session.get_one(Document, file.document_id)
    if not drafts_for(actor.groups, document.level, document.unit):
        return False
    return online_signature(session, session.get_one(Edition, file.edition_id)) is not None


def order_book(session: Session, file: PlanFile, now: dt.datetime, *, again: bool = False) -> None:
    """Order a book. Only `again` replaces one that is being printed, or that a sealed edition already has."""
    if (file_now := session.get(PlanFile, file.id, with_for_update=True)) is None:  # two who ask at once take turns
        return
    known = None if again else book_beside(session, file_now)
    if known is not None and (known.is_coming or (known.state == PrintState.READY and not known.of_draft)):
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
    if again:
        book.turn += 1  # A runner that is still printing the earlier book loses its lease.
    book.state, book.due_at, book.changed_at, book.attempts, book.made = PrintState.WAITING, now, now, 0, 0
    book.version, book.troubles, book.of_draft = "", "[]", _is_draft(session, file_now)
    book.content_sha256, book.pdf_sha256, book.docx_sha256, book.pdf, book.docx = "", "", "", b"", b""
    session.add(book)


def kept_book(session: Session, file: PlanFile, form: BookFormat) -> bytes | None:
    """Return a file of the book as it was made; None where there is none.

    Raises:
        SealBroken: It is not what its hash names.
    """
    book = book_beside(session, file)
    if book is None or book.state != PrintState.READY:
        return None
    return book_bytes(book, form)


def earlier_books(session: Session, file: PlanFile) -> Sequence[EarlierBook]:
    """Return the prints of a book that were replaced, newest first."""
    prints = select(EarlierBook).filter_by(file_id=file.id).order_by(EarlierBook.id.desc())
    return session.scalars(prints.limit(_MOST_EARLIER_BOOKS)).all()


def book_bytes(book: BookPrinting | EarlierBook, form: BookFormat) -> bytes:
    """Return a file of a finished print, or raise `SealBroken` if it does not match its hash."""
    body, sha256 = book.pdf if form is BookFormat.PDF else book.docx, book.hashes[form.suffix]
    if hashlib.sha256(body).hexdigest() != sha256:
        raise SealBroken(sha256=sha256, damage=Damage.ALTERED)
    return body


def book_manuscript(session: Session, file: PlanFile, *, site: str, now: dt.datetime) -> Manuscript:
    """Return what a book is printed from: first in the version that the edition's forms have, which it repeats.

    Raises:
        SealBroken: The content is not what was sealed.
    """
    manuscript, printing = manuscript_of(session, file, site=site, now=now), session.get(Printing, file.id)
    edition = session.get_one(Edition, file.edition_id)
    annex = [ANSWERS_ANNEX.get()(session, consultation, edition) for consultation in annexed_to(session, edition)]
    trees = trees_of(session, from_file(manuscript.file), sealed_at=edition.sealed_at)
    manuscript = replace(manuscript, annex=annex, references=ReferenceNames.of(trees))
    if printing is None or printing.state != PrintState.READY:
        return manuscript
    own = [style_of(session, session.get_one(Template, int(printing.version)))] if printing.version.isdigit() else []
    return replace(manuscript, styles=with_chosen_digits(session, edition, [*own, Style()]))


class Bindery(Press):
    """Makes the books that are asked for; in a thread of its own, so that forms never wait behind a book."""

    table = BookPrinting

    def __init__(
        self, engine: ProcessEngine, *, site: str, files: FileStore | None = None, seal: OfficeSeal | None = None
    ) -> None:
        super().__init__(engine, site=site)
        self._files = files
        self._seal = seal

    @override
    def _make(self, lease: Lease, failed: Failed) -> None:
        with self._engine.reading() as read:
            file = read.session.get_one(PlanFile, lease.job_id)
            manuscript = book_manuscript(read.session, file, site=self._site, now=read.now)
            signature_id, statement = _signature_of(read.session, file)
        sealer = self._seal.sealer() if self._seal and statement else None
        if statement is not None:
            lines = _cover_lines(statement, is_sealed=sealer is not None)
            manuscript = replace(manuscript, imprint=replace(manuscript.imprint, signature=lines))
        files, style = manuscript.print_book(failed, lambda steps: self._renew(lease, made=steps), files=self._files)
        made = {form.suffix: body for form, body in files.items()}
        if sealer is not None and statement is not None:
            self._renew(lease, made=_STEPS_BEFORE_SEALING)
            made["pdf"] = sealer.seal(made["pdf"], statement)
        hashed = {f"{name}_sha256": body for name, body in (*made.items(), ("content", manuscript.file))}
        self._finish(
            lease,
            state=PrintState.READY,
            of_draft=not manuscript.imprint.code,
            signature_id=signature_id,
            version=style.version,
            **made,
            **{name: hashlib.sha256(body).hexdigest() for name, body in hashed.items()},
        )


def presses_of(
    engine: ProcessEngine, *, site: str, files: FileStore, seal: OfficeSeal | None = None
) -> tuple[Press, Bindery]:
    """Return all that prints for a worker."""
    return Press(engine, site=site), Bindery(engine, site=site, files=files, seal=seal)


def _signature_of(session: Session, file: PlanFile) -> tuple[int | None, Statement | None]:
    edition = session.get_one(Edition, file.edition_id)
    signature = online_signature(session, edition)
    if signature is None:
        return None, None
    document = session.get_one(Document, file.document_id)
    signer = Actor(signature.actor, signature.capacity)
    return signature.id, statement_of(session, document, edition, signer, signature.at)


def _cover_lines(statement: Statement, *, is_sealed: bool) -> tuple[str, ...]:
    return (
        f"ลงนามทางอิเล็กทรอนิกส์โดย {statement.signer}",
        statement.capacity,
        f"เมื่อวันที่ {Style().day(day_of(statement.signed_at))}",
        f"ต้นฉบับ PDF {seal_note(is_sealed=is_sealed)}",  # The Word file has the same cover.
    )


def _is_draft(session: Session, file: PlanFile) -> bool:
    return session.get_one(Edition, file.edition_id).state == EditionState.DRAFT
