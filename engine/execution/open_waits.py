"""New wait states as rows: tasks with their candidates, timers, external work, subscriptions, children to start."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping
from typing import Any, Final

from engine.bpmn.model import Element
from engine.events import TaskCreated
from engine.execution import correlation
from engine.execution.candidates import add_candidates
from engine.execution.event_fields import run_facts, task_facts
from engine.execution.jobs import insert_immediate, insert_jobs, job_values
from engine.execution.rows import write_names
from engine.execution.task_ids import insert_tasks
from engine.execution.transaction import Run, Transaction
from engine.interpreter.contract import Wait, WaitKind
from engine.search_text import own_words
from engine.states import JobKind, TaskState

DEFAULT_PRIORITY: Final = 50

_AT: Final = "saanphaen:at"
_DUE: Final = "due"

DueMoments = Mapping[str, tuple[dt.datetime | None, dt.datetime | None]]


def open_waits(tx: Transaction, run: Run, waits: Iterable[Wait], due: DueMoments) -> None:
    """Write the rows of new waits; `due` holds due and follow-up moments of tasks by wait."""
    waits = list(waits)
    tasks = [_task(tx, run, wait, *due.get(wait.id, (None, None))) for wait in waits if wait.kind is WaitKind.USER_TASK]
    insert_tasks(tx, tasks)
    add_candidates(tx, *tasks)
    opened = iter(tasks)
    later: list[dict[str, Any]] = []
    subscriptions: list[dict[str, Any]] = []
    for wait in waits:
        if wait.kind is WaitKind.USER_TASK:
            _tell(tx, run, wait, next(opened))
        elif wait.kind is WaitKind.JOB:
            later.append(_external_job(tx, run, wait))
        elif wait.kind is WaitKind.TIMER:
            assert wait.due_at is not None
            due_at = _due_of_host(run, wait, waits, due) or wait.due_at
            later.append(job_values(tx, JobKind.TIMER, due_at, **_of(run, wait)))
        elif wait.kind is WaitKind.CHILD:
            _start_child(tx, run, wait)
        elif wait.kind is not WaitKind.CONDITION:  # which only changes of its own variables end
            subscriptions.append(_subscription(run, wait))
    insert_jobs(tx, later)
    correlation.subscribe(tx, subscriptions)


def correlation_pair(wait: Wait) -> tuple[str, str | None] | None:
    """Return name and key of a wait for a message; without a key it takes any."""
    return (wait.message_name or "", wait.correlation_key) if wait.kind is WaitKind.MESSAGE else None


def _task(
    tx: Transaction, run: Run, wait: Wait, due_at: dt.datetime | None, follow_up_at: dt.datetime | None
) -> dict[str, Any]:
    return {
        "instance_id": run.id,
        "definition_id": run.definition_id,
        "business_key": run.business_key,
        "wait_id": wait.id,
        "part": wait.part,
        "element_id": wait.element_id,
        "name": wait.name or wait.element_id,
        "words": own_words(wait.name, run.deployed.process.elements[wait.element_id].name),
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


def _tell(tx: Transaction, run: Run, wait: Wait, row: dict[str, Any]) -> None:
    details: dict[str, object] = {"task": str(row["id"])}
    if row["due_at"] is not None:
        details["due_at"] = row["due_at"]
    if wait.assignee:
        details["assignee"] = wait.assignee
    run.record("task_created", wait.element_id, details)
    facts = {**run_facts(tx, run), **task_facts(row)}
    properties = run.deployed.process.elements[wait.element_id].properties
    if (resumed := wait.resumed) is not None:
        facts |= {"resumes": resumed.task} if resumed.moments is not None else {"counted_from": resumed.since}
    tx.emit(TaskCreated(**facts, due_date=wait.due_date, properties=properties))


def _due_of_host(run: Run, timer: Wait, waits: list[Wait], due: DueMoments) -> dt.datetime | None:
    """Return when the task is due at whose boundary a timer stands for that; None for any other timer."""
    element = run.deployed.process.elements[timer.element_id]
    if element.attached_to is None or not stands_for_due(element):
        return None
    return next((due[wait.id][0] for wait in waits if wait.element_id == element.attached_to and wait.id in due), None)


def stands_for_due(element: Element) -> bool:
    """Tell whether a timer event comes when the task at whose boundary it is falls due, however that moves."""
    return element.properties.get(_AT) == _DUE


def _external_job(tx: Transaction, run: Run, wait: Wait) -> dict[str, Any]:
    payload = {"variables": wait.variables, "headers": dict(wait.headers)}
    values = job_values(tx, JobKind.EXTERNAL, tx.now, **_of(run, wait), type=wait.type, payload=payload)
    if wait.retries is not None:
        values["retries"] = max(1, wait.retries)
    return values


def _subscription(run: Run, wait: Wait) -> dict[str, Any]:
    return {
        **_of(run, wait),
        "kind": str(wait.kind),
        "name": wait.message_name or "",
        "correlation_key": wait.correlation_key,
    }


def _start_child(tx: Transaction, run: Run, wait: Wait) -> None:
    # The caller may name its child by an input mapping to `business_key`; else the child bears the caller's name.
    named = wait.variables.get("business_key")
    insert_immediate(
        tx,
        JobKind.START_CHILD,
        **_of(run, wait),
        payload={
            "process_id": wait.process_id,
            "binding": wait.binding,
            "version_tag": wait.version_tag,
            "version": wait.version,
            "variables": wait.variables,
            "business_key": named if isinstance(named, str) else run.business_key,
        },
    )


def _of(run: Run, wait: Wait) -> dict[str, Any]:
    return {
        "definition_id": run.definition_id,
        "instance_id": run.id,
        "element_id": wait.element_id,
        "wait_id": wait.id,
        "part": wait.part,
    }
