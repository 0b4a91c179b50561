"""Lists of projects or indicators that somebody has sent for a plan, and what offices have said of their columns."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.columns import Key, Moment, Ref, Txt


class SentList(Base):
    """A list or a document from the moment at which its file came; once it is taken only what came back is left."""

    __tablename__ = "web_content_list"
    __table_args__ = (Index("ix_web_content_list_document_id", "document_id", "id"),)  # the newest of a plan

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    person_id: Mapped[Txt]
    name: Mapped[Txt]  # of the file
    content: Mapped[Txt]  # JSON: lines and findings; until it is taken also the cells of the file
    outcome: Mapped[Txt | None]  # JSON, once it is taken: counts, and why each line that is left came back
    changed_at: Mapped[Moment]


class ListColumn(Base):
    """What a heading means in the lists of an office."""

    __tablename__ = "web_list_column"

    office: Mapped[Txt] = mapped_column(primary_key=True)  # the code of a unit
    kind: Mapped[Txt] = mapped_column(primary_key=True)
    heading: Mapped[Txt] = mapped_column(primary_key=True)  # its letters and digits
    field: Mapped[Txt]
    changed_at: Mapped[Moment]
