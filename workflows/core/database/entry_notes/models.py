"""The table of withdrawals and corrections."""

from __future__ import annotations

from enum import StrEnum

from sqlalchemy import Index
from sqlalchemy.orm import Mapped

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Txt


class NoteAction(StrEnum):
    """What a note says about its entry."""

    WITHDRAWN = "withdrawn"
    CORRECTED = "corrected"
    RETURNED = "returned"
    DECLINED = "declined"


class EntryNote(Base):
    """A withdrawal or correction. Notes are only added, and the entry's own table decides whether it counts."""

    __tablename__ = "entry_note"
    __table_args__ = (Index("ix_entry_note_entry", "kind", "entry_key"),)

    id: Mapped[Key]
    kind: Mapped[Txt]  # The kind of entry, such as "visit".
    entry_key: Mapped[Txt]  # The entry's ID within its kind.
    action: Mapped[Txt]  # A `NoteAction`.
    reason: Mapped[Txt]
    value: Mapped[Txt]  # The corrected value, or what was withdrawn if the entry no longer holds it.
    author: Mapped[Txt]
    capacity: Mapped[Txt]  # The position in which the author was working.
    at: Mapped[Moment]
