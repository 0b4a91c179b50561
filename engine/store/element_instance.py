"""The visits of tokens to elements, stored for searches. Execution never reads them."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import BIG, Base, Moment, Txt

_ACTIVE = text("ended_at IS NULL")


class ElementInstanceRow(Base):
    """One visit to an activity, event or gateway."""

    __tablename__ = "bpm_element_instance"
    __table_args__ = (
        Index("ix_bpm_element_instance_active", "id", sqlite_where=_ACTIVE, postgresql_where=_ACTIVE),
        {"sqlite_with_rowid": False},
    )

    instance_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"), primary_key=True)
    token: Mapped[Txt] = mapped_column(primary_key=True)
    id: Mapped[int] = mapped_column(BIG, index=True)  # from `element_instance_id`, whose hashes can collide
    element_id: Mapped[Txt]
    name: Mapped[Txt]
    kind: Mapped[Txt]
    state: Mapped[Txt]  # active, completed, cancelled
    started_at: Mapped[Moment]
    ended_at: Mapped[Moment | None]
