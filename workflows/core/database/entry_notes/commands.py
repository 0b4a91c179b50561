"""Adds notes to entries. The calling command checks the permission and holds the entry's lock."""

from __future__ import annotations

from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.entry_notes.models import EntryNote, NoteAction


def add_note(uow: Context, kind: str, key: object, action: NoteAction, reason: str, *, value: str = "") -> EntryNote:
    """Record that the actor has withdrawn or corrected an entry."""
    note = EntryNote(
        kind=kind,
        entry_key=str(key),
        action=action,
        reason=reason.replace("\0", "").strip(),
        value=value,
        author=uow.actor.id,
        capacity=uow.actor.capacity or "",
        at=uow.now,
    )
    uow.session.add(note)
    uow.session.flush()
    return note


def note_withdrawal(uow: Context, kind: str, key: object, reason: str, *, value: str = "") -> EntryNote:
    """Record that the actor has withdrawn an entry."""
    return add_note(uow, kind, key, NoteAction.WITHDRAWN, reason, value=value)
