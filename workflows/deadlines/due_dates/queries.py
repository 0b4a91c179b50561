"""Reads a task's deadline with its history, and explains how its due date was calculated."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import BigInteger, Row, cast, select
from sqlalchemy.orm import Session

from engine import PreparedOfSome, Task
from workflows.core.calendar import AreasOf, came_late, late_from, read_calendar
from workflows.deadlines.due_dates.counting_rules import read_count
from workflows.deadlines.due_dates.escalation_policy import Step, next_step
from workflows.deadlines.due_dates.escalation_policy_lookup import read_ladders
from workflows.deadlines.due_dates.explanation import Explanation, counted
from workflows.deadlines.due_dates.models import Clock, ClockEvent, ClockOrder
from workflows.deadlines.due_dates.states import ClockEventKind, ClockState

LONGEST_HISTORY: Final = 1_000

_C: Final = Clock.__table__.c
_E: Final = ClockEvent.__table__.c
_O: Final = ClockOrder.__table__.c


@dataclass(frozen=True, slots=True, kw_only=True)
class ClockLine:
    """One entry in a deadline's history. `rung` is the escalation level."""

    at: dt.datetime
    kind: ClockEventKind
    actor: str
    capacity: str
    old_due: dt.datetime | None
    due: dt.datetime | None
    reason: str
    order_ref: str
    rung: int | None
    planned_at: dt.datetime | None
    told: Mapping[str, str]
    """The notified people, each with their role as a recipient."""
    ladder: str
    """For an escalation level, the name and version of its policy."""


@dataclass(frozen=True, slots=True, kw_only=True)
class OrderLine:
    """An official order that extended, paused or resumed a deadline."""

    kind: str
    number: str
    dated: dt.date
    authority: str
    reason: str
    old_due: dt.datetime
    due: dt.datetime | None
    recorded_at: dt.datetime
    recorded_by: str


@dataclass(frozen=True, slots=True, kw_only=True)
class ClockView:
    """A deadline's current state with its history, oldest entry first. `Clock` explains the fields."""

    id: int
    task_id: str
    business_key: str | None
    process_id: str
    element_id: str
    unit: str
    role: str
    ladder: str
    """The escalation policy that the diagram names, if any."""
    laddered_since: dt.datetime
    climbed: int | None
    rule: str
    basis: str
    started_by: str
    started_at: dt.datetime
    original_due: dt.datetime
    due: dt.datetime
    period: str | None
    """The period from which the due date was calculated (`working-days:5`), or None for a fixed date."""
    period_from: dt.date | None
    state: ClockState
    paused_on: dt.date | None
    ended_at: dt.datetime | None
    working_days_late: int | None
    next_rung: int | None
    next_at: dt.datetime | None
    history: tuple[ClockLine, ...]
    orders: tuple[OrderLine, ...]

    @property
    def came_late(self) -> bool:
        """Whether the due date had passed before the deadline started. Lateness then counts from the start."""
        return came_late(self.due, self.started_at)


def find_clock(session: Session, task_id: str) -> ClockView | None:
    """Return the deadline of a task, or None if the task never had a due date."""
    row = session.execute(select(Clock.__table__).where(_C.task_id == int(task_id))).first()
    if row is None:
        return None
    events = session.execute(
        select(ClockEvent.__table__).where(_E.clock_id == row.id).order_by(_E.id).limit(LONGEST_HISTORY)
    )
    orders = session.execute(
        select(*(_O[name] for name in OrderLine.__dataclass_fields__))
        .where(_O.clock_id == row.id)
        .order_by(_O.id)
        .limit(LONGEST_HISTORY)
    )
    return ClockView(
        id=row.id,
        task_id=str(row.task_id),
        business_key=row.business_key,
        process_id=row.process_id,
        element_id=row.element_id,
        unit=row.unit,
        role=row.role,
        ladder=row.ladder,
        laddered_since=row.laddered_since or row.started_at,
        climbed=row.climbed,
        rule=row.rule,
        basis=row.basis,
        started_by=row.started_by,
        started_at=row.started_at,
        original_due=row.original_due,
        due=row.due,
        period=row.period,
        period_from=row.period_from,
        state=ClockState(row.state),
        paused_on=row.paused_on,
        ended_at=row.ended_at,
        working_days_late=row.working_days_late,
        next_rung=row.next_rung,
        next_at=row.next_at,
        history=tuple(_line(event) for event in events),
        orders=tuple(OrderLine(**order) for order in orders.mappings()),
    )


