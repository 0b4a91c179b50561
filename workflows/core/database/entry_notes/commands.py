"""Adds notes to entries. The calling command checks the permission and holds the entry's lock."""

from __future__ import annotations

from collections.abc import Iterable

from sqlalchemy import insert

from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.entry_notes.models import EntryNote, NoteAction


def add_note(uow: Context, kind: str, key: object, action: NoteAction, reason: str, *, value: str = "") -> EntryNote:
    """Record that the actor has withdrawn or corrected an entry."""
    note = EntryNote(**_columns(uow, kind, key, action, reason), value=value)
    uow.session.add(note)
    uow.session.flush()
    return note


def note_withdrawal(uow: Context, kind: str, key: object, reason: str, *, value: str = "") -> EntryNote:
    """Record that the actor has withdrawn an entry."""
    return add_note(uow, kind, key, NoteAction.WITHDRAWN, reason, value=value)


def note_withdrawals(uow: Context, kind: str, keys: Iterable[object], reason: str) -> None:
    """Record with one statement that the actor has withdrawn several entries."""
    if rows := [_columns(uow, kind, key, NoteAction.WITHDRAWN, reason) | {"value": ""} for key in keys]:
        uow.session.execute(insert(EntryNote), rows)


def _columns(uow: Context, kind: str, key: object, action: NoteAction, reason: str) -> dict[str, object]:
    return {
        "kind": kind,
        "entry_key": str(key),
        "action": action,
        "reason": reason.replace("\0", "").strip(),
        "author": uow.actor.id,
        "capacity": uow.actor.capacity or "",
        "at": uow.now,
    }
