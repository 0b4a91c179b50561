"""The tables of messages (note_*): facts, not texts, so that everybody reads them in their own language."""

from __future__ import annotations

from sqlalchemy import Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import Day, Key, Moment, Ref, Txt
from workflows.core.database.running_command import FromRequest

# As a literal, because a partial index serves only a query that says the same words.
WAITING = text("due_at IS NOT NULL")
ARRIVED = text("task_id IS NOT NULL AND read_at IS NULL")
GATHERED = text("gathered_at IS NOT NULL")


class Notification(Base):
    """What one person was told once."""

    __tablename__ = "note_notification"
    __table_args__ = (
        UniqueConstraint("person_id", "key"),  # nobody is told the same thing twice
        Index("ix_note_notification_unread", "person_id", "read_at", "id"),  # the bell
        Index("ix_note_notification_person_id_id", "person_id", "id"),  # the list, newest first
        # What is told of a task that has come to somebody is over with it; only what is unread is looked for.
        Index("ix_note_notification_task", "task_id", "person_id", sqlite_where=ARRIVED, postgresql_where=ARRIVED),
        # Of those that stand together as one, the newest stands in the list.
        Index(
            "ix_note_notification_gathered",
            *("person_id", "gathered_at", "id"),
            sqlite_where=GATHERED,
            postgresql_where=GATHERED,
        ),
    )

    id: Mapped[Key]
    person_id: Mapped[Txt]
    kind: Mapped[Txt]
    key: Mapped[Txt]
    facts: Mapped[Txt]  # JSON
    created_at: Mapped[Moment]
    read_at: Mapped[Moment | None]
    task_id: Mapped[Ref | None]  # the task that has come to the person; what is told of it is over when that is
    gathered_at: Mapped[Moment | None]  # when the first of those came that stand together as one message


class Delivery(Base):
    """One message on its way to its person by one channel; the row stays as the record of what became of it."""

    __tablename__ = "note_delivery"
    __table_args__ = (
        # What leaves next, by channel and in order; what has left, or never will, is not in it.
        Index("ix_note_delivery_due", "channel", "due_at", "id", sqlite_where=WAITING, postgresql_where=WAITING),
        Index("ix_note_delivery_person", "person_id", "channel", "id"),  # the digest; what a person was sent
        Index("ix_note_delivery_state", "state", "id"),  # dead letters; the log by state
        Index("ix_note_delivery_created_at", "created_at"),  # the log of a day
    )

    id: Mapped[Key]
    notification_id: Mapped[Ref] = mapped_column(index=True)
    person_id: Mapped[Txt]
    channel: Mapped[Txt]
    kind: Mapped[Txt]
    state: Mapped[Txt]
    digest: Mapped[bool]  # waits for the morning, and leaves with the others of its person
    created_at: Mapped[Moment]
    due_at: Mapped[Moment | None]  # when it is (next) tried; while it is being sent, when others may take it over
    attempts: Mapped[int]
    parcel: Mapped[Ref | None] = mapped_column(index=True)  # the first row of those that leave as one message
    packed_at: Mapped[Moment | None]
    sent_at: Mapped[Moment | None]
    trouble: Mapped[Txt]  # what went wrong last, see `delivery_log.trouble_of`; empty when nothing did
    texts: Mapped[Txt]  # which version of which text was sent
    again_of: Mapped[Ref | None]  # the parcel that was sent once more by this one
    asked_by: Mapped[Txt | None]  # the administrator who asked for that
    taken_by: Mapped[Txt | None]  # while it waits: the numbers of those addresses of its person that have it already
    enclosed: Mapped[Txt | None]  # what only the letter may say, sealed; empty once it has left, or never will


class Preference(Base):
    """How a person wants to be told; who has no row is told in the usual way."""

    __tablename__ = "note_preference"

    person_id: Mapped[Txt] = mapped_column(primary_key=True)
    choices: Mapped[Txt]  # JSON: the channels by kind of message
    digest: Mapped[bool]  # what is not urgent comes once in the morning
    new_tasks: Mapped[Txt | None]  # when new tasks are told; None where they have not said: as `digest` says
    quiet_from: Mapped[Txt | None]  # 20:00, in Thailand
    quiet_to: Mapped[Txt | None]
    language: Mapped[Txt]
    changed_at: Mapped[Moment]


class Mute(Base):
    """A plan or cycle about which a person wants to hear nothing for a while, and why."""

    __tablename__ = "note_mute"
    __table_args__ = (UniqueConstraint("person_id", "business_key"),)

    id: Mapped[Key]
    person_id: Mapped[Txt]
    business_key: Mapped[Txt]
    reason: Mapped[Txt]
    until: Mapped[Day]  # the last day of silence
    created_at: Mapped[Moment]


class Address(Base):
    """Where a channel finds a person (e-mail addresses stand in the organisation), or what may fetch their dates."""

    __tablename__ = "note_address"
    __table_args__ = (
        Index("ix_note_address_person", "person_id", "channel"),
        UniqueConstraint("channel", "lookup"),
    )

    id: Mapped[Key]
    person_id: Mapped[Txt]
    channel: Mapped[Txt]
    lookup: Mapped[Txt]  # a hash by which it is found: nobody reads a secret address here
    address: Mapped[Txt]
    secret: Mapped[Txt]  # sealed
    name: Mapped[Txt]  # as the person calls it
    created_at: Mapped[Moment]
    used_at: Mapped[Moment | None]


class Wording(Base, FromRequest):
    """A version of the text of a message; versions are never changed, so that what was sent can be shown."""

    __tablename__ = "note_wording"
    __table_args__ = (UniqueConstraint("name", "language", "version"),)

    id: Mapped[Key]
    name: Mapped[Txt]  # a kind of message, or what all share
    language: Mapped[Txt]
    version: Mapped[int]
    subject: Mapped[Txt]
    body: Mapped[Txt]  # empty: the shipped text again
    saved_at: Mapped[Moment]
    saved_by: Mapped[Txt]
    capacity: Mapped[Txt]
    reason: Mapped[Txt]
