"""The tables for generated documents (`paper_*`): form versions, fonts, letterheads, jobs and output.

A sealed edition has been submitted and is read-only. `actor` is a user's ID, and `capacity` is the position in which
that user acted. The hashes of printed files are indexed, because the public check looks a file up by its hash.
"""

from __future__ import annotations

from enum import StrEnum

from sqlalchemy import ColumnElement, ForeignKey, Index, LargeBinary
from sqlalchemy.orm import Mapped, mapped_column
from typing_extensions import override

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Ref, Txt
from saanphaen.workflows.core.database.running_command import FromRequest
from saanphaen.workflows.core.jobs.models import LeasedRow


class PrintState(StrEnum):
    """The rendering state of an edition's generated documents."""

    WAITING = "waiting"
    PRINTING = "printing"
    READY = "ready"
    FAILED = "failed"
    WAIVED = "waived"  # The writers let the plan proceed without the documents.


class PrintKind(StrEnum):
    """What a printed file is, as far as its standing depends on that."""

    DRAFT = "draft"  # printed from a working copy or an open task, or as a sample
    EDITION = "edition"  # printed from a sealed edition
    PUBLIC_BOOK = "public_book"
    LETTER = "letter"  # a stored letter of a completed task
    REPORT = "report"  # any other print, which shows the records of its day


class Template(Base, FromRequest):
    """A custom version of the forms. A trigger makes the table append-only."""

    __tablename__ = "paper_template"

    id: Mapped[Key]
    unit: Mapped[Txt]  # Empty if the version applies to all units.
    from_year: Mapped[int]  # The first fiscal year (B.E.) to whose cycles the version applies.
    to_year: Mapped[int | None]  # The last fiscal year. None means until another version follows.
    # The layout for PDF, Word and Excel. Empty means the built-in layout.
    layout: Mapped[Txt] = mapped_column(server_default="")
    # The layout of letters and minutes. Empty means the built-in layout.
    letters: Mapped[Txt] = mapped_column(server_default="")
    source: Mapped[Txt]  # The PDF template. Empty means the built-in template.
    # Thai or Arabic.
    digits: Mapped[Txt]
    # The unit in which amounts are printed.
    money: Mapped[Txt]
    font: Mapped[Txt]
    note: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class Font(Base):
    """A font file that an office has uploaded. A trigger makes the table append-only."""

    __tablename__ = "paper_font"

    sha256: Mapped[Txt] = mapped_column(primary_key=True)
    family: Mapped[Txt]
    body: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    at: Mapped[Moment]


class RenderingJob(LeasedRow):
    """The base of the jobs that render documents from one content file."""

    __abstract__ = True

    file_id: Mapped[Ref]
    state: Mapped[Txt]
    made: Mapped[int]  # The number of documents or steps completed so far.
    version: Mapped[Txt]  # The version of the forms.
    troubles: Mapped[Txt]  # JSON: each version that failed, why, and in which line

    @classmethod
    @override
    def has_failed(cls) -> ColumnElement[bool]:
        return cls.state == PrintState.FAILED

    @property
    def is_pending(self) -> bool:
        """Whether the job is waiting or running."""
        return self.state in {PrintState.WAITING, PrintState.PRINTING}


class Printing(RenderingJob):
    """The job that renders the summary form of one sealed content file as PDF."""

    __tablename__ = "paper_printing"
    __table_args__ = (Index("ix_paper_printing_changed_at", "changed_at"),)  # for `is_put_off`

    file_id: Mapped[Ref] = mapped_column(ForeignKey("plan_file.id"), primary_key=True, autoincrement=False)
    # The start of the content hash, which identifies the document's verification page.
    code: Mapped[Txt] = mapped_column(index=True)
    reason: Mapped[Txt]  # Why the documents were waived. `actor` and `capacity` record who waived them.
    actor: Mapped[Txt]
    capacity: Mapped[Txt]


class BookPrinting(RenderingJob):
    """The job that renders a content file's plan book, with its output. It is deleted with a draft's file."""

    __tablename__ = "paper_book"

    file_id: Mapped[Ref] = mapped_column(
        ForeignKey("plan_file.id", ondelete="CASCADE"), primary_key=True, autoincrement=False
    )
    of_draft: Mapped[bool]
    signature_id: Mapped[int | None] = mapped_column(BIG)  # the decision that its cover states
    content_sha256: Mapped[Txt]
    pdf_sha256: Mapped[Txt] = mapped_column(index=True)
    docx_sha256: Mapped[Txt] = mapped_column(index=True)
    pdf: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    docx: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)

    @property
    def hashes(self) -> dict[str, str]:
        """The hashes of the book's files by suffix, or an empty dict until the book is ready."""
        return {"pdf": self.pdf_sha256, "docx": self.docx_sha256} if self.state == PrintState.READY else {}


