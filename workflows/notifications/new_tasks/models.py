"""The queue of task events (arrival_event) for which a worker has yet to create notifications."""

from __future__ import annotations

from enum import StrEnum

from sqlalchemy import Index, text
from sqlalchemy.orm import Mapped

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Ref, Txt

# This is a literal because a partial index serves only queries that contain the same condition.
IS_DEFERRED = text("later_at IS NOT NULL")


class TaskEventKind(StrEnum):
    """A kind of event that causes a notification or makes one obsolete."""

    OPENED = "opened"
    OFFERED = "offered"  # offered to the additional groups in `detail`
    GOES_ON = "goes_on"  # after a repair, the task continues the earlier task in `detail`
    TAKEN = "taken"  # claimed
    HANDED_OVER = "handed_over"  # reassigned
    GIVEN_BACK = "given_back"  # released
    REOPENED = "reopened"  # the closing action was undone; `detail` is the reason
    OVER = "over"  # completed
    LOST = "lost"  # withdrawn or taken from its assignee; `detail` is JSON with how, from whom and why
    SENT_BACK = "sent_back"  # a task or a body's decision returned the work for changes
    REJECTED = "rejected"  # a body rejected the instance's subject; the resulting tasks show this reason
    REPAIRED = "repaired"  # an administrator repaired the instance; the resulting tasks show this reason
    ENDED = "ended"  # a case has ended
    STUCK = "stuck"  # `detail` is the incident ID; the instance ID is 0 if the start failed
    LED_TO = "led_to"  # a candidate opened the task; they are notified later if it is still undone


class QueuedTaskEvent(Base):
    """A task event. The row is deleted once the people concerned have been notified."""

    __tablename__ = "arrival_event"
    __table_args__ = (
        # Covers the few deferred events. All others are processed in the order of their IDs.
        Index("ix_arrival_event_later_at", "later_at", "id", sqlite_where=IS_DEFERRED, postgresql_where=IS_DEFERRED),
    )

    id: Mapped[Key]
    instance_id: Mapped[Ref]
    task_id: Mapped[Ref | None]  # None if the event concerns the whole instance
    kind: Mapped[Txt]
    at: Mapped[Moment]
    actor: Mapped[Txt]  # the person who caused the event, who is not notified of it
    detail: Mapped[Txt]  # mostly the reason that was given
    # when a deferred event is due; None if it is processed at once
    later_at: Mapped[Moment | None]
