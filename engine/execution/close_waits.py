"""Closes finished waits and instances, and cancels their tasks, jobs, subscriptions and children.

A wait is a point at which a process instance waits, for example for a user task, a timer, a message or a child instance
that it called. In the SQL statements, the parameter `run` is the instance's ID.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from sqlalchemy import and_, bindparam, delete, or_, select, update

from saanphaen.engine.events import InstanceEnded, TaskCancelled
from saanphaen.engine.execution import correlation, element_instances
from saanphaen.engine.execution.candidates import drop_candidates
from saanphaen.engine.execution.event_fields import instance_event_fields, task_event_fields
from saanphaen.engine.execution.incidents import resolve_incidents_of_closed_jobs
from saanphaen.engine.execution.jobs import close_jobs, insert_immediate_job
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.interpreter.contract import CloseReason, WaitClosed, WaitKind
from saanphaen.engine.states import InstanceState, JobKind, JobState, TaskState
from saanphaen.engine.store import InstanceRow, JobRow, StatePartRow, SubscriptionRow, TaskRow
from saanphaen.engine.store.job import OPEN as OPEN_JOB
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.store.task import OPEN as OPEN_TASK

_TASK: Final = TaskRow.__table__.c
_JOB: Final = JobRow.__table__.c
_SUBSCRIPTION: Final = SubscriptionRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c
_STATE_PART: Final = StatePartRow.__table__.c

_OPEN_TASKS: Final = (
    select(TaskRow.__table__).where(_TASK.instance_id == bindparam("run"), OPEN_TASK).order_by(_TASK.id)
)
_TASKS_OF_WAITS: Final = _OPEN_TASKS.where(_TASK.wait_id.in_(bindparam("waits", expanding=True)))
_CANCEL_TASKS: Final = (
    update(TaskRow)
    .where(_TASK.id.in_(bindparam("tasks", expanding=True)))
    .values(state=str(TaskState.CANCELLED), ended_at=bindparam("at"))
)
_RUNNING_CHILD: Final = and_(
    _INSTANCE.parent_id == bindparam("run"),
    or_(_INSTANCE.state == InstanceState.ACTIVE, _INSTANCE.state == InstanceState.SUSPENDED),
)
_CHILDREN: Final = select(_INSTANCE.id, _INSTANCE.definition_id).where(_RUNNING_CHILD)
_CHILDREN_OF_WAITS: Final = _CHILDREN.where(_INSTANCE.parent_wait_id.in_(bindparam("waits", expanding=True)))
# If a job is cancelling this instance, the transaction that ends the instance also finishes that job.
_CANCEL_ALL_JOBS: Final = Prepared(
    update(JobRow)
    .where(_JOB.instance_id == bindparam("run"), OPEN_JOB)
    .values(state=str(JobState.CANCELLED), lock_owner=None, lock_until=None)
)
_ALL_SUBSCRIBED: Final = select(_SUBSCRIPTION.wait_id).where(_SUBSCRIPTION.instance_id == bindparam("run"))
_DROP_STATE: Final = Prepared(delete(StatePartRow).where(_STATE_PART.instance_id == bindparam("run")))
# Most instances end with nothing open, so one query checks all four tables.
_OPEN_WORK: Final = Prepared(
    select(
        select(_TASK.id).where(_TASK.instance_id == bindparam("run"), OPEN_TASK).exists().label("tasks"),
        select(_SUBSCRIPTION.id).where(_SUBSCRIPTION.instance_id == bindparam("run")).exists().label("subscriptions"),
        select(_JOB.id).where(_JOB.instance_id == bindparam("run"), OPEN_JOB).exists().label("jobs"),
        select(_INSTANCE.id).where(_RUNNING_CHILD).exists().label("children"),
    )
)


def close_waits(
    tx: Transaction, instance: LockedInstance, closed: Iterable[WaitClosed], *, already_closed: frozenset[str]
) -> None:
    """Close the rows of finished waits, except for the tasks whose wait IDs are in `already_closed`."""
    by_kind: dict[WaitKind, list[WaitClosed]] = {}
    for effect in closed:
        by_kind.setdefault(effect.kind, []).append(effect)
    for kind, effects in by_kind.items():
        waits = [effect.wait_id for effect in effects]
        if kind is WaitKind.CONDITION:
            continue
        if kind is WaitKind.USER_TASK:
            _cancel_tasks_of_waits(tx, instance, [wait for wait in waits if wait not in already_closed])
        elif kind is WaitKind.CHILD:
            _close_children(tx, instance, effects)
        elif kind in (WaitKind.MESSAGE, WaitKind.SIGNAL):
            # Unsubscribe first. That blocks until a concurrent message delivery has committed, so that its job is
            # visible to `close_jobs`.
            correlation.unsubscribe(tx, instance.id, waits)
            close_jobs(tx, instance.id, waits, JobState.CANCELLED)
        else:
            for reason, state in ((CloseReason.COMPLETED, JobState.DONE), (CloseReason.CANCELLED, JobState.CANCELLED)):
                close_jobs(tx, instance.id, [effect.wait_id for effect in effects if effect.reason is reason], state)


def close_instance(
    tx: Transaction,
    instance: LockedInstance,
    state: InstanceState,
    reason: str | None,
    *,
    waits_for_nothing: bool = False,
) -> None:
    """End an instance by closing all of its waits and deleting its state. Its history is kept.

    Args:
        tx: The current transaction.
        instance: The instance to end.
        state: The instance's final state.
        reason: An optional explanation for the audit log.
        waits_for_nothing: Whether the instance's state shows that no task, event or child is open, which saves a query.
    """
    if waits_for_nothing:
        # Only the engine's continuation jobs can remain.
        _CANCEL_ALL_JOBS.put(tx.connection, {"run": instance.id})
    else:
        _close_open_work(tx, instance)
    _DROP_STATE.put(tx.connection, {"run": instance.id})
    element_instances.cancel_active(instance)
    instance.state = state
    instance.ended_at = tx.now
    instance.end_reason = reason
    resolve_incidents_of_closed_jobs(tx, instance)
    instance.record(f"instance_{state}", None, {"reason": reason} if reason else None, by=tx.actor)
    tx.emit(InstanceEnded(**instance_event_fields(tx, instance), state=str(state), reason=reason))
    if instance.message_name is not None and instance.message_key:
        correlation.start_next_by_message(
            tx, instance.message_name, instance.message_key, ended_instance_id=instance.id
        )


def _close_open_work(tx: Transaction, instance: LockedInstance) -> None:
    open_work = _OPEN_WORK.row(tx.connection, {"run": instance.id}) or {}
    if open_work["tasks"]:
        _cancel_tasks(tx, instance, tx.connection.execute(_OPEN_TASKS, {"run": instance.id}).mappings().all())
    if open_work["subscriptions"]:
        waits = list(tx.connection.execute(_ALL_SUBSCRIBED, {"run": instance.id}).scalars())
        correlation.unsubscribe(tx, instance.id, waits)
    if open_work["subscriptions"] or open_work["jobs"]:
        # Must follow `unsubscribe`; see `close_waits`.
        _CANCEL_ALL_JOBS.put(tx.connection, {"run": instance.id})
    if any(open_work.values()):  # Query again, because a job that was starting a child has committed by now.
        for child in tx.connection.execute(_CHILDREN, {"run": instance.id}).all():
            insert_immediate_job(tx, JobKind.CANCEL_CHILD, instance_id=child.id, definition_id=child.definition_id)


def _cancel_tasks_of_waits(tx: Transaction, instance: LockedInstance, waits: list[str]) -> None:
    if waits:
        rows = tx.connection.execute(_TASKS_OF_WAITS, {"run": instance.id, "waits": waits}).mappings().all()
        _cancel_tasks(tx, instance, rows)


def _cancel_tasks(tx: Transaction, instance: LockedInstance, rows: Iterable[object]) -> None:
    tasks = [dict(row) for row in rows]  # type: ignore[call-overload]
    if not tasks:
        return
    ids = [row["id"] for row in tasks]
    tx.connection.execute(_CANCEL_TASKS, {"tasks": ids, "at": tx.now})
    for row in tasks:
        drop_candidates(tx, row)
        task_id = str(row["id"])
        reason = instance.task_cancel_reason
        instance.record(
            "task_cancelled", row["element_id"], {"task": task_id, "reason": reason} if reason else {"task": task_id}
        )
        facts = {**instance_event_fields(tx, instance), **task_event_fields(row)}
        # `handed_on` means that another task inherits this task's due date.
        tx.emit(TaskCancelled(**facts, reason=reason, handed_on=task_id in instance.tasks_passing_on_due_date))


def _close_children(tx: Transaction, instance: LockedInstance, effects: list[WaitClosed]) -> None:
    close_jobs(tx, instance.id, [effect.wait_id for effect in effects], JobState.CANCELLED)
    cancelled_waits = [effect.wait_id for effect in effects if effect.reason is CloseReason.CANCELLED]
    if not cancelled_waits:
        return
    # This must follow `close_jobs`. A job that was starting a child has committed by now, so the child is visible.
    for child in tx.connection.execute(_CHILDREN_OF_WAITS, {"run": instance.id, "waits": cancelled_waits}).all():
        insert_immediate_job(tx, JobKind.CANCEL_CHILD, instance_id=child.id, definition_id=child.definition_id)
