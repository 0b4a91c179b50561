"""Carries a migration out on a locked run, and takes it back while the run has not moved on.

What stood before is kept beside the run's state: the parts of it that were written, under `before:` and their names,
and a journal of rows. It goes when the run ends, migrates again, or is brought back.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Final

from sqlalchemy import bindparam, select, update

from engine import codec
from engine.errors import StateConflict
from engine.events import InstanceMigrated, TaskMigrated
from engine.execution import correlation
from engine.execution.candidates import move_candidates
from engine.execution.close_waits import close_waits
from engine.execution.effects import Sync
from engine.execution.event_fields import run_facts, task_facts
from engine.execution.jobs import continue_later, hold_jobs, retry_job, settle_continuation
from engine.execution.open_rows import open_tasks
from engine.execution.rows import read_names
from engine.execution.stepper import refresh_element_instances, save_state
from engine.execution.task_reopening import restore_tasks
from engine.execution.transaction import Run
from engine.interpreter.contract import CloseReason, StateChange, WaitClosed, WaitKind, WaitOpened
from engine.migration.assignees import release_if_ineligible
from engine.migration.plan import MigrationPlan
from engine.migration.preview import Preview, TaskChange
from engine.migration.rows import MIGRATED, UNDONE, Journal, is_as_left, take_back
from engine.states import InstanceState, JobKind, JobState
from engine.store import IncidentRow, InstanceRow, JobRow, StatePartRow, SubscriptionRow, TaskRow

_P: Final = StatePartRow.__table__.c
_J: Final = JobRow.__table__.c
_I: Final = InstanceRow.__table__.c
_BEFORE: Final = "before"  # names of tokens begin with t, of variables with v, of records with u
_OF_RUN: Final = _P.instance_id == bindparam("run")
_PARTS: Final = select(_P.part, _P.data).where(_OF_RUN).order_by(_P.part)
_GO: Final = update(InstanceRow).where(_I.id == bindparam("run")).values(definition_id=bindparam("version"))
_BEGAN: Final = (
    update(JobRow)
    .where(_J.instance_id == bindparam("run"), _J.wait_id == bindparam("wait"), _J.state == str(JobState.WAITING))
    .values(created_at=bindparam("since"))
)


def carry_out(run: Run, plan: MigrationPlan, found: Preview, *, reason: str) -> None:
    """Write what was foreseen, and how it can be taken back."""
    tx, migrated = run.tx, found.migrated
    assert migrated.process is not None
    assert migrated.change is not None
    previous = run.deployed.definition.version
    _go_to(run, plan.target)
    renamed = {old: new for old, new in migrated.places.items() if old != new}
    run.record(MIGRATED, None, _details(run, found, previous, renamed, reason), by=tx.actor)
    run.ends_because = reason
    sync = Sync(tx, run, found.effects)
    sync.prepare(migrated.process.variables)
    sync.write(submitted={}, handled=frozenset())
    run.ends_because = ""
    for wait, (_choice, since) in migrated.begun.items():
        tx.connection.execute(_BEGAN, {"run": run.id, "wait": wait, "since": since})
    if tx.ports.release_on_migration:
        found.tasks = [release_if_ineligible(run, change) for change in found.tasks]
    journal, dropped = _relabel(run, plan, found)
    save_state(tx, run.id, migrated.change, found.parts)
    refresh_element_instances(run)
    if migrated.has_to_look:
        continue_later(run, 0)
    hold_jobs(tx, run.id, hold=run.state is InstanceState.SUSPENDED)
    staying = {change.before["id"] for change in found.tasks}
    taken_back_by = {
        "plan": plan.id,
        "source": plan.source,
        "renamed": {new: old for old, new in renamed.items()},
        "rows": journal.lines,
        "opened": [[one.wait.id, str(one.wait.kind)] for one in found.effects if isinstance(one, WaitOpened)],
        "dropped": dropped,
        "cancelled": [row for row in found.beside.tasks if row["id"] not in staying],
        "counted": [[change.before["id"], *change.was_counted] for change in found.tasks if change.was_counted],
    }
    _keep_before(run, migrated.change, found.parts, taken_back_by)
    _tell(run, found.tasks, previous, plan.id, reason)


def retry_stuck(run: Run, found: Preview) -> None:
    """Retry the tokens that the old diagram had stopped, also where their incident was closed."""
    for job in found.beside.jobs:
        if (job["kind"], job["state"]) == (JobKind.CONTINUE, JobState.FAILED) and job[
            "wait_id"
        ] in found.migrated.stuck:
            retry_job(run, job["id"])


def undo(run: Run, *, reason: str, check_version: Callable[[int], None]) -> None:
    """Bring a run back to what it was before its last migration, unless `check_version` refuses that version.

    Raises:
        StateConflict: It has not migrated, or has moved on since.
    """
    tx = run.tx
    parts = _parts(run)
    kept = codec.loads(parts[_BEFORE]) if _BEFORE in parts else None
    if kept is None or kept["state"] != _digest(parts) or not is_as_left(tx.connection, kept["rows"]):
        raise StateConflict(
            "Expected a run that stands as its last migration has left it, but it has moved on or never migrated.",
            instance_id=str(run.id),
            reason="moved_on" if kept else "never_migrated",
        )
    check_version(kept["source"])
    previous, seen = run.deployed.definition.version, open_tasks(tx, run.id)
    pairs = [(row["name"], row["correlation_key"]) for row in kept["dropped"] if row["kind"] == WaitKind.MESSAGE]
    correlation.lock_correlation(tx, pairs)
    opened = [WaitClosed(wait, WaitKind(kind), CloseReason.CANCELLED) for wait, kind in kept["opened"]]
    run.ends_because = reason
    close_waits(tx, run, opened, handled=frozenset())
    settle_continuation(run)
    take_back(tx.connection, kept["rows"])
    _go_to(run, kept["source"])
    correlation.subscribe(tx, kept["dropped"])
    _restore(run, parts, kept["written"])
    refresh_element_instances(run)
    hold_jobs(tx, run.id, hold=run.state is InstanceState.SUSPENDED)
    details = {"plan": kept["plan"], "from": previous, "to": run.deployed.definition.version}
    details |= {name: value for name, value in (("renamed", kept["renamed"]), ("reason", reason)) if value}
    run.record(UNDONE, None, details, by=tx.actor)
    counted = {task: (due_date, since) for task, due_date, since in kept["counted"]}
    now = open_tasks(tx, run.id)
    changes = [TaskChange(row, now[task], counted.get(task)) for task, row in seen.items() if task in now]
    restore_tasks(run, kept.get("cancelled", ()), instead_of=sorted(seen.keys() - now.keys()), reason=reason)
    move_candidates(tx, *((change.before, change.after) for change in changes))
    _tell(run, changes, previous, kept["plan"], reason)


def _go_to(run: Run, definition_id: int) -> None:
    run.tx.connection.execute(_GO, {"run": run.id, "version": definition_id})
    run.go_to(definition_id)


def _details(run: Run, found: Preview, previous: int, renamed: Mapping[str, str], reason: str) -> Mapping[str, object]:
    verdict = found.verdict
    told: dict[str, object] = {
        "plan": verdict.plan_id,
        "from": previous,
        "to": run.deployed.definition.version,
        "steps": [list(step) for step in verdict.steps],
    }
    times = [[time.element_id, str(time.choice), time.before, time.after] for time in verdict.times]
    perhaps = {"times": times, "passed_over": list(verdict.passed_over), "renamed": renamed, "reason": reason}
    return told | {name: value for name, value in perhaps.items() if value}


# -- rows -----------------------------------------------------------------------------------------------------------


def _relabel(run: Run, plan: MigrationPlan, found: Preview) -> tuple[Journal, list[dict[str, Any]]]:
    """Let the rows that stay belong to the new version; return the journal, and the subscriptions that are gone."""
    tx, beside, journal = run.tx, found.beside, Journal(run.tx.connection)
    closed = {effect.wait_id for effect in found.effects if isinstance(effect, WaitClosed)}
    dropped = []
    places = {**plan.elements, **dict(found.verdict.steps)}

    def place(element_id: str | None) -> str | None:
        return places.get(element_id, element_id) if element_id is not None else None

    for change in found.tasks:
        journal.change(TaskRow, change.before, **change.after)
    move_candidates(tx, *((change.before, change.after) for change in found.tasks))
    for job in beside.jobs:
        if job["wait_id"] in closed:
            journal.note(JobRow, job["id"], {"state": str(JobState.WAITING)}, {"state": str(JobState.CANCELLED)})
            continue
        moved = found.timers.get(job["wait_id"], {})
        element_id = place(job["element_id"])
        if journal.change(JobRow, job, definition_id=plan.target, element_id=element_id, **moved) and moved:
            tx.will_be_due(moved["due_at"])
    for row in beside.subscriptions:
        if row["wait_id"] in closed:
            dropped.append({**row, "message_id": None})
        else:
            element_id = place(row["element_id"])
            journal.change(SubscriptionRow, row, definition_id=plan.target, element_id=element_id)
    for row in beside.incidents:
        journal.change(IncidentRow, row, element_id=place(row["element_id"]))
    for row in beside.children:
        journal.change(InstanceRow, row, parent_element_id=place(row["parent_element_id"]))
    return journal, dropped


def _tell(run: Run, changes: Sequence[TaskChange], previous: int, plan_id: str, reason: str) -> None:
    """Tell the host's listeners, whose own records follow."""
    tx, facts = run.tx, run_facts(run.tx, run)
    tx.emit(InstanceMigrated(**facts, previous_version=previous, plan_id=plan_id))
    for change in changes:
        due_date, since = change.counted or (None, None)
        could, can = (read_names(row["candidate_groups"]) for row in (change.before, change.after))
        tx.emit(
            TaskMigrated(
                **facts,
                **task_facts(dict(change.after)),
                previous_assignee=change.before["assignee"],
                previous_due_at=change.before["due_at"],
                reason=reason,
                due_date=due_date,
                counted_from=since,
                properties=run.deployed.process.elements[change.after["element_id"]].properties,
                further_groups=tuple(group for group in can if group not in could),
            )
        )


