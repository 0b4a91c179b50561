"""Who has a draft of a process open (web_draft_presence), and the comments at its steps (web_draft_comment)."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import Key, Moment, Ref, Txt


class DraftPresence(Base):
    """A person with a draft open; the page renews the row, and one that is not renewed counts no more."""

    __tablename__ = "web_draft_presence"
    __table_args__ = (Index(None, "draft_id", "person_id"), Index(None, "seen_at"))

    id: Mapped[Key]
    draft_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_draft.id"))
    person_id: Mapped[Txt]
    seen_at: Mapped[Moment]


class DraftComment(Base):
    """What somebody asks or says about one step of a draft, and the answer to it."""

    __tablename__ = "web_draft_comment"
    __table_args__ = (Index("ix_web_draft_comment_draft_id", "draft_id", "id"),)  # read with their draft

    id: Mapped[Key]
    draft_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_draft.id"))
    element_id: Mapped[Txt]
    step: Mapped[Txt]  # as it was called then: it may be taken out
    text: Mapped[Txt]
    asked_by: Mapped[Txt]
    asked_at: Mapped[Moment]
    answer: Mapped[Txt]
    answered_by: Mapped[Txt | None]
    answered_at: Mapped[Moment | None]
