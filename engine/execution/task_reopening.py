"""Reopens a completed task, and everything that its completion ended, as long as the process has not advanced.

`completion_journal` has recorded what to restore. In the SQL statements, `run` is the instance's ID.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import bindparam, select, update

from saanphaen.engine import codec
from saanphaen.engine.errors import TaskFollowed
from saanphaen.engine.events import TaskReopened
from saanphaen.engine.execution import correlation
from saanphaen.engine.execution.candidates import add_candidates
from saanphaen.engine.execution.close_waits import close_waits
from saanphaen.engine.execution.completion_journal import KEPT_AFTER_END, RESTORED_COLUMNS, read_journal
from saanphaen.engine.execution.event_fields import instance_event_fields, task_event_fields
from saanphaen.engine.execution.incidents import resolve_incidents_of_closed_jobs
from saanphaen.engine.execution.run_locks import lock_instance
from saanphaen.engine.execution.stepper import refresh_element_instances, save_state
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.interpreter.contract import CloseReason, StateChange, WaitClosed, WaitKind
from saanphaen.engine.ports import SYSTEM, SYSTEM_CAPACITIES, Actor, HandlerContext
from saanphaen.engine.states import InstanceState, JobState
from saanphaen.engine.store import HistoryRow, InstanceRow, JobRow, TaskRow

_INSTANCE: Final = InstanceRow.__table__.c
_TASK: Final = TaskRow.__table__.c
_JOB: Final = JobRow.__table__.c
_HISTORY: Final = HistoryRow.__table__.c
_STATE: Final = select(_INSTANCE.state, _INSTANCE.parent_id, _INSTANCE.ended_at).where(_INSTANCE.id == bindparam("run"))
_TASKS: Final = select(TaskRow.__table__).where(_TASK.id.in_(bindparam("tasks", expanding=True))).order_by(_TASK.id)
# These audit entries leave the instance's state as it is. Any other entry counts as progress.
_NO_PROGRESS: Final = (
    "task_claimed",
    "task_released",
    "task_assigned",
    "task_offered",
    "task_due_changed",
    "task_priority_changed",
    "instance_suspended",
    "instance_resumed",
)
_BY_SYSTEM: Final = (_HISTORY.actor == SYSTEM.id) & _HISTORY.capacity.in_(SYSTEM_CAPACITIES)
_LATER_ENTRIES: Final = (
    select(_HISTORY.kind, _HISTORY.element_id, _HISTORY.actor, _HISTORY.capacity, _HISTORY.at, _HISTORY.details)
    .where(
        _HISTORY.instance_id == bindparam("run"), _HISTORY.seq > bindparam("seq"), _HISTORY.kind.not_in(_NO_PROGRESS)
    )
    .order_by(_BY_SYSTEM, _HISTORY.seq)  # Prefer a person's action to an automatic one.
)
# A task that the system has assigned is not in work yet.
_STEPS_TAKEN_BY_PEOPLE: Final = select(_HISTORY.element_id).where(
    _HISTORY.instance_id == bindparam("run"),
    _HISTORY.seq > bindparam("seq"),
    _HISTORY.kind.in_(("task_claimed", "task_assigned")),
    ~_BY_SYSTEM,
)
_RESTORE_TASK: Final = (
    update(TaskRow)
    .where(_TASK.id == bindparam("key"))
    .values({name: bindparam(f"old_{name}") for name in RESTORED_COLUMNS})
)
# The restored instance will issue the same wait IDs again, so a suffix frees the IDs of the withdrawn tasks.
_FREE_WAIT_IDS: Final = (
    update(TaskRow)
    .where(_TASK.id.in_(bindparam("tasks", expanding=True)))
    .values(wait_id=_TASK.wait_id + bindparam("mark", type_=_TASK.wait_id.type))
)
_WAIT_AGAIN: Final = (
    update(JobRow).where(_JOB.id.in_(bindparam("jobs", expanding=True))).values(state=str(JobState.WAITING))
)


@dataclass(frozen=True, slots=True)
class ReopenObstacle:
    """What prevents reopening a task. The fields are empty if nothing is known, as without a journal."""

    kind: str = ""  # The kind of a later action's audit entry, or the reason why the completion is final.
    element_id: str | None = None
    # The ID of the person who acted.
    by: str = ""
    # The position in which that person acted.
    capacity: str = ""
    at: Any = None


def find_reopen_obstacle(
    tx: Transaction, instance_id: int, task_id: int, actor: Actor, *, ignore_claims: bool = False
) -> ReopenObstacle | None:
    """Return the reason why a person cannot reopen a completed task, or None if they can."""
    instance = tx.connection.execute(_STATE, {"run": instance_id}).one()
    has_ended = instance.ended_at is not None
    if instance.state == InstanceState.COMPLETED and instance.parent_id is not None:
        instance_id = instance.parent_id
        instance = tx.connection.execute(_STATE, {"run": instance_id}).one()
    journal = read_journal(tx, instance_id)
    is_expired = instance.ended_at is not None and instance.ended_at < tx.now - KEPT_AFTER_END
    if journal is None or journal["task"] != task_id or is_expired:
        return ReopenObstacle("instance_ended" if has_ended else "")
    if "final" in journal:
        return ReopenObstacle(journal["final"])
    if instance.state == InstanceState.SUSPENDED:
        return ReopenObstacle("instance_suspended")
    since = {"run": instance_id, "seq": journal["seq"]}
    taken_steps = set() if ignore_claims else set(tx.connection.scalars(_STEPS_TAKEN_BY_PEOPLE, since))
    person = journal["by"] if actor is SYSTEM else actor.id
    for row in tx.connection.execute(_TASKS, {"tasks": journal["opened_tasks"]}):
        if row.element_id in taken_steps and row.claimed_at and row.assignee not in (None, person):
            return ReopenObstacle(kind="task_claimed", element_id=row.element_id, by=row.assignee, at=row.claimed_at)
    entries = tx.connection.execute(_LATER_ENTRIES, since).all()
    entry = next((later for later in entries if not _annotates_other_task(later.details, task_id)), None)
    if not entry:
        return None
    return ReopenObstacle(
        kind=entry.kind, element_id=entry.element_id, by=entry.actor, capacity=entry.capacity, at=entry.at
    )


def _annotates_other_task(details: str, task_id: int) -> bool:
    """Return whether an application's audit entry names another task in `of_task`, so that it is no progress."""
    return json.loads(details).get("of_task") not in (None, str(task_id))


