"""What the bodies decided, on which edition, and the remarks that a later edition must answer."""

from __future__ import annotations

from typing import Final

from sqlalchemy import ForeignKey, Index, exists
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt


class Decision(Base):
    """One decision; append-only by trigger. It names the edition and the hash it was taken on."""

    __tablename__ = "plan_decision"

    id: Mapped[Key]
    cycle_id: Mapped[Ref] = mapped_column(ForeignKey("plan_cycle.id"), index=True)  # its criteria; the board
    document_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_document.id"), index=True)  # the plan page
    body: Mapped[Txt]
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
    word: Mapped[Txt] = mapped_column(server_default="")  # what the outcome was called where it was chosen
    remarks: Mapped[Txt] = mapped_column(server_default="")  # its observations as they were written, one a line
    task_id: Mapped[Txt | None] = mapped_column(index=True)  # what a body has recorded in a task
    corrects: Mapped[int | None] = mapped_column(BIG, index=True, unique=True)  # the version that this one replaces
    correction: Mapped[Txt] = mapped_column(server_default="")  # why
    fix_by: Mapped[Day | None]  # when a returned plan is to be back, or the remarks on a postponed one answered
    paper_id: Mapped[int | None] = mapped_column(BIG)  # the PaperRecord that it was recorded from


_LATER: Final = Decision.__table__.alias("later")
STANDS: Final = ~exists().where(_LATER.c.corrects == Decision.id)
"""Of decisions: no later version has replaced it."""


class LeftOutStep(Base):
    """A step that a plan went on without; append-only by trigger."""

    __tablename__ = "plan_left_out"

    id: Mapped[Key]
    business_key: Mapped[Txt] = mapped_column(index=True)  # the plan, or the cycle where it is about all: the plan page
    instance_id: Mapped[Ref]  # of a step that calls a process: the run that it had begun
    task_id: Mapped[Txt]  # of all that ended by it, blanks between
    element_id: Mapped[Txt]
    name: Mapped[Txt]  # of the step
    body: Mapped[Txt]  # role@unit
    reason: Mapped[Txt]
    legal_basis: Mapped[Txt]  # empty where nobody decides there and no law asks for it
    asked_by: Mapped[Txt]
    approved_by: Mapped[Txt]  # the same person where there is one administrator
    capacity: Mapped[Txt]
    at: Mapped[Moment]


class Observation(Base):
    """A remark of a reviewing body: who must answer it, in which edition, and the proof that it was done."""

    __tablename__ = "plan_observation"
    __table_args__ = (Index("ix_plan_observation_unit_state", "unit", "state"),)  # the open ones of a drafter

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # the plan page
    decision_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_decision.id"))
    unit: Mapped[Txt]
    body: Mapped[Txt]
    text: Mapped[Txt]
    owner: Mapped[Txt]  # role@unit
    raised_on: Mapped[int | None]  # number of the edition
    due_fiscal_year: Mapped[int]  # it is due in the first edition from this year on
    state: Mapped[Txt]
    raised_at: Mapped[Moment]
    proof: Mapped[Txt]
    closed_in: Mapped[int | None]  # number of the edition that answers it; of an open one: that was sent back
    closed_document_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("plan_document.id"))
    closed_at: Mapped[Moment | None]
    closed_by: Mapped[Txt | None]
    closed_capacity: Mapped[Txt | None]
    about: Mapped[Txt | None]  # the uid of the object to which it was pinned


class Pin(Base):
    """A remark on one object of an edition, as its body has it until it decides."""

    __tablename__ = "plan_pin"

    id: Mapped[Key]
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # those of a decision
    edition: Mapped[int]
    body: Mapped[Txt]
    task_id: Mapped[Txt] = mapped_column(index=True)  # whether a task that ends has any
    uid: Mapped[Txt]
    name: Mapped[Txt]  # of the object
    text: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]
    decision_id: Mapped[int | None] = mapped_column(BIG)  # that has taken it up; it may have been taken back since
