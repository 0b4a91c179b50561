"""Stores the public notes about a consultation forum, which supplement the invitation's date and place."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.participation.opinions.models import ForumNotes
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round_for_editing

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

FIELDS: Final = ("for_whom", "joining", "assistance", "other_ways")
MAX_NOTE_LENGTH: Final = 500


def forum_notes_of(session: Session, round_: Round) -> dict[str, str]:
    """Return the non-empty notes by field."""
    row = session.get(ForumNotes, round_.id)
    if not row:
        return {}
    return {name: text for name in FIELDS if (text := getattr(row, name))}


def forum_notes_revision(session: Session, round_: Round) -> int:
    """Return how often the notes were changed."""
    row = session.get(ForumNotes, round_.id)
    return row.revision if row else 0


def save_notes(uow: UnitOfWork, round_: Round, notes: Mapping[str, str]) -> bool:
    """Replace the notes of a round, and return whether they changed.

    The errors of `lock_round_for_editing` can also be raised.
    """
    lock_round_for_editing(uow, round_)
    if forum_notes_of(uow.session, round_) == {name: text for name, text in notes.items() if text}:
        return False
    revision = forum_notes_revision(uow.session, round_) + 1
    texts = {name: notes.get(name, "") for name in FIELDS}
    uow.session.merge(ForumNotes(consultation_id=round_.id, revision=revision, saved_by=uow.actor.id, **texts))
    return True
