"""The tables of published messages, and of subscriptions to messages and signals."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import BIG, Base, Json, Key, Moment, Txt

BUFFERED = text("state = 'buffered'")
NAMED = text("message_id IS NOT NULL")
RECEIVED = text("instance_id IS NOT NULL")
SPENT = text("state IN ('expired', 'purged')")

PURGED = "purged"
"""The state of a delivered message whose receiver was purged. It has no variables, and only detects duplicates."""


class MessageRow(Base):
    """A message, which is either delivered to one receiver or buffered until it has one or expires."""

    __tablename__ = "bpm_message"
    __table_args__ = (
        Index(
            "ix_bpm_message_buffered",
            "name",
            "correlation_key",
            "id",
            sqlite_where=BUFFERED,
            postgresql_where=BUFFERED,
        ),
        Index("ix_bpm_message_expires_at", "expires_at", sqlite_where=BUFFERED, postgresql_where=BUFFERED),
        # The next two find the messages that a purge deletes.
        Index("ix_bpm_message_instance_id", "instance_id", sqlite_where=RECEIVED, postgresql_where=RECEIVED),
        Index("ix_bpm_message_spent", "state", "published_at", sqlite_where=SPENT, postgresql_where=SPENT),
        # A message ID is unique per name, key and tenant, so a repeated publication is stored once.
        Index(
            "uq_bpm_message_message_id",
            "name",
            "correlation_key",
            "message_id",
            "tenant",
            unique=True,
            sqlite_where=NAMED,
            postgresql_where=NAMED,
        ),
    )

    id: Mapped[Key]
    name: Mapped[Txt]
    correlation_key: Mapped[Txt]
    message_id: Mapped[Txt | None]
    variables: Mapped[Json]
    state: Mapped[Txt]  # buffered, delivered, expired, purged
    published_at: Mapped[Moment]
    expires_at: Mapped[Moment]
    instance_id: Mapped[int | None] = mapped_column(BIG)  # the receiver
    tenant: Mapped[Txt] = mapped_column(server_default="")  # empty if any instance may receive it


class SubscriptionRow(Base):
    """A subscription to a message or signal, by a running instance or a start event (no `instance_id`)."""

    __tablename__ = "bpm_subscription"
    __table_args__ = (
        Index("ix_bpm_subscription_name", "kind", "name", "correlation_key", "id"),
        Index("ix_bpm_subscription_instance_id_wait_id", "instance_id", "wait_id"),
        Index("ix_bpm_subscription_definition_id", "definition_id"),
    )

    id: Mapped[Key]
    kind: Mapped[Txt]  # One of message, signal or (for a start event) conditional.
    name: Mapped[Txt]
    correlation_key: Mapped[Txt | None]
    definition_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_definition.id"))
    instance_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"))
    element_id: Mapped[Txt]
    # The interpreter's ID for the point at which a token waits.
    wait_id: Mapped[Txt | None]
    # The part of the instance's stored state that contains that token.
    part: Mapped[Txt | None]
    # The message that is being delivered to this subscription.
    message_id: Mapped[int | None] = mapped_column(BIG)
    created_at: Mapped[Moment]
