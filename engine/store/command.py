"""The table of commands that ran with an idempotency key, with the result to return if one is repeated."""

from __future__ import annotations

from sqlalchemy import Index
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import Base, Json, Moment, Txt


class CommandRow(Base):
    """One executed command. `digest` shows whether a repeated call has the same arguments."""

    __tablename__ = "bpm_command"
    __table_args__ = (Index("ix_bpm_command_at", "at"),)  # For purging old commands.

    key: Mapped[Txt] = mapped_column(primary_key=True)
    digest: Mapped[Txt]
    answer: Mapped[Json | None]
    at: Mapped[Moment]