class RequestedForms(RenderingJob):
    """The job that renders the forms of a content file that has no `Printing`, with its output."""

    __tablename__ = "paper_requested_forms"

    file_id: Mapped[Ref] = mapped_column(
        ForeignKey("plan_file.id", ondelete="CASCADE"), primary_key=True, autoincrement=False
    )
    of_draft: Mapped[bool]
    content_sha256: Mapped[Txt]  # also covers the version of the forms and their digits
    formats: Mapped[Txt]  # those that were printed, separated by spaces
    # Each `Format` has the column of its name.
    pdf: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    docx: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    xlsx: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    summary: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)


class EarlierBook(Base):
    """A sealed edition's book that a later print replaced. A trigger makes the table append-only."""

    __tablename__ = "paper_earlier_book"

    id: Mapped[Key]
    file_id: Mapped[Ref] = mapped_column(ForeignKey("plan_file.id"), index=True)
    pdf_sha256: Mapped[Txt] = mapped_column(index=True)
    docx_sha256: Mapped[Txt] = mapped_column(index=True)
    pdf: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    docx: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    at: Mapped[Moment]  # when it was printed

    @property
    def hashes(self) -> dict[str, str]:
        """The hashes of its files, by suffix."""
        return {"pdf": self.pdf_sha256, "docx": self.docx_sha256}


class PublicBook(LeasedRow):
    """The job that prints an approved plan's book for the public, with its result."""

    __tablename__ = "paper_public_book"

    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), primary_key=True, autoincrement=False)
    stamp: Mapped[Txt]  # the decision, withheld files and data releases for which it was ordered
    # The hash of the masked content, its imprint and its annex.
    source_sha256: Mapped[Txt] = mapped_column(default="")
    size: Mapped[int] = mapped_column(default=0)  # 0 if the plan has no generated book
    pdf: Mapped[bytes] = mapped_column(LargeBinary, deferred=True, default=b"")

    @classmethod
    @override
    def has_failed(cls) -> ColumnElement[bool]:
        # A failed book is queued again for later, with all its attempts.
        return (cls.attempts == 0) & (cls.due_at > cls.changed_at)


class GeneratedDocument(Base):
    """A generated document of a sealed edition. A trigger makes the table append-only."""

    __tablename__ = "paper_file"

    file_id: Mapped[Ref] = mapped_column(ForeignKey("paper_printing.file_id"), primary_key=True)
    format: Mapped[Txt] = mapped_column(primary_key=True)
    name: Mapped[Txt]
    sha256: Mapped[Txt] = mapped_column(index=True)
    size: Mapped[int]
    body: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)


class PrintedFile(Base):
    """The hash of a file that this installation printed. It outlives the file and the draft behind it."""

    __tablename__ = "paper_printed_file"

    sha256: Mapped[Txt] = mapped_column(primary_key=True)
    kind: Mapped[Txt]  # a `PrintKind`
    document_id: Mapped[int | None] = mapped_column(BIG)
    edition: Mapped[int | None]
    at: Mapped[Moment]


class Letterhead(Base):
    """A unit's letterhead details, valid from `at`. A trigger makes the table append-only."""

    __tablename__ = "paper_letterhead"

    id: Mapped[Key]
    unit: Mapped[Txt] = mapped_column(index=True)  # Indexed because every letter looks it up.
    address: Mapped[Txt]
    prefix: Mapped[Txt]  # The prefix of the unit's letter numbers.
    owner: Mapped[Txt]  # The office that is responsible for the letters.
    contact: Mapped[Txt]
    # The signer of letters that are not signed in a task. Empty means the head of the unit.
    signer: Mapped[Txt]
    # The signer's title.
    post: Mapped[Txt]
    book_digits: Mapped[Txt | None]  # for plan books and forms; None follows the template
    emblem: Mapped[bytes] = mapped_column(LargeBinary)
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class StoredLetter(Base):
    """A printed letter of a completed task.

    A trigger makes the table append-only. The latest print of each letter is the valid one.
    """

    __tablename__ = "paper_letter"

    id: Mapped[Key]
    # Indexed because a plan's letters are read together.
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)
    task_id: Mapped[Txt]
    kind: Mapped[Txt]
    mark: Mapped[Txt]  # Identifies the completion of the task and the correction of its decision.
    # The version of the forms.
    version: Mapped[Txt]
    letterhead: Mapped[Ref]  # 0 means the default letterhead.
    pdf_sha256: Mapped[Txt] = mapped_column(index=True)
    docx_sha256: Mapped[Txt] = mapped_column(index=True)
    pdf: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    docx: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    actor: Mapped[Txt]  # The user who requested the print.
    capacity: Mapped[Txt]
    at: Mapped[Moment]

    @property
    def hashes(self) -> dict[str, str]:
        """The hashes of the letter's files, by suffix."""
        return {"pdf": self.pdf_sha256, "docx": self.docx_sha256}
