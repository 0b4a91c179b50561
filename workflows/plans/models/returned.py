"""The files that an agency sends with its data."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Ref, Txt


class ReturnFile(Base):
    """A file with one agency's data. It is not part of the plan. The bytes are stored under their SHA-256."""

    __tablename__ = "plan_return_file"
    __table_args__ = (Index("ix_plan_return_file_document_id", "document_id", "unit"),)  # by plan and agency

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    unit: Mapped[Txt]
    name: Mapped[Txt]
    media_type: Mapped[Txt]
    size: Mapped[int] = mapped_column(BIG)
    sha256: Mapped[Txt] = mapped_column(index=True)  # indexed to find stored bytes that are no longer used
    uploaded_at: Mapped[Moment]
    uploaded_by: Mapped[Txt]
    # The position in which the uploader acted.
    capacity: Mapped[Txt]
