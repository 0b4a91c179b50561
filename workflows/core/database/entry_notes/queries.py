"""Reads the notes of entries."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TypeVar

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.entry_notes.models import EntryNote

EntryKey = TypeVar("EntryKey")


def notes_of(session: Session, kind: str, keys: Iterable[EntryKey]) -> dict[EntryKey, list[EntryNote]]:
    """Return the notes of the entries that have any, oldest first. Without keys, this runs no query."""
    keys_by_text = {str(key): key for key in keys}
    notes: dict[EntryKey, list[EntryNote]] = {}
    if keys_by_text:
        query = select(EntryNote).where(EntryNote.kind == kind, EntryNote.entry_key.in_(keys_by_text))
        for note in session.scalars(query.order_by(EntryNote.id)):
            notes.setdefault(keys_by_text[note.entry_key], []).append(note)
    return notes
