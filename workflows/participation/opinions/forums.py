"""Stores the public notes about a consultation forum, which supplement the invitation's date and place."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from engine import StateConflict
from workflows.participation.opinions.models import ForumNotes
from workflows.participation.opinions.rounds import Round, lock_round_for_editing

if TYPE_CHECKING:
    from engine import UnitOfWork

FIELDS: Final = ("for_whom", "joining", "assistance", "other_ways")
MAX_NOTE_LENGTH: Final = 500


def forum_notes_of(session: Session, round_: Round) -> tuple[dict[str, str], int]:
    """Return the non-empty notes by field, and their revision number."""
    row = session.get(ForumNotes, round_.id)
    if not row:
        return {}, 0
    return {name: text for name in FIELDS if (text := getattr(row, name))}, row.revision


def save_notes(uow: UnitOfWork, round_: Round, notes: Mapping[str, str], *, revision: int | None) -> None:
    """Replace the notes of a round. The errors of `lock_round_for_editing` can also be raised.

    Raises:
        StateConflict: A colleague has saved different notes since `revision` was read.
    """
    lock_round_for_editing(uow, round_)
    stored_notes, current = forum_notes_of(uow.session, round_)
    if stored_notes == {name: text for name, text in notes.items() if text}:
        return
    if revision not in {None, current}:
        raise StateConflict(f"Expected revision {revision} of the notes, but found {current}; read them again.")
    texts = {name: notes.get(name, "") for name in FIELDS}
    uow.session.merge(ForumNotes(consultation_id=round_.id, revision=current + 1, saved_by=uow.actor.id, **texts))
