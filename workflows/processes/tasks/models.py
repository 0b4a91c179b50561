"""The table of task answers that users have typed but not yet submitted."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import Integer, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base, UtcDateTime


class TaskDraft(Base):
    """The draft of a task's form. Each task has one, and keeps it when the task is reassigned.

    `previous` holds the draft of another window or person that this one overwrote, so nothing is lost.
    """

    __tablename__ = "web_task_draft"

    task_id: Mapped[str] = mapped_column(String(64), primary_key=True)
    person_id: Mapped[str] = mapped_column(String(64))
    version: Mapped[int] = mapped_column(Integer())
    typed: Mapped[str] = mapped_column(Text())  # JSON: input name → texts
    updated_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    previous: Mapped[str | None] = mapped_column(Text())
