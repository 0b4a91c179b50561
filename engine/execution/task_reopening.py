"""Reopens a completed task, and everything that its completion ended, as long as the process has not advanced.

As for a migration, a snapshot is stored next to the instance's state. The part `before-step` is a journal of the
changed rows, and `before-step:<name>` has the old content of each changed part. The snapshot is deleted when the
instance ends or migrates, or when another task's snapshot replaces it.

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
from engine.execution.event_fields import run_facts, task_facts
from engine.execution.incidents import resolve_settled
from engine.execution.open_rows import OpenRows
from engine.execution.rows import Columns
from engine.execution.run_locks import lock_run
from engine.execution.stepper import refresh_element_instances, save_state
from engine.execution.transaction import Run, Transaction
from engine.interpreter.contract import CloseReason, StateChange, WaitClosed, WaitKind
from engine.ports import SYSTEM, HandlerContext
from engine.states import InstanceState, JobKind, JobState
from engine.store import HistoryRow, InstanceRow, JobRow, StatePartRow, TaskRow

_BEFORE: Final = "before"  # Migration snapshots have this prefix too.
_STEP: Final = "before-step"
_CALLED: Final = "before-step-called:"
_P: Final = StatePartRow.__table__.c
_I: Final = InstanceRow.__table__.c
_T: Final = TaskRow.__table__.c
_J: Final = JobRow.__table__.c
_H: Final = HistoryRow.__table__.c
_PARTS: Final = select(_P.part, _P.data).where(_P.instance_id == bindparam("run")).order_by(_P.part)
_STATE: Final = select(_I.state, _I.parent_id).where(_I.id == bindparam("run"))
_TASKS: Final = select(_T.id, _T.element_id, _T.assignee, _T.claimed_at).where(
    _T.id.in_(bindparam("tasks", expanding=True))
)
_SINCE: Final = (
    select(_H.kind, _H.element_id, _H.actor, _H.capacity, _H.at)
    .where(_H.instance_id == bindparam("run"), _H.seq > bindparam("seq"))
    .order_by(_H.actor == SYSTEM.id, _H.seq)  # Prefer a person's action to an automatic one.
    .limit(1)
)
_RETURNING: Final = ("state", "assignee", "claimed_at", "ended_at", "completed_by", "due_at", "handed_by")
_BACK: Final = (
    update(TaskRow).where(_T.id == bindparam("key")).values({name: bindparam(f"old_{name}") for name in _RETURNING})
)
# The restored instance will issue the same wait IDs again, so a suffix frees the IDs of the withdrawn tasks.
_APART: Final = (
    update(TaskRow)
    .where(_T.id.in_(bindparam("tasks", expanding=True)))
    .values(wait_id=_T.wait_id + bindparam("mark", type_=_T.wait_id.type))
)
_WAIT_AGAIN: Final = (
    update(JobRow).where(_J.id.in_(bindparam("jobs", expanding=True))).values(state=str(JobState.WAITING))
)
_JOB_WAITS: Final = {JobKind.TIMER: WaitKind.TIMER, JobKind.EXTERNAL: WaitKind.JOB}


@dataclass(frozen=True, slots=True)
class Followed:
    """The later action that prevents reopening a task. The fields are empty if none is known, as without a snapshot."""

    kind: str = ""  # The kind of the action's audit entry.
    element_id: str | None = None
    by: str = ""
    capacity: str = ""
    at: Any = None


@dataclass(frozen=True, slots=True)
class _Stood:
    """An instance's rows and state before a step, with the transaction's counts of events and handler calls."""

    rows: OpenRows
    parts: Mapping[str, bytes]
    heard: int
    worked: int

    @classmethod
    def read(cls, run: Run) -> _Stood:
        tx = run.tx
        return cls(OpenRows.read(tx, run.id), _parts(tx, run.id), len(tx.happened), len(tx.worked))


@contextmanager
def keeping(instance: Run, task_id: int, *, go_on: Callable[[Run], bool]) -> Iterator[None]:
    """Save a snapshot of an instance whose task is completed inside the block, if the step can be undone.

    Args:
        instance: The locked instance.
        task_id: The task that is being completed.
        run_pending_jobs: Runs, in this transaction, the jobs that the step queued for an instance. It returns False if
            that fails.
    """
    snapshot = _Stood.read(instance)
    end_fields = {"end_reason": instance.end_reason, "variables": instance.variables}
    yield
    changes = _done_since(instance, snapshot) if go_on(instance) else None
    if changes is None:
        return
    if instance.state is InstanceState.ACTIVE:
        _keep(instance, snapshot, {"task": task_id, **changes}, {})
    elif instance.state is InstanceState.COMPLETED and instance.parent_id is not None:
        caller = lock_run(instance.tx, instance.parent_id)
        caller_snapshot = _Stood.read(caller)
        # Leave out the job that reports the called instance's end, because it must not be restored.
        other_jobs = [job for job in caller_snapshot.rows.jobs if not _tells_of(instance, job)]
        caller_snapshot = replace(caller_snapshot, rows=replace(caller_snapshot.rows, jobs=other_jobs))
        caller_changes = (
            _done_since(caller, caller_snapshot) if caller_snapshot.rows.at_rest and go_on(caller) else None
        )
        if caller_changes is not None and caller.state is InstanceState.ACTIVE:
            called_parts = {_CALLED + name: data for name, data in snapshot.parts.items() if not _is_kept(name)}
            _keep(
                caller,
                caller_snapshot,
                {"task": task_id, **caller_changes, "called": changes | end_fields},
                called_parts,
            )


def _tells_of(called: Run, job: Columns) -> bool:
    return bool(job["kind"] == JobKind.CHILD_DONE and job["wait_id"] == called.parent_wait_id)


def _done_since(instance: Run, snapshot: _Stood) -> dict[str, Any] | None:
    """Return a step's row changes and handler calls, or None if they cannot be undone."""
    before = snapshot.rows
    after = OpenRows.read(instance.tx, instance.id)
    handler_calls = instance.tx.worked[snapshot.worked :]
    if not _can_go_back(instance, before, after, snapshot.heard, [kind for kind, _ in handler_calls]):
        return None
    return {
        "tasks": _gone(before.tasks, after.tasks),
        "jobs": [job["id"] for job in _gone(before.jobs, after.jobs)],
        "dropped": [{**row, "message_id": None} for row in _gone(before.subscriptions, after.subscriptions)],
        "opened": [*_waits(before, after)],
        "opened_tasks": [row["id"] for row in _gone(after.tasks, before.tasks)],
        "worked": [
            [kind, context.element_id, dict(context.variables), dict(context.headers)]
            for kind, context in handler_calls
        ],
    }


