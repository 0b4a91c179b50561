"""The columns that every table of jobs has, and the table that new kinds of job share (job_queue)."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import ColumnElement, Index, Select, or_, select
from sqlalchemy.orm import Mapped, mapped_column
from typing_extensions import override

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Txt


class LeasedRow(Base):
    """A job that one runner at a time can claim."""

    __abstract__ = True

    # When a runner may claim the job. It is the end of the lease for a running job, and None for an ended job.
    due_at: Mapped[Moment | None] = mapped_column(index=True)
    attempts: Mapped[int] = mapped_column(default=0)  # since it was last requested
    turn: Mapped[int] = mapped_column(default=0)  # grows with each claim; only the latest claim may write
    changed_at: Mapped[Moment]

    @classmethod
    def has_failed(cls) -> ColumnElement[bool]:
        """Select the jobs whose last attempt ended in a failure that is on record."""
        raise NotImplementedError

    @classmethod
    def troubled(cls, *, overdue: dt.datetime, since: dt.datetime) -> Select[int]:
        """Select the jobs that have failed `since` a time, are being repeated, or were due before `overdue`."""
        is_repeated = cls.due_at.is_not(None) & (cls.attempts > 1)
        return select(cls.turn).where(
            or_(cls.has_failed() & (cls.changed_at >= since), is_repeated, cls.due_at < overdue)
        )


class QueuedJob(LeasedRow):
    """The latest job of one kind for one key."""

    __tablename__ = "job_queue"
    __table_args__ = (Index("ix_job_queue_kind_key", "kind", "key", unique=True),)

    id: Mapped[Key]
    kind: Mapped[Txt]
    key: Mapped[Txt]
    payload: Mapped[Txt]  # JSON
    done: Mapped[int] = mapped_column(BIG)
    total: Mapped[int] = mapped_column(BIG)
    error: Mapped[Txt]  # the class of the exception that ended it; its message could hold personal data

    @classmethod
    @override
    def has_failed(cls) -> ColumnElement[bool]:
        return cls.error != ""
