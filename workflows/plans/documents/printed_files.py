"""Recognises a file that this installation printed, by its hash, and says how it stands today.

The forms, books and letters that are stored have their hashes beside them. Every other file is printed anew for each
request, and leaves its hash in `PrintedFile`.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy import select

from saanphaen.workflows.plans.documents.book_jobs import find_book_job
from saanphaen.workflows.plans.documents.models import (
    BookPrinting,
    EarlierBook,
    GeneratedDocument,
    PrintedFile,
    PrintKind,
    PublicBook,
    StoredLetter,
)
from saanphaen.workflows.plans.documents.official_letters.printing import (
    find_current_print,
    list_plan_letters,
    list_stored_letters,
)
from saanphaen.workflows.plans.documents.queries import VerifiedEdition, describe_edition
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.states import FileRole

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class RecognisedFile:
    """A file that this installation printed. A draft has no `edition`, so that none of its figures can be shown."""

    kind: PrintKind
    document: Document | None = None
    edition: VerifiedEdition | None = None
    is_replaced: bool = False  # whether this copy was replaced or withdrawn, whatever became of its edition
    printed_at: dt.datetime | None = None


def recognise_file(read: UnitOfWork, body: bytes) -> RecognisedFile | None:
    """Return what this installation knows of a file, or None if it printed no file with these bytes."""
    sha256 = hashlib.sha256(body).hexdigest()
    return _stored_letter(read, sha256) or _stored_form_or_book(read, sha256) or _recorded_print(read, sha256)


def _stored_letter(read: UnitOfWork, sha256: str) -> RecognisedFile | None:
    has_hash = (StoredLetter.pdf_sha256 == sha256) | (StoredLetter.docx_sha256 == sha256)
    stored = read.session.scalar(select(StoredLetter).where(has_hash).order_by(StoredLetter.id.desc()).limit(1))
    if stored is None:
        return None
    document = read.session.get_one(Document, stored.document_id)
    prints = list_stored_letters(read.session, document)
    letters = (letter for letter in list_plan_letters(read, document, LetterKind(stored.kind)) if not letter.is_draft)
    is_current = any(find_current_print(prints, letter) is stored for letter in letters)
    return RecognisedFile(PrintKind.LETTER, document, is_replaced=not is_current, printed_at=stored.at)


def _stored_form_or_book(read: UnitOfWork, sha256: str) -> RecognisedFile | None:
    session = read.session
    form = select(GeneratedDocument.file_id).filter_by(sha256=sha256).order_by(GeneratedDocument.file_id.desc())
    if file_id := session.scalar(form.limit(1)):
        return _of_edition(read, session.get_one(PlanFile, file_id))
    is_book = (BookPrinting.pdf_sha256 == sha256) | (BookPrinting.docx_sha256 == sha256)
    if book := session.scalar(select(BookPrinting).where(is_book).limit(1)):
        file = session.get_one(PlanFile, book.file_id)
        if book.of_draft:
            return RecognisedFile(PrintKind.DRAFT, session.get_one(Document, file.document_id))
        return _of_edition(read, file, is_replaced=find_book_job(session, file) is None)
    is_earlier_book = (EarlierBook.pdf_sha256 == sha256) | (EarlierBook.docx_sha256 == sha256)
    if file_id := session.scalar(select(EarlierBook.file_id).where(is_earlier_book).limit(1)):
        return _of_edition(read, session.get_one(PlanFile, file_id), is_replaced=True)
    return None


def _recorded_print(read: UnitOfWork, sha256: str) -> RecognisedFile | None:
    session = read.session
    if (printed := session.get(PrintedFile, sha256)) is None:
        return None
    kind = PrintKind(printed.kind)
    if kind not in {PrintKind.EDITION, PrintKind.PUBLIC_BOOK}:
        document = session.get(Document, printed.document_id) if printed.document_id else None
        return RecognisedFile(kind, document, printed_at=printed.at)
    content = (
        select(PlanFile)
        .join(Edition, Edition.id == PlanFile.edition_id)
        .where(Edition.document_id == printed.document_id, Edition.number == printed.edition)
        .where(PlanFile.role == FileRole.CONTENT, Edition.sealed_at.is_not(None))
    )
    if (file := session.scalar(content.limit(1))) is None:
        return RecognisedFile(PrintKind.REPORT, printed_at=printed.at)
    public_book = session.get(PublicBook, file.document_id) if kind is PrintKind.PUBLIC_BOOK else None
    is_replaced = public_book is not None and hashlib.sha256(public_book.pdf).hexdigest() != sha256
    return _of_edition(read, file, is_replaced=is_replaced)


def _of_edition(read: UnitOfWork, file: PlanFile, *, is_replaced: bool = False) -> RecognisedFile:
    edition = describe_edition(read.session, file, now=read.now)
    return RecognisedFile(PrintKind.EDITION, edition.document, edition, is_replaced)
