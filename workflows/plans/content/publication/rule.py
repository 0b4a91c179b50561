"""The rule for a plan's uploaded books and pictures: a file is private until it is known to hold no citizen number.

The rule is applied when a file is read, so it does not matter how the file entered the plan or became due to be public.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from dataclasses import asdict, dataclass
from enum import StrEnum

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.files.store import StoredFile
from saanphaen.workflows.core.personal_data.documents import DocumentCheck
from saanphaen.workflows.plans.content.publication.editions import public_edition_files
from saanphaen.workflows.plans.content.publication.models import FileSearch, PublicationDecision, Ruling
from saanphaen.workflows.plans.content.storage.image_uses import is_evidence
from saanphaen.workflows.plans.content.storage.images import sealed_pictures
from saanphaen.workflows.plans.models import Document, PlanFile
from saanphaen.workflows.plans.states import FileRole


class Hold(StrEnum):
    """Why a file is kept private."""

    WAITING = "waiting"  # It has not been searched yet.
    CITIZEN_NUMBER = "citizen_number"
    UNSEARCHABLE = "unsearchable"


def why_private(check: DocumentCheck | None, rulings: Collection[str] = ()) -> Hold | None:
    """Return why a file with this search result and these rulings is private, or None if the public may get it."""
    if check is None:
        return Hold.WAITING
    if check.citizen_numbers and Ruling.CLEAR not in rulings:
        return Hold.CITIZEN_NUMBER
    if not check.is_complete and Ruling.CONFIRM not in rulings:
        return Hold.UNSEARCHABLE
    return None


@dataclass(frozen=True, slots=True)
class Book:
    """An uploaded book as the public site treats it. The other fields describe its public copy, if it has one."""

    original: PlanFile
    name: str
    stored: StoredFile
    check: DocumentCheck | None
    rulings: frozenset[str]

    @property
    def hold(self) -> Hold | None:
        """Why the book is private, or None if the public may get it."""
        return why_private(self.check, self.rulings)

    @property
    def is_replaced(self) -> bool:
        """Whether a public copy stands in for the edition's file."""
        return self.stored.sha256 != self.original.sha256

    @property
    def needs_decision(self) -> bool:
        """Whether the book stays private until a planner acts, and no planner has chosen to leave it so."""
        return self.hold not in {None, Hold.WAITING} and Ruling.KEEP_PRIVATE not in self.rulings

    def as_file(self) -> PlanFile:
        """Describe the bytes to send as a file of the edition. The result is never saved."""
        place = {key: getattr(self.original, key) for key in ("id", "document_id", "edition_id", "role")}
        return PlanFile(**place, name=self.name, **asdict(self.stored))


def books_of(session: Session, document: Document, number: int | None) -> list[Book]:
    """Return the books of a sealed edition that are meant for the public, including those that are kept private."""
    return as_books(session, document, public_edition_files(session, document, number, FileRole.PLAN))


def released_books(session: Session, document: Document, number: int | None) -> list[Book]:
    """Return the books of a sealed edition that the public may download."""
    return [book for book in books_of(session, document, number) if book.hold is None]


def as_books(session: Session, document: Document, files: Iterable[PlanFile]) -> list[Book]:
    """Add the public copy, the search result and the rulings to some books of a plan."""
    originals = list(files)
    decisions = decisions_in_force(session, document) if originals else ()
    copies = {decision.sha256: decision for decision in decisions if decision.ruling == Ruling.REPLACE}
    books = []
    for file in originals:
        name = file.name
        stored = StoredFile(file.sha256, file.size, file.media_type)
        if copy := copies.get(file.sha256):
            name = copy.name
            stored = StoredFile(copy.copy_sha256 or "", copy.copy_size or 0, copy.copy_media_type or "")
        rulings = frozenset(decision.ruling for decision in decisions if decision.sha256 == stored.sha256)
        books.append(Book(file, name, stored, find_check(session, stored.sha256), rulings))
    return books


def pictures_of(session: Session, document: Document, number: int | None) -> frozenset[str]:
    """Return the hashes of the pictures in a sealed edition's chapters. Evidence is never public."""
    files = public_edition_files(session, document, number, FileRole.CONTENT)
    pictures = sealed_pictures(session, files[0].sha256) if files else frozenset()
    if not document.is_action_plan:  # Only an action plan has evidence.
        return pictures
    return frozenset(sha256 for sha256 in pictures if not is_evidence(session, document.id, sha256))


def private_pictures(session: Session, document: Document, pictures: Collection[str]) -> set[str]:
    """Return those of a plan's pictures that no planner has confirmed. A picture cannot be searched."""
    return set(pictures) - hashes_with(session, document, Ruling.CONFIRM) if pictures else set()


def private_pictures_of(session: Session, document: Document, number: int | None) -> set[str]:
    """Return the pictures of a sealed edition that no planner has confirmed."""
    return private_pictures(session, document, pictures_of(session, document, number))


def hashes_with(session: Session, document: Document, ruling: Ruling) -> set[str]:
    """Return the hashes of a plan's files to which a ruling applies."""
    query = select(PublicationDecision.sha256).filter_by(document_id=document.id, ruling=ruling, withdrawn_at=None)
    return set(session.scalars(query))


def decisions_in_force(session: Session, document: Document) -> Sequence[PublicationDecision]:
    """Return the decisions about a plan's files that have not been withdrawn, the oldest first."""
    query = select(PublicationDecision).filter_by(document_id=document.id, withdrawn_at=None)
    return session.scalars(query.order_by(PublicationDecision.id)).all()


def find_check(session: Session, sha256: str) -> DocumentCheck | None:
    """Return what the search of a stored file found, or None if it has not been searched."""
    search = session.get(FileSearch, sha256)
    return search.check if search else None
