"""The tables (recount_*) that record each recalculation of due dates and the deadlines that it moved."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Ref

# This condition is a literal, because a partial index serves only queries that use the same text.
UNFINISHED = text("next_at IS NOT NULL")


class DeadlineRecalculation(Base):
    """The progress of recalculating the open deadlines after one calendar revision."""

    __tablename__ = "recount_run"
    __table_args__ = (Index("ix_recount_run_next_at", "next_at", sqlite_where=UNFINISHED, postgresql_where=UNFINISHED),)

    id: Mapped[Key]
    revision_id: Mapped[Ref] = mapped_column(ForeignKey("cal_revision.id"), unique=True)
    at: Mapped[Moment]
    total: Mapped[int]  # The number of deadlines to check, as counted at the start.
    # The number of deadlines checked so far.
    seen: Mapped[int]
    moved: Mapped[int]
    upto: Mapped[Ref]  # The ID of the last deadline checked. An interrupted job resumes after it.
    next_at: Mapped[Moment | None]  # When the next batch is due, or None once the recalculation is over.
    ended_at: Mapped[Moment | None]


class RecalculatedDeadline(Base):
    """A deadline that a recalculation moved. It has one row per recalculation, even after a retry."""

    __tablename__ = "recount_clock"

    recount_id: Mapped[int] = mapped_column(BIG, ForeignKey("recount_run.id"), primary_key=True)
    # The ID of the deadline.
    clock_id: Mapped[int] = mapped_column(BIG, ForeignKey("clock_clock.id"), primary_key=True)
    old_due: Mapped[Moment]
    due: Mapped[Moment]
