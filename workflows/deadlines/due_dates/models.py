"""The tables (clock_*) for task deadlines, their history and the escalation policies.

An escalation policy says who is reminded before and after a due date. Each of its levels is identified by its distance
from the due date in working days. In the stored names, a clock is a deadline, a ladder is an escalation policy, a rung
is a level and a deed is a level's action. A `capacity` column holds the position in which the user acted.
"""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt
from saanphaen.workflows.core.database.running_command import FromRequest

# These conditions are literals, because a partial index serves only queries that use the same text.
HAS_NEXT_ESCALATION = text("next_at IS NOT NULL")
IS_OPEN_WITH_PERIOD = text("period IS NOT NULL AND ended_at IS NULL")
IS_OPEN = text("ended_at IS NULL")
IS_RUNNING = text("ended_at IS NULL AND paused_on IS NULL")
HAS_NEXT_ATTEMPT = text("next_at IS NOT NULL")


class TaskDeadline(Base):
    """A task's deadline: its start, its rule and legal basis, its original and current due date, and its end."""

    __tablename__ = "clock_clock"
    # The first index is the escalation queue. It omits deadlines that have ended or have no level left.
    __table_args__ = (
        Index(
            "ix_clock_clock_next",
            "next_at",
            "id",
            sqlite_where=HAS_NEXT_ESCALATION,
            postgresql_where=HAS_NEXT_ESCALATION,
        ),
        # Finds the deadlines to recalculate when the calendar changes.
        Index("ix_clock_clock_counted", "id", sqlite_where=IS_OPEN_WITH_PERIOD, postgresql_where=IS_OPEN_WITH_PERIOD),
        # The deadline board counts running deadlines by unit and step, and lists the most overdue first.
        Index(
            "ix_clock_clock_open",
            "unit",
            "process_id",
            "element_id",
            "due",
            "started_at",
            sqlite_where=IS_RUNNING,
            postgresql_where=IS_RUNNING,
        ),
        Index("ix_clock_clock_open_due", "due", "id", sqlite_where=IS_RUNNING, postgresql_where=IS_RUNNING),
        # Counts the deadlines that were due in a month, and how many were met.
        Index("ix_clock_clock_due", "due", "unit", "state", "started_at"),
        # Finds the deadlines affected when the escalation policy of a process, step or role changes.
        Index(
            "ix_clock_clock_step", "process_id", "element_id", "role", sqlite_where=IS_OPEN, postgresql_where=IS_OPEN
        ),
    )

    id: Mapped[Key]
    task_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_task.id"), unique=True)
    instance_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"))
    # Identifies what the process instance is about, such as a plan.
    business_key: Mapped[Txt | None]
    process_id: Mapped[Txt]
    element_id: Mapped[Txt]
    name: Mapped[Txt]
    # The code of the responsible province or office.
    unit: Mapped[Txt]
    groups: Mapped[Txt]  # The comma-separated groups that are responsible while the task has no assignee.
    # The comma-separated users who may claim the task.
    users: Mapped[Txt]
    assignee: Mapped[Txt | None]
    started_by: Mapped[Txt]  # The event that started the deadline.
    started_at: Mapped[Moment]
    rule: Mapped[Txt]  # The rule as written in the diagram.
    # The legal basis of the deadline, or else the task's name.
    basis: Mapped[Txt]
    original_due: Mapped[Moment]
    due: Mapped[Moment]
    # The period from which the current due date was calculated, such as `working-days:5`. It is None for a fixed date
    # that the diagram, a cycle's calendar or an order has set.
    period: Mapped[Txt | None]
    period_from: Mapped[Day | None]
    state: Mapped[Txt]
    paused_on: Mapped[Day | None]  # The day on which the deadline was paused.
    ended_at: Mapped[Moment | None]
    working_days_late: Mapped[int | None]
    role: Mapped[Txt] = mapped_column(server_default="")  # The role of the first group.
    ladder: Mapped[Txt] = mapped_column(server_default="")  # The policy named in the diagram, or empty.
    # When the current due date and policy took effect, if not at the start. Earlier levels are not triggered.
    laddered_since: Mapped[Moment | None]
    climbed: Mapped[int | None]  # The last escalation level that was triggered for this due date.
    next_rung: Mapped[int | None]
    # When the deadline is next checked, at the latest when its next level is due.
    next_at: Mapped[Moment | None]


