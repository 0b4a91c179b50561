"""The table of what is still to be told (arrival_event): what happened to tasks, until a worker has told of it."""

from __future__ import annotations

from enum import StrEnum

from sqlalchemy import Index, text
from sqlalchemy.orm import Mapped

from engine import Base
from workflows.core.database.columns import Key, Moment, Ref, Txt

# As a literal, because a partial index serves only a query that says the same words.
PUT_OFF = text("later_at IS NOT NULL")


class Happening(StrEnum):
    """What happens to a task that somebody has to know, or need not know any more."""

    OPENED = "opened"
    OFFERED = "offered"  # to further groups: `detail` names them
    GOES_ON = "goes_on"  # after a repair: `detail` is the earlier task that it was
    TAKEN = "taken"
    HANDED_OVER = "handed_over"
    GIVEN_BACK = "given_back"
    REOPENED = "reopened"  # what had ended it was taken back: `detail` says why
    OVER = "over"
    LOST = "lost"  # it was withdrawn, or taken from who had it: `detail` says in JSON how, from whom and why
    SENT_BACK = "sent_back"  # it is over, or a body has decided, with the outcome that something is done again
    REJECTED = "rejected"  # a body has not approved what the run is about: what opens with it has this reason
    REPAIRED = "repaired"  # an administrator has put the run right: what opens with it has this reason
    ENDED = "ended"  # a matter is over
    STUCK = "stuck"  # a run cannot go on: `detail` is the incident; where a start has failed, the run is 0
    LED_TO = "led_to"  # opened by who may do it: they are told later, if they have not done it by then


class ArrivalEvent(Base):
    """Something that happened to a task; the row goes when those whom it concerns have been told."""

    __tablename__ = "arrival_event"
    __table_args__ = (
        # The few that wait for a moment of their own; the others are taken in the order of their key.
        Index("ix_arrival_event_later_at", "later_at", "id", sqlite_where=PUT_OFF, postgresql_where=PUT_OFF),
    )

    id: Mapped[Key]
    instance_id: Mapped[Ref]
    task_id: Mapped[Ref | None]  # None where it is about the run
    kind: Mapped[Txt]
    at: Mapped[Moment]
    actor: Mapped[Txt]  # who did it, and is told nothing of it
    detail: Mapped[Txt]  # mostly the reason that was given
    later_at: Mapped[Moment | None]
