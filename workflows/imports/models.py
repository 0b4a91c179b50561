"""The table of uploaded files (import_file)."""

from __future__ import annotations

from enum import StrEnum

from sqlalchemy import Index
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.columns import BIG, Key, Moment, Txt


class ImportKind(StrEnum):
    """What a file is imported as. The comments give the scope of each kind."""

    CONTENT = "content"  # Projects or indicators. The id of the plan's document.
    TEXT = "text"  # The id of the plan's document.
    STAFF = "staff"  # The code of the province.
    OPINIONS = "opinions"  # The id of the consultation.
    HOLIDAYS = "holidays"  # Empty.


class ImportState(StrEnum):
    """How far an import has come. One that waits for approval is still a preview."""

    PREVIEW = "preview"
    APPLIED = "applied"
    UNDONE = "undone"


class StoredImport(Base):
    """An uploaded file. Applying it deletes its cells and all rows except the rejected ones."""

    __tablename__ = "import_file"
    __table_args__ = (
        Index("ix_import_file_kind", "kind", "scope", "changed_at"),  # the recent imports
        {"sqlite_autoincrement": True},  # An approval request can outlive its import, so ids are never reused.
    )

    id: Mapped[Key]
    former_id: Mapped[int | None] = mapped_column(BIG)  # its id in URLs, if an upgrade had to renumber it
    kind: Mapped[Txt]
    scope: Mapped[Txt]
    state: Mapped[Txt] = mapped_column(default=ImportState.PREVIEW.value)
    person_id: Mapped[Txt]
    name: Mapped[Txt]  # of the file
    revision: Mapped[int] = mapped_column(default=0)  # how often it has been read again
    source: Mapped[Txt | None] = mapped_column(deferred=True)  # JSON: the masked cells
    choices: Mapped[Txt] = mapped_column(default="{}")  # JSON: the user's `Choices`
    interpretation: Mapped[Txt | None] = mapped_column(deferred=True)  # JSON
    content: Mapped[Txt] = mapped_column(deferred=True)  # JSON: the rows, in the format of its kind
    options: Mapped[Txt] = mapped_column(default="{}")  # JSON: the input that only its kind asks for
    outcome: Mapped[Txt | None] = mapped_column(deferred=True)  # JSON: what the result page shows
    undo: Mapped[Txt | None] = mapped_column(deferred=True)  # JSON: what is needed to undo it
    changed_at: Mapped[Moment]
    applied_at: Mapped[Moment | None]

    @property
    def is_preview(self) -> bool:
        """Whether it can still be corrected and applied."""
        return self.state == ImportState.PREVIEW
