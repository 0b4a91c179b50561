"""Detects plan books (the whole plan as one document) that are older than their edition's content."""

from __future__ import annotations

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.records import EDITIONS, FILES
from saanphaen.workflows.plans.states import FileRole


def find_outdated_books(session: Session, content: PlanFile) -> list[str]:
    """Return the names of the books in a content file's edition, if all of them are outdated.

    A book is outdated if the edition in which it first appeared had different content or none.
    """
    numbers = {edition.id: edition.number for edition in EDITIONS.of(session, content.document_id)}
    current_number = numbers[content.edition_id or 0]
    files = [
        file
        for file in FILES.of(session, content.document_id)
        if 0 < numbers.get(file.edition_id or 0, 0) <= current_number
    ]
    files.sort(key=lambda file: -numbers[file.edition_id or 0])
    content_hashes = {file.edition_id: file.sha256 for file in files if file.role == FileRole.CONTENT}
    first_edition_ids = {file.sha256: file.edition_id for file in files if file.role == FileRole.PLAN}
    books = [file for file in files if file.role == FileRole.PLAN and file.edition_id == content.edition_id]
    all_outdated = all(content_hashes.get(first_edition_ids[book.sha256]) != content.sha256 for book in books)
    return [book.name for book in books] if all_outdated else []
