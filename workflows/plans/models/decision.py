"""The tables for decisions on editions, skipped steps, and the remarks that a later edition must answer.

An edition is a numbered version of a plan, and a body is a committee or official who decides on it. In all tables,
`capacity` is the position in which the user acted.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy import ForeignKey, Index, exists
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt


class Decision(Base):
    """A body's decision, with the edition and hash that it was made on. A trigger makes the table append-only."""

    __tablename__ = "plan_decision"

    id: Mapped[Key]
    cycle_id: Mapped[Ref] = mapped_column(ForeignKey("plan_cycle.id"), index=True)  # for criteria and the board
    # listed by plan
    document_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_document.id"), index=True)
    body: Mapped[Txt]
    # A `DecisionSubject` value, such as the plan.
    subject: Mapped[Txt]
    outcome: Mapped[Txt]
    edition_number: Mapped[int | None]
    edition_hash: Mapped[Txt | None]
    comment: Mapped[Txt]
    meeting_no: Mapped[Txt]
    meeting_date: Mapped[Day | None]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]
    word: Mapped[Txt] = mapped_column(server_default="")  # the outcome's label in the form
    remarks: Mapped[Txt] = mapped_column(server_default="")  # the remarks as written, one per line
    task_id: Mapped[Txt | None] = mapped_column(index=True)  # the task in which the decision was recorded
    # the decision that this replaces
    corrects: Mapped[int | None] = mapped_column(BIG, index=True, unique=True)
    correction: Mapped[Txt] = mapped_column(server_default="")  # the reason for the correction
    fix_by: Mapped[Day | None]  # the due date for resubmitting a returned plan, or answering a postponement
    paper_id: Mapped[int | None] = mapped_column(BIG)  # the PaperRecord, if recorded from paper


_LATER: Final = Decision.__table__.alias("later")
IS_CURRENT_DECISION: Final = ~exists().where(_LATER.c.corrects == Decision.id)
"""The SQL condition that no correction has replaced a decision."""


class Delivery(Base):
    """A meeting's decision that the worker is recording plan by plan. It is deleted after the last plan."""

    __tablename__ = "plan_delivery"

    digest: Mapped[Txt] = mapped_column(primary_key=True)  # of the cycle, the body and all that the meeting decided
    instance_id: Mapped[Ref]  # the national review
    task_id: Mapped[Txt | None]
    words: Mapped[Txt]  # JSON: the labels of the outcomes in the task's form
    plans: Mapped[Txt]  # the keys of the agenda's plans, separated by spaces
    delivered: Mapped[int]  # how many of them have their decision
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class SkippedPlanStep(Base):
    """A step that was skipped. A trigger makes the table append-only."""

    __tablename__ = "plan_left_out"

    id: Mapped[Key]
    # the plan's key, or the cycle's if all plans are affected
    business_key: Mapped[Txt] = mapped_column(index=True)
    instance_id: Mapped[Ref]  # for a step that calls a process, the called instance
    task_id: Mapped[Txt]  # the IDs of all tasks that the skip ended, separated by spaces
    element_id: Mapped[Txt]
    name: Mapped[Txt]  # the step's name
    body: Mapped[Txt]  # role@unit
    reason: Mapped[Txt]
    legal_basis: Mapped[Txt]  # empty if the step is neither a decision nor required by law
    asked_by: Mapped[Txt]
    approved_by: Mapped[Txt]  # the same as `asked_by` if there is only one administrator
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class Observation(Base):
    """A reviewing body's remark, with who must answer it, in which edition, and the proof of the answer."""

    __tablename__ = "plan_observation"
    __table_args__ = (Index("ix_plan_observation_unit_state", "unit", "state"),)  # for a unit's open remarks

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # listed by plan
    decision_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_decision.id"))
    unit: Mapped[Txt]
    body: Mapped[Txt]
    text: Mapped[Txt]
    owner: Mapped[Txt]  # role@unit
    raised_on: Mapped[int | None]  # the number of the edition on which the remark was made
    due_fiscal_year: Mapped[int]  # the answer is due in the first edition from this year on
    state: Mapped[Txt]
    raised_at: Mapped[Moment]
    proof: Mapped[Txt]
    # the answering edition's number; if the remark is open, that edition was returned
    closed_in: Mapped[int | None]
    closed_document_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_document.id"))
    closed_at: Mapped[Moment | None]
    closed_by: Mapped[Txt | None]
    closed_capacity: Mapped[Txt | None]
    about: Mapped[Txt | None]  # the uid of the object to which the remark was pinned


class Pin(Base):
    """A draft remark on one object of an edition, which a reviewing body keeps until it decides."""

    __tablename__ = "plan_pin"

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # read when deciding
    edition: Mapped[int]
    body: Mapped[Txt]
    task_id: Mapped[Txt] = mapped_column(index=True)  # looked up when a task ends
    uid: Mapped[Txt]
    name: Mapped[Txt]  # the object's name
    text: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]
    decision_id: Mapped[int | None] = mapped_column(BIG)  # the decision that adopted it, possibly undone since
