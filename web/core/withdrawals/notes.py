"""Prepares the notes of entries for staff pages."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable
from typing import NamedTuple

from saanphaen.web.core.composition import current_or_new_reading, directory
from saanphaen.workflows.core.database.entry_notes.queries import EntryKey, notes_of


class ShownNote(NamedTuple):
    """An `EntryNote` with its author's name."""

    action: str
    reason: str
    value: str
    author: str
    at: dt.datetime


def shown_notes(kind: str, keys: Iterable[EntryKey]) -> dict[EntryKey, list[ShownNote]]:
    """Return the notes of the entries that have any, oldest first. Without keys, this runs no query."""
    if not (keys := list(keys)):
        return {}
    with current_or_new_reading() as read:
        notes_by_key = notes_of(read.session, kind, keys)
        authors = {note.author for notes in notes_by_key.values() for note in notes}
        names = directory().names_of(read.session, authors) if authors else {}
        return {
            key: [
                ShownNote(note.action, note.reason, note.value, names.get(note.author, ""), note.at) for note in notes
            ]
            for key, notes in notes_by_key.items()
        }
