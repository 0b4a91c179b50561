"""Applies a migration to a locked instance, and stores the snapshot with which `undo` reverses it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from sqlalchemy import bindparam, update

from saanphaen.engine import codec
from saanphaen.engine.events import InstanceMigrated, TaskMigrated
from saanphaen.engine.execution.candidates import move_candidates
from saanphaen.engine.execution.effects import EffectWriter
from saanphaen.engine.execution.event_fields import instance_event_fields, task_event_fields
from saanphaen.engine.execution.jobs import continue_later, hold_jobs, retry_job
from saanphaen.engine.execution.open_rows import CALL_JOB_KINDS, OpenRows
from saanphaen.engine.execution.open_waits import start_child_payload
from saanphaen.engine.execution.rows import Columns, read_names
from saanphaen.engine.execution.stepper import refresh_element_instances, save_state
from saanphaen.engine.execution.transaction import LockedInstance
from saanphaen.engine.interpreter.contract import WaitClosed, WaitOpened
from saanphaen.engine.migration.assignees import release_if_ineligible
from saanphaen.engine.migration.plan import MigrationPlan
from saanphaen.engine.migration.preview import HEAD, MigrationPreview, TaskChange
from saanphaen.engine.migration.rows import MIGRATED, Journal
from saanphaen.engine.migration.snapshots import save_snapshot
from saanphaen.engine.states import InstanceState, JobKind, JobState
from saanphaen.engine.store import IncidentRow, InstanceRow, JobRow, SubscriptionRow, TaskRow

_JOB_COLUMNS: Final = JobRow.__table__.c
_INSTANCE_COLUMNS: Final = InstanceRow.__table__.c
_UPDATE_VERSION: Final = (
    update(InstanceRow).where(_INSTANCE_COLUMNS.id == bindparam("run")).values(definition_id=bindparam("version"))
)
_UPDATE_TIMER_START: Final = (
    update(JobRow)
    .where(
        _JOB_COLUMNS.instance_id == bindparam("run"),
        _JOB_COLUMNS.wait_id == bindparam("wait"),
        _JOB_COLUMNS.state == str(JobState.WAITING),
    )
    .values(created_at=bindparam("since"))
)


def apply_migration(
    instance: LockedInstance,
    plan: MigrationPlan,
    preview: MigrationPreview,
    stored_parts: Mapping[str, bytes],
    *,
    reason: str,
) -> None:
    """Write the previewed changes to the database, with the snapshot needed to undo them."""
    tx = instance.tx
    migrated = preview.migrated
    assert migrated.process is not None
    assert migrated.change is not None
    previous_version = instance.deployed.definition.version
    switch_version(instance, plan.target)
    renamed = {old: new for old, new in migrated.element_map.items() if old != new}
    instance.record(MIGRATED, None, _audit_details(instance, preview, plan, renamed, reason), by=tx.actor)
    instance.task_cancel_reason = reason
    effect_writer = EffectWriter(tx, instance, preview.effects)
    effect_writer.prepare(migrated.process.variables)
    effect_writer.write(submitted={}, handled=frozenset())
    instance.task_cancel_reason = ""
    for wait_id, (_choice, since) in migrated.new_timers.items():
        tx.connection.execute(_UPDATE_TIMER_START, {"run": instance.id, "wait": wait_id, "since": since})
    if tx.ports.release_on_migration:
        preview.tasks = [release_if_ineligible(instance, change, preview.named_assignees) for change in preview.tasks]
    journal, dropped_subscriptions = _migrate_rows(instance, plan, preview)
    save_state(instance, migrated.change, preview.parts)
    instance.state_head = instance.state_head or preview.parts[HEAD]
    refresh_element_instances(instance)
    if migrated.needs_continuation:
        continue_later(instance, 0)
    if instance.state is InstanceState.SUSPENDED:
        hold_jobs(tx, instance.id, hold=True)
    remaining_task_ids = {change.before["id"] for change in preview.tasks}
    # The keys are stored. `opened` has the new waits, `dropped` the deleted subscriptions, `cancelled` the cancelled
    # tasks, and `counted` the old due date setting and period start of each task whose due date was recalculated.
    # `counted_anew` has the new setting and start.
    undo_record = {
        "plan": plan.id,
        "source": plan.source,
        "renamed": {new: old for old, new in renamed.items()},
        "rows": journal.lines,
        "opened": [
            [effect.wait.id, str(effect.wait.kind)] for effect in preview.effects if isinstance(effect, WaitOpened)
        ],
        "dropped": dropped_subscriptions,
        "cancelled": [row for row in preview.open_rows.tasks if row["id"] not in remaining_task_ids],
        "counted": [
            [change.before["id"], *change.previous_due_basis] for change in preview.tasks if change.previous_due_basis
        ],
        "counted_anew": [[change.before["id"], *change.due_basis] for change in preview.tasks if change.due_basis],
    }
    save_snapshot(instance, migrated.change, stored_parts, undo_record)
    emit_migration_events(instance, preview.tasks, previous_version, plan.id, reason)


def retry_stuck(instance: LockedInstance, preview: MigrationPreview) -> None:
    """Retry the tokens that were stuck in the old version."""
    for job in preview.open_rows.jobs:
        is_failed_continuation = (job["kind"], job["state"]) == (JobKind.CONTINUE, JobState.FAILED)
        if is_failed_continuation and job["wait_id"] in preview.migrated.stuck:
            retry_job(instance, job["id"])


def switch_version(instance: LockedInstance, definition_id: int) -> None:
    """Point an instance at another version."""
    instance.tx.connection.execute(_UPDATE_VERSION, {"run": instance.id, "version": definition_id})
    instance.switch_version(definition_id)


def _audit_details(
    instance: LockedInstance, preview: MigrationPreview, plan: MigrationPlan, renamed: Mapping[str, str], reason: str
) -> Mapping[str, object]:
    verdict = preview.verdict
    previous = instance.tx.models.get(instance.tx.connection, plan.source)
    details: dict[str, object] = {
        "plan": verdict.plan_id,
        "from": previous.definition.version,
        "to": instance.deployed.definition.version,
        "steps": [list(step) for step in verdict.steps],
    }
    times = [[time.element_id, str(time.choice), time.before, time.after] for time in verdict.times]
    optional_details = {"times": times, "passed_over": list(verdict.passed_over), "renamed": renamed, "reason": reason}
    # The steps are stored with their names, which a later version may not have.
    old = previous.process
    new = instance.deployed.process
    skipped = [*(new.elements[step] for step in verdict.skipped), *(old.elements[step] for step in verdict.final_steps)]
    returned_to = [new.elements[step] for step in preview.migrated.approvals.returned_to]
    optional_details |= {
        key: [[step.id, step.name or step.id] for step in steps]
        for key, steps in (("skipped", skipped), ("returned_to", returned_to))
    }
    optional_details["legal_bases"] = {step: plan.legal_bases[step].strip() for step in verdict.protected}
    optional_details["passed_to"] = new_holders(preview.tasks)
    return details | {name: value for name, value in optional_details.items() if value}


def new_holders(changes: Sequence[TaskChange]) -> dict[str, list[str]]:
    """Return, by task ID, the people and groups that have or may claim a task only after its change."""
    gains = {str(change.after["id"]): sorted(_holders(change.after) - _holders(change.before)) for change in changes}
    return {task_id: gained for task_id, gained in gains.items() if gained}


def _holders(task: Columns) -> set[str]:
    if task["assignee"]:
        return {task["assignee"]}
    return {*read_names(task["candidate_users"]), *read_names(task["candidate_groups"])}


# -- rows -----------------------------------------------------------------------------------------------------------


def _migrate_rows(
    instance: LockedInstance, plan: MigrationPlan, preview: MigrationPreview
) -> tuple[Journal, list[dict[str, Any]]]:
    """Point the remaining rows at the new version. Return the journal and the dropped subscriptions."""
    tx = instance.tx
    related_rows = preview.open_rows
    journal = Journal(instance.tx.connection)
    closed_wait_ids = {effect.wait_id for effect in preview.effects if isinstance(effect, WaitClosed)}
    dropped = []
    element_map = {**plan.elements, **dict(preview.verdict.steps)}

    def map_element(element_id: str | None) -> str | None:
        return element_map.get(element_id, element_id) if element_id is not None else None

    for change in preview.tasks:
        journal.change(TaskRow, change.before, **change.after)
        # An undo needs these even if they are unchanged, to notice a later due date or claim.
        before, after = ({name: row[name] for name in ("due_at", "assignee")} for row in (change.before, change.after))
        journal.note(TaskRow, change.before["id"], before, after)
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
            tx.note_due_time(timer_changes["due_at"])
    _migrate_unstarted_calls(instance, preview, journal)
    _note_failed_calls(related_rows, journal)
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


def _migrate_unstarted_calls(instance: LockedInstance, preview: MigrationPreview, journal: Journal) -> None:
    """Give each job that failed to start a child the call of the new version, which a retry then starts."""
    changed_waits = {retained.id: retained.wait for retained in preview.migrated.retained_waits}
    for job in preview.open_rows.jobs:
        if job["kind"] == JobKind.START_CHILD and (wait := changed_waits[job["wait_id"]]) is not None:
            journal.change(JobRow, job, payload=codec.dumps(start_child_payload(instance, wait)).decode())


def _note_failed_calls(open_rows: OpenRows, journal: Journal) -> None:
    """Make a retry of a failed call prevent an undo. The retry need not change the parent's state, so record its rows.

    A retry that fails again leaves the job as it was, but closes the incident and opens another.
    """
    jobs = {job["id"]: job for job in open_rows.jobs if job["kind"] in CALL_JOB_KINDS}
    incidents = [incident for incident in open_rows.incidents if incident["job_id"] in jobs]
    for row_class, rows in ((JobRow, list(jobs.values())), (IncidentRow, incidents)):
        for row in rows:
            journal.note(row_class, row["id"], {"state": row["state"]}, {"state": row["state"]})


def emit_migration_events(
    instance: LockedInstance, changes: Sequence[TaskChange], previous_version: int, plan_id: str, reason: str
) -> None:
    """Emit the migration events, so that the host's listeners can update their own records."""
    tx = instance.tx
    facts = instance_event_fields(instance.tx, instance)
    tx.emit(InstanceMigrated(**facts, previous_version=previous_version, plan_id=plan_id))
    for change in changes:
        due_date, since = change.due_basis or (None, None)
        old_groups, new_groups = (read_names(row["candidate_groups"]) for row in (change.before, change.after))
        tx.emit(
            TaskMigrated(
                **facts,
                **task_event_fields(dict(change.after)),
                previous_assignee=change.before["assignee"],
                previous_due_at=change.before["due_at"],
                reason=reason,
                due_date=due_date,
                counted_from=since,
                properties=instance.deployed.process.elements[change.after["element_id"]].properties,
                further_groups=tuple(group for group in new_groups if group not in old_groups),
            )
        )
