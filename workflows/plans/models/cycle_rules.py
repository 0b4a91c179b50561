"""The decision tables that are pinned to a cycle of action plans."""

from __future__ import annotations

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Ref, Txt


class CycleRules(Base):
    """Records that a cycle adopted a version of the decision tables. A cycle's latest row applies."""

    __tablename__ = "plan_cycle_rules"

    id: Mapped[Key]
    cycle_id: Mapped[Ref] = mapped_column(ForeignKey("plan_cycle.id"), index=True)
    version: Mapped[int]  # the version of the process `action-plan`, whose files include the tables
    actor: Mapped[Txt]
    at: Mapped[Moment]
