"""A plan's step history, with one row for each task. It is updated from the engine's events."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, false
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Ref, Txt


class PlanStep(Base):
    """A task of a plan or cycle, with its original and current due dates, who completed it, and how late."""

    __tablename__ = "plan_step"
    # The first index serves the board and rescheduling. It covers the totals of a stage's finished steps.
    __table_args__ = (
        Index("ix_plan_step_cycle_id_state", "cycle_id", "state", "document_id", "stage", "due", "working_days_late"),
        # for a step's recent durations
        Index("ix_plan_step_element", "process_id", "element_id", "state", "id"),
        Index("ix_plan_step_capacity", "capacity", "done_at"),  # finds work done under an acting order
    )

    id: Mapped[Key]
    cycle_id: Mapped[Ref] = mapped_column(ForeignKey("plan_cycle.id"))
    # listed by plan
    document_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_document.id"), index=True)
    process_id: Mapped[Txt]
    element_id: Mapped[Txt]
    stage: Mapped[Txt]
    task_id: Mapped[Txt] = mapped_column(unique=True)
    name: Mapped[Txt]
    groups: Mapped[Txt]  # The positions that may take the task, comma-separated.
    # the step in the cycle's calendar; empty if the due date does not come from the cycle
    due_step: Mapped[Txt]
    state: Mapped[Txt]
    opened_at: Mapped[Moment]
    original_due: Mapped[Moment | None]
    due: Mapped[Moment | None]
    done_at: Mapped[Moment | None]
    actor: Mapped[Txt | None]
    # The position in which the actor acted.
    capacity: Mapped[Txt | None]
    outcome: Mapped[Txt | None]
    working_days_late: Mapped[int | None]
    paper_id: Mapped[int | None] = mapped_column(BIG)  # the PaperRecord, if recorded from paper
    # True once the plan or cycle was cancelled. The step stays in the history, but no longer counts as progress.
    discarded: Mapped[bool] = mapped_column(server_default=false())
