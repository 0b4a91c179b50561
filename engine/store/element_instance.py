"""The visits of tokens to elements, stored for searches. Execution never reads them."""

from __future__ import annotations

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from engine.store.base import BIG, Base, Moment, Txt


class ElementInstanceRow(Base):
    """One visit to an activity, event or gateway."""

    __tablename__ = "bpm_element_instance"

    id: Mapped[int] = mapped_column(BIG, primary_key=True, autoincrement=False)  # see `element_instance_id`
    instance_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"), index=True)
    token: Mapped[Txt]
    element_id: Mapped[Txt]
    name: Mapped[Txt]
    kind: Mapped[Txt]
    state: Mapped[Txt]  # active, completed, cancelled
    started_at: Mapped[Moment]
    ended_at: Mapped[Moment | None]
