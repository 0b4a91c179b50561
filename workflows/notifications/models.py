"""The notification tables (note_*). They store facts rather than text, so each user reads their own language."""

from __future__ import annotations

from sqlalchemy import Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt
from saanphaen.workflows.core.database.running_command import FromRequest

# These are literals because a partial index serves only queries that contain the same condition.
WAITING = text("due_at IS NOT NULL")
UNREAD_NEW_TASK = text("task_id IS NOT NULL AND read_at IS NULL")
IS_GROUPED = text("gathered_at IS NOT NULL")


class Notification(Base):
    """One notification to one person."""

    __tablename__ = "note_notification"
    __table_args__ = (
        UniqueConstraint("person_id", "key"),  # prevents duplicate notifications
        Index("ix_note_notification_unread", "person_id", "read_at", "id"),  # the unread count
        Index("ix_note_notification_person_id_id", "person_id", "id"),  # the list, newest first
        # Finds the unread notifications of a new task, which become obsolete when the task ends.
        Index(
            "ix_note_notification_task",
            "task_id",
            "person_id",
            sqlite_where=UNREAD_NEW_TASK,
            postgresql_where=UNREAD_NEW_TASK,
        ),
        # Finds the newest notification of a group, which represents the group in the list.
        Index(
            "ix_note_notification_gathered",
            *("person_id", "gathered_at", "id"),
            sqlite_where=IS_GROUPED,
            postgresql_where=IS_GROUPED,
        ),
    )

    id: Mapped[Key]
    person_id: Mapped[Txt]
    kind: Mapped[Txt]
    key: Mapped[Txt]
    facts: Mapped[Txt]  # JSON
    created_at: Mapped[Moment]
    read_at: Mapped[Moment | None]
    task_id: Mapped[Ref | None]  # the new task; the notification becomes obsolete when it ends
    gathered_at: Mapped[Moment | None]  # the start time of the group that the bell shows as one entry


class Delivery(Base):
    """The sending of one notification through one channel. The row remains as a record of the result."""

    __tablename__ = "note_delivery"
    __table_args__ = (
        # The queue of each channel in order. Sent and abandoned deliveries are not in this index.
        Index("ix_note_delivery_due", "channel", "due_at", "id", sqlite_where=WAITING, postgresql_where=WAITING),
        Index("ix_note_delivery_person", "person_id", "channel", "id"),  # digests, and the log by person
        Index("ix_note_delivery_state", "state", "id"),  # abandoned deliveries, and the log by state
        Index("ix_note_delivery_created_at", "created_at"),  # the log of a day
    )

    id: Mapped[Key]
    notification_id: Mapped[Ref] = mapped_column(index=True)
    person_id: Mapped[Txt]
    channel: Mapped[Txt]
    kind: Mapped[Txt]
    state: Mapped[Txt]
    digest: Mapped[bool]  # whether it is sent in the recipient's morning digest
    created_at: Mapped[Moment]
    due_at: Mapped[Moment | None]  # the next attempt or, during sending, the end of the lease
    attempts: Mapped[int]
    parcel: Mapped[Ref | None] = mapped_column(index=True)  # the ID of the first row sent in the same message
    packed_at: Mapped[Moment | None]
    sent_at: Mapped[Moment | None]
    trouble: Mapped[Txt]  # the last failure (see `encode_failure`), or empty
    texts: Mapped[Txt]  # the name and version of the template that was used
    again_of: Mapped[Ref | None]  # the parcel that this delivery resends
    asked_by: Mapped[Txt | None]  # the administrator who requested the resend
    taken_by: Mapped[Txt | None]  # while queued, the IDs of the addresses that have already received it
    enclosed: Mapped[Txt | None]  # encrypted confidential content, cleared once it is sent or abandoned


class Preference(Base):
    """A person's notification preferences. People without a row get the defaults."""

    __tablename__ = "note_preference"

    person_id: Mapped[Txt] = mapped_column(primary_key=True)
    choices: Mapped[Txt]  # JSON: the channels by kind of message
    digest: Mapped[bool]  # whether non-urgent messages are combined each morning
    new_tasks: Mapped[Txt | None]  # when new tasks are sent; None only until the upgrade has converted the row
    quiet_from: Mapped[Txt | None]  # Thai time, such as 20:00
    quiet_to: Mapped[Txt | None]
    language: Mapped[Txt]
    changed_at: Mapped[Moment]


class Mute(Base):
    """A plan or cycle whose notifications a person has muted temporarily, with the reason."""

    __tablename__ = "note_mute"
    __table_args__ = (UniqueConstraint("person_id", "business_key"),)

    id: Mapped[Key]
    person_id: Mapped[Txt]
    business_key: Mapped[Txt]
    reason: Mapped[Txt]
    until: Mapped[Day]  # the last muted day
    created_at: Mapped[Moment]


class Address(Base):
    """A person's address on a channel, or their calendar feed. Email addresses are in the staff register instead."""

    __tablename__ = "note_address"
    __table_args__ = (
        Index("ix_note_address_person", "person_id", "channel"),
        UniqueConstraint("channel", "lookup"),
    )

    id: Mapped[Key]
    person_id: Mapped[Txt]
    channel: Mapped[Txt]
    lookup: Mapped[Txt]  # a hash for lookups, so that a secret URL is not stored
    address: Mapped[Txt]
    secret: Mapped[Txt]  # encrypted
    name: Mapped[Txt]  # the person's label for the address
    created_at: Mapped[Moment]
    used_at: Mapped[Moment | None]


class MessageTemplateVersion(Base, FromRequest):
    """A version of a message template. Versions are immutable, so that sent messages can be reproduced."""

    __tablename__ = "note_wording"
    __table_args__ = (UniqueConstraint("name", "language", "version"),)

    id: Mapped[Key]
    name: Mapped[Txt]  # a kind of message, or a shared template
    language: Mapped[Txt]
    version: Mapped[int]
    subject: Mapped[Txt]
    body: Mapped[Txt]  # an empty body restores the shipped template
    saved_at: Mapped[Moment]
    saved_by: Mapped[Txt]
    # the position in which the author was working
    capacity: Mapped[Txt]
    reason: Mapped[Txt]