def make_reopen_error(task_id: int, obstacle: ReopenObstacle) -> TaskFollowed:
    """Return the error for a task that cannot be reopened."""
    return TaskFollowed(None, task_id=str(task_id), **codec.fields_of(obstacle))


def find_journal(tx: Transaction, instance_id: int) -> dict[str, Any] | None:
    """Return the journal that covers an instance's tasks. The caller keeps that of a called instance that has ended."""
    instance = tx.connection.execute(_STATE, {"run": instance_id}).one()
    is_kept_by_caller = instance.state == InstanceState.COMPLETED and instance.parent_id is not None
    return read_journal(tx, instance.parent_id if is_kept_by_caller else instance_id)


def lock_journal_owner(instance: LockedInstance) -> LockedInstance:
    """Lock and return the instance that keeps the journal of a task, which is the caller after a called one ends."""
    if instance.state is InstanceState.COMPLETED and instance.parent_id:
        return lock_instance(instance.tx, instance.parent_id)
    return instance


def reopen(instance: LockedInstance, task_id: int, *, reason: str) -> None:
    """Restore a completed task and everything that its completion ended. The caller has found no obstacle."""
    owner = lock_journal_owner(instance)
    journal = read_journal(instance.tx, owner.id)
    assert journal is not None
    obsolete_parts = (*journal["stored_in"], *journal["written"])
    _restore_instance(owner, journal, StateChange(journal["old_parts"], obsolete_parts), task_id, reason)
    if owner is not instance:
        owner.save()
        called = {**journal["called"], "following": journal["opened_tasks"]}
        _restore_instance(instance, called, StateChange(called["old_parts"], ()), task_id, reason)


