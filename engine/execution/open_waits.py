"""Writes the rows for the points at which an instance has begun to wait.

The interpreter describes each point as a `Wait`. Depending on its kind, it becomes a user task, a timer job, an
external job, a subscription to a message or signal, or a job that starts a child instance. The column `part` names the
part of the instance's stored state that contains the waiting token.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping
from typing import Any, Final

from sqlalchemy import bindparam, update

from saanphaen.engine.bpmn.due_timers import fires_at_task_due_date
from saanphaen.engine.bpmn.model import Element
from saanphaen.engine.events import TaskCreated
from saanphaen.engine.execution import correlation
from saanphaen.engine.execution.candidates import add_candidates
from saanphaen.engine.execution.event_fields import instance_event_fields, task_event_fields
from saanphaen.engine.execution.jobs import insert_immediate_job, insert_jobs, job_values
from saanphaen.engine.execution.rows import write_names
from saanphaen.engine.execution.task_ids import insert_tasks
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.interpreter.contract import Wait, WaitKind
from saanphaen.engine.search_text import task_search_text
from saanphaen.engine.states import JobKind, TaskState
from saanphaen.engine.store import JobRow
from saanphaen.engine.store.job import OPEN as OPEN_JOB
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.store.task import NEVER

DEFAULT_PRIORITY: Final = 50

_JOB: Final = JobRow.__table__.c
_MOVE_DUE_TIMER: Final = Prepared(
    update(JobRow)
    .where(OPEN_JOB, _JOB.instance_id == bindparam("run"), _JOB.element_id == bindparam("event"))
    .where(_JOB.part == bindparam("of"), _JOB.kind == str(JobKind.TIMER))
    .values(due_at=bindparam("at"))
)

DueMoments = Mapping[str, tuple[dt.datetime | None, dt.datetime | None]]


def open_waits(tx: Transaction, instance: LockedInstance, waits: Iterable[Wait], due: DueMoments) -> None:
    """Write the rows of new waits. `due` has the due time and follow-up time of each task, by wait ID."""
    waits = list(waits)
    tasks = [
        _task_row(tx, instance, wait, *due.get(wait.id, (None, None)))
        for wait in waits
        if wait.kind is WaitKind.USER_TASK
    ]
    insert_tasks(tx, tasks)
    add_candidates(tx, *tasks)
    task_rows = iter(tasks)
    jobs: list[dict[str, Any]] = []
    subscriptions: list[dict[str, Any]] = []
    for wait in waits:
        if wait.kind is WaitKind.USER_TASK:
            row = next(task_rows)
            _record_task_created(tx, instance, wait, row)
            # A timer opens before its task if the task has had an incident, or is a later one of a sequence.
            move_due_timers(tx, instance, row, row["due_at"])
        elif wait.kind is WaitKind.JOB:
            jobs.append(_external_job(tx, instance, wait))
        elif wait.kind is WaitKind.TIMER:
            assert wait.due_at is not None
            due_at = _attached_task_due_at(instance, wait, waits, due) or wait.due_at
            jobs.append(job_values(tx, JobKind.TIMER, due_at, **_wait_columns(instance, wait)))
        elif wait.kind is WaitKind.CHILD:
            payload = start_child_payload(instance, wait)
            insert_immediate_job(tx, JobKind.START_CHILD, **_wait_columns(instance, wait), payload=payload)
        # A condition needs no row, as only its own variables trigger it.
        elif wait.kind is not WaitKind.CONDITION:
            subscriptions.append(_subscription(instance, wait))
    insert_jobs(tx, jobs)
    correlation.subscribe(tx, subscriptions)


def correlation_pair(wait: Wait) -> tuple[str, str | None] | None:
    """Return the name and key of a message wait, or None for other waits. A key of None accepts any key."""
    return (wait.message_name or "", wait.correlation_key) if wait.kind is WaitKind.MESSAGE else None


def _task_row(
    tx: Transaction, instance: LockedInstance, wait: Wait, due_at: dt.datetime | None, follow_up_at: dt.datetime | None
) -> dict[str, Any]:
    return {
        "instance_id": instance.id,
        "definition_id": instance.definition_id,
        "business_key": instance.business_key,
        "wait_id": wait.id,
        "part": wait.part,
        "element_id": wait.element_id,
        "name": wait.name or wait.element_id,
        "words": task_search_text(wait.name, instance.deployed.process.elements[wait.element_id].name),
        "state": str(TaskState.ASSIGNED if wait.assignee else TaskState.CREATED),
        "assignee": wait.assignee or None,
        "candidate_groups": write_names(wait.candidate_groups),
        "candidate_users": write_names(wait.candidate_users),
        "handed_by": None,
        "form_id": wait.form_id,
        "due_at": due_at,
        "follow_up_at": follow_up_at,
        "priority": DEFAULT_PRIORITY if wait.priority is None else wait.priority,
        "created_at": tx.now,
        "claimed_at": None,
        "ended_at": None,
        "completed_by": None,
    }


def _record_task_created(tx: Transaction, instance: LockedInstance, wait: Wait, row: dict[str, Any]) -> None:
    details: dict[str, object] = {"task": str(row["id"])}
    if row["due_at"] is not None:
        details["due_at"] = row["due_at"]
    if wait.assignee:
        details["assignee"] = wait.assignee
    instance.record("task_created", wait.element_id, details)
    facts = {**instance_event_fields(tx, instance), **task_event_fields(row)}
    properties = instance.deployed.process.elements[wait.element_id].properties
    # A task that resumes an earlier one inherits either its due times (`moments`) or the start of its period.
    if (resumed := wait.resumed) is not None:
        facts |= {"resumes": resumed.task} if resumed.moments is not None else {"counted_from": resumed.since}
    tx.emit(TaskCreated(**facts, due_date=wait.due_date, properties=properties))


def _attached_task_due_at(
    instance: LockedInstance, timer: Wait, waits: list[Wait], due: DueMoments
) -> dt.datetime | None:
    """Return the task's due time, or `NEVER`, for a boundary timer that follows it. Any other timer gives None."""
    element = instance.deployed.process.elements[timer.element_id]
    if element.attached_to is None or not fires_at_task_due_date(element):
        return None
    host = instance.deployed.process.elements[element.attached_to]
    tasks = [wait for wait in waits if wait.element_id == host.id and timer.part in boundary_parts(host, wait.part)]
    if not tasks:  # The task is open already, or opens later. `postponed_time` checks this time before it fires.
        return None
    return min(due.get(task.id, (None, None))[0] or NEVER for task in tasks)


