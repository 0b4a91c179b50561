"""Applies a migration to a locked instance, and undoes it if the instance has not advanced since.

An undo snapshot is stored with the instance's state. It contains the previous content of each changed state part, under
`before:<name>`, and a journal of row changes. The snapshot is deleted when the instance ends or migrates again, or when
the migration is undone.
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
_BEFORE: Final = "before"  # Cannot clash: other part names start with t (tokens), v (variables) or u (records).
_OF_RUN: Final = _P.instance_id == bindparam("run")
_PARTS: Final = select(_P.part, _P.data).where(_OF_RUN).order_by(_P.part)
_GO: Final = update(InstanceRow).where(_I.id == bindparam("run")).values(definition_id=bindparam("version"))
_BEGAN: Final = (
    update(JobRow)
    .where(_J.instance_id == bindparam("run"), _J.wait_id == bindparam("wait"), _J.state == str(JobState.WAITING))
    .values(created_at=bindparam("since"))
)


def carry_out(run: Run, plan: MigrationPlan, found: Preview, *, reason: str) -> None:
    """Write the previewed changes to the database, with the snapshot needed to undo them."""
    tx = run.tx
    migrated = found.migrated
    assert migrated.process is not None
    assert migrated.change is not None
    previous_version = run.deployed.definition.version
    _go_to(run, plan.target)
    renamed = {old: new for old, new in migrated.places.items() if old != new}
    run.record(MIGRATED, None, _details(run, found, previous_version, renamed, reason), by=tx.actor)
    run.ends_because = reason
    sync = Sync(tx, run, found.effects)
    sync.prepare(migrated.process.variables)
    sync.write(submitted={}, handled=frozenset())
    run.ends_because = ""
    for wait_id, (_choice, since) in migrated.begun.items():
        tx.connection.execute(_BEGAN, {"run": run.id, "wait": wait_id, "since": since})
    if tx.ports.release_on_migration:
        found.tasks = [release_if_ineligible(run, change) for change in found.tasks]
    journal, dropped_subscriptions = _relabel(run, plan, found)
    save_state(tx, run.id, migrated.change, found.parts)
    refresh_element_instances(run)
    if migrated.has_to_look:
        continue_later(run, 0)
    hold_jobs(tx, run.id, hold=run.state is InstanceState.SUSPENDED)
    remaining_task_ids = {change.before["id"] for change in found.tasks}
    undo_record = {
        "plan": plan.id,
        "source": plan.source,
        "renamed": {new: old for old, new in renamed.items()},
        "rows": journal.lines,
        "opened": [
            [effect.wait.id, str(effect.wait.kind)] for effect in found.effects if isinstance(effect, WaitOpened)
        ],
        "dropped": dropped_subscriptions,
        "cancelled": [row for row in found.beside.tasks if row["id"] not in remaining_task_ids],
        "counted": [[change.before["id"], *change.was_counted] for change in found.tasks if change.was_counted],
    }
    _keep_before(run, migrated.change, found.parts, undo_record)
    _tell(run, found.tasks, previous_version, plan.id, reason)


def retry_stuck(instance: Run, preview: Preview) -> None:
    """Retry the tokens that were stuck in the old version, even if their incident was closed."""
    for job in preview.beside.jobs:
        is_failed_continuation = (job["kind"], job["state"]) == (JobKind.CONTINUE, JobState.FAILED)
        if is_failed_continuation and job["wait_id"] in preview.migrated.stuck:
            retry_job(instance, job["id"])


def undo(run: Run, *, reason: str, check_version: Callable[[int], None]) -> None:
    """Undo an instance's last migration, unless `check_version` rejects the previous version.

    Raises:
        StateConflict: The instance has never migrated, or has advanced since its last migration.
    """
    tx = run.tx
    parts = _parts(run)
    undo_record = codec.loads(parts[_BEFORE]) if _BEFORE in parts else None
    if (
        undo_record is None
        or undo_record["state"] != _digest(parts)
        or not is_as_left(tx.connection, undo_record["rows"])
    ):
        raise StateConflict(
            "Expected a run that stands as its last migration has left it, but it has moved on or never migrated.",
            instance_id=str(run.id),
            reason="moved_on" if undo_record else "never_migrated",
        )
    check_version(undo_record["source"])
    previous_version = run.deployed.definition.version
    tasks_before = open_tasks(tx, run.id)
    message_keys = [
        (row["name"], row["correlation_key"]) for row in undo_record["dropped"] if row["kind"] == WaitKind.MESSAGE
    ]
    correlation.lock_correlation(tx, message_keys)
    waits_to_close = [
        WaitClosed(wait_id, WaitKind(kind), CloseReason.CANCELLED) for wait_id, kind in undo_record["opened"]
    ]
    run.ends_because = reason
    close_waits(tx, run, waits_to_close, handled=frozenset())
    settle_continuation(run)
    take_back(tx.connection, undo_record["rows"])
    _go_to(run, undo_record["source"])
    correlation.subscribe(tx, undo_record["dropped"])
    _restore(run, parts, undo_record["written"])
    refresh_element_instances(run)
    hold_jobs(tx, run.id, hold=run.state is InstanceState.SUSPENDED)
    details = {"plan": undo_record["plan"], "from": previous_version, "to": run.deployed.definition.version}
    details |= {name: value for name, value in (("renamed", undo_record["renamed"]), ("reason", reason)) if value}
    run.record(UNDONE, None, details, by=tx.actor)
    due_date_bases = {task_id: (due_date, since) for task_id, due_date, since in undo_record["counted"]}
    tasks_after = open_tasks(tx, run.id)
    changes = [
        TaskChange(row, tasks_after[task_id], due_date_bases.get(task_id))
        for task_id, row in tasks_before.items()
        if task_id in tasks_after
    ]
    restore_tasks(
        run,
        undo_record.get("cancelled", ()),
        instead_of=sorted(tasks_before.keys() - tasks_after.keys()),
        reason=reason,
    )
    move_candidates(tx, *((change.before, change.after) for change in changes))
    _tell(run, changes, previous_version, undo_record["plan"], reason)


def _go_to(instance: Run, definition_id: int) -> None:
    instance.tx.connection.execute(_GO, {"run": instance.id, "version": definition_id})
    instance.go_to(definition_id)


def _details(
    instance: Run, preview: Preview, previous_version: int, renamed: Mapping[str, str], reason: str
) -> Mapping[str, object]:
    verdict = preview.verdict
    details: dict[str, object] = {
        "plan": verdict.plan_id,
        "from": previous_version,
        "to": instance.deployed.definition.version,
        "steps": [list(step) for step in verdict.steps],
    }
    times = [[time.element_id, str(time.choice), time.before, time.after] for time in verdict.times]
    optional_details = {"times": times, "passed_over": list(verdict.passed_over), "renamed": renamed, "reason": reason}
    return details | {name: value for name, value in optional_details.items() if value}


# -- rows -----------------------------------------------------------------------------------------------------------


def _relabel(instance: Run, plan: MigrationPlan, preview: Preview) -> tuple[Journal, list[dict[str, Any]]]:
    """Point the remaining rows at the new version. Return the journal and the dropped subscriptions."""
    tx = instance.tx
    related_rows = preview.beside
    journal = Journal(instance.tx.connection)
    closed_wait_ids = {effect.wait_id for effect in preview.effects if isinstance(effect, WaitClosed)}
    dropped = []
    element_map = {**plan.elements, **dict(preview.verdict.steps)}

    def map_element(element_id: str | None) -> str | None:
        return element_map.get(element_id, element_id) if element_id is not None else None

    for change in preview.tasks:
        journal.change(TaskRow, change.before, **change.after)
    move_candidates(tx, *((change.before, change.after) for change in preview.tasks))
    for job in related_rows.jobs:
        if job["wait_id"] in closed_wait_ids:
            journal.note(JobRow, job["id"], {"state": str(JobState.WAITING)}, {"state": str(JobState.CANCELLED)})
            continue
        timer_changes = preview.timers.get(job["wait_id"], {})
        element_id = map_element(job["element_id"])
        if (
            journal.change(JobRow, job, definition_id=plan.target, element_id=element_id, **timer_changes)
            and timer_changes
        ):
            tx.will_be_due(timer_changes["due_at"])
    for row in related_rows.subscriptions:
        if row["wait_id"] in closed_wait_ids:
            dropped.append({**row, "message_id": None})
        else:
            element_id = map_element(row["element_id"])
            journal.change(SubscriptionRow, row, definition_id=plan.target, element_id=element_id)
    for row in related_rows.incidents:
        journal.change(IncidentRow, row, element_id=map_element(row["element_id"]))
    for row in related_rows.children:
        journal.change(InstanceRow, row, parent_element_id=map_element(row["parent_element_id"]))
    return journal, dropped


def _tell(run: Run, changes: Sequence[TaskChange], previous: int, plan_id: str, reason: str) -> None:
    """Emit the migration events, so that the host's listeners can update their own records."""
    tx = run.tx
    facts = run_facts(run.tx, run)
    tx.emit(InstanceMigrated(**facts, previous_version=previous, plan_id=plan_id))
    for change in changes:
        due_date, since = change.counted or (None, None)
        old_groups, new_groups = (read_names(row["candidate_groups"]) for row in (change.before, change.after))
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
                further_groups=tuple(group for group in new_groups if group not in old_groups),
            )
        )