def _restore_instance(
    instance: LockedInstance, journal: Mapping[str, Any], state: StateChange, task_id: int, reason: str
) -> None:
    tx = instance.tx
    if instance.state is InstanceState.COMPLETED:
        instance.state = InstanceState.ACTIVE
        instance.ended_at = None
        instance.end_reason = journal["end_reason"]
        instance.variables = None
    pairs = [(row["name"], row["correlation_key"]) for row in journal["dropped"] if row["kind"] == WaitKind.MESSAGE]
    correlation.lock_correlation(tx, pairs)
    instance.task_cancel_reason = reason
    opened = [WaitClosed(wait, WaitKind(kind), CloseReason.CANCELLED) for wait, kind in journal["opened"]]
    close_waits(tx, instance, opened, already_closed=frozenset())
    resolve_incidents_of_closed_jobs(tx, instance)
    _undo_handler_calls(instance, journal["worked"])
    tx.connection.execute(_WAIT_AGAIN, {"jobs": journal["jobs"]})
    correlation.subscribe(tx, journal["dropped"])
    save_state(instance, state, ())
    refresh_element_instances(instance)
    _free_wait_ids(instance, journal["opened_tasks"])
    following = tuple(map(str, journal.get("following", journal["opened_tasks"])))
    old_rows = {row["id"]: row for row in journal["tasks"]}
    for row in tx.connection.execute(_TASKS, {"tasks": list(old_rows)}).mappings().all():
        completed_at = row["ended_at"] if row["id"] == task_id else None
        _restore_task(instance, {**row, **old_rows[row["id"]]}, reason, completed_at, following if completed_at else ())


def _undo_handler_calls(instance: LockedInstance, handler_calls: Sequence[Sequence[Any]]) -> None:
    """Call the undo function (inverse) that the application supplies for each handler, last call first."""
    tx = instance.tx
    deployed = instance.deployed
    for kind, element_id, variables, headers in reversed(handler_calls):
        element = deployed.process.elements.get(element_id)
        tx.ports.inverses[kind](
            HandlerContext(
                session=tx.session,
                now=tx.now,
                actor=tx.actor,
                instance_id=str(instance.id),
                process_id=deployed.definition.key,
                business_key=instance.business_key,
                element_id=element_id,
                element_name=element.name if element is not None else None,
                variables=variables,
                headers=headers,
            )
        )
    tx.session.flush()


def restore_tasks(
    instance: LockedInstance, tasks: Iterable[dict[str, Any]], *, withdrawn_task_ids: list[int], reason: str
) -> None:
    """Reopen cancelled tasks as they were, replacing withdrawn ones."""
    _free_wait_ids(instance, withdrawn_task_ids)
    for row in tasks:
        _restore_task(instance, {"words": None, **row}, reason, None, ())


def _free_wait_ids(instance: LockedInstance, task_ids: list[int]) -> None:
    instance.tx.connection.execute(_FREE_WAIT_IDS, {"tasks": task_ids, "mark": f"-{instance.revision}"})


def _restore_task(
    instance: LockedInstance,
    row: dict[str, Any],
    reason: str,
    completed_at: dt.datetime | None,
    following_task_ids: tuple[str, ...],
) -> None:
    tx = instance.tx
    tx.connection.execute(_RESTORE_TASK, {"key": row["id"], **{f"old_{name}": row[name] for name in RESTORED_COLUMNS}})
    add_candidates(tx, row)
    details = {"task": str(row["id"])} | ({"reason": reason} if reason else {})
    instance.record("task_reopened", row["element_id"], details, by=tx.actor if completed_at else SYSTEM)
    fields = {**instance_event_fields(tx, instance), **task_event_fields(row)}
    tx.emit(TaskReopened(**fields, reason=reason, completed_at=completed_at, following_task_ids=following_task_ids))