def _keep(instance: Run, snapshot: _Stood, changes: Mapping[str, Any], called_parts: Mapping[str, bytes]) -> None:
    tx = instance.tx
    parts = snapshot.parts
    after = _parts(instance.tx, instance.id)
    written = [name for name in {**parts, **after} if not _is_kept(name) and parts.get(name) != after.get(name)]
    journal = {**changes, "seq": instance.revision, "by": tx.actor.id, "state": _digest(after), "written": written}
    snapshot_parts = {_STEP: codec.dumps(journal)} | {
        f"{_STEP}:{name}": parts[name] for name in written if name in parts
    }
    obsolete_parts = tuple(name for name in after if name.startswith(_STEP))
    save_state(tx, instance.id, StateChange({**snapshot_parts, **called_parts}, obsolete_parts), ())


def in_the_way(tx: Transaction, run_id: int, task_id: int) -> Followed | None:
    """Return the reason why a completed task cannot be reopened, or None if it can."""
    instance = tx.connection.execute(_STATE, {"run": run_id}).one()
    if instance.state == InstanceState.COMPLETED and instance.parent_id is not None:
        run_id = instance.parent_id
        instance = tx.connection.execute(_STATE, {"run": run_id}).one()
    parts = _parts(tx, run_id)
    journal = _read(parts, task_id)
    if journal is None or instance.state != InstanceState.ACTIVE:
        return Followed()
    for row in tx.connection.execute(_TASKS, {"tasks": journal["opened_tasks"]}):
        if row.claimed_at is not None and row.assignee not in (None, journal["by"]):
            return Followed(
                kind="task_claimed", element_id=row.element_id, by=row.assignee, capacity="", at=row.claimed_at
            )
    if _digest(parts) == journal["state"]:
        return None
    entry = tx.connection.execute(_SINCE, {"run": run_id, "seq": journal["seq"]}).first()
    if not entry:
        return Followed()
    return Followed(kind=entry.kind, element_id=entry.element_id, by=entry.actor, capacity=entry.capacity, at=entry.at)


def error_of(task_id: int, obstacle: Followed) -> TaskFollowed:
    """Return the error for a task that cannot be reopened."""
    return TaskFollowed(None, task_id=str(task_id), **codec.fields_of(obstacle))


def reopen(instance: Run, task_id: int, *, reason: str) -> None:
    """Restore a completed task, and everything that its completion ended, to the previous state.

    Raises:
        TaskFollowed: The process has advanced since, or no snapshot was saved.
    """
    tx = instance.tx
    snapshot_owner = (
        lock_run(tx, instance.parent_id)
        if instance.state is InstanceState.COMPLETED and instance.parent_id
        else instance
    )
    if (obstacle := in_the_way(tx, instance.id, task_id)) is not None:
        raise error_of(task_id, obstacle)
    parts = _parts(tx, snapshot_owner.id)
    journal = _read(parts, task_id)
    assert journal is not None
    old_parts = {name: parts[f"{_STEP}:{name}"] for name in journal["written"] if f"{_STEP}:{name}" in parts}
    obsolete_parts = [name for name in parts if name.startswith(_STEP) or name in journal["written"]]
    _bring_back(snapshot_owner, journal, StateChange(old_parts, tuple(obsolete_parts)), task_id, reason)
    if snapshot_owner is not instance:
        snapshot_owner.save()
        called = journal["called"]
        instance.state = InstanceState.ACTIVE
        instance.ended_at = None
        instance.end_reason = called["end_reason"]
        instance.variables = called["variables"]
        old_parts = {name.removeprefix(_CALLED): data for name, data in parts.items() if name.startswith(_CALLED)}
        _bring_back(instance, called, StateChange(old_parts, ()), task_id, reason)


