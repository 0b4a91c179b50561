"""Reopens a completed task, and everything that its completion ended, as long as the process has not advanced.

An instance's state is stored in named parts, and a snapshot adds further parts. The part `before-step` is a journal of
the changed rows, and `before-step:<name>` has the old content of each changed part. The snapshot is deleted when the
instance ends or migrates, or when another task's snapshot replaces it. In the SQL statements, `run` is the instance's
ID.

If a step ends a called instance, the snapshot is stored with the caller's state, and the called instance's parts get
the prefix `before-step-called:`.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Any, Final

from sqlalchemy import Connection, bindparam, select, update

from engine import codec
from engine.errors import TaskFollowed
from engine.events import MessagePublished, SignalBroadcast, TaskReopened
from engine.execution import correlation
from engine.execution.candidates import add_candidates
from engine.execution.close_waits import close_waits
from engine.execution.event_fields import instance_event_fields, task_event_fields
from engine.execution.incidents import resolve_incidents_of_closed_jobs
from engine.execution.open_rows import OpenRows
from engine.execution.rows import Columns
from engine.execution.run_locks import lock_instance
from engine.execution.stepper import refresh_element_instances, save_state
from engine.execution.transaction import LockedInstance, Transaction
from engine.interpreter.contract import CloseReason, StateChange, WaitClosed, WaitKind
from engine.ports import SYSTEM, HandlerContext
from engine.states import InstanceState, JobKind, JobState
from engine.store import HistoryRow, InstanceRow, JobRow, StatePartRow, TaskRow

_SNAPSHOT_PREFIX: Final = "before"  # Migration snapshots have this prefix too.
_JOURNAL_PART: Final = "before-step"
_CALLED_PREFIX: Final = "before-step-called:"
_STATE_PART: Final = StatePartRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c
_TASK: Final = TaskRow.__table__.c
_JOB: Final = JobRow.__table__.c
_HISTORY: Final = HistoryRow.__table__.c
_PARTS: Final = (
    select(_STATE_PART.part, _STATE_PART.data)
    .where(_STATE_PART.instance_id == bindparam("run"))
    .order_by(_STATE_PART.part)
)
_STATE: Final = select(_INSTANCE.state, _INSTANCE.parent_id).where(_INSTANCE.id == bindparam("run"))
_TASKS: Final = select(_TASK.id, _TASK.element_id, _TASK.assignee, _TASK.claimed_at).where(
    _TASK.id.in_(bindparam("tasks", expanding=True))
)
_FIRST_LATER_ENTRY: Final = (
    select(_HISTORY.kind, _HISTORY.element_id, _HISTORY.actor, _HISTORY.capacity, _HISTORY.at)
    .where(_HISTORY.instance_id == bindparam("run"), _HISTORY.seq > bindparam("seq"))
    .order_by(_HISTORY.actor == SYSTEM.id, _HISTORY.seq)  # Prefer a person's action to an automatic one.
    .limit(1)
)
_RESTORED_COLUMNS: Final = ("state", "assignee", "claimed_at", "ended_at", "completed_by", "due_at", "handed_by")
_RESTORE_TASK: Final = (
    update(TaskRow)
    .where(_TASK.id == bindparam("key"))
    .values({name: bindparam(f"old_{name}") for name in _RESTORED_COLUMNS})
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
_JOB_WAITS: Final = {JobKind.TIMER: WaitKind.TIMER, JobKind.EXTERNAL: WaitKind.JOB}


@dataclass(frozen=True, slots=True)
class ReopenObstacle:
    """The later action that prevents reopening a task. The fields are empty if none is known, as without a snapshot."""

    kind: str = ""  # The kind of the action's audit entry.
    element_id: str | None = None
    # The ID of the person who acted.
    by: str = ""
    # The position in which that person acted.
    capacity: str = ""
    at: Any = None


@dataclass(frozen=True, slots=True)
class _Snapshot:
    """An instance's rows and state before a step, with the transaction's counts of events and handler calls."""

    rows: OpenRows
    parts: Mapping[str, bytes]
    event_count: int
    handler_call_count: int

    @classmethod
    def read(cls, instance: LockedInstance) -> _Snapshot:
        tx = instance.tx
        return cls(
            OpenRows.read(tx, instance.id),
            _load_parts(tx, instance.id),
            len(tx.dispatched_events),
            len(tx.handler_calls),
        )


@contextmanager
def snapshot_for_reopening(
    instance: LockedInstance, task_id: int, *, run_pending_jobs: Callable[[LockedInstance], bool]
) -> Iterator[None]:
    """Save a snapshot of an instance whose task is completed inside the block, if the step can be undone.

    Args:
        instance: The locked instance.
        task_id: The task that is being completed.
        run_pending_jobs: Runs, in this transaction, the jobs that the step queued for an instance. It returns False if
            that fails.
    """
    snapshot = _Snapshot.read(instance)
    end_fields = {"end_reason": instance.end_reason, "variables": instance.variables}
    yield
    changes = _changes_since(instance, snapshot) if run_pending_jobs(instance) else None
    if changes is None:
        return
    if instance.state is InstanceState.ACTIVE:
        _save_snapshot(instance, snapshot, {"task": task_id, **changes}, {})
    elif instance.state is InstanceState.COMPLETED and instance.parent_id is not None:
        caller = lock_instance(instance.tx, instance.parent_id)
        caller_snapshot = _Snapshot.read(caller)
        # Leave out the job that reports the called instance's end, because it must not be restored.
        other_jobs = [job for job in caller_snapshot.rows.jobs if not _is_child_done_job(instance, job)]
        caller_snapshot = replace(caller_snapshot, rows=replace(caller_snapshot.rows, jobs=other_jobs))
        caller_changes = (
            _changes_since(caller, caller_snapshot)
            if caller_snapshot.rows.at_rest and run_pending_jobs(caller)
            else None
        )
        if caller_changes is not None and caller.state is InstanceState.ACTIVE:
            called_parts = {
                _CALLED_PREFIX + name: data for name, data in snapshot.parts.items() if not _is_snapshot_part(name)
            }
            _save_snapshot(
                caller,
                caller_snapshot,
                {"task": task_id, **caller_changes, "called": changes | end_fields},
                called_parts,
            )


def _is_child_done_job(called: LockedInstance, job: Columns) -> bool:
    return bool(job["kind"] == JobKind.CHILD_DONE and job["wait_id"] == called.parent_wait_id)


def _changes_since(instance: LockedInstance, snapshot: _Snapshot) -> dict[str, Any] | None:
    """Return a step's row changes and handler calls for the journal, or None if they cannot be undone.

    `tasks`, `jobs` and `dropped` are the tasks, jobs and subscriptions that the step closed. `opened` lists what the
    instance now waits for, and `worked` lists the calls of the application's handlers.
    """
    before = snapshot.rows
    after = OpenRows.read(instance.tx, instance.id)
    handler_calls = instance.tx.handler_calls[snapshot.handler_call_count :]
    if not _can_undo(instance, before, after, snapshot.event_count, [kind for kind, _ in handler_calls]):
        return None
    return {
        "tasks": _subtract_rows(before.tasks, after.tasks),
        "jobs": [job["id"] for job in _subtract_rows(before.jobs, after.jobs)],
        "dropped": [{**row, "message_id": None} for row in _subtract_rows(before.subscriptions, after.subscriptions)],
        "opened": [*_opened_waits(before, after)],
        "opened_tasks": [row["id"] for row in _subtract_rows(after.tasks, before.tasks)],
        "worked": [
            [kind, context.element_id, dict(context.variables), dict(context.headers)]
            for kind, context in handler_calls
        ],
    }


def _save_snapshot(
    instance: LockedInstance, snapshot: _Snapshot, changes: Mapping[str, Any], called_parts: Mapping[str, bytes]
) -> None:
    tx = instance.tx
    parts = snapshot.parts
    after = _load_parts(instance.tx, instance.id)
    written = [
        name for name in {**parts, **after} if not _is_snapshot_part(name) and parts.get(name) != after.get(name)
    ]
    journal = {**changes, "seq": instance.revision, "by": tx.actor.id, "state": _digest(after), "written": written}
    snapshot_parts = {_JOURNAL_PART: codec.dumps(journal)} | {
        f"{_JOURNAL_PART}:{name}": parts[name] for name in written if name in parts
    }
    obsolete_parts = tuple(name for name in after if name.startswith(_JOURNAL_PART))
    save_state(tx, instance.id, StateChange({**snapshot_parts, **called_parts}, obsolete_parts), ())


def find_reopen_obstacle(tx: Transaction, instance_id: int, task_id: int) -> ReopenObstacle | None:
    """Return the reason why a completed task cannot be reopened, or None if it can."""
    instance = tx.connection.execute(_STATE, {"run": instance_id}).one()
    if instance.state == InstanceState.COMPLETED and instance.parent_id is not None:
        instance_id = instance.parent_id
        instance = tx.connection.execute(_STATE, {"run": instance_id}).one()
    parts = _load_parts(tx, instance_id)
    journal = _read_journal(parts, task_id)
    if journal is None or instance.state != InstanceState.ACTIVE:
        return ReopenObstacle()
    for row in tx.connection.execute(_TASKS, {"tasks": journal["opened_tasks"]}):
        if row.claimed_at is not None and row.assignee not in (None, journal["by"]):
            return ReopenObstacle(
                kind="task_claimed", element_id=row.element_id, by=row.assignee, capacity="", at=row.claimed_at
            )
    if _digest(parts) == journal["state"]:
        return None
    entry = tx.connection.execute(_FIRST_LATER_ENTRY, {"run": instance_id, "seq": journal["seq"]}).first()
    if not entry:
        return ReopenObstacle()
    return ReopenObstacle(
        kind=entry.kind, element_id=entry.element_id, by=entry.actor, capacity=entry.capacity, at=entry.at
    )


def make_reopen_error(task_id: int, obstacle: ReopenObstacle) -> TaskFollowed:
    """Return the error for a task that cannot be reopened."""
    return TaskFollowed(None, task_id=str(task_id), **codec.fields_of(obstacle))


def reopen(instance: LockedInstance, task_id: int, *, reason: str) -> None:
    """Restore a completed task, and everything that its completion ended, to the previous state.

    Raises:
        TaskFollowed: The process has advanced since, or no snapshot was saved.
    """
    tx = instance.tx
    snapshot_owner = (
        lock_instance(tx, instance.parent_id)
        if instance.state is InstanceState.COMPLETED and instance.parent_id
        else instance
    )
    if (obstacle := find_reopen_obstacle(tx, instance.id, task_id)) is not None:
        raise make_reopen_error(task_id, obstacle)
    parts = _load_parts(tx, snapshot_owner.id)
    journal = _read_journal(parts, task_id)
    assert journal is not None
    old_parts = {
        name: parts[f"{_JOURNAL_PART}:{name}"] for name in journal["written"] if f"{_JOURNAL_PART}:{name}" in parts
    }
    obsolete_parts = [name for name in parts if name.startswith(_JOURNAL_PART) or name in journal["written"]]
    _restore_instance(snapshot_owner, journal, StateChange(old_parts, tuple(obsolete_parts)), task_id, reason)
    if snapshot_owner is not instance:
        snapshot_owner.save()
        called = journal["called"]
        instance.state = InstanceState.ACTIVE
        instance.ended_at = None
        instance.end_reason = called["end_reason"]
        instance.variables = called["variables"]
        old_parts = {
            name.removeprefix(_CALLED_PREFIX): data for name, data in parts.items() if name.startswith(_CALLED_PREFIX)
        }
        _restore_instance(instance, called, StateChange(old_parts, ()), task_id, reason)


def _restore_instance(
    instance: LockedInstance, journal: Mapping[str, Any], state: StateChange, task_id: int, reason: str
) -> None:
    tx = instance.tx
    pairs = [(row["name"], row["correlation_key"]) for row in journal["dropped"] if row["kind"] == WaitKind.MESSAGE]
    correlation.lock_correlation(tx, pairs)
    instance.task_cancel_reason = reason
    opened = [WaitClosed(wait, WaitKind(kind), CloseReason.CANCELLED) for wait, kind in journal["opened"]]
    close_waits(tx, instance, opened, already_closed=frozenset())
    resolve_incidents_of_closed_jobs(tx, instance)
    _undo_handler_calls(instance, journal["worked"])
    tx.connection.execute(_WAIT_AGAIN, {"jobs": journal["jobs"]})
    correlation.subscribe(tx, journal["dropped"])
    save_state(tx, instance.id, state, ())
    refresh_element_instances(instance)
    restore_tasks(
        instance, journal["tasks"], withdrawn_task_ids=journal["opened_tasks"], reason=reason, task_id=task_id
    )


def _can_undo(
    instance: LockedInstance, before: OpenRows, after: OpenRows, event_count: int, job_types: Iterable[str]
) -> bool:
    """Return whether a step affected only this instance, and the application can undo all of its handler calls."""
    tx = instance.tx
    notified_others = any(
        isinstance(event, SignalBroadcast)
        or (isinstance(event, MessagePublished) and event.receiver != str(instance.id))
        for event in tx.dispatched_events[event_count:]
    )
    children_changed = {child["id"] for child in before.children} != {child["id"] for child in after.children}
    incidents_changed = {row["id"] for row in before.incidents} != {row["id"] for row in after.incidents}
    return (
        not (notified_others or children_changed or incidents_changed)
        and after.at_rest
        and all(kind in tx.ports.inverses for kind in job_types)
    )


def _subtract_rows(rows: Sequence[Columns], other_rows: Sequence[Columns]) -> list[dict[str, Any]]:
    other_ids = {row["id"] for row in other_rows}
    return [dict(row) for row in rows if row["id"] not in other_ids]


def _opened_waits(before: OpenRows, after: OpenRows) -> Iterator[tuple[str, str]]:
    """Yield the ID and kind of each wait that the step opened."""
    yield from ((row["wait_id"], str(WaitKind.USER_TASK)) for row in _subtract_rows(after.tasks, before.tasks))
    yield from ((row["wait_id"], str(row["kind"])) for row in _subtract_rows(after.subscriptions, before.subscriptions))
    yield from (
        (row["wait_id"], str(_JOB_WAITS[JobKind(row["kind"])]))
        for row in _subtract_rows(after.jobs, before.jobs)
        if row["kind"] in _JOB_WAITS
    )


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
    instance: LockedInstance,
    tasks: Iterable[dict[str, Any]],
    *,
    withdrawn_task_ids: list[int],
    reason: str,
    task_id: int | None = None,
) -> None:
    """Reopen tasks as they were, replacing withdrawn ones. `task_id` is the one that the actor asked for."""
    tx = instance.tx
    tx.connection.execute(_FREE_WAIT_IDS, {"tasks": withdrawn_task_ids, "mark": f"-{instance.revision}"})
    for row in tasks:
        tx.connection.execute(
            _RESTORE_TASK, {"key": row["id"], **{f"old_{name}": row[name] for name in _RESTORED_COLUMNS}}
        )
        add_candidates(tx, row)
        by = {"by": tx.actor} if row["id"] == task_id else {}
        details = {"task": str(row["id"])} | ({"reason": reason} if reason else {})
        instance.record("task_reopened", row["element_id"], details, **by)
        tx.emit(TaskReopened(**instance_event_fields(tx, instance), **task_event_fields(row), reason=reason))


def _read_journal(parts: Mapping[str, bytes], task_id: int) -> dict[str, Any] | None:
    journal: dict[str, Any] | None = codec.loads(parts[_JOURNAL_PART]) if _JOURNAL_PART in parts else None
    return journal if journal is not None and journal["task"] == task_id else None


def _load_parts(tx: Transaction, instance_id: int) -> dict[str, bytes]:
    connection: Connection = tx.connection
    return {row.part: bytes(row.data) for row in connection.execute(_PARTS, {"run": instance_id})}


def _is_snapshot_part(name: str) -> bool:
    return name.startswith(_SNAPSHOT_PREFIX)


def _digest(parts: Mapping[str, bytes]) -> str:
    """Hash an instance's state without its snapshots, to detect whether the instance has changed."""
    digest = hashlib.sha256()
    for name, data in parts.items():
        if not _is_snapshot_part(name):
            digest.update(f"{name}:{len(data)}:".encode() + data)
    return digest.hexdigest()
