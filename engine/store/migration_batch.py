"""Migrations of many instances that were asked for in one act, and what has become of each."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from engine.store.base import BIG, Base, Json, Key, Moment, Ref, Txt

# As literals, because a partial index serves only a query that says the same words.
UNFINISHED = text("ended_at IS NULL")
WAITING = text("state = 'waiting'")


class MigrationBatchRow(Base):
    """One act: by which plan, or which act it takes back; it is carried out in the name of who asked for it."""

    __tablename__ = "bpm_migration_batch"
    __table_args__ = (
        Index("ix_bpm_migration_batch_unfinished", "id", sqlite_where=UNFINISHED, postgresql_where=UNFINISHED),
        Index("ix_bpm_migration_batch_source_id", "source_id", "id"),  # those that left a version, newest first
    )

    id: Mapped[Key]
    source_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_process_definition.id"))
    target_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_process_definition.id"))
    undoes: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_migration_batch.id"))
    plan: Mapped[Json]  # places and times
    reason: Mapped[Txt]
    asked_by: Mapped[Txt]
    capacity: Mapped[Txt]
    asked_at: Mapped[Moment]
    ended_at: Mapped[Moment | None]


class MigrationItemRow(Base):
    """One instance of a batch."""

    __tablename__ = "bpm_migration_item"
    __table_args__ = (
        Index(
            "ix_bpm_migration_item_waiting",
            *("batch_id", "instance_id"),
            sqlite_where=WAITING,
            postgresql_where=WAITING,
        ),
    )

    batch_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_migration_batch.id"), primary_key=True)
    instance_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"), primary_key=True)
    state: Mapped[Txt]
    obstacles: Mapped[Json | None]  # what was in its way
    promise: Mapped[Json | None]  # what its preview said, if the requester saw one
