"""Site visits, their photographs, and the requests for checks after completion."""

from __future__ import annotations

from sqlalchemy import JSON, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column, relationship

from saanphaen.engine import Base
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt


class Visit(Base):
    """A visit to a project. With a verdict, it is also a check after completion."""

    __tablename__ = "site_visit"

    id: Mapped[Key]
    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id), index=True)
    project_id: Mapped[Ref] = mapped_column(ForeignKey(YearProject.id), index=True)
    visited_on: Mapped[Day]
    visitors: Mapped[Txt]
    finding: Mapped[Txt]
    # For a check after completion, the number of years since the project was finished.
    check_years: Mapped[int | None]
    # A `UsageVerdict`, which says whether the project's outputs are in use, or empty.
    verdict: Mapped[Txt]
    # What the visitors ask the project's office to do.
    follow_up: Mapped[Txt] = mapped_column(default="")
    follow_up_result: Mapped[Txt | None]
    process_instance_id: Mapped[Ref | None] = mapped_column(ForeignKey("bpm_process_instance.id"), index=True)
    recorded_by: Mapped[Txt]
    # The position in which the author was working.
    capacity: Mapped[Txt]
    recorded_at: Mapped[Moment]
    changed_by: Mapped[Txt | None]  # who last corrected or withdrew it
    changed_at: Mapped[Moment | None]
    withdrawn: Mapped[bool] = mapped_column(default=False)

    photos: Mapped[list[Photo]] = relationship(order_by="Photo.id", cascade="all, delete-orphan")

    @property
    def is_from_report(self) -> bool:
        """Whether the visit exists only to hold the photographs of a progress report."""
        return not (self.finding or self.verdict)


class Photo(Base):
    """A photograph in the file store. Its coordinates and its time of day are not kept."""

    __tablename__ = "site_photo"
    # Ids are never reused, so that an approval cannot apply to a later photograph.
    __table_args__ = ({"sqlite_autoincrement": True},)

    id: Mapped[Key]
    visit_id: Mapped[Ref] = mapped_column(ForeignKey(Visit.id), index=True)
    sha256: Mapped[Txt] = mapped_column(index=True)
    small_sha256: Mapped[Txt] = mapped_column(index=True)
    width: Mapped[int]
    height: Mapped[int]
    taken_on: Mapped[Day | None]
    # A `Location`, such as "at_site".
    location: Mapped[Txt]
    caption: Mapped[Txt] = mapped_column(default="")
    recorded_by: Mapped[Txt]
    approved_by: Mapped[Txt | None]
    approved_at: Mapped[Moment | None]


class CheckRequest(Base):
    """A request to one position for the completion checks of one budget year."""

    __tablename__ = "completion_request"

    process_instance_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_process_instance.id"), primary_key=True)
    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id), index=True)
    position: Mapped[Txt]
    checks: Mapped[list[str]] = mapped_column(JSON)  # The `CompletionCheck.key` of each requested check.
    is_open: Mapped[bool] = mapped_column(default=True)
