"""The tables for heartbeats, the latest time seen and the audit log's verifications."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import Index, String
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base, UtcDateTime
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Txt


class WorkerSign(Base):
    """The latest heartbeat of one worker process. A row is deleted after a day without a heartbeat."""

    __tablename__ = "web_worker"

    name: Mapped[str] = mapped_column(String(200), primary_key=True)  # host and process
    started_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    seen_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())


class SeenTime(Base):
    """The latest time that the system clock has shown. A migration adds the only row."""

    __tablename__ = "web_clock"

    id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    latest_at: Mapped[Moment]  # It stands still after a jump.
    jumped_to: Mapped[Moment | None]  # the first time after a jump, until an operator confirms the time


class AuditRun(Base):
    """A verification or an export of the audit trail from its page, with its result."""

    __tablename__ = "web_audit_run"
    __table_args__ = (Index("ix_web_audit_run_kind_id", "kind", "id"),)  # the latest of a kind

    id: Mapped[Key]
    kind: Mapped[Txt]  # check, export
    person_id: Mapped[Txt]
    started_at: Mapped[Moment]
    seen_at: Mapped[Moment]  # when it was last updated
    ended_at: Mapped[Moment | None]
    # the verification's progress, out of `total`
    done: Mapped[int] = mapped_column(BIG)
    total: Mapped[int] = mapped_column(BIG)
    result: Mapped[Txt]  # JSON; empty until the verification ends, and if it was interrupted
