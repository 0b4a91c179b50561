"""Remarks that a plan has left to a later edition."""

from __future__ import annotations

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import Key, Moment, Ref, Txt


class Carrying(Base):
    """One time that a remark went on from a plan without an answer: why, and by whom."""

    __tablename__ = "plan_carrying"

    id: Mapped[Key]
    observation_id: Mapped[Ref] = mapped_column(ForeignKey("plan_observation.id"), index=True)  # shown with the remark
    document_id: Mapped[Ref] = mapped_column(ForeignKey("plan_document.id"), index=True)  # what a plan has left
    why: Mapped[Txt]
    reason: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]
