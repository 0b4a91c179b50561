"""Reads a task's deadline with its history, and explains how its due date was calculated.

An escalation policy (stored as `ladder`) says who is reminded around the due date. Each of its levels (`rung`) is
identified by its distance from the due date in working days. The column `clock_id` refers to the deadline.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import BigInteger, Row, cast, select
from sqlalchemy.orm import Session

from saanphaen.engine import PreparedOfSome, Task
from saanphaen.workflows.core.calendar import AreasOf, late_from, read_calendar, was_overdue_on_arrival
from saanphaen.workflows.core.database.read_cache import once_per_key
from saanphaen.workflows.deadlines.due_dates.counting_rules import read_period_and_start
from saanphaen.workflows.deadlines.due_dates.escalation_policy import EscalationStep, next_step
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import is_own_case, read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.explanation import Explanation, explain_with_calendar
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent, DeadlineOrder, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.states import DeadlineEventKind, DeadlineState

MAX_HISTORY_ENTRIES: Final = 1_000

_DEADLINE: Final = TaskDeadline.__table__.c
_EVENT: Final = DeadlineEvent.__table__.c
_ORDER: Final = DeadlineOrder.__table__.c


@dataclass(frozen=True, slots=True, kw_only=True)
class DeadlineHistoryEntry:
    """One entry in a deadline's history. `level` is the escalation level."""

    at: dt.datetime
    kind: DeadlineEventKind
    actor: str
    # The position in which the actor worked.
    capacity: str
    old_due: dt.datetime | None
    due: dt.datetime | None
    reason: str
    order_ref: str
    level: int | None
    planned_at: dt.datetime | None
    notified_people: Mapping[str, str]
    """The notified people, each with their role as a recipient."""
    policy_label: str
    """For an escalation level, the name and version of its policy."""


@dataclass(frozen=True, slots=True, kw_only=True)
class DeadlineOrderView:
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
class DeadlineView:
    """A deadline's current state with its history, oldest entry first. `TaskDeadline` explains the fields."""

    id: int
    task_id: str
    business_key: str | None
    process_id: str
    element_id: str
    unit: str
    role: str
    policy_name: str
    """The escalation policy that the diagram names, if any."""
    # When the current due date and policy took effect. Earlier levels are not triggered.
    laddered_since: dt.datetime
    climbed: int | None
    # The rule for the due date, as written in the diagram.
    rule: str
    # The legal basis of the deadline.
    basis: str
    # The event that started the deadline.
    started_by: str
    started_at: dt.datetime
    original_due: dt.datetime
    due: dt.datetime
    period: str | None
    """The period from which the due date was calculated (`working-days:5`), or None for a fixed date."""
    period_from: dt.date | None
    state: DeadlineState
    paused_on: dt.date | None
    ended_at: dt.datetime | None
    working_days_late: int | None
    next_level: int | None
    # When the deadline is next checked for escalation.
    next_at: dt.datetime | None
    history: tuple[DeadlineHistoryEntry, ...]
    orders: tuple[DeadlineOrderView, ...]

    @property
    def arrived_overdue(self) -> bool:
        """Whether the due date had passed before the deadline started. Lateness then counts from the start."""
        return was_overdue_on_arrival(self.due, self.started_at)


def find_deadline(session: Session, task_id: str) -> DeadlineView | None:
    """Return the deadline of a task, or None if the task never had a due date."""
    row = session.execute(select(TaskDeadline.__table__).where(_DEADLINE.task_id == int(task_id))).first()
    if row is None:
        return None
    events = session.execute(
        select(DeadlineEvent.__table__).where(_EVENT.clock_id == row.id).order_by(_EVENT.id).limit(MAX_HISTORY_ENTRIES)
    ).all()
    # Every order leaves an event that cites it.
    has_orders = len(events) == MAX_HISTORY_ENTRIES or any(event.order_ref for event in events)
    orders = (
        select(*(_ORDER[name] for name in DeadlineOrderView.__dataclass_fields__))
        .where(_ORDER.clock_id == row.id)
        .order_by(_ORDER.id)
        .limit(MAX_HISTORY_ENTRIES)
    )
    return DeadlineView(
        id=row.id,
        task_id=str(row.task_id),
        business_key=row.business_key,
        process_id=row.process_id,
        element_id=row.element_id,
        unit=row.unit,
        role=row.role,
        policy_name=row.ladder,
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
        state=DeadlineState(row.state),
        paused_on=row.paused_on,
        ended_at=row.ended_at,
        working_days_late=row.working_days_late,
        next_level=row.next_rung,
        next_at=row.next_at,
        history=tuple(_history_entry(event) for event in events),
        orders=tuple(DeadlineOrderView(**order) for order in session.execute(orders).mappings()) if has_orders else (),
    )


