"""The tables of clocks (clock_*): each due date of a task, and all that ever happened to it."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt
from workflows.core.database.running_command import FromRequest

# As a literal, because a partial index serves only a query that says the same words.
LADDERED = text("next_at IS NOT NULL")
COUNTED = text("period IS NOT NULL AND ended_at IS NULL")
OPEN = text("ended_at IS NULL")
RUNNING = text("ended_at IS NULL AND paused_on IS NULL")
WAITING = text("next_at IS NOT NULL")


class Clock(Base):
    """A due date: what started it, by which rule and basis, until when (first and now), how it ended."""

    __tablename__ = "clock_clock"
    # What the ladder does next, in order; a clock that is over, or whose ladder is, is not in it.
    __table_args__ = (
        Index("ix_clock_clock_next", "next_at", "id", sqlite_where=LADDERED, postgresql_where=LADDERED),
        # What is counted again when the calendar changes.
        Index("ix_clock_clock_counted", "id", sqlite_where=COUNTED, postgresql_where=COUNTED),
        # The deadline board sums what runs by unit and step, its list begins with the longest overdue.
        Index(
            "ix_clock_clock_open",
            "unit",
            "process_id",
            "element_id",
            "due",
            "started_at",
            sqlite_where=RUNNING,
            postgresql_where=RUNNING,
        ),
        Index("ix_clock_clock_open_due", "due", "id", sqlite_where=RUNNING, postgresql_where=RUNNING),
        # What was due in a month, and how much of it was met.
        Index("ix_clock_clock_due", "due", "unit", "state", "started_at"),
        # Whose ladder changes when that of a process, step or role does.
        Index("ix_clock_clock_step", "process_id", "element_id", "role", sqlite_where=OPEN, postgresql_where=OPEN),
    )

    id: Mapped[Key]
    task_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_task.id"), unique=True)
    instance_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"))
    business_key: Mapped[Txt | None]
    process_id: Mapped[Txt]
    element_id: Mapped[Txt]
    name: Mapped[Txt]
    unit: Mapped[Txt]
    groups: Mapped[Txt]  # comma-separated: who owns it while nobody has the task
    users: Mapped[Txt]
    assignee: Mapped[Txt | None]
    started_by: Mapped[Txt]  # the event that started it
    started_at: Mapped[Moment]
    rule: Mapped[Txt]  # as the diagram says it
    basis: Mapped[Txt]
    original_due: Mapped[Moment]
    due: Mapped[Moment]
    # What the present due date is the sum of: `working-days:5` from a day on. None where it is a date that was set, by
    # the diagram, a cycle's calendar or an order.
    period: Mapped[Txt | None]
    period_from: Mapped[Day | None]
    state: Mapped[Txt]
    paused_on: Mapped[Day | None]  # the day from which it stands still
    ended_at: Mapped[Moment | None]
    working_days_late: Mapped[int | None]
    role: Mapped[Txt] = mapped_column(server_default="")  # of the first group
    ladder: Mapped[Txt] = mapped_column(server_default="")  # that the diagram names; empty where it names none
    # When it got this due date and ladder, if not at its start: nothing before is caught up with.
    laddered_since: Mapped[Moment | None]
    climbed: Mapped[int | None]  # the rung that was climbed last for this due date
    next_rung: Mapped[int | None]
    next_at: Mapped[Moment | None]  # when it is looked at next: at the latest when its next rung stands


CAME_LATE = Clock.__table__.c.started_at > Clock.__table__.c.due
"""The date had passed before the task came (`workflows.core.calendar.came_late`), for sums that the database makes."""


class ClockEvent(Base):
    """One line of a clock's history; append-only."""

    __tablename__ = "clock_event"

    id: Mapped[Key]
    clock_id: Mapped[Ref] = mapped_column(ForeignKey("clock_clock.id"), index=True)  # read with its clock
    at: Mapped[Moment]
    kind: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    old_due: Mapped[Moment | None]
    due: Mapped[Moment | None]
    reason: Mapped[Txt]
    order_ref: Mapped[Txt]
    rung: Mapped[int | None]
    planned_at: Mapped[Moment | None]  # of a rung; how late it was is `at` less this
    told: Mapped[Txt | None]  # JSON: persons, in which part
    ladder: Mapped[Txt | None]  # of a rung: name and version


class ClockOrder(Base):
    """An order by which a clock was extended, paused or went on."""

    __tablename__ = "clock_order"

    id: Mapped[Key]
    clock_id: Mapped[Ref] = mapped_column(ForeignKey("clock_clock.id"), index=True)  # read with its clock
    kind: Mapped[Txt]
    number: Mapped[Txt]
    dated: Mapped[Day]
    authority: Mapped[Txt]  # who decided it
    reason: Mapped[Txt]
    old_due: Mapped[Moment]
    due: Mapped[Moment | None]
    recorded_at: Mapped[Moment]
    recorded_by: Mapped[Txt]
    capacity: Mapped[Txt]


class ClockDeed(Base):
    """Something that a rung does beside telling people: once for each due date."""

    __tablename__ = "clock_deed"
    __table_args__ = (
        UniqueConstraint("clock_id", "due", "rung", "deed", "value"),
        Index("ix_clock_deed_next_at", "next_at", "id", sqlite_where=WAITING, postgresql_where=WAITING),
    )

    id: Mapped[Key]
    clock_id: Mapped[Ref] = mapped_column(ForeignKey("clock_clock.id"))
    due: Mapped[Moment]
    rung: Mapped[int]
    deed: Mapped[Txt]
    value: Mapped[Txt]
    created_at: Mapped[Moment]
    next_at: Mapped[Moment | None]  # when it is (next) tried
    done_at: Mapped[Moment | None]
    outcome: Mapped[Txt]  # `done`, or the code of what was in its way


class LadderRevision(Base, FromRequest):
    """One change of the ladders: who made it, in which capacity, when and why."""

    __tablename__ = "clock_ladder_revision"

    id: Mapped[Key]
    stamp: Mapped[Txt] = mapped_column(unique=True)  # names the content for good, whatever happens to the number
    at: Mapped[Moment]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    reason: Mapped[Txt]


class LadderVersion(Base):
    """A version of a named ladder; versions are never changed, the newest is in force."""

    __tablename__ = "clock_ladder"
    __table_args__ = (UniqueConstraint("name", "version"),)

    id: Mapped[Key]
    revision_id: Mapped[Ref] = mapped_column(ForeignKey("clock_ladder_revision.id"))
    name: Mapped[Txt]
    version: Mapped[int]
    title: Mapped[Txt]
    rungs: Mapped[Txt]  # JSON


class LadderUse(Base):
    """For which process, step or role a ladder is; of the same three the newest row is in force."""

    __tablename__ = "clock_ladder_use"

    id: Mapped[Key]
    revision_id: Mapped[Ref] = mapped_column(ForeignKey("clock_ladder_revision.id"))
    process_id: Mapped[Txt]  # empty: any
    element_id: Mapped[Txt]  # empty: any
    role: Mapped[Txt]  # empty: any
    ladder: Mapped[Txt]  # empty: none of its own any more
