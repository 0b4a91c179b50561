"""The table of task answers that users have typed but not yet submitted."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import Index, Integer, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base, UtcDateTime


class TaskDraft(Base):
    """One person's draft of one task's form, or input of theirs that is set aside for them to read."""

    __tablename__ = "web_task_draft"
    __table_args__ = (Index("ix_web_task_draft_person_id", "person_id"),)

    task_id: Mapped[str] = mapped_column(String(64), primary_key=True)
    person_id: Mapped[str] = mapped_column(String(64), primary_key=True)
    # It grows with each save of any person's draft of the task. Input that is set aside does not take part.
    version: Mapped[int] = mapped_column(Integer())
    typed: Mapped[str] = mapped_column(Text())  # JSON: input name → texts
    updated_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    # The answers, of an unknown author, that a draft of release 1.1.0 or earlier overwrote. It gets no new text.
    previous: Mapped[str | None] = mapped_column(Text())
    # Empty for the draft that fills the form. Otherwise it has the cause for setting the input aside, and a hash.
    aside: Mapped[str] = mapped_column(String(32), primary_key=True, default="", server_default="")
    # The merge base of the answers that came from colleagues.
    inherited: Mapped[str] = mapped_column(Text(), default="", server_default="")
