"""The tables for a planning cycle, its units, its due dates and their rescheduling."""

from __future__ import annotations

from sqlalchemy import ForeignKey, UniqueConstraint, false
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Txt


class Cycle(Base):
    """One planning cycle, such as for a new five-year plan or for the revision of a fiscal year."""

    __tablename__ = "plan_cycle"

    id: Mapped[Key]
    code: Mapped[Txt] = mapped_column(unique=True)
    name: Mapped[Txt]
    fiscal_year: Mapped[int]  # Buddhist Era, as in the cycle's name
    kind: Mapped[Txt]
    # The first and last year that the cycle's plans cover.
    plan_from: Mapped[int]
    plan_to: Mapped[int]
    state: Mapped[Txt]
    cabinet_verb: Mapped[Txt]  # the Cabinet's usual outcome; the approving body has changed over the years
    notice_days: Mapped[int]  # the notice period of the consultation meeting, in calendar days
    # The circular is the official letter that announces the cycle's criteria to all provinces.
    circular_number: Mapped[Txt | None]
    circular_date: Mapped[Day | None]
    ending_body: Mapped[Txt]  # the body whose rejection ends a plan; others return it or pass on an opinion
    bundle: Mapped[int]  # the number of the latest national review batch, or 0 before the first
    gathering: Mapped[int]  # the batch that now collects plans, or 0 while the intake is closed
    process_instance_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"))
    opened_at: Mapped[Moment]
    opened_by: Mapped[Txt]


class CycleUnit(Base):
    """A province or cluster that makes a plan in the cycle."""

    __tablename__ = "plan_cycle_unit"

    cycle_id: Mapped[Ref] = mapped_column(ForeignKey("plan_cycle.id"), primary_key=True)
    unit: Mapped[Txt] = mapped_column(primary_key=True)
    level: Mapped[Txt]
    name: Mapped[Txt]
    region: Mapped[Txt]
    cluster: Mapped[Txt | None]  # a province's cluster at the time when it joined the cycle
    # The order of joining: 0 for the original units, and higher for those added later.
    joining: Mapped[int] = mapped_column(server_default="0")

    def feeds(self, cluster: CycleUnit | None) -> bool:
        """Return whether a cluster asks this province for input. A cluster that joined the cycle later does not."""
        return cluster is not None and cluster.unit == self.cluster and cluster.joining <= self.joining


class CycleDue(Base):
    """The due date of a step, for one unit or, if `unit` is empty, for all units."""

    __tablename__ = "plan_cycle_due"
    __table_args__ = (UniqueConstraint("cycle_id", "step", "unit"),)

    id: Mapped[Key]
    cycle_id: Mapped[Ref] = mapped_column(ForeignKey("plan_cycle.id"))
    step: Mapped[Txt]
    unit: Mapped[Txt]
    original_due: Mapped[Moment]
    due: Mapped[Moment]
    # True if the unit's own date was withdrawn, so that the date for all units applies again.
    follows: Mapped[bool] = mapped_column(server_default=false())


class CycleRescheduling(Base):
    """A permanent record of a rescheduled due date. A date can be rescheduled after it has passed."""

    __tablename__ = "plan_cycle_reissue"

    id: Mapped[Key]
    due_id: Mapped[Ref] = mapped_column(ForeignKey("plan_cycle_due.id"), index=True)  # listed by due date
    old_due: Mapped[Moment]
    new_due: Mapped[Moment]
    reason: Mapped[Txt]
    # The reference of the official order for the change.
    order_ref: Mapped[Txt]
    actor: Mapped[Txt]
    # The position in which the actor acted.
    capacity: Mapped[Txt]
    at: Mapped[Moment]
    withdraws: Mapped[int | None] = mapped_column(BIG)  # the ID of the rescheduling that this one undoes
