"""The tables of what somebody has asked for and a second person approves."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.columns import Key, Moment, Ref, Txt


class RepairRequest(Base):
    """A repair that one administrator has asked for, and what another has answered; rows are never deleted."""

    __tablename__ = "repair_request"
    __table_args__ = (
        Index("ix_repair_request_state", "state", "id"),  # what waits, newest first
        Index("ix_repair_request_instance_id", "instance_id", "id"),  # with its run
    )

    id: Mapped[Key]
    instance_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_process_instance.id"))
    plan: Mapped[Txt]  # as RepairPlan.written says it
    places: Mapped[Txt]  # JSON: where each token of the plan stood: the element, and items
    reason: Mapped[Txt]
    state: Mapped[Txt]
    asked_by: Mapped[Txt]
    capacity: Mapped[Txt]
    asked_at: Mapped[Moment]
    answered_by: Mapped[Txt | None]
    answered_capacity: Mapped[Txt]
    answered_at: Mapped[Moment | None]
    note: Mapped[Txt]  # of the answer


class ActRequest(Base):
    """Another act for two than a repair, as it was sent, and what was answered; rows are never deleted."""

    __tablename__ = "second_person_request"
    __table_args__ = (
        Index("ix_second_person_request_state", "state", "id"),  # what waits, newest first
        Index("ix_second_person_request_answered_at", "answered_at"),  # who approved what was recorded then
    )

    id: Mapped[Key]
    act: Mapped[Txt]
    says: Mapped[Txt]  # in words, a line each
    sent: Mapped[Txt]  # JSON: where it was sent, and what was typed
    state: Mapped[Txt]
    asked_by: Mapped[Txt]
    capacity: Mapped[Txt]
    asked_at: Mapped[Moment]
    answered_by: Mapped[Txt | None]
    answered_at: Mapped[Moment | None]
    note: Mapped[Txt]  # of the answer