def is_paused(session: Session, task_id: str) -> bool:
    """Return whether an order has paused the deadline of a task."""
    paused = select(_C.id).where(_C.task_id == int(task_id), _C.state == ClockState.PAUSED)
    return session.scalar(paused) is not None


def sum_of(session: Session, deadline: ClockView, areas_of: AreasOf) -> Explanation | None:
    """Return how a deadline's due date is calculated, or None if it is a fixed date."""
    if deadline.period_from is None:
        return None
    return sum_of_rule(session, deadline.period, deadline.period_from, deadline.unit, areas_of)


def sum_of_rule(session: Session, rule: object, start: dt.date, unit: str, areas_of: AreasOf) -> Explanation | None:
    """Return how a period is counted from a day, or None if the rule is not a period.

    The calendar of `unit` applies unless the rule names another unit.
    """
    parsed = read_count(rule, start)
    if parsed is None:
        return None
    period, start = parsed
    calendar_unit = period.whose or unit
    return counted(
        read_calendar(session, areas_of(session, calendar_unit)), start, period.number, period.unit, calendar_unit
    )


BEGUN = select(Clock.task_id, Clock.started_at)
"""Selects when each task's deadline started, for `when_they_came` and the filter `engine.CameLate`."""

_BEGUN_OF: Final = PreparedOfSome(
    lambda ids: BEGUN.where(Clock.task_id.in_([cast(task_id, BigInteger) for task_id in ids]))
)


def when_they_came(session: Session, tasks: Sequence[Task]) -> dict[str, dt.datetime]:
    """Return when each task arrived, by ID. A task restarted by a repair arrived when its deadline began."""
    arrival_times = {task.id: task.created_at for task in tasks}
    if late_task_ids := [task.id for task in tasks if came_late(task.due_at, task.created_at)]:
        arrival_times |= {
            str(row["task_id"]): row["started_at"] for row in _BEGUN_OF.rows(session.connection(), late_task_ids)
        }
    return arrival_times


def plan_ahead(session: Session, deadline: ClockView, areas_of: AreasOf) -> list[tuple[Step, dt.datetime]]:
    """Return the remaining escalation levels of a running deadline, each with its time."""
    if deadline.state is not ClockState.RUNNING:
        return []
    policy = read_ladders(session).ladder_for(deadline.process_id, deadline.element_id, deadline.role, deadline.ladder)
    days_off = read_calendar(session, areas_of(session, deadline.unit)).days_off
    planned = []
    last_level = deadline.climbed
    due = late_from(deadline.due, deadline.started_at)
    while (
        upcoming := next_step(policy.steps, due, days_off, climbed=last_level, since=deadline.laddered_since)
    ) is not None:
        planned.append((upcoming.step, upcoming.at))
        last_level = upcoming.step.days
    return planned


def _line(row: Row[Any]) -> ClockLine:
    return ClockLine(
        at=row.at,
        kind=ClockEventKind(row.kind),
        actor=row.actor,
        capacity=row.capacity,
        old_due=row.old_due,
        due=row.due,
        reason=row.reason,
        order_ref=row.order_ref,
        rung=row.rung,
        planned_at=row.planned_at,
        told=json.loads(row.told) if row.told else {},
        ladder=row.ladder or "",
    )
