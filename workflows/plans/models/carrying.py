"""The table of remarks that were carried forward to a later year's plan.

A remark (`Observation`) is a reviewing committee's comment, which the planners must answer.
"""

from __future__ import annotations

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Ref, Txt


class Carrying(Base):
    """Records that an unanswered remark was carried forward from a plan, why, and by whom."""

    __tablename__ = "plan_carrying"

    id: Mapped[Key]
    # listed by remark
    observation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_observation.id"), index=True)
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # listed by plan
    # A `CarriedBy` value: the event that caused it.
    why: Mapped[Txt]
    # The explanation as free text.
    reason: Mapped[Txt]
    actor: Mapped[Txt]
    # The position in which the actor acted.
    capacity: Mapped[Txt]
    at: Mapped[Moment]
