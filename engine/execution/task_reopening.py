"""A finished task opens again, with all that it had ended, while nothing has come of it.

What stood before is kept beside the run's state, as for a migration: the parts that were written, under `before-step:`
and their names, and what stood in rows. It goes when the run ends, migrates, or another task is kept in its place.
A step that ends a called run is kept beside its caller's state, with the called run's under `before-step-called:`.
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

_BEFORE: Final = "before"  # as what migrations keep begins, too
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
    .order_by(_H.actor == SYSTEM.id, _H.seq)  # first what somebody has done
    .limit(1)
)
_RETURNING: Final = ("state", "assignee", "claimed_at", "ended_at", "completed_by", "due_at", "handed_by")
_BACK: Final = (
    update(TaskRow).where(_T.id == bindparam("key")).values({name: bindparam(f"old_{name}") for name in _RETURNING})
)
# The run will count its waits from where it stood: what is withdrawn leaves its number to them.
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
    """What is in the way: who has done what since, where somebody has; else only that it was never kept."""

    kind: str = ""  # as in the history
    element_id: str | None = None
    by: str = ""
    capacity: str = ""
    at: Any = None


@dataclass(frozen=True, slots=True)
class _Stood:
    """A run before a step, and how much the transaction had heard and worked by then."""

    rows: OpenRows
    parts: Mapping[str, bytes]
    heard: int
    worked: int

    @classmethod
    def read(cls, run: Run) -> _Stood:
        tx = run.tx
        return cls(OpenRows.read(tx, run.id), _parts(tx, run.id), len(tx.happened), len(tx.worked))


@contextmanager
def keeping(run: Run, task_id: int, *, go_on: Callable[[Run], bool]) -> Iterator[None]:
    """Keep how a run stands before a task of it is finished inside, if that can be taken back at all.

    Args:
        run: The locked instance.
        task_id: The task.
        go_on: Does in this transaction what the step has sent to a run; False where that fails.
    """
    stood, ended_with = _Stood.read(run), {"end_reason": run.end_reason, "variables": run.variables}
    yield
    done = _done_since(run, stood) if go_on(run) else None
    if done is None:
        return
    if run.state is InstanceState.ACTIVE:
        _keep(run, stood, {"task": task_id, **done}, {})
    elif run.state is InstanceState.COMPLETED and run.parent_id is not None:
        caller = lock_run(run.tx, run.parent_id)
        waited = _Stood.read(caller)
        # The end of the called run is on its way to it; that does not come again.
        waiting = [job for job in waited.rows.jobs if not _tells_of(run, job)]
        waited = replace(waited, rows=replace(waited.rows, jobs=waiting))
        followed = _done_since(caller, waited) if waited.rows.at_rest and go_on(caller) else None
        if followed is not None and caller.state is InstanceState.ACTIVE:
            called = {_CALLED + name: data for name, data in stood.parts.items() if not _is_kept(name)}
            _keep(caller, waited, {"task": task_id, **followed, "called": done | ended_with}, called)


def _tells_of(called: Run, job: Columns) -> bool:
    return bool(job["kind"] == JobKind.CHILD_DONE and job["wait_id"] == called.parent_wait_id)


def _done_since(run: Run, stood: _Stood) -> dict[str, Any] | None:
    """Return what a step has done to the rows of a run and by its handlers; None where that cannot be taken back."""
    then, now, work = stood.rows, OpenRows.read(run.tx, run.id), run.tx.worked[stood.worked :]
    if not _can_go_back(run, then, now, stood.heard, [kind for kind, _ in work]):
        return None
    return {
        "tasks": _gone(then.tasks, now.tasks),
        "jobs": [job["id"] for job in _gone(then.jobs, now.jobs)],
        "dropped": [{**row, "message_id": None} for row in _gone(then.subscriptions, now.subscriptions)],
        "opened": [*_waits(then, now)],
        "opened_tasks": [row["id"] for row in _gone(now.tasks, then.tasks)],
        "worked": [[kind, told.element_id, dict(told.variables), dict(told.headers)] for kind, told in work],
    }


def _keep(run: Run, stood: _Stood, done: Mapping[str, Any], called: Mapping[str, bytes]) -> None:
    tx, parts, after = run.tx, stood.parts, _parts(run.tx, run.id)
    written = [name for name in {**parts, **after} if not _is_kept(name) and parts.get(name) != after.get(name)]
    journal = {**done, "seq": run.revision, "by": tx.actor.id, "state": _digest(after), "written": written}
    kept = {_STEP: codec.dumps(journal)} | {f"{_STEP}:{name}": parts[name] for name in written if name in parts}
    earlier = tuple(name for name in after if name.startswith(_STEP))
    save_state(tx, run.id, StateChange({**kept, **called}, earlier), ())


def in_the_way(tx: Transaction, run_id: int, task_id: int) -> Followed | None:
    """Return why a finished task cannot open again, None where it can."""
    run = tx.connection.execute(_STATE, {"run": run_id}).one()
    if run.state == InstanceState.COMPLETED and run.parent_id is not None:
        run_id = run.parent_id
        run = tx.connection.execute(_STATE, {"run": run_id}).one()
    parts = _parts(tx, run_id)
    kept = _read(parts, task_id)
    if kept is None or run.state != InstanceState.ACTIVE:
        return Followed()
    for row in tx.connection.execute(_TASKS, {"tasks": kept["opened_tasks"]}):
        if row.claimed_at is not None and row.assignee not in (None, kept["by"]):
            return Followed("task_claimed", row.element_id, row.assignee, "", row.claimed_at)
    if _digest(parts) == kept["state"]:
        return None
    since = tx.connection.execute(_SINCE, {"run": run_id, "seq": kept["seq"]}).first()
    return Followed(since.kind, since.element_id, since.actor, since.capacity, since.at) if since else Followed()


def error_of(task_id: int, followed: Followed) -> TaskFollowed:
    """Return the refusal to open a task again."""
    return TaskFollowed(None, task_id=str(task_id), **codec.fields_of(followed))


def reopen(run: Run, task_id: int, *, reason: str) -> None:
    """Let a finished task, and all that it has ended, stand as before.

    Raises:
        TaskFollowed: Something has come of it, or it was never kept.
    """
    tx = run.tx
    keeper = lock_run(tx, run.parent_id) if run.state is InstanceState.COMPLETED and run.parent_id else run
    if (followed := in_the_way(tx, run.id, task_id)) is not None:
        raise error_of(task_id, followed)
    parts = _parts(tx, keeper.id)
    kept = _read(parts, task_id)
    assert kept is not None
    stood = {name: parts[f"{_STEP}:{name}"] for name in kept["written"] if f"{_STEP}:{name}" in parts}
    gone = [name for name in parts if name.startswith(_STEP) or name in kept["written"]]
    _bring_back(keeper, kept, StateChange(stood, tuple(gone)), task_id, reason)
    if keeper is not run:
        keeper.save()
        called = kept["called"]
        run.state, run.ended_at = InstanceState.ACTIVE, None
        run.end_reason, run.variables = called["end_reason"], called["variables"]
        stood = {name.removeprefix(_CALLED): data for name, data in parts.items() if name.startswith(_CALLED)}
        _bring_back(run, called, StateChange(stood, ()), task_id, reason)


def _bring_back(run: Run, kept: Mapping[str, Any], state: StateChange, task_id: int, reason: str) -> None:
    tx = run.tx
    pairs = [(row["name"], row["correlation_key"]) for row in kept["dropped"] if row["kind"] == WaitKind.MESSAGE]
    correlation.lock_correlation(tx, pairs)
    run.ends_because = reason
    opened = [WaitClosed(wait, WaitKind(kind), CloseReason.CANCELLED) for wait, kind in kept["opened"]]
    close_waits(tx, run, opened, handled=frozenset())
    resolve_settled(tx, run)
    _take_work_back(run, kept["worked"])
    tx.connection.execute(_WAIT_AGAIN, {"jobs": kept["jobs"]})
    correlation.subscribe(tx, kept["dropped"])
    save_state(tx, run.id, state, ())
    refresh_element_instances(run)
    restore_tasks(run, kept["tasks"], instead_of=kept["opened_tasks"], reason=reason, task_id=task_id)


def _can_go_back(run: Run, stood: OpenRows, now: OpenRows, heard: int, work: Iterable[str]) -> bool:
    """Tell whether all that a step has done is in this run, or can be taken back by the host."""
    tx = run.tx
    told = any(
        isinstance(event, SignalBroadcast) or (isinstance(event, MessagePublished) and event.receiver != str(run.id))
        for event in tx.happened[heard:]
    )
    called = {child["id"] for child in stood.children} != {child["id"] for child in now.children}
    stuck = {row["id"] for row in stood.incidents} != {row["id"] for row in now.incidents}
    return not (told or called or stuck) and now.at_rest and all(kind in tx.ports.inverses for kind in work)


def _gone(stood: Sequence[Columns], now: Sequence[Columns]) -> list[dict[str, Any]]:
    left = {row["id"] for row in now}
    return [dict(row) for row in stood if row["id"] not in left]


def _waits(stood: OpenRows, now: OpenRows) -> Iterator[tuple[str, str]]:
    """Yield what waits since the step: its id and kind."""
    yield from ((row["wait_id"], str(WaitKind.USER_TASK)) for row in _gone(now.tasks, stood.tasks))
    yield from ((row["wait_id"], str(row["kind"])) for row in _gone(now.subscriptions, stood.subscriptions))
    yield from (
        (row["wait_id"], str(_JOB_WAITS[JobKind(row["kind"])]))
        for row in _gone(now.jobs, stood.jobs)
        if row["kind"] in _JOB_WAITS
    )


def _take_work_back(run: Run, worked: Sequence[Sequence[Any]]) -> None:
    tx, deployed = run.tx, run.deployed
    for kind, element_id, variables, headers in reversed(worked):
        element = deployed.process.elements.get(element_id)
        tx.ports.inverses[kind](
            HandlerContext(
                session=tx.session,
                now=tx.now,
                actor=tx.actor,
                instance_id=str(run.id),
                process_id=deployed.definition.key,
                business_key=run.business_key,
                element_id=element_id,
                element_name=element.name if element is not None else None,
                variables=variables,
                headers=headers,
            )
        )
    tx.session.flush()


def restore_tasks(
    run: Run, tasks: Iterable[dict[str, Any]], *, instead_of: list[int], reason: str, task_id: int | None = None
) -> None:
    """Reopen tasks as they were, instead of cancelled ones. `task_id` is the one that the actor asked to reopen."""
    tx = run.tx
    tx.connection.execute(_APART, {"tasks": instead_of, "mark": f"-{run.revision}"})
    for row in tasks:
        tx.connection.execute(_BACK, {"key": row["id"], **{f"old_{name}": row[name] for name in _RETURNING}})
        add_candidates(tx, row)
        by = {"by": tx.actor} if row["id"] == task_id else {}
        details = {"task": str(row["id"])} | ({"reason": reason} if reason else {})
        run.record("task_reopened", row["element_id"], details, **by)
        tx.emit(TaskReopened(**run_facts(tx, run), **task_facts(row), reason=reason))


def _read(parts: Mapping[str, bytes], task_id: int) -> dict[str, Any] | None:
    kept: dict[str, Any] | None = codec.loads(parts[_STEP]) if _STEP in parts else None
    return kept if kept is not None and kept["task"] == task_id else None


def _parts(tx: Transaction, run_id: int) -> dict[str, bytes]:
    connection: Connection = tx.connection
    return {row.part: bytes(row.data) for row in connection.execute(_PARTS, {"run": run_id})}


def _is_kept(name: str) -> bool:
    return name.startswith(_BEFORE)


def _digest(parts: Mapping[str, bytes]) -> str:
    digest = hashlib.sha256()
    for name, data in parts.items():
        if not _is_kept(name):
            digest.update(f"{name}:{len(data)}:".encode() + data)
    return digest.hexdigest()
