"""The table of stored files that wait for their deletion."""

from __future__ import annotations

from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Moment, Ref, Txt


class UnusedFile(Base):
    """A stored file that the daily purge deletes, unless something refers to it by then."""

    __tablename__ = "unused_file"

    sha256: Mapped[Txt] = mapped_column(primary_key=True)
    delete_at: Mapped[Moment]
    # The file's modification time when it was found unused, which shows a later upload. None for an erased file.
    uploaded_ns: Mapped[Ref | None]
