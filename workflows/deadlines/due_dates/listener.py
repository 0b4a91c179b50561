"""Maintains one deadline record for each due date, in the same transaction as the engine's task events.

`ClockKeeper` is an event listener of the engine. Each event costs one or two statements.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from functools import cache, partial
from typing import Any, Final

from sqlalchemy import bindparam, insert, select, update
from sqlalchemy.orm import Session

import engine
from engine import Prepared
from workflows.core.calendar import AreasOf, DaysOff, day_of, is_in_time, late_from, read_calendar
from workflows.deadlines.due_dates.counting_rules import counted_by
from workflows.deadlines.due_dates.escalation_policy import Planned, next_step
from workflows.deadlines.due_dates.escalation_policy_lookup import read_ladders
from workflows.deadlines.due_dates.models import Clock, ClockEvent
from workflows.deadlines.due_dates.notifications import WAS_TOLD, take_back_told
from workflows.deadlines.due_dates.states import DUE_GIVEN, TASK_OPENED, ClockEventKind, ClockState
from workflows.organization.roles import unit_of

BasisOf = Callable[[str, str], str]
"""Returns the legal basis for a process key and element ID, or an empty string if there is none."""

NATION: Final = "TH"
LADDER: Final = "saanphaen:ladder"
"""The attribute with which a diagram names a task's escalation policy."""
BASIS: Final = "saanphaen:legalBasis"

_C: Final = Clock.__table__.c
_OF_TASK: Final = update(Clock).where(_C.task_id == bindparam("task"), _C.state == ClockState.RUNNING)
_INSERT: Final = Prepared(insert(Clock).returning(_C.id))
_END: Final = Prepared(
    update(Clock)
    .where(_C.task_id == bindparam("task"), _C.state == bindparam("was"))
    .values(
        state=bindparam("becomes"),
        ended_at=bindparam("at"),
        working_days_late=bindparam("late"),
        next_rung=None,
        next_at=None,
    )
    .returning(_C.id, WAS_TOLD.label("was_told"))
)
# Setting a due date again after it was removed restarts its deadline.
_MOVE: Final = Prepared(
    update(Clock)
    .where(_C.id == bindparam("key"))
    .values(
        state=str(ClockState.RUNNING),
        paused_on=None,
        assignee=bindparam("person"),  # A paused deadline has missed any changes to its task.
        groups=bindparam("all_groups"),
        due=bindparam("new_due"),
        # A date that is set counts as fixed. Code that calculated it stores the period afterwards.
        period=None,
        period_from=None,
        ended_at=None,
        laddered_since=bindparam("since"),
        climbed=None,
        next_rung=bindparam("rung"),
        next_at=bindparam("at"),
    )
)
_OLD: Final = Prepared(
    select(_C.ladder, _C.state, _C.due, _C.unit, _C.paused_on, _C.started_at).where(_C.task_id == bindparam("task"))
)
_OLD_OF_MANY: Final = select(_C.id, _C.task_id, _C.ladder, _C.state, _C.due).where(
    _C.task_id.in_(bindparam("tasks", expanding=True))
)
_STEP: Final = Prepared(
    select(_C.state, _C.process_id, _C.element_id, _C.role, _C.ladder, _C.next_at, _C.laddered_since).where(
        _C.task_id == bindparam("task"), _C.ended_at.is_(None)
    )
)
# When a repair restarts a step, its deadline moves unchanged to the new task, even if it had ended.
_HAND_ON: Final = Prepared(
    update(Clock)
    .where(_C.task_id == bindparam("was"))
    .values(task_id=bindparam("task"), assignee=bindparam("person"))
    .returning(_C.id, _C.due, _C.ended_at, _C.paused_on)
)
_REVIVE: Final = Prepared(
    update(Clock)
    .where(_C.id == bindparam("key"))
    .values(
        state=bindparam("becomes"),
        due=bindparam("new_due"),
        ended_at=None,
        working_days_late=None,
        next_rung=bindparam("rung"),
        next_at=bindparam("at"),
    )
)
_FOLLOW: Final = update(Clock).where(_C.task_id == bindparam("task"), _C.ended_at.is_(None))
_HAND_OVER: Final = Prepared(_OF_TASK.values(assignee=bindparam("person")))
_OFFER: Final = Prepared(_OF_TASK.values(groups=bindparam("all_groups")))
_TELL: Final = Prepared(insert(ClockEvent))

FinishedAt = Callable[[Session, str, dt.datetime], dt.datetime | None]
"""Returns when the work of a task that is completed now was really done, or None if no deadline applied to it."""