ARRIVED_OVERDUE = TaskDeadline.__table__.c.started_at > TaskDeadline.__table__.c.due
"""The SQL version of `workflows.core.calendar.was_overdue_on_arrival`: the task arrived after its due date."""


class DeadlineEvent(Base):
    """One entry in a deadline's history. The table is append-only.

    The history outlasts suspensions, repairs and migrations.
    """

    __tablename__ = "clock_event"

    id: Mapped[Key]
    clock_id: Mapped[Ref] = mapped_column(ForeignKey("clock_clock.id"), index=True)  # Read by deadline.
    at: Mapped[Moment]
    kind: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    old_due: Mapped[Moment | None]
    due: Mapped[Moment | None]
    reason: Mapped[Txt]
    # The reference of the official order behind the change, if there is one.
    order_ref: Mapped[Txt]
    rung: Mapped[int | None]
    planned_at: Mapped[Moment | None]  # When an escalation level was scheduled. Its delay is `at` minus this.
    told: Mapped[Txt | None]  # JSON that maps each notified person to their role as a recipient.
    ladder: Mapped[Txt | None]  # For an escalation level, the name and version of its policy.


class DeadlineOrder(Base):
    """An official order that extended, paused or resumed a deadline."""

    __tablename__ = "clock_order"

    id: Mapped[Key]
    clock_id: Mapped[Ref] = mapped_column(ForeignKey("clock_clock.id"), index=True)  # Read by deadline.
    kind: Mapped[Txt]
    number: Mapped[Txt]
    dated: Mapped[Day]
    authority: Mapped[Txt]  # The authority that issued the order.
    reason: Mapped[Txt]
    old_due: Mapped[Moment]
    due: Mapped[Moment | None]
    recorded_at: Mapped[Moment]
    recorded_by: Mapped[Txt]
    capacity: Mapped[Txt]


class DeadlineAction(Base):
    """An action of an escalation level other than notifying people. It runs once for each due date."""

    __tablename__ = "clock_deed"
    __table_args__ = (
        UniqueConstraint("clock_id", "due", "rung", "deed", "value"),
        Index(
            "ix_clock_deed_next_at", "next_at", "id", sqlite_where=HAS_NEXT_ATTEMPT, postgresql_where=HAS_NEXT_ATTEMPT
        ),
    )

    id: Mapped[Key]
    clock_id: Mapped[Ref] = mapped_column(ForeignKey("clock_clock.id"))
    due: Mapped[Moment]
    rung: Mapped[int]
    deed: Mapped[Txt]
    value: Mapped[Txt]
    created_at: Mapped[Moment]
    next_at: Mapped[Moment | None]  # The time of the next attempt.
    done_at: Mapped[Moment | None]
    outcome: Mapped[Txt]  # `done`, or the code of the error that prevented the action.


class EscalationPolicyRevision(Base, FromRequest):
    """One change to the escalation policies: who made it, in which capacity, when and why."""

    __tablename__ = "clock_ladder_revision"

    id: Mapped[Key]
    stamp: Mapped[Txt] = mapped_column(unique=True)  # Identifies the content permanently, unlike the ID.
    at: Mapped[Moment]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    reason: Mapped[Txt]


class EscalationPolicyVersion(Base):
    """An immutable version of a named escalation policy. The newest version applies."""

    __tablename__ = "clock_ladder"
    __table_args__ = (UniqueConstraint("name", "version"),)

    id: Mapped[Key]
    revision_id: Mapped[Ref] = mapped_column(ForeignKey("clock_ladder_revision.id"))
    name: Mapped[Txt]
    version: Mapped[int]
    title: Mapped[Txt]
    rungs: Mapped[Txt]  # JSON


class EscalationPolicyAssignment(Base):
    """Assigns an escalation policy to a process, step, role or unit. The newest row of a combination applies."""

    __tablename__ = "clock_ladder_use"

    id: Mapped[Key]
    revision_id: Mapped[Ref] = mapped_column(ForeignKey("clock_ladder_revision.id"))
    process_id: Mapped[Txt]  # Empty matches any process.
    element_id: Mapped[Txt]  # Empty matches any step.
    role: Mapped[Txt]  # Empty matches any role.
    unit: Mapped[Txt] = mapped_column(server_default="")  # Empty matches any unit.
    ladder: Mapped[Txt]  # Empty removes the assignment.
