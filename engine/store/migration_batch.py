"""The tables of migration batches, and of the result for each instance in a batch."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import BIG, Base, Json, Key, Moment, Ref, Txt

# These are SQL literals, because a query uses a partial index only if it repeats the index's condition exactly.
UNFINISHED = text("ended_at IS NULL")
WAITING = text("state = 'waiting'")


class MigrationBatchRow(Base):
    """A request to migrate instances by a plan, or to undo another batch. It runs as the requester."""

    __tablename__ = "bpm_migration_batch"
    __table_args__ = (
        Index("ix_bpm_migration_batch_unfinished", "id", sqlite_where=UNFINISHED, postgresql_where=UNFINISHED),
        Index("ix_bpm_migration_batch_source_id", "source_id", "id"),  # For listing batches by source version.
    )

    id: Mapped[Key]
    source_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_process_definition.id"))
    target_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_process_definition.id"))
    undoes: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_migration_batch.id"))
    plan: Mapped[Json]  # The element mapping and the time choices.
    reason: Mapped[Txt]
    asked_by: Mapped[Txt]
    # The position in which the requester acted.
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
        Index("ix_bpm_migration_item_instance_id", "instance_id"),  # For purging an instance.
    )

    batch_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_migration_batch.id"), primary_key=True)
    instance_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"), primary_key=True)
    state: Mapped[Txt]
    obstacles: Mapped[Json | None]  # The obstacles that blocked the migration.
    promise: Mapped[Json | None]  # The result that the requester saw in a preview, if any.
