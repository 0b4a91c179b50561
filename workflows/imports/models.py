"""The tables of uploaded files (import_file) and of remembered choices (import_remembered_choice).

A choice is a user's decision on how to read a file, such as the meaning of a column.
"""

from __future__ import annotations

from enum import StrEnum

from sqlalchemy import Index
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Txt


class ImportKind(StrEnum):
    """What a file is imported as. The comments give the scope of each kind."""

    CONTENT = "content"  # Projects or indicators. The id of the plan's document.
    TEXT = "text"  # The id of the plan's document.
    STAFF = "staff"  # The code of the province.
    STAKEHOLDERS = "stakeholders"  # The code of the province.
    OPINIONS = "opinions"  # The id of the consultation.
    REFERENCES = "references"  # Empty.
    HOLIDAYS = "holidays"  # Empty.
    BUDGET = "budget"  # The id of the budget year.
    SPENDING = "spending"  # The code of the importing province or cluster, or of the nation.
    PROGRESS = "progress"  # The unit and fiscal year, as in TH-52/2570.
    SCREENING = "screening"  # The id of the action plan's document.
    SURVEY = "survey"  # The code of the province or cluster.
    DATA = "data"  # The code of the catalogue's province or cluster.


class ImportState(StrEnum):
    """The state of an import. An import that waits for approval is still a preview."""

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
    former_id: Mapped[int | None] = mapped_column(BIG)  # its id in an earlier table, which only a downgrade reads
    kind: Mapped[Txt]
    table_kind: Mapped[Txt]  # what its table was read as, such as projects or indicators
    # What the file is imported into. `ImportKind` lists the meaning for each kind.
    scope: Mapped[Txt]
    state: Mapped[Txt]
    person_id: Mapped[Txt]
    name: Mapped[Txt]  # the file name
    sha256: Mapped[Txt | None]  # the hash of the file
    revision: Mapped[int]  # increases each time the file is read again or applied
    source: Mapped[Txt | None] = mapped_column(deferred=True)  # JSON: the cells, with personal data masked
    choices: Mapped[Txt]  # JSON: the user's choices
    recalled: Mapped[Txt | None]  # JSON: the remembered choices that fitted the file
    interpretation: Mapped[Txt | None] = mapped_column(deferred=True)  # JSON
    content: Mapped[Txt] = mapped_column(deferred=True)  # JSON: the rows, in the format of its kind
    options: Mapped[Txt]  # JSON: the input that only its kind asks for
    outcome: Mapped[Txt | None] = mapped_column(deferred=True)  # JSON: what the result page shows
    undo: Mapped[Txt | None] = mapped_column(deferred=True)  # JSON: what is needed to undo it
    item_keys: Mapped[Txt | None] = mapped_column(deferred=True)  # JSON: the items that it lists, even unchanged
    changed_at: Mapped[Moment]
    applied_at: Mapped[Moment | None]

    @property
    def is_preview(self) -> bool:
        """Whether the import can still be corrected and applied."""
        return self.state == ImportState.PREVIEW


class RememberedChoice(Base):
    """A choice that an office made for files with certain headings."""

    __tablename__ = "import_remembered_choice"

    office: Mapped[Txt] = mapped_column(primary_key=True)  # the code of a unit
    kind: Mapped[Txt] = mapped_column(primary_key=True)  # projects, indicators, staff, opinions or holidays
    layout: Mapped[Txt] = mapped_column(primary_key=True)  # a hash of the headings; empty for any layout
    # What the choice is about, as an `Aspect`, or "confirmed" for a part of a confirmed layout.
    aspect: Mapped[Txt] = mapped_column(primary_key=True)
    heading: Mapped[Txt] = mapped_column(primary_key=True)  # a hash of the column's heading; empty for the table
    value: Mapped[Txt]
    import_id: Mapped[int | None] = mapped_column(BIG)  # the import in which it was made, whose undo deletes it
    magnitude: Mapped[int | None]  # the power of ten of the average amount in baht
    changed_at: Mapped[Moment]
