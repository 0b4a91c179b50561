"""The tables that record who has a process draft open and the comments on a draft's steps."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Ref, Txt


class DraftPresence(Base):
    """Records that a person has a draft open. The row expires unless the page renews it."""

    __tablename__ = "web_draft_presence"
    __table_args__ = (Index(None, "draft_id", "person_id"), Index(None, "seen_at"))

    id: Mapped[Key]
    draft_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_draft.id"))
    person_id: Mapped[Txt]
    seen_at: Mapped[Moment]


class DraftComment(Base):
    """A question or comment about one step of a draft, with its answer."""

    __tablename__ = "web_draft_comment"
    __table_args__ = (Index("ix_web_draft_comment_draft_id", "draft_id", "id"),)  # Comments are read by draft.

    id: Mapped[Key]
    draft_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_draft.id"))
    element_id: Mapped[Txt]
    step: Mapped[Txt]  # The step's name at the time, because the step may be removed later.
    text: Mapped[Txt]
    asked_by: Mapped[Txt]
    asked_at: Mapped[Moment]
    answer: Mapped[Txt]
    answered_by: Mapped[Txt | None]
    answered_at: Mapped[Moment | None]