def move_due_timers(
    tx: Transaction, instance: LockedInstance, task_row: Mapping[str, Any], due_at: dt.datetime | None
) -> None:
    """Move the timers that wait until a task is due. Without a due date, they never fire."""
    elements = instance.deployed.process.elements
    task = elements[task_row["element_id"]]
    for event in (event for event in task.boundary if fires_at_task_due_date(elements[event])):
        for part in boundary_parts(task, task_row["part"]):
            _MOVE_DUE_TIMER.put(tx.connection, {"run": instance.id, "event": event, "of": part, "at": due_at or NEVER})
        tx.note_due_time(due_at or NEVER)


def boundary_parts(task: Element, part: str) -> list[str]:
    """Return the state parts that can hold the boundary events of a task in `part`.

    The instances of a parallel multi-instance task share their events, which are in an enclosing part.
    """
    if task.multi_instance is None or task.multi_instance.sequential:
        return [part]
    segments = part.split(".")
    return [".".join(segments[:length]) for length in range(len(segments))]


def _external_job(tx: Transaction, instance: LockedInstance, wait: Wait) -> dict[str, Any]:
    payload = {"variables": wait.variables, "headers": dict(wait.headers)}
    values = job_values(tx, JobKind.EXTERNAL, tx.now, **_wait_columns(instance, wait), type=wait.type, payload=payload)
    if wait.retries is not None:
        values["retries"] = max(1, wait.retries)
    return values


def _subscription(instance: LockedInstance, wait: Wait) -> dict[str, Any]:
    return {
        **_wait_columns(instance, wait),
        "kind": str(wait.kind),
        "name": wait.message_name or "",
        "correlation_key": wait.correlation_key,
    }


def start_child_payload(instance: LockedInstance, wait: Wait) -> dict[str, object]:
    """Return the payload of the job that starts a call activity's child instance."""
    # An input mapping to `business_key` sets the child's business key. Otherwise the child inherits the parent's.
    mapped_key = wait.variables.get("business_key")
    return {
        "process_id": wait.process_id,
        "binding": wait.binding,
        "version_tag": wait.version_tag,
        "version": wait.version,
        "variables": wait.variables,
        "business_key": mapped_key if isinstance(mapped_key, str) else instance.business_key,
        **({"failed": wait.failed} if wait.failed else {}),
    }


def _wait_columns(instance: LockedInstance, wait: Wait) -> dict[str, Any]:
    return {
        "definition_id": instance.definition_id,
        "instance_id": instance.id,
        "element_id": wait.element_id,
        "wait_id": wait.id,
        "part": wait.part,
    }
