"""Takes public books offline when text has been removed from their annex of answers."""

from __future__ import annotations

from sqlalchemy import update
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.documents.models import PublicBook


def recall_public_books(session: Session, document_id: int | None = None) -> None:
    """Hide the book of one plan, or of all, until the worker has checked it and printed it again if it differs."""
    books = update(PublicBook).values(stamp="")
    session.execute(books if document_id is None else books.filter_by(document_id=document_id))
