"""The administrators' rules on the files that an edition needs when a step submits it."""

from __future__ import annotations

from sqlalchemy import Index
from sqlalchemy.orm import Mapped

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Txt
from saanphaen.workflows.core.database.running_command import FromRequest


class RequiredFileRule(Base, FromRequest):
    """The requirement for one file role at one step.

    A trigger makes the table append-only, and the latest row applies.
    """

    __tablename__ = "plan_enclosure_rule"
    __table_args__ = (Index("ix_plan_enclosure_rule_step", "process_id", "element_id", "role", "id"),)

    id: Mapped[Key]
    process_id: Mapped[Txt]
    element_id: Mapped[Txt]
    # A `FileRole` value, such as plan book or minutes.
    role: Mapped[Txt]
    # A `Demand` value: required, omissible with a reason, or optional.
    demand: Mapped[Txt]
    actor: Mapped[Txt]
    # The position in which the actor acted.
    capacity: Mapped[Txt]
    at: Mapped[Moment]
