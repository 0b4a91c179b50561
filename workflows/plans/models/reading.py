"""The log of who read which plan file and when. It is append-only until its retention period ends."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Ref, Txt


class FileRead(Base):
    """One download or view. The file's name and hash are copied, because it may later be removed from its draft."""

    __tablename__ = "plan_file_read"
    __table_args__ = (
        Index("ix_plan_file_read_document_id", "document_id", "id"),  # lists a plan's reads, newest first
        Index("ix_plan_file_read_person_id", "person_id", "file_id", "at"),  # a user's reads and partial reads
        Index("ix_plan_file_read_at", "at"),  # finds expired records
    )

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"))
    file_id: Mapped[Ref]
    name: Mapped[Txt]
    sha256: Mapped[Txt]
    person_id: Mapped[Txt]
    # The position in which the reader acted.
    capacity: Mapped[Txt]
    way: Mapped[Txt]  # "saved" (downloaded) or "shown" (viewed)
    at: Mapped[Moment]
