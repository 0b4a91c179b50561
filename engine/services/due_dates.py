"""Changes the due dates of open tasks in bulk, with their timers, audit entries and events.

`Prepared.put` queues a statement, so that several are sent together. The SQL parameter `instance` is an instance ID,
and the column `part` names the piece of the instance's saved state to which a task or timer belongs.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import bindparam, select, update

from saanphaen.engine.bpmn.due_timers import fires_at_task_due_date
from saanphaen.engine.errors import ConcurrentUpdate
from saanphaen.engine.events import TaskDueChanged
from saanphaen.engine.execution.candidates import move_candidates
from saanphaen.engine.execution.event_fields import instance_event_fields, task_event_fields
from saanphaen.engine.execution.open_waits import boundary_parts, move_due_timers
from saanphaen.engine.execution.rows import Columns
from saanphaen.engine.execution.run_locks import lock_instances
from saanphaen.engine.execution.transaction import LockedInstance, Transaction, save_instances
from saanphaen.engine.states import JobKind, JobState
from saanphaen.engine.store import JobRow, TaskRow
from saanphaen.engine.store.job import OPEN as OPEN_JOB
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.store.task import NEVER
from saanphaen.engine.store.task import OPEN as OPEN_TASK

_TASK: Final = TaskRow.__table__.c
_JOB: Final = JobRow.__table__.c
_TASKS: Final = (
    select(TaskRow.__table__).where(_TASK.id.in_(bindparam("keys", expanding=True)), OPEN_TASK).order_by(_TASK.id)
)
_DUE_TIMES_AT_STEP: Final = select(_TASK.part, _TASK.due_at).where(
    _TASK.instance_id == bindparam("run"), _TASK.element_id == bindparam("step"), OPEN_TASK
)
_INSTANCES_OF_TASKS: Final = select(_TASK.instance_id).where(_TASK.id.in_(bindparam("keys", expanding=True)), OPEN_TASK)
# The update checks the state and the assignee again, because on PostgreSQL the row may have been read before its
# instance was locked.
_SET_DUE_DATE: Final = Prepared(
    update(TaskRow)
    .where(_TASK.id == bindparam("key"), OPEN_TASK, _TASK.assignee.is_not_distinct_from(bindparam("seen_assignee")))
    .values(due_at=bindparam("new_due"))
)
_MOVE_TIMER_AT_OLD_DUE_DATE: Final = Prepared(
    update(JobRow)
    .where(OPEN_JOB, _JOB.instance_id == bindparam("run"), _JOB.element_id == bindparam("event"))
    .where(_JOB.part == bindparam("of"), _JOB.kind == str(JobKind.TIMER), _JOB.state == str(JobState.WAITING))
    .where(_JOB.due_at == bindparam("seen_due"))
    .values(due_at=bindparam("new_due"))
)


@dataclass(frozen=True, slots=True)
class DueDateChange:
    """An open task, read while its instance was locked, and its new due date."""

    instance: LockedInstance
    row: Mapping[str, Any]
    due_at: dt.datetime | None


def lock_tasks(tx: Transaction, task_ids: Iterable[int]) -> list[tuple[LockedInstance, dict[str, Any]]]:
    """Lock the tasks' instances in ID order, and return each open task with its instance."""
    parameters = {"keys": list(task_ids)}
    instances = lock_instances(tx, _INSTANCES_OF_TASKS, parameters)
    rows = tx.connection.execute(_TASKS, parameters).mappings()
    return [(instances[row["instance_id"]], dict(row)) for row in rows if row["instance_id"] in instances]


def change_due_dates(
    tx: Transaction, moves: Sequence[DueDateChange], *, reason: str, order_ref: str
) -> list[dict[str, Any]]:
    """Set the new due dates of tasks with a few batched statements, and return the updated rows.

    `order_ref` is the reference of the official order behind the change, or empty.
    """
    changed = [{**move.row, "due_at": move.due_at} for move in moves]
    for move, row in zip(moves, changed, strict=True):
        parameters = {"key": row["id"], "seen_assignee": row["assignee"], "new_due": row["due_at"]}
        _SET_DUE_DATE.put(tx.connection, parameters, otherwise=lambda key=row["id"]: ConcurrentUpdate(task_id=str(key)))  # type: ignore[misc]
        move_timers(tx, move)
        details = {"task": str(row["id"]), "due_at": row["due_at"], "previous": move.row["due_at"], "reason": reason}
        if order_ref:
            details["order_ref"] = order_ref
        move.instance.record("task_due_changed", row["element_id"], details, by=tx.actor)
        facts = {**instance_event_fields(tx, move.instance), **task_event_fields(row)}
        tx.emit(TaskDueChanged(**facts, previous_due_at=move.row["due_at"], reason=reason, order_ref=order_ref))
    # The candidate rows hold a copy of the due date, by which the inbox is sorted.
    move_candidates(tx, *((move.row, row) for move, row in zip(moves, changed, strict=True)))
    save_instances(tx, {move.instance.id: move.instance for move in moves}.values())
    tx.dispatch()
    return changed


def postponed_time(tx: Transaction, instance: LockedInstance, job: Columns) -> dt.datetime | None:
    """Return the later time of a timer that waits for a task which is not due, or None if the job may run.

    A stored time can be too early, because tasks share a timer or an earlier release has scheduled it.
    """
    elements = instance.deployed.process.elements
    timer = elements.get(job["element_id"]) if job["kind"] == JobKind.TIMER else None
    if timer is None or not fires_at_task_due_date(timer):
        return None
    host = elements[timer.attached_to or ""]
    tasks = tx.connection.execute(_DUE_TIMES_AT_STEP, {"run": instance.id, "step": host.id})
    due_times = (task.due_at or NEVER for task in tasks if job["part"] in boundary_parts(host, task.part))
    due_at: dt.datetime = min(due_times, default=NEVER)
    is_run_early = job["due_at"] > tx.now
    return due_at if due_at == NEVER or (due_at > tx.now and not is_run_early) else None


def move_timers(tx: Transaction, move: DueDateChange) -> None:
    """Move the task's boundary timers that are bound to its due date or that fire exactly at the old one."""
    move_due_timers(tx, move.instance, move.row, move.due_at)
    elements = move.instance.deployed.process.elements
    previous = move.row["due_at"]
    if move.due_at is None or previous is None:
        return
    for event in elements[move.row["element_id"]].boundary:
        if not fires_at_task_due_date(elements[event]):
            times = {"seen_due": previous, "new_due": move.due_at}
            timer = {"run": move.instance.id, "event": event, "of": move.row["part"]}
            _MOVE_TIMER_AT_OLD_DUE_DATE.put(tx.connection, {**timer, **times})
            tx.note_due_time(move.due_at)
