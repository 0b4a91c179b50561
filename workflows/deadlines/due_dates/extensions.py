"""Orders that change a clock: it is extended, paused or goes on; also after its due date, or when the task is done.

The task's own due date follows in the same transaction, and with it the timers of the diagram that stand for it.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, insert, select, update
from sqlalchemy.orm import Session

from engine import ConcurrentUpdate
from workflows.core.calendar import (
    AreasOf,
    Calendar,
    Period,
    Unit,
    came_late,
    day_of,
    days_left,
    end_of_period,
    go_on,
    is_in_time,
    late_from,
    read_calendar,
    read_period,
)
from workflows.deadlines.due_dates.counting_rules import keep_counts
from workflows.deadlines.due_dates.errors import OrderRefused
from workflows.deadlines.due_dates.listener import line
from workflows.deadlines.due_dates.models import Clock, ClockEvent, ClockOrder
from workflows.deadlines.due_dates.states import ClockEventKind, ClockState

if TYPE_CHECKING:
    from engine import UnitOfWork

_C: Final = Clock.__table__.c
FURTHEST: Final = dt.timedelta(days=3_652)
"""How far one order can extend a clock: about ten years. What lies further is a year that was mistyped."""


class OrderKind(StrEnum):
    """What an order does to a clock."""

    EXTEND = "extend"
    PAUSE = "pause"
    RESUME = "resume"


@dataclass(frozen=True, slots=True, kw_only=True)
class Order:
    """An order as it was written: what says so, who decided it, and why."""

    number: str
    dated: dt.date
    authority: str
    reason: str

    @property
    def ref(self) -> str:
        """How the histories name it."""
        return f"{self.authority} {self.number}"


class Orders:
    """What orders do to the clocks of tasks; whoever may move a due date may record one."""

    def __init__(self, areas_of: AreasOf) -> None:
        self._areas_of = areas_of

    def extend(self, uow: UnitOfWork, task_id: str, order: Order, due: dt.date) -> None:
        """Let a clock run until the end of another day.

        A task that was done late is on time when it was done by the new due date.

        Raises:
            OrderRefused: There is no such clock, it is paused or cancelled, the day is no later one, or the order lacks
                something.
            NotAuthorized: The actor may not move due dates.
        """
        clock = _lock(uow, task_id, order)
        moment = self._calendar(uow.session, clock).due_moment(due)
        if clock.state in {ClockState.PAUSED, ClockState.CANCELLED}:
            raise OrderRefused(f"Expected a clock that runs or has ended, but it is {clock.state}.", why=clock.state)
        if moment <= clock.due:
            raise OrderRefused(f"Expected a day after {day_of(clock.due)}, but got {due}.", why="due")
        if due > (last := day_of(clock.due + FURTHEST)):
            raise OrderRefused(f"Expected a day up to {last}, but got {due}.", why="far")
        _keep(uow, clock, OrderKind.EXTEND, order, due=moment)
        if clock.ended_at is None:
            uow.tasks.set_due(task_id, moment, reason=order.reason, order_ref=order.ref)
            return
        uow.tasks.check("set_due", uow.tasks.get(task_id))
        late = self._late(uow.session, clock, moment)
        state = ClockState.MISSED if late else ClockState.MET
        _write(uow, clock, ClockEventKind.MOVED, order, due=moment, state=state, working_days_late=late)

    def pause(self, uow: UnitOfWork, task_id: str, order: Order) -> None:
        """Let a clock stand still from today on; until it goes on, nobody is late and nobody is reminded.

        Raises:
            OrderRefused: There is no such clock, it does not run, or the order lacks something.
            NotAuthorized: The actor may not move due dates.
        """
        clock = _lock(uow, task_id, order)
        if clock.state != ClockState.RUNNING:
            raise OrderRefused(f"Expected a clock that runs, but it is {clock.state}.", why=clock.state)
        _keep(uow, clock, OrderKind.PAUSE, order, due=None)
        today, calendar = day_of(uow.now), self._calendar(uow.session, clock)
        still = {"state": str(ClockState.PAUSED), "paused_on": today, "next_rung": None, "next_at": None}
        left = str(_left(clock, today, calendar))  # days off that are announced meanwhile take nothing of it
        _write(uow, clock, ClockEventKind.PAUSED, order, **still, period=left, period_from=None)
        uow.tasks.set_due(task_id, None, reason=order.reason, order_ref=order.ref)

    def resume(self, uow: UnitOfWork, task_id: str, order: Order) -> dt.datetime:
        """Let a paused clock go on with the days that were left; returns the new due date.

        Raises:
            OrderRefused: There is no such clock, it is not paused, or the order lacks something.
            NotAuthorized: The actor may not move due dates.
        """
        clock = _lock(uow, task_id, order)
        if clock.state != ClockState.PAUSED:
            raise OrderRefused(f"Expected a paused clock, but it is {clock.state}.", why=clock.state)
        today, calendar = day_of(uow.now), self._calendar(uow.session, clock)
        left = read_period(clock.period) or _left(clock, clock.paused_on, calendar)
        late = day_of(clock.due) < clock.paused_on
        due = calendar.due_moment(go_on(today, left.number, left.unit, calendar.days_off, late=late).due)
        _keep(uow, clock, OrderKind.RESUME, order, due=due)
        uow.tasks.set_due(task_id, due, reason=order.reason, order_ref=order.ref)
        if left.number > 0:  # so that the sum can be shown, and counted again when days off are announced
            keep_counts(uow.session, [(task_id, left, today)])
        return due

    def _late(self, session: Session, clock: Row[Any], due: dt.datetime) -> int:
        if is_in_time(clock.ended_at, due):
            return 0
        since = late_from(due, clock.started_at)
        days = self._calendar(session, clock).days_off.between(day_of(since), day_of(clock.ended_at))
        return days if came_late(due, clock.started_at) else max(1, days)

    def _calendar(self, session: Session, clock: Row[Any]) -> Calendar:
        return read_calendar(session, self._areas_of(session, clock.unit))


def _left(clock: Row[Any], paused_on: dt.date, calendar: Calendar) -> Period:
    """Return what a clock has left after a day: working days where its rule counts those, else calendar days."""
    rule, period, ends = read_period(clock.rule), read_period(clock.period), None
    unit = Unit.WORKING if rule is not None and rule.unit is Unit.WORKING else Unit.CALENDAR
    if period is not None and period.unit is not Unit.WORKING and clock.period_from is not None:
        ends = end_of_period(clock.period_from, period.number, period.unit)
    return Period(days_left(day_of(clock.due), paused_on, unit, calendar.days_off, ends=ends), unit)


def _lock(uow: UnitOfWork, task_id: str, order: Order) -> Row[Any]:
    lacking = next((name for name in ("number", "authority", "reason") if not getattr(order, name).strip()), None)
    if lacking is not None:
        raise OrderRefused(f"Expected an order with its {lacking}, but there is none.", why=lacking)
    if order.dated > day_of(uow.now):
        raise OrderRefused(f"Expected an order that has been made, but it is dated {order.dated}.", why="dated")
    uow.tasks.check("set_due", uow.tasks.get(task_id))
    row = uow.session.execute(select(Clock.__table__).where(_C.task_id == int(task_id))).first()
    if row is None:
        raise OrderRefused("Expected a task with a due date, but it has none.", why="none")
    return row


def _keep(uow: UnitOfWork, clock: Row[Any], kind: OrderKind, order: Order, *, due: dt.datetime | None) -> None:
    kept = {
        "clock_id": clock.id, "kind": str(kind), "number": order.number.strip(), "dated": order.dated,
        "authority": order.authority.strip(), "reason": order.reason.strip(), "old_due": clock.due, "due": due,
        "recorded_at": uow.now, "recorded_by": uow.actor.id, "capacity": uow.actor.capacity,
    }  # fmt: skip
    uow.session.connection().execute(insert(ClockOrder), [kept])


def _write(uow: UnitOfWork, clock: Row[Any], kind: ClockEventKind, order: Order, **changes: object) -> None:
    """Change a clock and write the line of its history that says so."""
    connection = uow.session.connection()
    as_seen = update(Clock).where(_C.id == clock.id, _C.state == clock.state, _C.due == clock.due)
    if connection.execute(as_seen.values(**changes)).rowcount != 1:
        raise ConcurrentUpdate(task_id=str(clock.task_id))
    facts = {"old_due": clock.due, "due": changes.get("due"), "reason": order.reason, "order_ref": order.ref}
    who = {"actor": uow.actor.id, "capacity": uow.actor.capacity}
    connection.execute(insert(ClockEvent), [line(clock.id, kind, uow.now, **who, **facts)])
