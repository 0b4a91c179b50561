"""The table of the audit log, whose entries are append-only and hash-chained per instance."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, LargeBinary, text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import BIG, Base, Json, Moment, Txt

BY_PEOPLE = text("actor <> 'system'")
ROUTINE = ("element_entered", "task_created")
"""The most frequent kinds of entry, which record no person's action.

They are searched only within an instance, so the index by kind omits them to keep commits cheap.
"""
NO_ROUTINE = text("kind <> 'element_entered' AND kind <> 'task_created'")


class HistoryRow(Base):
    """One audit entry. `hash` covers all columns and the previous entry.

    Triggers reject UPDATE and DELETE, unless the audit log records the erasure or the instance's removal.
    """

    __tablename__ = "bpm_history"
    __table_args__ = (
        # For searching across instances, by action and date or by person and date.
        Index("ix_bpm_history_kind_at", "kind", "at", sqlite_where=NO_ROUTINE, postgresql_where=NO_ROUTINE),
        Index("ix_bpm_history_actor_at", "actor", "at", sqlite_where=BY_PEOPLE, postgresql_where=BY_PEOPLE),
        {"sqlite_with_rowid": False},
    )

    instance_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"), primary_key=True)
    seq: Mapped[int] = mapped_column(primary_key=True)
    at: Mapped[Moment]
    actor: Mapped[Txt]
    # The position in which the actor acted.
    capacity: Mapped[Txt]
    kind: Mapped[Txt]
    element_id: Mapped[Txt | None]
    details: Mapped[Json]
    hash: Mapped[bytes] = mapped_column(LargeBinary)
