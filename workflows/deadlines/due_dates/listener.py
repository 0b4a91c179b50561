"""Maintains one deadline record for each due date, in the same transaction as the engine's task events.

`DeadlineListener` is an event listener of the engine. Each event costs one or two statements.

A deadline also stores the progress of its escalation policy, which sends the reminders. In column names, a `clock` is a
deadline, `ladder` is the policy that the diagram names, `laddered_since` is when the present policy and due date began
to apply, `climbed` is the last level that fired, and `next_rung` is the level that fires at `next_at`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from functools import cache, partial
from typing import Any, Final

from sqlalchemy import bindparam, insert, select, update
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import Prepared
from saanphaen.workflows.core.calendar import AreasOf, DaysOff, day_of, is_in_time, late_from, read_calendar
from saanphaen.workflows.deadlines.due_dates.counting_rules import calculation_columns
from saanphaen.workflows.deadlines.due_dates.escalation_policy import PlannedStep, next_step
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import (
    diagram_policy_of,
    is_own_case,
    read_escalation_policies,
)
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.notifications import HAS_NOTIFICATIONS, settle_before_commit
from saanphaen.workflows.deadlines.due_dates.states import (
    DUE_DATE_ASSIGNED,
    TASK_OPENED,
    DeadlineEventKind,
    DeadlineState,
)
from saanphaen.workflows.organization.roles import unit_of

BasisOf = Callable[[str, str], str]
"""Returns the legal basis for a process key and element ID, or an empty string if there is none."""

NATION: Final = "TH"
BASIS: Final = "saanphaen:legalBasis"

_DEADLINE: Final = TaskDeadline.__table__.c
_UPDATE_RUNNING: Final = update(TaskDeadline).where(
    _DEADLINE.task_id == bindparam("task"), _DEADLINE.state == DeadlineState.RUNNING
)
_INSERT: Final = Prepared(insert(TaskDeadline).returning(_DEADLINE.id))
_END: Final = Prepared(
    update(TaskDeadline)
    .where(_DEADLINE.task_id == bindparam("task"), _DEADLINE.state == bindparam("was"))
    .values(
        state=bindparam("becomes"),
        ended_at=bindparam("at"),
        working_days_late=bindparam("late"),
        next_rung=None,
        next_at=None,
    )
    .returning(_DEADLINE.id, HAS_NOTIFICATIONS.label("was_told"))
)
# Setting a due date again after it was removed restarts its deadline. A date that is set counts as fixed, and code that
# calculated it stores the period afterwards.
_RESTARTED: Final = {"state": str(DeadlineState.RUNNING)} | dict.fromkeys(
    ("paused_on", "period", "period_from", "ended_at")
)
_MOVED_COLUMNS: Final = ("assignee", "groups", "due", "laddered_since", "climbed", "next_rung", "next_at")
_MOVE: Final = Prepared(
    update(TaskDeadline)
    .where(_DEADLINE.id == bindparam("key"))
    .values(**_RESTARTED, **{name: bindparam(f"new_{name}") for name in _MOVED_COLUMNS})
)
_SELECT_BY_TASK: Final = Prepared(
    select(
        _DEADLINE.ladder, _DEADLINE.state, _DEADLINE.due, _DEADLINE.unit, _DEADLINE.paused_on, _DEADLINE.started_at
    ).where(_DEADLINE.task_id == bindparam("task"))
)
_SELECT_BY_TASKS: Final = select(
    _DEADLINE.id,
    _DEADLINE.task_id,
    _DEADLINE.ladder,
    _DEADLINE.state,
    _DEADLINE.due,
    HAS_NOTIFICATIONS.label("was_told"),
).where(_DEADLINE.task_id.in_(bindparam("tasks", expanding=True)))
_SELECT_OPEN_STEP: Final = Prepared(
    select(TaskDeadline.__table__, HAS_NOTIFICATIONS.label("was_told")).where(
        _DEADLINE.task_id == bindparam("task"), _DEADLINE.ended_at.is_(None)
    )
)
# When a repair restarts a step, its deadline moves unchanged to the new task, even if it had ended.
_TRANSFER: Final = Prepared(
    update(TaskDeadline)
    .where(_DEADLINE.task_id == bindparam("was"))
    .values(task_id=bindparam("task"), assignee=bindparam("person"))
    .returning(
        _DEADLINE.id, _DEADLINE.due, _DEADLINE.ended_at, _DEADLINE.paused_on, HAS_NOTIFICATIONS.label("was_told")
    )
)
_REVIVE: Final = Prepared(
    update(TaskDeadline)
    .where(_DEADLINE.id == bindparam("key"))
    .values(
        state=bindparam("becomes"),
        due=bindparam("new_due"),
        ended_at=None,
        working_days_late=None,
        next_rung=bindparam("rung"),
        next_at=bindparam("at"),
    )
)
_UPDATE_OPEN: Final = update(TaskDeadline).where(_DEADLINE.task_id == bindparam("task"), _DEADLINE.ended_at.is_(None))
_SET_ASSIGNEE: Final = Prepared(
    _UPDATE_RUNNING.values(assignee=bindparam("person")).returning(_DEADLINE.id, HAS_NOTIFICATIONS.label("was_told"))
)
_SET_GROUPS: Final = Prepared(_UPDATE_RUNNING.values(groups=bindparam("all_groups")))
_INSERT_EVENT: Final = Prepared(insert(DeadlineEvent))
_POLICY_COLUMNS: Final = frozenset({"element_id", "role", "ladder"})
_DESCRIPTIVE_COLUMNS: Final = frozenset({"name", "basis"})  # Changing these makes no notification outdated.

FinishedAt = Callable[[Session, str, dt.datetime], dt.datetime | None]
"""Returns when the work of a task that is completed now was really done, or None if no deadline applied to it."""


class DeadlineListener:
    """The engine listener that opens, moves and ends deadlines, and records their history."""

    def __init__(self, *, areas_of: AreasOf, basis_of: BasisOf, finished_at: FinishedAt | None = None) -> None:
        self._finished_at = finished_at
        self._areas_of = areas_of
        self._basis_of = basis_of

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:
        """Handle one event."""
        if isinstance(event, engine.events.TaskMigrated):
            self._migrate(session, event, now)
        elif isinstance(event, engine.events.TaskDueChanged):
            self.hear_many(session, [event], now)
        elif isinstance(event, engine.events.TaskCompleted):
            self._complete(session, event, now)
        elif isinstance(event, engine.events.TaskCancelled):
            self._cancel(session, event, now)
        elif isinstance(event, engine.events.TaskReopened):
            _reopen(session, event, now)
        elif isinstance(event, engine.events.TaskCreated) and event.resumes is not None:
            self._transfer_deadline(session, event, int(event.resumes), now)
        elif not isinstance(event, engine.events.TaskEvent) or event.due_at is None:
            return
        elif isinstance(event, engine.events.TaskCreated):
            self._open(session, event, now, started_by=TASK_OPENED, rule=_due_rule_text(event))
        else:
            _copy_task_change(session, event)

    def ask_of(self, session: Session, task_id: int) -> None:
        """Prefetch a task's deadline before the task ends, to see if it is paused (`engine.AsksOfTasks`)."""
        _SELECT_BY_TASK.ahead(session.connection(), {"task": task_id})

    def hears_many(self, kind: type) -> bool:
        """Return whether events of a kind are handled in bulk, which only due date changes are."""
        return kind is engine.events.TaskDueChanged

    def hear_many(self, session: Session, events: Sequence[engine.events.TaskDueChanged], now: dt.datetime) -> None:
        """Update the deadlines of tasks whose due dates have changed."""
        moved = {int(event.task_id): event for event in events if event.due_at != event.previous_due_at}
        if not moved:
            return
        rows = session.connection().execute(_SELECT_BY_TASKS, {"tasks": list(moved)})
        deadlines = {row.task_id: row for row in rows}
        # Hundreds of tasks can share a step and due date.
        plan_first_step = cache(partial(self._plan_first_step, session, now=now))
        updates = []
        history_rows = []
        for task_id, event in moved.items():
            deadline = deadlines.get(task_id)
            due = event.due_at
            if due is None:
                self._end(session, event, DeadlineState.CANCELLED, now, reason=event.reason, order_ref=event.order_ref)
            elif deadline is None:
                self._open(session, event, now, started_by=DUE_DATE_ASSIGNED, rule=due.isoformat())
            else:
                values, history_row = _plan_move(deadline._asdict(), event, due, plan_first_step, now)
                updates.append({"key": deadline.id} | {f"new_{name}": value for name, value in values.items()})
                history_rows.append(history_row)
        _MOVE.put(session.connection(), *updates)
        _INSERT_EVENT.put(session.connection(), *history_rows)
        settle_before_commit(session, (deadline._asdict() for deadline in deadlines.values()))

    def _migrate(self, session: Session, event: engine.events.TaskMigrated, now: dt.datetime) -> None:
        """Give a deadline its task's new due date and step, with one update if it has both before and after."""
        deadline = _open_deadline(session, event)
        moved: dict[str, object] = {}
        if event.due_at != event.previous_due_at:
            if deadline is None or event.due_at is None:
                self.hear_many(session, [event], now)
                deadline = _open_deadline(session, event)
            else:
                plan_first_step = partial(self._plan_first_step, session, now=now)
                values, history_row = _plan_move(deadline, event, event.due_at, plan_first_step, now)
                _INSERT_EVENT.put(session.connection(), history_row)
                moved = {**_RESTARTED, **values}
        self._update_step(session, event, deadline, now, moved=moved)

    def _open(
        self, session: Session, event: engine.events.TaskEvent, now: dt.datetime, *, started_by: str, rule: str
    ) -> None:
        """Create the deadline of a task, and plan its first reminder."""
        assert event.due_at is not None
        unit = unit_of(event.candidate_groups)
        created = event if isinstance(event, engine.events.TaskCreated) else None
        properties = created.properties if created is not None else {}
        counted_from = created.counted_from if created is not None else None
        since = counted_from or now
        diagram_policy = diagram_policy_of(properties)
        first_step = self._plan_first_step(session, _step_of(event), diagram_policy, event.due_at, now)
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
                **calculation_columns(rule, since),
                "state": str(DeadlineState.RUNNING),
                "role": role_of(event.candidate_groups),
                "ladder": diagram_policy,
                "laddered_since": now,
                "next_rung": first_step.step.days if first_step else None,
                "next_at": first_step.at if first_step else None,
            },
        )
        _record_event(session, deadline_id, event, DeadlineEventKind.OPENED, now, due=event.due_at)

    def _transfer_deadline(
        self, session: Session, event: engine.events.TaskCreated, earlier_task_id: int, now: dt.datetime
    ) -> None:
        """Transfer an earlier task's deadline to a new task that keeps its due date."""
        parameters = {"was": earlier_task_id, "task": int(event.task_id), "person": event.assignee}
        deadline = _TRANSFER.row(session.connection(), parameters)
        if deadline is None:
            if event.due_at is not None:
                self._open(session, event, now, started_by=TASK_OPENED, rule=_due_rule_text(event))
            return
        due = event.due_at or deadline["due"]
        if deadline["ended_at"] is not None and (event.due_at is not None or deadline["paused_on"] is not None):
            _revive(session, deadline["id"], event.due_at, due, now)
        _record_event(
            session, deadline["id"], event, DeadlineEventKind.BEGUN_AGAIN, now, old_due=deadline["due"], due=due
        )
        self._update_step(session, event, _open_deadline(session, event), now, moved={})
        settle_before_commit(session, [deadline])

    def _update_step(
        self,
        session: Session,
        event: engine.events.TaskMigrated | engine.events.TaskCreated,
        deadline: Mapping[str, Any] | None,
        now: dt.datetime,
        *,
        moved: Mapping[str, object],
    ) -> None:
        """Update a deadline with its task's current step, and with that step's escalation policy.

        `moved` has the columns of a new due date, which are written in the same statement.
        """
        if deadline is None:
            return
        before = {**deadline, **moved}
        groups = event.candidate_groups
        diagram_policy = diagram_policy_of(event.properties)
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
            values |= calculation_columns(_due_rule_text(event), event.counted_from)
        changed = {name for name, value in values.items() if before[name] != value}
        if not changed and not moved:
            return
        if changed & _POLICY_COLUMNS and _has_other_levels(session, before, values):
            # A level that no worker fired is kept.
            overdue = before["next_at"] is not None and before["next_at"] <= now
            values |= {"next_at": now, "laddered_since": before["laddered_since"] if overdue else now}
        session.connection().execute(_UPDATE_OPEN.values({**moved, **values}), {"task": int(event.task_id)})
        if moved or changed - _DESCRIPTIVE_COLUMNS:
            settle_before_commit(session, [before])

    def _complete(self, session: Session, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
        """End the deadline of a completed task. A paused deadline is judged by the day on which it was paused."""
        if event.due_at is not None:
            finished_at: dt.datetime | None = now
            # Work that is entered late may have been done in time, for example on paper.
            if self._finished_at is not None and not is_in_time(now, event.due_at):
                finished_at = self._finished_at(session, event.task_id, now)
            if finished_at is None:
                self._end(session, event, DeadlineState.CANCELLED, now)
            else:
                state = DeadlineState.MET if is_in_time(finished_at, event.due_at) else DeadlineState.MISSED
                self._end(
                    session,
                    event,
                    state,
                    now,
                    working_days_late=self._working_days_late(session, event, event.due_at, finished_at),
                )
            return
        paused = _SELECT_BY_TASK.row(session.connection(), {"task": int(event.task_id)})
        if paused is not None and paused["state"] == DeadlineState.PAUSED:
            due = day_of(paused["due"])
            paused_on = paused["paused_on"]
            since = day_of(late_from(paused["due"], paused["started_at"]))
            days_late = (
                self._non_working_days(session, paused["unit"]).between(since, paused_on) if paused_on > since else 0
            )
            state = DeadlineState.MISSED if paused_on > due else DeadlineState.MET
            self._end(session, event, state, now, previous_state=DeadlineState.PAUSED, working_days_late=days_late)

    def _cancel(self, session: Session, event: engine.events.TaskCancelled, now: dt.datetime) -> None:
        if not event.handed_on:  # Otherwise the new task's event transfers the deadline.
            previous_state = DeadlineState.PAUSED if event.due_at is None else DeadlineState.RUNNING
            self._end(session, event, DeadlineState.CANCELLED, now, previous_state=previous_state, reason=event.reason)

    def _end(
        self,
        session: Session,
        event: engine.events.TaskEvent,
        state: DeadlineState,
        now: dt.datetime,
        *,
        previous_state: DeadlineState = DeadlineState.RUNNING,
        working_days_late: int | None = None,
        **facts: str,
    ) -> None:
        """End a deadline that is in `previous_state`, and settle its notifications."""
        parameters = {
            "task": int(event.task_id),
            "was": str(previous_state),
            "becomes": str(state),
            "at": now,
            "late": working_days_late,
        }
        deadline = _END.row(session.connection(), parameters)
        if deadline is not None:
            _record_event(session, deadline["id"], event, DeadlineEventKind(state), now, due=event.due_at, **facts)
            settle_before_commit(session, [deadline])

    def _working_days_late(
        self, session: Session, event: engine.events.TaskEvent, due: dt.datetime, now: dt.datetime
    ) -> int:
        if day_of(now) <= day_of(due):
            return 0
        deadline = _SELECT_BY_TASK.row(session.connection(), {"task": int(event.task_id)})
        since = late_from(due, deadline["started_at"] if deadline is not None else None)
        return self._non_working_days(session, unit_of(event.candidate_groups)).between(day_of(since), day_of(now))

    def _plan_first_step(
        self,
        session: Session,
        step: tuple[str, str, tuple[str, ...], bool],
        diagram_policy: str,
        due: dt.datetime,
        now: dt.datetime,
        *,
        after_level: int | None = None,
    ) -> PlannedStep | None:
        """Return the first escalation step for a due date. `step` comes from `_step_of`."""
        process_id, element_id, groups, is_own = step
        policy = read_escalation_policies(session).policy_for(
            process_id, element_id, role_of(groups), diagram_policy, unit_of(groups), is_own=is_own
        )
        return next_step(
            policy.steps, due, self._non_working_days(session, unit_of(groups)), last_fired_days=after_level, since=now
        )

    def _non_working_days(self, session: Session, unit: str) -> DaysOff:
        return read_calendar(session, self._areas_of(session, unit)).non_working_days


def _has_other_levels(session: Session, before: Mapping[str, Any], changes: Mapping[str, object]) -> bool:
    """Return whether changes to a running deadline's columns give it other escalation levels."""
    policies = read_escalation_policies(session)
    is_own = is_own_case(before["process_id"], before["business_key"])
    old, new = (
        policies.policy_for(
            row["process_id"], row["element_id"], row["role"], row["ladder"], row["unit"], is_own=is_own
        )
        for row in (before, {**before, **changes})
    )
    return before["state"] == DeadlineState.RUNNING and old.levels != new.levels


def _step_of(event: engine.events.TaskEvent) -> tuple[str, str, tuple[str, ...], bool]:
    """Return a task's process, element and candidate groups, and whether its case is an office's own."""
    return event.process_id, event.element_id, event.candidate_groups, is_own_case(event.process_id, event.business_key)


def _reopen(session: Session, event: engine.events.TaskReopened, now: dt.datetime) -> None:
    """Restore the deadline of a reopened task, as running or as paused."""
    deadline = session.connection().execute(_SELECT_BY_TASKS, {"tasks": [int(event.task_id)]}).first()
    if deadline is not None:
        _revive(session, deadline.id, event.due_at, deadline.due, now)
        _record_event(session, deadline.id, event, DeadlineEventKind.REOPENED, now, due=event.due_at or deadline.due)
        settle_before_commit(session, [deadline._asdict()])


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
        session.connection(), {**revived, "becomes": str(DeadlineState.RUNNING if is_running else DeadlineState.PAUSED)}
    )


