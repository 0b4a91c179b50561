"""The tables of early warnings (signals), their evidence, and the decisions on them. Amounts are in satang."""

from __future__ import annotations

from typing import Any

from sqlalchemy import JSON, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from saanphaen.engine import Base
from saanphaen.workflows.budget.ledger.models import Amount, BudgetYear, YearProject
from saanphaen.workflows.budget.monitoring.signals.states import OPPORTUNITIES, UNIT, SignalState
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt


class SignalCheck(Base):
    """The last evaluation of a year's rules. Every transaction that changes the year's signals locks this row."""

    __tablename__ = "signal_check"

    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id), primary_key=True)
    checked_at: Mapped[Moment]
    due_at: Mapped[Moment | None] = mapped_column(index=True)  # None once the year is long over
    revision: Mapped[int]  # The revision of the data that was checked.
    coverage: Mapped[dict[str, list[int]]] = mapped_column(JSON)  # by rule: subjects with data, and all subjects

    @property
    def gaps(self) -> list[str]:
        """The rules that lacked recent data on at least one subject."""
        return [rule for rule, (checked, count) in self.coverage.items() if checked < count]


class Signal(Base):
    """The warning or opportunity that one rule has found in a year.

    The columns from `state` to `stale` summarize its items and decisions.
    """

    __tablename__ = "signal"
    __table_args__ = (UniqueConstraint("year_id", "rule"),)

    id: Mapped[Key]
    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id))
    rule: Mapped[Txt]
    state: Mapped[Txt]
    as_of: Mapped[Day]
    count: Mapped[int]  # The number of items, excluding the item about the whole unit.
    amount: Mapped[Amount | None]
    stale: Mapped[bool]
    items: Mapped[list[SignalItem]] = relationship(cascade="all, delete-orphan", order_by="SignalItem.id")
    decisions: Mapped[list[SignalDecision]] = relationship(order_by="SignalDecision.id")

    @property
    def is_opportunity(self) -> bool:
        """Whether the signal is an opportunity instead of a warning."""
        return self.rule in OPPORTUNITIES

    @property
    def assignments(self) -> list[SignalDecision]:
        """The latest task of each item that is still flagged, oldest first."""
        tasks = [decision for decision in self.decisions if decision.position and not decision.cancelled]
        latest = {key: decision for decision in tasks for key in decision.subject_keys}
        current = {latest.get(item.key) for item in self.items if item.active}
        return [decision for decision in tasks if decision in current]

    @property
    def last_reply(self) -> SignalDecision | None:
        """The assignment that was answered last."""
        replies = [decision for decision in self.assignments if decision.state == SignalState.DONE]
        return max(replies, key=lambda reply: (reply.replied_at or reply.recorded_at, reply.id), default=None)


class SignalItem(Base):
    """A flagged unit, project, indicator or topic. It is kept for scoring after the rule stops flagging it."""

    __tablename__ = "signal_item"
    __table_args__ = (UniqueConstraint("signal_id", "key"),)

    id: Mapped[Key]
    signal_id: Mapped[Ref] = mapped_column(ForeignKey(Signal.id))
    key: Mapped[Txt]
    project_id: Mapped[Ref | None] = mapped_column(ForeignKey(YearProject.id))
    name: Mapped[Txt]
    as_of: Mapped[Day]
    amount: Mapped[Amount | None]
    evidence: Mapped[dict[str, Any]] = mapped_column(JSON)
    # Whether the item is still flagged.
    active: Mapped[bool]
    # Whether the item stays flagged only because there is no recent data.
    stale: Mapped[bool]
    raised_on: Mapped[Day]
    version: Mapped[int]  # The rule's version on `raised_on`.
    first_evidence: Mapped[dict[str, Any]] = mapped_column(JSON)
    outcome: Mapped[bool | None]  # whether the problem occurred or the opportunity was used


class SignalDecision(Base):
    """A task, a postponement or a dismissal for some of a signal's items."""

    __tablename__ = "signal_decision"

    id: Mapped[Key]
    signal_id: Mapped[Ref] = mapped_column(ForeignKey(Signal.id), index=True)
    state: Mapped[Txt]
    item_keys: Mapped[list[str]] = mapped_column(JSON)
    comment: Mapped[Txt] = mapped_column(default="")  # the reason, or the answer to the task
    instruction: Mapped[Txt] = mapped_column(default="", server_default="")  # Shown to the task's assignee.
    until: Mapped[Day | None]  # when the items may need a decision again
    cancelled: Mapped[bool] = mapped_column(default=False)
    # The position that gets the task. Empty if the decision starts no task.
    position: Mapped[Txt] = mapped_column(default="")
    process_instance_id: Mapped[Ref | None] = mapped_column(ForeignKey("bpm_process_instance.id"), index=True)
    recorded_by: Mapped[Txt]
    # The position in which the author was working. Earlier releases left it empty.
    capacity: Mapped[Txt] = mapped_column(default="", server_default="")
    recorded_at: Mapped[Moment]
    replied_by: Mapped[Txt | None]  # who completed the task
    replied_at: Mapped[Moment | None]

    @property
    def subject_keys(self) -> list[str]:
        """The items that a task asks about. The whole budget is its subject only if it names no project."""
        return [key for key in self.item_keys if key != UNIT] or self.item_keys
