"""The tables of project changes, which are requests to edit, cancel or fund a budget year's projects."""

from __future__ import annotations

from functools import cached_property

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.project_changes.values import ProjectChangeProposal
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt
from saanphaen.workflows.core.database.payloads import load_payload
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.plans.rules.correction_notes import OriginalKind


class ProjectChange(Base):
    """A submitted request to change projects. A corrected request is stored as a new row."""

    __tablename__ = "project_change"
    __table_args__ = (UniqueConstraint("year_id", "number"),)

    id: Mapped[Key]
    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id))
    number: Mapped[int]
    content: Mapped[Txt]
    sha256: Mapped[Txt]  # The hash of `content`. The process's audit trail has a copy.
    state: Mapped[Txt]
    instance_id: Mapped[Txt] = mapped_column(index=True)
    requester: Mapped[Txt]  # The position from which the request was submitted.
    recorded_by: Mapped[Txt]
    recorded_at: Mapped[Moment]
    note: Mapped[Txt] = mapped_column(default="")  # The reason why the change was closed.
    effective_on: Mapped[Day | None]

    @cached_property
    def proposal(self) -> ProjectChangeProposal:
        """The parsed content."""
        return load_payload(self.content, ProjectChangeProposal)

    @property
    def reference(self) -> str:
        """The name under which the ledger reserves and moves the change's money."""
        return f"change:{self.id}"


class ChangedProject(Base):
    """Links a change to a project, which may not exist until the change is applied."""

    __tablename__ = "project_change_project"

    change_id: Mapped[Ref] = mapped_column(ForeignKey(ProjectChange.id), primary_key=True)
    uid: Mapped[Txt] = mapped_column(primary_key=True, index=True)


class ChangeDecision(Base):
    """An opinion, a resolution or the transfer order. The last one of each step counts."""

    __tablename__ = "project_change_decision"

    id: Mapped[Key]
    change_id: Mapped[Ref] = mapped_column(ForeignKey(ProjectChange.id), index=True)
    task_id: Mapped[Txt] = mapped_column(index=True)
    step: Mapped[Txt]
    outcome: Mapped[Txt]
    # The number of the letter or resolution.
    reference: Mapped[Txt]
    dated: Mapped[Day]
    comment: Mapped[Txt]
    # Set if recorded from paper.
    request_id: Mapped[Ref | None] = mapped_column(ForeignKey(ApprovalRequest.id))
    recorded_by: Mapped[Txt]
    # The position in which the author was working.
    capacity: Mapped[Txt]
    recorded_at: Mapped[Moment]

    @property
    def original(self) -> tuple[OriginalKind, str | int]:
        """The kind and key under which the decision's correction notes are stored."""
        return (OriginalKind.PAPER_RECORD, self.request_id) if self.request_id else (OriginalKind.TASK, self.task_id)
