"""The plan book of an edition that was made before its content became what it is."""

from __future__ import annotations

from sqlalchemy.orm import Session

from workflows.plans.models import PlanFile
from workflows.plans.records import EDITIONS, FILES
from workflows.plans.states import FileRole


def old_books(session: Session, content: PlanFile) -> list[str]:
    """Return the names of the books beside a file of content, where all of them came with other content or none."""
    numbers = {edition.id: edition.number for edition in EDITIONS.of(session, content.document_id)}
    last = numbers[content.edition_id or 0]
    files = [
        file for file in FILES.of(session, content.document_id) if 0 < numbers.get(file.edition_id or 0, 0) <= last
    ]
    files.sort(key=lambda file: -numbers[file.edition_id or 0])
    contents = {file.edition_id: file.sha256 for file in files if file.role == FileRole.CONTENT}
    came_in = {file.sha256: file.edition_id for file in files if file.role == FileRole.PLAN}
    books = [file for file in files if file.role == FileRole.PLAN and file.edition_id == content.edition_id]
    are_old = all(contents.get(came_in[book.sha256]) != content.sha256 for book in books)
    return [book.name for book in books] if are_old else []
