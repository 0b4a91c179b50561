"""The tables of searched files, of planners' decisions about them, and of the tasks that ask for those."""

from __future__ import annotations

from enum import StrEnum
from typing import Any

from sqlalchemy import JSON, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Ref, Txt
from saanphaen.workflows.core.personal_data.documents import DocumentCheck, PersonalDataFinding


class FileSearch(Base):
    """What a search for personal data found in the stored bytes with one hash. Without `searched_at`, it is queued."""

    __tablename__ = "plan_file_search"

    sha256: Mapped[Txt] = mapped_column(primary_key=True)
    media_type: Mapped[Txt]
    searched_at: Mapped[Moment | None]
    is_clean: Mapped[bool] = mapped_column(default=False)  # searched completely, and without a citizen number
    findings: Mapped[dict[str, Any] | None] = mapped_column(JSON(none_as_null=True))  # a `DocumentCheck`

    @property
    def check(self) -> DocumentCheck | None:
        """The result, or None while the search is queued."""
        if self.findings is None:
            return None
        return DocumentCheck(
            tuple(map(PersonalDataFinding._make, self.findings["citizen_numbers"])),
            tuple(map(PersonalDataFinding._make, self.findings["other_findings"])),
            tuple(self.findings["unread_pages"]),
            self.findings["is_complete"],
        )


class Ruling(StrEnum):
    """What a planner can decide about a file that is kept private."""

    CLEAR = "clear"  # The matches are not citizen numbers.
    CONFIRM = "confirm"  # The planner has read what could not be searched.
    REPLACE = "replace"  # The public gets another file instead.
    KEEP_PRIVATE = "keep_private"


class PublicationDecision(Base):
    """A planner's ruling on the bytes with one hash, in every edition of one plan. It applies until it is withdrawn."""

    __tablename__ = "plan_publication_decision"

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # read by plan
    sha256: Mapped[Txt]
    name: Mapped[Txt]  # of the file, or of the copy that replaces it
    ruling: Mapped[Txt]
    reason: Mapped[Txt]
    # The public copy, if the ruling replaces the file. It is indexed to find stored bytes that are no longer used.
    copy_sha256: Mapped[Txt | None] = mapped_column(index=True)
    copy_media_type: Mapped[Txt | None]
    copy_size: Mapped[int | None] = mapped_column(BIG)
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]
    withdrawn_at: Mapped[Moment | None]


class PublicationTask(Base):
    """The running case in which a plan's planners deal with its private files."""

    __tablename__ = "plan_publication_task"

    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), primary_key=True, autoincrement=False)
    instance_id: Mapped[Txt] = mapped_column(index=True)  # empty if no case runs; indexed for the events of its task
