"""The outbox table, which stores the host's outgoing messages in the transaction that caused them."""

from __future__ import annotations

from sqlalchemy.orm import Mapped

from saanphaen.engine.store.base import Base, Json, Key, Moment, Txt


class OutboxRow(Base):
    """One message to be sent. The host deletes the row after sending it."""

    __tablename__ = "bpm_outbox"

    id: Mapped[Key]
    topic: Mapped[Txt]
    payload: Mapped[Json]
    at: Mapped[Moment]
