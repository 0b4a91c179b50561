"""Lists of projects or indicators that somebody has sent for a plan (web_content_list)."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.columns import Key, Moment, Ref, Txt


class SentList(Base):
    """A list from the moment at which its file came; once it is taken only the lines that came back are left."""

    __tablename__ = "web_content_list"
    __table_args__ = (Index("ix_web_content_list_document_id", "document_id", "id"),)  # the newest of a plan

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    person_id: Mapped[Txt]
    name: Mapped[Txt]  # of the file
    content: Mapped[Txt]  # JSON: lines and findings
    outcome: Mapped[Txt | None]  # JSON, once it is taken: counts, and why each line that is left came back
    changed_at: Mapped[Moment]