# -- the state ------------------------------------------------------------------------------------------------------


def _parts(instance: Run) -> dict[str, bytes]:
    return {row.part: bytes(row.data) for row in instance.tx.connection.execute(_PARTS, {"run": instance.id})}


def _digest(parts: Mapping[str, bytes]) -> str:
    """Return a hash of an instance's state, excluding the undo snapshot."""
    digest = hashlib.sha256()
    for name, data in parts.items():
        if not name.startswith(_BEFORE):
            digest.update(f"{name}:{len(data)}:".encode() + data)
    return digest.hexdigest()


def _keep_before(
    instance: Run, change: StateChange, previous_parts: Mapping[str, bytes], undo_record: dict[str, Any]
) -> None:
    """Store the undo snapshot of this migration, replacing that of any earlier migration."""
    parts = _parts(instance)
    written = [*change.written, *change.removed]
    old_snapshot_names = [name for name in parts if name.startswith(_BEFORE)]
    snapshot = {_BEFORE: codec.dumps({**undo_record, "state": _digest(parts), "written": written})}
    snapshot |= {f"{_BEFORE}:{name}": previous_parts[name] for name in written if name in previous_parts}
    save_state(instance.tx, instance.id, StateChange(snapshot, tuple(old_snapshot_names)), ())


def _restore(instance: Run, parts: Mapping[str, bytes], written: list[str]) -> None:
    """Restore the state parts that the migration changed, and delete the snapshot."""
    snapshot_names = [name for name in parts if name.startswith(_BEFORE)]
    previous_parts = {name: parts[f"{_BEFORE}:{name}"] for name in written if f"{_BEFORE}:{name}" in parts}
    save_state(instance.tx, instance.id, StateChange(previous_parts, (*snapshot_names, *written)), ())