def role_of(groups: tuple[str, ...]) -> str:
    """Return the role of a task's first candidate group."""
    return groups[0].partition("@")[0] if groups else ""


def _open_deadline(session: Session, event: engine.events.TaskEvent) -> Mapping[str, Any] | None:
    return _SELECT_OPEN_STEP.row(session.connection(), {"task": int(event.task_id)})


def _plan_move(
    deadline: Mapping[str, Any],
    event: engine.events.TaskDueChanged,
    due: dt.datetime,
    plan_first_step: Callable[..., PlannedStep | None],
    now: dt.datetime,
) -> tuple[dict[str, object], Mapping[str, Any]]:
    """Return the values of `_MOVED_COLUMNS` for a deadline whose due date has moved, and the row for its history."""
    step = _step_of(event)
    first_step = plan_first_step(step, deadline["ladder"], due)
    skipped_level = None
    is_extension = deadline["state"] == DeadlineState.RUNNING and due > deadline["due"]
    # Somebody who has just got more time needs no reminder whose day has already passed.
    if is_extension and first_step and first_step.at == now and first_step.step.days <= 0:
        skipped_level = first_step.step.days
        first_step = plan_first_step(step, deadline["ladder"], due, after_level=skipped_level)
    values: dict[str, object] = {
        "assignee": event.assignee,  # A paused deadline has missed any changes to its task.
        "groups": ",".join(event.candidate_groups),
        "due": due,
        "laddered_since": now,
        "climbed": skipped_level,
        "next_rung": first_step.step.days if first_step else None,
        "next_at": first_step.at if first_step else None,
    }
    kind = DeadlineEventKind.RESUMED if deadline["state"] == DeadlineState.PAUSED else DeadlineEventKind.MOVED
    facts = {"old_due": deadline["due"], "due": due, "reason": event.reason, "order_ref": event.order_ref}
    return values, deadline_event_row(deadline["id"], kind, now, actor=event.actor, capacity=event.capacity, **facts)


