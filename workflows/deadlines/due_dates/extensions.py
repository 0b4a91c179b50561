"""Official orders that extend, pause or resume a deadline. An extension can also be retroactive.

The task's due date changes in the same transaction, and so do the diagram's timers that depend on it. Stored names and
error messages call a deadline a "clock", and an escalation level a "rung".
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, insert, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import ConcurrentUpdate
from saanphaen.workflows.core.calendar import (
    AreasOf,
    Calendar,
    CalendarPeriod,
    Unit,
    day_of,
    days_left,
    end_of_period,
    is_in_time,
    late_from,
    read_calendar,
    read_period,
    resume_period,
    was_overdue_on_arrival,
)
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.deadlines.due_dates.counting_rules import store_calculations
from saanphaen.workflows.deadlines.due_dates.errors import OrderRefused
from saanphaen.workflows.deadlines.due_dates.listener import deadline_event_row
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent, DeadlineOrder, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.states import DeadlineEventKind, DeadlineState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_DEADLINE: Final = TaskDeadline.__table__.c
MAX_EXTENSION: Final = dt.timedelta(days=3_652)
"""The longest extension by one order, about ten years. Anything longer is taken for a mistyped year."""
GRANT_AUTHORITY: Final = "task_note"
"""The issuer of time that is given in a conversation. The order's number is the note's, and its reason is a cause."""


class OrderKind(StrEnum):
    """The effect of an order on a deadline."""

    EXTEND = "extend"
    PAUSE = "pause"
    RESUME = "resume"


@dataclass(frozen=True, slots=True, kw_only=True)
class Order:
    """An official order: its number and date, who issued it, and why."""

    number: str
    dated: dt.date
    authority: str
    reason: str

    @property
    def ref(self) -> str:
        """The reference by which histories cite the order."""
        return f"{self.authority} {self.number}"


class Orders:
    """Applies orders to the deadlines of tasks. Anybody who may change a due date may record an order."""

    def __init__(self, areas_of: AreasOf) -> None:
        self._areas_of = areas_of

    def extend(self, uow: UnitOfWork, task_id: str, order: Order, due: dt.date, *, action: str = "set_due") -> dt.date:
        """Extend a deadline to the end of a later day, or of the next working day, and return the day that applies.

        `action` is the permission that an open task needs.
        A task that was completed late counts as on time if it was completed by the new due date.

        Raises:
            OrderRefused: The deadline is missing, paused or cancelled, the day is not later or is too far away, or the
                order is incomplete.
            NotAuthorized: The actor may not move due dates.
        """
        deadline = _check_order_and_load_deadline(uow, task_id, order, action)
        calendar = self._calendar(uow.session, deadline)
        due = calendar.non_working_days.next_working(due)
        moment = calendar.due_moment(due)
        if deadline.state in {DeadlineState.PAUSED, DeadlineState.CANCELLED}:
            raise OrderRefused(
                f"Expected a clock that runs or has ended, but it is {deadline.state}.", why=deadline.state
            )
        if moment <= deadline.due:
            raise OrderRefused(f"Expected a day after {day_of(deadline.due)}, but got {due}.", why="due")
        if due > (last := day_of(deadline.due + MAX_EXTENSION)):
            raise OrderRefused(f"Expected a day up to {last}, but got {due}.", why="far")
        _record_order(uow, deadline, OrderKind.EXTEND, order, due=moment)
        if deadline.ended_at is None:
            uow.tasks.set_due(task_id, moment, reason=order.reason, order_ref=order.ref, act=action)
            return due
        # The task has ended, so only the record of whether it met its deadline changes.
        uow.tasks.check("set_due", uow.tasks.get(task_id))
        days_late = self._working_days_late(uow.session, deadline, moment)
        state = DeadlineState.MISSED if days_late else DeadlineState.MET
        _update_deadline(
            uow, deadline, DeadlineEventKind.MOVED, order, due=moment, state=state, working_days_late=days_late
        )
        return due

    def pause(self, uow: UnitOfWork, task_id: str, order: Order) -> None:
        """Pause a deadline from today. Until it is resumed, nobody is late and nobody is reminded.

        Raises:
            OrderRefused: The deadline is missing or not running, or the order is incomplete.
            NotAuthorized: The actor may not move due dates.
        """
        deadline = _check_order_and_load_deadline(uow, task_id, order)
        if deadline.state != DeadlineState.RUNNING:
            raise OrderRefused(f"Expected a clock that runs, but it is {deadline.state}.", why=deadline.state)
        _record_order(uow, deadline, OrderKind.PAUSE, order, due=None)
        today = day_of(uow.now)
        calendar = self._calendar(uow.session, deadline)
        paused_fields = {"state": str(DeadlineState.PAUSED), "paused_on": today, "next_rung": None, "next_at": None}
        # Holidays announced during the pause do not shorten this.
        remaining = str(_remaining_period(deadline, today, calendar))
        _update_deadline(
            uow, deadline, DeadlineEventKind.PAUSED, order, **paused_fields, period=remaining, period_from=None
        )
        uow.tasks.set_due(task_id, None, reason=order.reason, order_ref=order.ref)

    def resume(self, uow: UnitOfWork, task_id: str, order: Order) -> dt.datetime:
        """Resume a paused deadline with its remaining days, and return the new due date.

        The remaining days are working days if the deadline was counted in working days.

        Raises:
            OrderRefused: The deadline is missing or not paused, or the order is incomplete.
            NotAuthorized: The actor may not move due dates.
        """
        deadline = _check_order_and_load_deadline(uow, task_id, order)
        if deadline.state != DeadlineState.PAUSED:
            raise OrderRefused(f"Expected a paused clock, but it is {deadline.state}.", why=deadline.state)
        today = day_of(uow.now)
        calendar = self._calendar(uow.session, deadline)
        remaining = read_period(deadline.period) or _remaining_period(deadline, deadline.paused_on, calendar)
        was_late = day_of(deadline.due) < deadline.paused_on
        due = calendar.due_moment(
            resume_period(today, remaining.number, remaining.unit, calendar.non_working_days, late=was_late).due
        )
        _record_order(uow, deadline, OrderKind.RESUME, order, due=due)
        uow.tasks.set_due(task_id, due, reason=order.reason, order_ref=order.ref)
        if remaining.number > 0:  # Stored so that the date can be explained, and recalculated for new holidays.
            store_calculations(uow.session, [(task_id, remaining, today)])
        return due

    def _working_days_late(self, session: Session, deadline: Row[Any], due: dt.datetime) -> int:
        """Return the working days by which an ended task missed a due date. Days before it arrived do not count."""
        if is_in_time(deadline.ended_at, due):
            return 0
        since = late_from(due, deadline.started_at)
        days = self._calendar(session, deadline).non_working_days.between(day_of(since), day_of(deadline.ended_at))
        return days if was_overdue_on_arrival(due, deadline.started_at) else max(1, days)

    def _calendar(self, session: Session, deadline: Row[Any]) -> Calendar:
        return read_calendar(session, self._areas_of(session, deadline.unit))


def _remaining_period(deadline: Row[Any], paused_on: dt.date, calendar: Calendar) -> CalendarPeriod:
    """Return the period that remains after a day: in working days if the rule uses those, else calendar days."""
    rule = read_period(deadline.rule)
    period = read_period(deadline.period)
    ends = None
    unit = Unit.WORKING if rule is not None and rule.unit is Unit.WORKING else Unit.CALENDAR
    if period is not None and period.unit is not Unit.WORKING and deadline.period_from is not None:
        ends = end_of_period(deadline.period_from, period.number, period.unit)
    return CalendarPeriod(
        days_left(day_of(deadline.due), paused_on, unit, calendar.non_working_days, original_end=ends), unit
    )


def _check_order_and_load_deadline(uow: UnitOfWork, task_id: str, order: Order, action: str = "set_due") -> Row[Any]:
    missing = next((name for name in ("number", "authority", "reason") if not getattr(order, name).strip()), None)
    if missing is not None:
        raise OrderRefused(f"Expected an order with its {missing}, but there is none.", why=missing)
    ensure_recorded_date(order.dated, day_of(uow.now), field="dated")
    uow.tasks.check(action, uow.tasks.get(task_id))
    row = uow.session.execute(select(TaskDeadline.__table__).where(_DEADLINE.task_id == int(task_id))).first()
    if row is None:
        raise OrderRefused("Expected a task with a due date, but it has none.", why="none")
    return row


def _record_order(
    uow: UnitOfWork, deadline: Row[Any], kind: OrderKind, order: Order, *, due: dt.datetime | None
) -> None:
    row = {
        "clock_id": deadline.id,
        "kind": str(kind),
        "number": order.number.strip(),
        "dated": order.dated,
        "authority": order.authority.strip(),
        "reason": order.reason.strip(),
        "old_due": deadline.due,
        "due": due,
        "recorded_at": uow.now,
        "recorded_by": uow.actor.id,
        "capacity": uow.actor.capacity,
    }
    uow.session.connection().execute(insert(DeadlineOrder), [row])


def _update_deadline(
    uow: UnitOfWork, deadline: Row[Any], kind: DeadlineEventKind, order: Order, **changes: object
) -> None:
    """Update a deadline, unless it has changed concurrently, and add the event to its history."""
    connection = uow.session.connection()
    if_unchanged = update(TaskDeadline).where(
        _DEADLINE.id == deadline.id, _DEADLINE.state == deadline.state, _DEADLINE.due == deadline.due
    )
    if connection.execute(if_unchanged.values(**changes)).rowcount != 1:
        raise ConcurrentUpdate(task_id=str(deadline.task_id))
    facts = {"old_due": deadline.due, "due": changes.get("due"), "reason": order.reason, "order_ref": order.ref}
    actor_fields = {"actor": uow.actor.id, "capacity": uow.actor.capacity}
    connection.execute(insert(DeadlineEvent), [deadline_event_row(deadline.id, kind, uow.now, **actor_fields, **facts)])
