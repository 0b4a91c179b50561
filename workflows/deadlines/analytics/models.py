"""The analytics_* tables. Every row is derived from history and can be derived again.

They have no foreign keys, because on PostgreSQL those would lock instances that people are working on.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy import Index, text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Day, Moment, Ref, Txt

HISTOGRAM: Final = ("process_id", "element_id", "kind", "state", "total_days", "waiting_days", "is_return", "is_rework")
"""The columns by which steps are counted. An index holds them in this order, so counting needs no sort."""
_OPEN: Final = text("ended_at IS NULL")
_CALL: Final = text("child_id IS NOT NULL")


class CaseFact(Base):
    """A process instance, with the length of its history and the calendar from which its rows were derived."""

    __tablename__ = "analytics_case"

    instance_id: Mapped[Ref] = mapped_column(primary_key=True, autoincrement=False)
    parent_id: Mapped[int | None] = mapped_column(BIG, index=True)
    cycle_id: Mapped[int | None] = mapped_column(BIG)
    version: Mapped[int]
    history_count: Mapped[int]
    calendar_revision: Mapped[Ref] = mapped_column(index=True)
    process_id: Mapped[Txt] = mapped_column(index=True)
    unit: Mapped[Txt]
    region: Mapped[Txt]
    state: Mapped[Txt]
    path_key: Mapped[Txt]
    first_day: Mapped[Day]  # Only holidays from this day to the last affect the stored durations.
    last_day: Mapped[Day]


class PathFact(Base):
    """The steps and flows of a path as JSON lists, stored once under their hash."""

    __tablename__ = "analytics_path"

    key: Mapped[Txt] = mapped_column(primary_key=True)
    steps: Mapped[Txt]
    flows: Mapped[Txt]


class StepFact(Base):
    """One execution of a step. Only completed and timed-out ones store durations, because open ones grow daily."""

    __tablename__ = "analytics_step"
    __table_args__ = (
        Index("ix_analytics_step_histogram", *HISTOGRAM, "instance_id", "version"),
        Index("ix_analytics_step_open", "process_id", sqlite_where=_OPEN, postgresql_where=_OPEN),
        Index("ix_analytics_step_child_id", "child_id", sqlite_where=_CALL, postgresql_where=_CALL),
    )

    instance_id: Mapped[Ref] = mapped_column(primary_key=True)
    # The execution's position within its instance.
    number: Mapped[int] = mapped_column(primary_key=True)
    version: Mapped[int]
    process_id: Mapped[Txt]
    element_id: Mapped[Txt]
    kind: Mapped[Txt]
    state: Mapped[Txt]
    area: Mapped[Txt]  # The area whose holidays apply.
    task_id: Mapped[int | None] = mapped_column(BIG)
    child_id: Mapped[int | None] = mapped_column(BIG)
    started_at: Mapped[Moment]
    claimed_at: Mapped[Moment | None]
    ended_at: Mapped[Moment | None]
    total_days: Mapped[int | None]
    waiting_days: Mapped[int | None]  # None if the step timed out unclaimed
    # The step sent work back for correction.
    is_return: Mapped[bool]
    # The step repeated or corrected earlier work.
    is_rework: Mapped[bool]


class EscalationFact(Base):
    """One firing of an escalation level for the step with this `number`."""

    __tablename__ = "analytics_escalation"
    __table_args__ = (Index("ix_analytics_escalation_level", "level", "acted", "instance_id", "version"),)

    instance_id: Mapped[Ref] = mapped_column(primary_key=True)
    event_id: Mapped[Ref] = mapped_column(primary_key=True)
    number: Mapped[int]
    version: Mapped[int]
    # The working days after the due date, or before it if negative.
    level: Mapped[int]
    # Somebody acted on the task soon afterwards.
    acted: Mapped[bool]
