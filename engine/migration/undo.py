"""Undoes an instance's last migration, and keeps what people have since done to its open tasks.

A claim, an offer to further groups, a priority or a due date moves no token, so none of them prevents an undo.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import Any, Final

from saanphaen.engine.execution import correlation
from saanphaen.engine.execution.candidates import move_candidates
from saanphaen.engine.execution.close_waits import close_waits
from saanphaen.engine.execution.due_dates import resolve_date
from saanphaen.engine.execution.jobs import close_continuation_job, hold_jobs
from saanphaen.engine.execution.open_rows import OpenRows, open_tasks
from saanphaen.engine.execution.rows import Columns, read_names, write_names
from saanphaen.engine.execution.stepper import refresh_element_instances, visible_variables
from saanphaen.engine.execution.task_reopening import restore_tasks
from saanphaen.engine.execution.transaction import LockedInstance
from saanphaen.engine.interpreter.contract import CloseReason, WaitClosed, WaitKind
from saanphaen.engine.migration.apply import emit_migration_events, new_holders, switch_version
from saanphaen.engine.migration.assignees import release_if_ineligible
from saanphaen.engine.migration.preview import TaskChange
from saanphaen.engine.migration.rows import UNDONE, Journal, journalled_values, undo_journal
from saanphaen.engine.migration.snapshots import Snapshot, restore_snapshot
from saanphaen.engine.services.due_dates import DueDateChange, move_timers
from saanphaen.engine.states import InstanceState
from saanphaen.engine.store import IncidentRow, TaskRow

# If a later command has changed one column of a group, the whole group keeps its present values.
_COLUMN_GROUPS: Final = (
    ("state", "assignee", "claimed_at"),
    ("name", "words"),
    ("priority",),
    ("due_at",),
    ("follow_up_at",),
)
_CANDIDATE_COLUMNS: Final = ("candidate_groups", "candidate_users")


def undo_migration(instance: LockedInstance, snapshot: Snapshot, *, reason: str) -> None:
    """Return an instance to its snapshot. The caller has checked that the instance has not advanced since.

    If the migration left a removed step for a user task, this cancels the new task and reopens the old one.
    """
    tx = instance.tx
    record = snapshot.record
    previous_version = instance.deployed.definition.version
    tasks_before = open_tasks(tx, instance.id)
    message_keys = [
        (row["name"], row["correlation_key"]) for row in record["dropped"] if row["kind"] == WaitKind.MESSAGE
    ]
    correlation.lock_correlation(tx, message_keys)
    waits_to_close = [WaitClosed(wait_id, WaitKind(kind), CloseReason.CANCELLED) for wait_id, kind in record["opened"]]
    instance.task_cancel_reason = reason
    close_waits(tx, instance, waits_to_close, already_closed=frozenset())
    close_continuation_job(instance)
    _rename_incidents(instance, record["renamed"])
    undo_journal(tx.connection, record["rows"])
    switch_version(instance, record["source"])
    correlation.subscribe(tx, record["dropped"])
    restore_snapshot(instance, snapshot)
    refresh_element_instances(instance)
    hold_jobs(tx, instance.id, hold=instance.state is InstanceState.SUSPENDED)
    changes = [
        _keep_later_changes(instance, record, tasks_before[task_id], restored)
        for task_id, restored in open_tasks(tx, instance.id).items()
        if task_id in tasks_before
    ]
    details = {"plan": record["plan"], "from": previous_version, "to": instance.deployed.definition.version}
    optional_details = {"renamed": record["renamed"], "reason": reason, "passed_to": new_holders(changes)}
    details |= {name: value for name, value in optional_details.items() if value}
    instance.record(UNDONE, None, details, by=tx.actor)
    restore_tasks(
        instance,
        record.get("cancelled", ()),
        withdrawn_task_ids=sorted(tasks_before.keys() - {change.after["id"] for change in changes}),
        reason=reason,
    )
    move_candidates(tx, *((change.before, change.after) for change in changes))
    emit_migration_events(instance, changes, previous_version, record["plan"], reason)


def _rename_incidents(instance: LockedInstance, renamed: Mapping[str, str]) -> None:
    """Give each open incident its step's old ID. The journal lacks those that have opened since the migration."""
    for row in OpenRows.read(instance.tx, instance.id).incidents if instance.incidents else ():
        element_id = renamed.get(row["element_id"], row["element_id"])
        Journal(instance.tx.connection).change(IncidentRow, row, element_id=element_id)


def _keep_later_changes(
    instance: LockedInstance, record: Mapping[str, Any], present: Columns, restored: Columns
) -> TaskChange:
    """Write what has changed since the migration back to a task that the journal has restored."""
    tx = instance.tx
    migrated = {**present, **journalled_values(record["rows"], TaskRow, present["id"])}
    after = dict(restored)
    for group in _COLUMN_GROUPS:
        if any(present[column] != migrated[column] for column in group):
            after |= {column: present[column] for column in group}
    for column in _CANDIDATE_COLUMNS:
        if added := [name for name in read_names(present[column]) if name not in read_names(migrated[column])]:
            after[column] = write_names(tuple(dict.fromkeys((*read_names(restored[column]), *added))))
    old_basis = _due_basis(record["counted"], present["id"])
    new_basis = _due_basis(record.get("counted_anew", ()), present["id"])
    if old_basis and new_basis and present["due_at"] != migrated["due_at"]:
        variables = visible_variables(tx, instance.id, present["wait_id"], present["part"])
        # The calendar, such as a new holiday, has moved the date. It was no person, so the old period applies again.
        if present["due_at"] == resolve_date(tx, new_basis[0], variables, new_basis[1]):
            after["due_at"] = resolve_date(tx, old_basis[0], variables, old_basis[1])
    change = TaskChange(present, after, old_basis)
    if tx.ports.release_on_migration and present["assignee"] != migrated["assignee"]:
        change = release_if_ineligible(instance, change, {})
    Journal(tx.connection).change(TaskRow, restored, **change.after)
    if after["due_at"] != restored["due_at"]:
        move_timers(tx, DueDateChange(instance, dict(restored), after["due_at"]))
    return change


def _due_basis(entries: Sequence[Sequence[Any]], task_id: int) -> tuple[object, dt.datetime] | None:
    return next(((due_date, since) for counted_id, due_date, since in entries if counted_id == task_id), None)