def is_paused(session: Session, task_id: str) -> bool:
    """Return whether an order has paused the deadline of a task."""
    paused = select(_DEADLINE.id).where(_DEADLINE.task_id == int(task_id), _DEADLINE.state == DeadlineState.PAUSED)
    return session.scalar(paused) is not None


def explain_deadline(session: Session, deadline: DeadlineView, areas_of: AreasOf) -> Explanation | None:
    """Return how a deadline's due date is calculated, or None if it is a fixed date."""
    if deadline.period_from is None:
        return None
    return explain_period_rule(session, deadline.period, deadline.period_from, deadline.unit, areas_of)


def explain_period_rule(
    session: Session, rule: object, start: dt.date, unit: str, areas_of: AreasOf
) -> Explanation | None:
    """Return how a period is counted from a day, or None if the rule is not a period.

    The calendar of `unit` applies unless the rule names another unit.
    """
    parsed = read_period_and_start(rule, start)
    if parsed is None:
        return None
    period, start = parsed
    calendar_unit = period.calendar_unit or unit
    return explain_with_calendar(
        read_calendar(session, areas_of(session, calendar_unit)), start, period.number, period.unit, calendar_unit
    )


DEADLINE_STARTS = select(TaskDeadline.task_id, TaskDeadline.started_at)
"""Selects when each task's deadline started, for `task_arrival_times` and the filter `engine.CameLate`."""

_DEADLINE_STARTS_BY_TASK: Final = PreparedOfSome(
    lambda ids: DEADLINE_STARTS.where(TaskDeadline.task_id.in_([cast(task_id, BigInteger) for task_id in ids]))
)


def task_arrival_times(session: Session, tasks: Sequence[Task]) -> dict[str, dt.datetime]:
    """Return when each task arrived, by ID.

    If an administrator's repair has restarted a task, it counts as having arrived when its original deadline began.
    """
    arrival_times = {task.id: task.created_at for task in tasks}
    if late_task_ids := [task.id for task in tasks if was_overdue_on_arrival(task.due_at, task.created_at)]:
        arrival_times |= {
            str(row["task_id"]): row["started_at"]
            for row in _DEADLINE_STARTS_BY_TASK.rows(session.connection(), late_task_ids)
        }
    return arrival_times


def upcoming_escalations(
    session: Session, deadline: DeadlineView, areas_of: AreasOf
) -> list[tuple[EscalationStep, dt.datetime]]:
    """Return the remaining escalation levels of a running deadline, each with its time."""
    if deadline.state is not DeadlineState.RUNNING:
        return []
    place = (deadline.process_id, deadline.element_id, deadline.role, deadline.policy_name, deadline.unit)
    is_own = is_own_case(deadline.process_id, deadline.business_key)
    policy = read_escalation_policies(session).policy_for(*place, is_own=is_own)
    days_off = read_calendar(session, areas_of(session, deadline.unit)).non_working_days
    planned = []
    last_level = deadline.climbed
    due = late_from(deadline.due, deadline.started_at)
    while (
        upcoming := next_step(policy.steps, due, days_off, last_fired_days=last_level, since=deadline.laddered_since)
    ) is not None:
        planned.append((upcoming.step, days_off.awake(upcoming.at)))
        last_level = upcoming.step.days
    return planned


def _history_entry(row: Row[Any]) -> DeadlineHistoryEntry:
    return DeadlineHistoryEntry(
        at=row.at,
        kind=DeadlineEventKind(row.kind),
        actor=row.actor,
        capacity=row.capacity,
        old_due=row.old_due,
        due=row.due,
        reason=row.reason,
        order_ref=row.order_ref,
        level=row.rung,
        planned_at=row.planned_at,
        notified_people=json.loads(row.told) if row.told else {},
        policy_label=row.ladder or "",
    )


@once_per_key
def deadline_rows(session: Session, deadline_ids: Collection[Any]) -> dict[Any, Row[Any]]:
    """Return the stored rows of deadlines by ID."""
    rows = session.execute(select(TaskDeadline.__table__).where(TaskDeadline.id.in_(deadline_ids)))
    return {row.id: row for row in rows}
