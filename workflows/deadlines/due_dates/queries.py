"""Reads of clocks for pages: the clock of a task with its history, and how its due date was counted."""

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
    """One line of a clock's history."""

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
    """Persons, each with the part in which they were told."""
    ladder: str
    """Of a rung: name and version of its ladder."""


@dataclass(frozen=True, slots=True, kw_only=True)
class OrderLine:
    """An order by which a clock was extended, paused or went on."""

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
    """A clock as it stands, with its history, the oldest line first."""

    id: int
    task_id: str
    business_key: str | None
    process_id: str
    element_id: str
    unit: str
    role: str
    ladder: str
    """The ladder that the diagram names, if any."""
    laddered_since: dt.datetime
    climbed: int | None
    rule: str
    basis: str
    started_by: str
    started_at: dt.datetime
    original_due: dt.datetime
    due: dt.datetime
    period: str | None
    """What the due date is the sum of (`working-days:5`), None where it was set."""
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
        """Tell whether its date had passed before it began: its days are those since then."""
        return came_late(self.due, self.started_at)


def find_clock(session: Session, task_id: str) -> ClockView | None:
    """Return the clock of a task, None where the task never had a due date."""
    row = session.execute(select(Clock.__table__).where(_C.task_id == int(task_id))).first()
    if row is None:
        return None
    lines = session.execute(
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
        history=tuple(_line(found) for found in lines),
        orders=tuple(OrderLine(**found) for found in orders.mappings()),
    )


def is_paused(session: Session, task_id: str) -> bool:
    """Tell whether an order has made the clock of a task stand still."""
    paused = select(_C.id).where(_C.task_id == int(task_id), _C.state == ClockState.PAUSED)
    return session.scalar(paused) is not None


def sum_of(session: Session, clock: ClockView, areas_of: AreasOf) -> Explanation | None:
    """Return how the due date of a clock is counted; None where it is a date that was set, not a period."""
    if clock.period_from is None:
        return None
    return sum_of_rule(session, clock.period, clock.period_from, clock.unit, areas_of)


def sum_of_rule(session: Session, rule: object, start: dt.date, unit: str, areas_of: AreasOf) -> Explanation | None:
    """Return how a period from a day is counted, for a unit unless it says whose days count; None where it is none."""
    found = read_count(rule, start)
    if found is None:
        return None
    period, start = found
    whose = period.whose or unit
    return counted(read_calendar(session, areas_of(session, whose)), start, period.number, period.unit, whose)


BEGUN = select(Clock.task_id, Clock.started_at)
"""When the work of tasks came, for `when_they_came` and for lists that are cut by it (`engine.CameLate`)."""

_BEGUN_OF: Final = PreparedOfSome(lambda ids: BEGUN.where(Clock.task_id.in_([cast(one, BigInteger) for one in ids])))


def when_they_came(session: Session, tasks: Sequence[Task]) -> dict[str, dt.datetime]:
    """Return when tasks came, by their ids; one that has begun again by a repair came when its clock began."""
    came = {task.id: task.created_at for task in tasks}
    if after := [task.id for task in tasks if came_late(task.due_at, task.created_at)]:
        came |= {str(row["task_id"]): row["started_at"] for row in _BEGUN_OF.rows(session.connection(), after)}
    return came


def plan_ahead(session: Session, clock: ClockView, areas_of: AreasOf) -> list[tuple[Step, dt.datetime]]:
    """Return what the ladder of a running clock has still to say, and when."""
    if clock.state is not ClockState.RUNNING:
        return []
    ladder = read_ladders(session).ladder_for(clock.process_id, clock.element_id, clock.role, clock.ladder)
    days_off = read_calendar(session, areas_of(session, clock.unit)).days_off
    planned, climbed, due = [], clock.climbed, late_from(clock.due, clock.started_at)
    while (found := next_step(ladder.steps, due, days_off, climbed=climbed, since=clock.laddered_since)) is not None:
        planned.append((found.step, found.at))
        climbed = found.step.days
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