class ClockKeeper:
    """The engine listener that opens, moves and ends deadlines, and records their history."""

    def __init__(self, *, areas_of: AreasOf, basis_of: BasisOf, finished_at: FinishedAt | None = None) -> None:
        self._finished_at = finished_at
        self._areas_of = areas_of
        self._basis_of = basis_of

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:
        """Handle one event."""
        if isinstance(event, engine.events.TaskDueChanged):
            self.hear_many(session, [event], now)
            if isinstance(event, engine.events.TaskMigrated):
                self._follow(session, event, now)
        elif isinstance(event, engine.events.TaskCompleted):
            self._complete(session, event, now)
        elif isinstance(event, engine.events.TaskCancelled):
            self._cancel(session, event, now)
        elif isinstance(event, engine.events.TaskReopened):
            _reopen(session, event, now)
        elif isinstance(event, engine.events.TaskCreated) and event.resumes is not None:
            self._go_on(session, event, int(event.resumes), now)
        elif not isinstance(event, engine.events.TaskEvent) or event.due_at is None:
            return
        elif isinstance(event, engine.events.TaskCreated):
            self._open(session, event, now, started_by=TASK_OPENED, rule=_rule(event))
        else:
            _keep_up(session, event)

    def ask_of(self, session: Session, task_id: int) -> None:
        """Prefetch a task's deadline before the task ends, to see if it is paused (`engine.AsksOfTasks`)."""
        _OLD.ahead(session.connection(), {"task": task_id})

    def hears_many(self, kind: type) -> bool:
        """Return whether events of a kind are handled in bulk, which only due date changes are."""
        return kind is engine.events.TaskDueChanged

    def hear_many(self, session: Session, events: Sequence[engine.events.TaskDueChanged], now: dt.datetime) -> None:
        """Update the deadlines of tasks whose due dates have changed."""
        moved = {int(event.task_id): event for event in events if event.due_at != event.previous_due_at}
        rows = session.connection().execute(_OLD_OF_MANY, {"tasks": list(moved)})
        deadlines = {row.task_id: row for row in rows}
        # Hundreds of tasks can share a step and due date.
        plan_first_step = cache(partial(self._first, session, now=now))
        updates = []
        history_rows = []
        for task_id, event in moved.items():
            deadline = deadlines.get(task_id)
            due = event.due_at
            if due is None:
                self._end(session, event, ClockState.CANCELLED, now, reason=event.reason, order_ref=event.order_ref)
            elif deadline is None:
                self._open(session, event, now, started_by=DUE_GIVEN, rule=due.isoformat())
            else:
                first_step = plan_first_step(
                    (event.process_id, event.element_id, event.candidate_groups), deadline.ladder, due
                )
                updates.append(_place(deadline.id, event, first_step, now))
                kind = ClockEventKind.RESUMED if deadline.state == ClockState.PAUSED else ClockEventKind.MOVED
                actor_fields = {"actor": event.actor, "capacity": event.capacity}
                reason_fields = {"reason": event.reason, "order_ref": event.order_ref}
                history_rows.append(
                    line(deadline.id, kind, now, **actor_fields, old_due=deadline.due, due=due, **reason_fields)
                )
        _MOVE.put(session.connection(), *updates)
        _TELL.put(session.connection(), *history_rows)

    def _open(
        self, session: Session, event: engine.events.TaskEvent, now: dt.datetime, *, started_by: str, rule: str
    ) -> None:
        assert event.due_at is not None
        unit = unit_of(event.candidate_groups)
        created = event if isinstance(event, engine.events.TaskCreated) else None
        properties = created.properties if created is not None else {}
        counted_from = created.counted_from if created is not None else None
        since = counted_from or now
        diagram_policy = properties.get(LADDER, "")
        step = (event.process_id, event.element_id, event.candidate_groups)
        first_step = self._first(session, step, diagram_policy, event.due_at, now)
        deadline_id = _INSERT.scalar(
            session.connection(),
            {
                "task_id": int(event.task_id),
                "instance_id": int(event.instance_id),
                "business_key": event.business_key,
                "process_id": event.process_id,
                "element_id": event.element_id,
                "name": event.name,
                "unit": unit,
                "groups": ",".join(event.candidate_groups),
                "users": ",".join(event.candidate_users),
                "assignee": event.assignee,
                "started_by": started_by,
                "started_at": now,
                "basis": self._basis_of(event.process_id, event.element_id) or properties.get(BASIS) or event.name,
                "original_due": event.due_at,
                "due": event.due_at,
                **counted_by(rule, since),
                "state": str(ClockState.RUNNING),
                "role": role_of(event.candidate_groups),
                "ladder": diagram_policy,
                "laddered_since": now,
                "next_rung": first_step.step.days if first_step else None,
                "next_at": first_step.at if first_step else None,
            },
        )
        _tell(session, deadline_id, event, ClockEventKind.OPENED, now, due=event.due_at)

    def _go_on(
        self, session: Session, event: engine.events.TaskCreated, earlier_task_id: int, now: dt.datetime
    ) -> None:
        """Transfer an earlier task's deadline to a new task that keeps its due date."""
        parameters = {"was": earlier_task_id, "task": int(event.task_id), "person": event.assignee}
        deadline = _HAND_ON.row(session.connection(), parameters)
        if deadline is None:
            if event.due_at is not None:
                self._open(session, event, now, started_by=TASK_OPENED, rule=_rule(event))
            return
        due = event.due_at or deadline["due"]
        if deadline["ended_at"] is not None and (event.due_at is not None or deadline["paused_on"] is not None):
            _revive(session, deadline["id"], event.due_at, due, now)
        _tell(session, deadline["id"], event, ClockEventKind.BEGUN_AGAIN, now, old_due=deadline["due"], due=due)
        self._follow(session, event, now)

    def _follow(
        self, session: Session, event: engine.events.TaskMigrated | engine.events.TaskCreated, now: dt.datetime
    ) -> None:
        """Update a deadline with its task's current step, and with that step's escalation policy."""
        groups = event.candidate_groups
        diagram_policy = event.properties.get(LADDER, "")
        before = _STEP.row(session.connection(), {"task": int(event.task_id)})
        if before is None:
            return
        basis = self._basis_of(event.process_id, event.element_id) or event.properties.get(BASIS) or event.name
        values: dict[str, object] = {
            "element_id": event.element_id,
            "name": event.name,
            "groups": ",".join(groups),
            "users": ",".join(event.candidate_users),
            "assignee": event.assignee,
            "role": role_of(groups),
            "ladder": diagram_policy,
            "basis": basis,
        }
        if event.counted_from is not None:
            values |= counted_by(_rule(event), event.counted_from)
        policy_for = read_ladders(session).ladder_for
        old = policy_for(before["process_id"], before["element_id"], before["role"], before["ladder"])
        new = policy_for(event.process_id, event.element_id, role_of(groups), diagram_policy)
        if old.rungs != new.rungs and before["state"] == ClockState.RUNNING:
            # A level that no worker fired is kept.
            overdue = before["next_at"] is not None and before["next_at"] <= now
            values |= {"next_at": now, "laddered_since": before["laddered_since"] if overdue else now}
        session.connection().execute(_FOLLOW.values(values), {"task": int(event.task_id)})

    def _complete(self, session: Session, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
        """End the deadline of a completed task. A paused deadline is judged by the day on which it was paused."""
        if event.due_at is not None:
            finished_at: dt.datetime | None = now
            if self._finished_at is not None and not is_in_time(now, event.due_at):
                finished_at = self._finished_at(session, event.task_id, now)
            if finished_at is None:
                self._end(session, event, ClockState.CANCELLED, now)
            else:
                state = ClockState.MET if is_in_time(finished_at, event.due_at) else ClockState.MISSED
                self._end(session, event, state, now, late=self._lateness(session, event, event.due_at, finished_at))
            return
        paused = _OLD.row(session.connection(), {"task": int(event.task_id)})
        if paused is not None and paused["state"] == ClockState.PAUSED:
            due = day_of(paused["due"])
            paused_on = paused["paused_on"]
            since = day_of(late_from(paused["due"], paused["started_at"]))
            days_late = self._days_off(session, paused["unit"]).between(since, paused_on) if paused_on > since else 0
            state = ClockState.MISSED if paused_on > due else ClockState.MET
            self._end(session, event, state, now, was=ClockState.PAUSED, late=days_late)

    def _cancel(self, session: Session, event: engine.events.TaskCancelled, now: dt.datetime) -> None:
        if not event.handed_on:  # Otherwise the new task's event transfers the deadline.
            previous_state = ClockState.PAUSED if event.due_at is None else ClockState.RUNNING
            self._end(session, event, ClockState.CANCELLED, now, was=previous_state, reason=event.reason)

    def _end(
        self,
        session: Session,
        event: engine.events.TaskEvent,
        state: ClockState,
        now: dt.datetime,
        *,
        was: ClockState = ClockState.RUNNING,
        late: int | None = None,
        **facts: str,
    ) -> None:
        parameters = {"task": int(event.task_id), "was": str(was), "becomes": str(state), "at": now, "late": late}
        deadline = _END.row(session.connection(), parameters)
        if deadline is not None:
            _tell(session, deadline["id"], event, ClockEventKind(state), now, due=event.due_at, **facts)
            if deadline["was_told"]:
                take_back_told(session, deadline["id"], now=now)

    def _lateness(self, session: Session, event: engine.events.TaskEvent, due: dt.datetime, now: dt.datetime) -> int:
        if day_of(now) <= day_of(due):
            return 0
        deadline = _OLD.row(session.connection(), {"task": int(event.task_id)})
        since = late_from(due, deadline["started_at"] if deadline is not None else None)
        return self._days_off(session, unit_of(event.candidate_groups)).between(day_of(since), day_of(now))

    def _first(
        self,
        session: Session,
        step: tuple[str, str, tuple[str, ...]],
        diagram_policy: str,
        due: dt.datetime,
        now: dt.datetime,
    ) -> Planned | None:
        """Return the first escalation step for a due date. `step` is the process, element and candidate groups."""
        process_id, element_id, groups = step
        policy = read_ladders(session).ladder_for(process_id, element_id, role_of(groups), diagram_policy)
        return next_step(policy.steps, due, self._days_off(session, unit_of(groups)), climbed=None, since=now)

    def _days_off(self, session: Session, unit: str) -> DaysOff:
        return read_calendar(session, self._areas_of(session, unit)).days_off


def _reopen(session: Session, event: engine.events.TaskReopened, now: dt.datetime) -> None:
    """Restore the deadline of a reopened task, as running or as paused."""
    deadline = session.connection().execute(_OLD_OF_MANY, {"tasks": [int(event.task_id)]}).first()
    if deadline is not None:
        _revive(session, deadline.id, event.due_at, deadline.due, now)
        _tell(session, deadline.id, event, ClockEventKind.REOPENED, now, due=event.due_at or deadline.due)


def _revive(
    session: Session, deadline_id: int, runs_until: dt.datetime | None, due: dt.datetime, now: dt.datetime
) -> None:
    """Restart an ended deadline, or restore it as paused if `runs_until` is None."""
    is_running = runs_until is not None
    revived = {
        "key": deadline_id,
        "new_due": runs_until or due,
        "rung": 0 if is_running else None,
        "at": now if is_running else None,
    }
    _REVIVE.put(
        session.connection(), {**revived, "becomes": str(ClockState.RUNNING if is_running else ClockState.PAUSED)}
    )


def role_of(groups: tuple[str, ...]) -> str:
    """Return the role of a task's first candidate group."""
    return groups[0].partition("@")[0] if groups else ""


def _place(
    deadline_id: int, event: engine.events.TaskDueChanged, first_step: Planned | None, now: dt.datetime
) -> dict[str, object]:
    """Return the parameters that update a deadline after its due date has moved."""
    return {
        "key": deadline_id,
        "new_due": event.due_at,
        "person": event.assignee,
        "all_groups": ",".join(event.candidate_groups),
        "since": now,
        "rung": first_step.step.days if first_step else None,
        "at": first_step.at if first_step else None,
    }


def _keep_up(session: Session, event: engine.events.TaskEvent) -> None:
    """Copy a task's new name, candidate groups or assignee to its deadline."""
    if isinstance(event, engine.events.TaskRenamed):
        session.connection().execute(_FOLLOW.values(name=event.name), {"task": int(event.task_id)})
    elif isinstance(event, engine.events.TaskOffered):
        parameters = {"task": int(event.task_id), "all_groups": ",".join(event.candidate_groups)}
        _OFFER.put(session.connection(), parameters)
    else:  # The task was claimed, released or assigned. Reminders go to its current assignee.
        parameters = {"task": int(event.task_id), "person": event.assignee}
        _HAND_OVER.put(session.connection(), parameters)


def _rule(event: engine.events.TaskCreated | engine.events.TaskMigrated) -> str:
    """Return the diagram's due date as text: either its rule, or the date that it evaluated to."""
    due_date = event.due_date
    if isinstance(due_date, (dt.date, dt.datetime)):
        return due_date.isoformat()
    if isinstance(due_date, str):
        return due_date
    return str(due_date) if due_date is not None else ""


def _tell(
    session: Session,
    clock_id: int,
    event: engine.events.TaskEvent,
    kind: ClockEventKind,
    now: dt.datetime,
    **facts: object,
) -> None:
    _TELL.put(session.connection(), line(clock_id, kind, now, actor=event.actor, capacity=event.capacity, **facts))


def line(
    clock_id: int, kind: ClockEventKind, now: dt.datetime, *, actor: str, capacity: str, **facts: object
) -> Mapping[str, Any]:
    """Return the column values for an event in a deadline's history."""
    defaults: dict[str, object] = {"old_due": None, "due": None, "reason": "", "order_ref": ""}
    level_defaults: dict[str, object] = {"rung": None, "planned_at": None, "told": None, "ladder": None}
    required = {"clock_id": clock_id, "at": now, "kind": str(kind), "actor": actor, "capacity": capacity}
    return {**defaults, **level_defaults, **required, **facts}
