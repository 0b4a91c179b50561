"""What must be with an edition when a step sends it on, as administrators have set it."""

from __future__ import annotations

from sqlalchemy import Index
from sqlalchemy.orm import Mapped

from engine import Base
from workflows.core.database.columns import Key, Moment, Txt
from workflows.core.database.running_command import FromRequest


class EnclosureRule(Base, FromRequest):
    """One setting for one kind of file at one step; append-only by trigger, the latest counts."""

    __tablename__ = "plan_enclosure_rule"
    __table_args__ = (Index("ix_plan_enclosure_rule_step", "process_id", "element_id", "role", "id"),)

    id: Mapped[Key]
    process_id: Mapped[Txt]
    element_id: Mapped[Txt]
    role: Mapped[Txt]
    demand: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]