def _copy_task_change(session: Session, event: engine.events.TaskEvent) -> None:
    """Copy a task's new name, candidate groups or assignee to its deadline."""
    if isinstance(event, engine.events.TaskRenamed):
        session.connection().execute(_UPDATE_OPEN.values(name=event.name), {"task": int(event.task_id)})
    elif isinstance(event, engine.events.TaskOffered):
        parameters = {"task": int(event.task_id), "all_groups": ",".join(event.candidate_groups)}
        _SET_GROUPS.put(session.connection(), parameters)
    else:  # The task was claimed, released or assigned. Reminders go to its current assignee.
        parameters = {"task": int(event.task_id), "person": event.assignee}
        settle_before_commit(session, _SET_ASSIGNEE.rows(session.connection(), parameters))


def _due_rule_text(event: engine.events.TaskCreated | engine.events.TaskMigrated) -> str:
    """Return the diagram's due date as text: either its rule, or the date that it evaluated to."""
    due_date = event.due_date
    if isinstance(due_date, (dt.date, dt.datetime)):
        return due_date.isoformat()
    if isinstance(due_date, str):
        return due_date
    return str(due_date) if due_date is not None else ""


def _record_event(
    session: Session,
    deadline_id: int,
    event: engine.events.TaskEvent,
    kind: DeadlineEventKind,
    now: dt.datetime,
    **facts: object,
) -> None:
    _INSERT_EVENT.put(
        session.connection(),
        deadline_event_row(deadline_id, kind, now, actor=event.actor, capacity=event.capacity, **facts),
    )


def deadline_event_row(
    deadline_id: int, kind: DeadlineEventKind, now: dt.datetime, *, actor: str, capacity: str, **facts: object
) -> Mapping[str, Any]:
    """Return the column values for an event in a deadline's history."""
    defaults: dict[str, object] = {"old_due": None, "due": None, "reason": "", "order_ref": ""}
    level_defaults: dict[str, object] = {"rung": None, "planned_at": None, "told": None, "ladder": None}
    required = {"clock_id": deadline_id, "at": now, "kind": str(kind), "actor": actor, "capacity": capacity}
    return {**defaults, **level_defaults, **required, **facts}
