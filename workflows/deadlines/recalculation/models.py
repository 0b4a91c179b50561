"""The tables of recounts (recount_*): each change of the calendar that moves due dates, and every one that it moved."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import BIG, Key, Moment, Ref

# As a literal, because a partial index serves only a query that says the same words.
UNFINISHED = text("next_at IS NOT NULL")


class Recount(Base):
    """The open clocks are counted again after a revision of the calendar: how far that has come."""

    __tablename__ = "recount_run"
    __table_args__ = (Index("ix_recount_run_next_at", "next_at", sqlite_where=UNFINISHED, postgresql_where=UNFINISHED),)

    id: Mapped[Key]
    revision_id: Mapped[Ref] = mapped_column(ForeignKey("cal_revision.id"), unique=True)
    at: Mapped[Moment]
    total: Mapped[int]  # clocks to look at, as counted when it began
    seen: Mapped[int]
    moved: Mapped[int]
    upto: Mapped[Ref]  # the last clock that was looked at; what is killed goes on after it
    next_at: Mapped[Moment | None]  # when its next batch is due; None when it is over
    ended_at: Mapped[Moment | None]


class RecountedClock(Base):
    """A due date that a recount moved; once in each, whatever happens to who does it."""

    __tablename__ = "recount_clock"

    recount_id: Mapped[int] = mapped_column(BIG, ForeignKey("recount_run.id"), primary_key=True)
    clock_id: Mapped[int] = mapped_column(BIG, ForeignKey("clock_clock.id"), primary_key=True)
    old_due: Mapped[Moment]
    due: Mapped[Moment]