# -- the state ------------------------------------------------------------------------------------------------------


def _parts(run: Run) -> dict[str, bytes]:
    return {row.part: bytes(row.data) for row in run.tx.connection.execute(_PARTS, {"run": run.id})}


def _digest(parts: Mapping[str, bytes]) -> str:
    """Return a hash of a run's state, without what is kept of earlier."""
    digest = hashlib.sha256()
    for name, data in parts.items():
        if not name.startswith(_BEFORE):
            digest.update(f"{name}:{len(data)}:".encode() + data)
    return digest.hexdigest()


def _keep_before(run: Run, change: StateChange, stood: Mapping[str, bytes], journal: dict[str, Any]) -> None:
    """Keep what the migration has changed, in place of what an earlier one has left."""
    parts, written = _parts(run), [*change.written, *change.removed]
    old = [name for name in parts if name.startswith(_BEFORE)]
    kept = {_BEFORE: codec.dumps({**journal, "state": _digest(parts), "written": written})}
    kept |= {f"{_BEFORE}:{name}": stood[name] for name in written if name in stood}
    save_state(run.tx, run.id, StateChange(kept, tuple(old)), ())


def _restore(run: Run, parts: Mapping[str, bytes], written: list[str]) -> None:
    kept = [name for name in parts if name.startswith(_BEFORE)]
    stood = {name: parts[f"{_BEFORE}:{name}"] for name in written if f"{_BEFORE}:{name}" in parts}
    save_state(run.tx, run.id, StateChange(stood, (*kept, *written)), ())
