"""The tables of papers (paper_*): versions of the forms, fonts, letterheads, and what is printed and kept."""

from __future__ import annotations

from enum import StrEnum

from sqlalchemy import ForeignKey, LargeBinary
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import BIG, Key, Moment, Ref, Txt
from workflows.core.database.running_command import FromRequest
from workflows.core.jobs.models import LeasedRow


class PrintState(StrEnum):
    """How far the papers of an edition are."""

    WAITING = "waiting"
    PRINTING = "printing"
    READY = "ready"
    FAILED = "failed"
    WAIVED = "waived"  # its writers let it go on without them


class Template(Base, FromRequest):
    """A version of the forms that an installation has made; append-only by trigger."""

    __tablename__ = "paper_template"

    id: Mapped[Key]
    unit: Mapped[Txt]  # empty: for all
    from_year: Mapped[int]  # the first fiscal year (BE) whose cycles it is for
    to_year: Mapped[int | None]  # the last one; None: until another version follows
    layout: Mapped[Txt] = mapped_column(server_default="")  # of all three files; empty: that of the product
    letters: Mapped[Txt] = mapped_column(server_default="")  # the same of letters and minutes
    source: Mapped[Txt]  # the template of the PDF; empty: that of the product
    digits: Mapped[Txt]
    money: Mapped[Txt]
    font: Mapped[Txt]
    note: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class Font(Base):
    """The file of a font that an office has brought; append-only by trigger."""

    __tablename__ = "paper_font"

    sha256: Mapped[Txt] = mapped_column(primary_key=True)
    family: Mapped[Txt]
    body: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    at: Mapped[Moment]


class Job(LeasedRow):
    """An order to print something of one file of content."""

    __abstract__ = True

    file_id: Mapped[Ref]
    state: Mapped[Txt]
    made: Mapped[int]  # papers or steps so far
    version: Mapped[Txt]  # of the forms
    troubles: Mapped[Txt]  # JSON: each version that failed, why, and in which line

    @property
    def is_coming(self) -> bool:
        """Whether it has yet to end."""
        return self.state in {PrintState.WAITING, PrintState.PRINTING}


class Printing(Job):
    """The job that makes the papers of one sealed file of content."""

    __tablename__ = "paper_printing"

    file_id: Mapped[Ref] = mapped_column(ForeignKey("plan_file.id"), primary_key=True, autoincrement=False)
    code: Mapped[Txt] = mapped_column(index=True)  # the start of the content's hash: the page that checks a paper
    reason: Mapped[Txt]  # why it goes on without papers, and who has said so
    actor: Mapped[Txt]
    capacity: Mapped[Txt]


class BookPrinting(Job):
    """The job that makes the plan book of a file of content, with what it has made; it goes with a draft's file."""

    __tablename__ = "paper_book"

    file_id: Mapped[Ref] = mapped_column(
        ForeignKey("plan_file.id", ondelete="CASCADE"), primary_key=True, autoincrement=False
    )
    of_draft: Mapped[bool]
    signature_id: Mapped[int | None] = mapped_column(BIG)  # the decision that its cover states
    content_sha256: Mapped[Txt]
    pdf_sha256: Mapped[Txt]
    docx_sha256: Mapped[Txt]
    pdf: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    docx: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)

    @property
    def hashes(self) -> dict[str, str]:
        """Those of its files by their suffixes, once they are made."""
        return {"pdf": self.pdf_sha256, "docx": self.docx_sha256} if self.state == PrintState.READY else {}


class EarlierBook(Base):
    """A sealed edition's book that was printed again; append-only by trigger."""

    __tablename__ = "paper_earlier_book"

    id: Mapped[Key]
    file_id: Mapped[Ref] = mapped_column(ForeignKey("plan_file.id"), index=True)
    pdf_sha256: Mapped[Txt]
    docx_sha256: Mapped[Txt]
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
    source_sha256: Mapped[Txt] = mapped_column(default="")  # of the masked content, its imprint and its annex
    size: Mapped[int] = mapped_column(default=0)  # 0 if the plan has no generated book
    pdf: Mapped[bytes] = mapped_column(LargeBinary, deferred=True, default=b"")


class Paper(Base):
    """A paper beside a sealed edition; append-only by trigger."""

    __tablename__ = "paper_file"

    file_id: Mapped[Ref] = mapped_column(ForeignKey("paper_printing.file_id"), primary_key=True)
    format: Mapped[Txt] = mapped_column(primary_key=True)
    name: Mapped[Txt]
    sha256: Mapped[Txt]
    size: Mapped[int]
    body: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)


class Letterhead(Base):
    """What the letters of a unit say of it from a moment on; append-only by trigger."""

    __tablename__ = "paper_letterhead"

    id: Mapped[Key]
    unit: Mapped[Txt] = mapped_column(index=True)  # asked for each letter
    address: Mapped[Txt]
    prefix: Mapped[Txt]  # of the numbers of its letters
    owner: Mapped[Txt]  # the office that answers for them
    contact: Mapped[Txt]
    signer: Mapped[Txt]  # of those that nobody signs in a task; empty: who heads the unit
    post: Mapped[Txt]
    book_digits: Mapped[Txt | None]  # for plan books and forms; None follows the template
    emblem: Mapped[bytes] = mapped_column(LargeBinary)
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class KeptLetter(Base):
    """A letter of a finished task as it was printed; append-only by trigger, and the last print of each stands."""

    __tablename__ = "paper_letter"

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # read together
    task_id: Mapped[Txt]
    kind: Mapped[Txt]
    mark: Mapped[Txt]  # which completion of the task, and which correction of its decision
    version: Mapped[Txt]
    letterhead: Mapped[Ref]  # 0: the usual one
    pdf_sha256: Mapped[Txt]
    docx_sha256: Mapped[Txt]
    pdf: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    docx: Mapped[bytes] = mapped_column(LargeBinary, deferred=True)
    actor: Mapped[Txt]  # who has asked for it
    capacity: Mapped[Txt]
    at: Mapped[Moment]

    @property
    def hashes(self) -> dict[str, str]:
        """Those of its files by their suffixes."""
        return {"pdf": self.pdf_sha256, "docx": self.docx_sha256}