def _bring_back(instance: Run, journal: Mapping[str, Any], state: StateChange, task_id: int, reason: str) -> None:
    tx = instance.tx
    pairs = [(row["name"], row["correlation_key"]) for row in journal["dropped"] if row["kind"] == WaitKind.MESSAGE]
    correlation.lock_correlation(tx, pairs)
    instance.ends_because = reason
    opened = [WaitClosed(wait, WaitKind(kind), CloseReason.CANCELLED) for wait, kind in journal["opened"]]
    close_waits(tx, instance, opened, handled=frozenset())
    resolve_settled(tx, instance)
    _take_work_back(instance, journal["worked"])
    tx.connection.execute(_WAIT_AGAIN, {"jobs": journal["jobs"]})
    correlation.subscribe(tx, journal["dropped"])
    save_state(tx, instance.id, state, ())
    refresh_element_instances(instance)
    restore_tasks(instance, journal["tasks"], instead_of=journal["opened_tasks"], reason=reason, task_id=task_id)


def _can_go_back(instance: Run, before: OpenRows, after: OpenRows, event_count: int, job_types: Iterable[str]) -> bool:
    """Return whether a step affected only this instance, and the application can undo all of its handler calls."""
    tx = instance.tx
    notified_others = any(
        isinstance(event, SignalBroadcast)
        or (isinstance(event, MessagePublished) and event.receiver != str(instance.id))
        for event in tx.happened[event_count:]
    )
    children_changed = {child["id"] for child in before.children} != {child["id"] for child in after.children}
    incidents_changed = {row["id"] for row in before.incidents} != {row["id"] for row in after.incidents}
    return (
        not (notified_others or children_changed or incidents_changed)
        and after.at_rest
        and all(kind in tx.ports.inverses for kind in job_types)
    )


def _gone(rows: Sequence[Columns], other_rows: Sequence[Columns]) -> list[dict[str, Any]]:
    other_ids = {row["id"] for row in other_rows}
    return [dict(row) for row in rows if row["id"] not in other_ids]


def _waits(before: OpenRows, after: OpenRows) -> Iterator[tuple[str, str]]:
    """Yield the ID and kind of each wait that the step opened."""
    yield from ((row["wait_id"], str(WaitKind.USER_TASK)) for row in _gone(after.tasks, before.tasks))
    yield from ((row["wait_id"], str(row["kind"])) for row in _gone(after.subscriptions, before.subscriptions))
    yield from (
        (row["wait_id"], str(_JOB_WAITS[JobKind(row["kind"])]))
        for row in _gone(after.jobs, before.jobs)
        if row["kind"] in _JOB_WAITS
    )


def _take_work_back(instance: Run, handler_calls: Sequence[Sequence[Any]]) -> None:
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
    instance: Run, tasks: Iterable[dict[str, Any]], *, instead_of: list[int], reason: str, task_id: int | None = None
) -> None:
    """Reopen tasks as they were, instead of cancelled ones. `task_id` is the one that the actor asked to reopen."""
    tx = instance.tx
    tx.connection.execute(_APART, {"tasks": instead_of, "mark": f"-{instance.revision}"})
    for row in tasks:
        tx.connection.execute(_BACK, {"key": row["id"], **{f"old_{name}": row[name] for name in _RETURNING}})
        add_candidates(tx, row)
        by = {"by": tx.actor} if row["id"] == task_id else {}
        details = {"task": str(row["id"])} | ({"reason": reason} if reason else {})
        instance.record("task_reopened", row["element_id"], details, **by)
        tx.emit(TaskReopened(**run_facts(tx, instance), **task_facts(row), reason=reason))


def _read(parts: Mapping[str, bytes], task_id: int) -> dict[str, Any] | None:
    journal: dict[str, Any] | None = codec.loads(parts[_STEP]) if _STEP in parts else None
    return journal if journal is not None and journal["task"] == task_id else None


def _parts(tx: Transaction, instance_id: int) -> dict[str, bytes]:
    connection: Connection = tx.connection
    return {row.part: bytes(row.data) for row in connection.execute(_PARTS, {"run": instance_id})}


def _is_kept(name: str) -> bool:
    return name.startswith(_BEFORE)


def _digest(parts: Mapping[str, bytes]) -> str:
    """Hash an instance's state without its snapshots, to detect whether the instance has changed."""
    digest = hashlib.sha256()
    for name, data in parts.items():
        if not _is_kept(name):
            digest.update(f"{name}:{len(data)}:".encode() + data)
    return digest.hexdigest()
