"""Registers the message, signal, timer and conditional start events of a process's newest version."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from dataclasses import asdict
from typing import Any, Final

from sqlalchemy import bindparam, delete, insert, select, update

from saanphaen.engine.bpmn.model import Element, EventDefinition, EventKind, Expression, Process
from saanphaen.engine.bpmn.starts import awaited_events, triggered_starts
from saanphaen.engine.execution.jobs import insert_jobs, job_values
from saanphaen.engine.execution.rows import Columns
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.execution.working_days import working_day_functions
from saanphaen.engine.feel import FeelError, compile_expression
from saanphaen.engine.interpreter.contract import StepFailed
from saanphaen.engine.interpreter.timers import Cycle, UnreadableTimer, resolve_timer
from saanphaen.engine.states import JobKind, JobState
from saanphaen.engine.store import DefinitionRow, JobRow, SubscriptionRow
from saanphaen.engine.store.job import OPEN

_JOB: Final = JobRow.__table__.c
_SUBSCRIPTION: Final = SubscriptionRow.__table__.c
_DEFINITION: Final = DefinitionRow.__table__.c
_VERSIONS: Final = select(_DEFINITION.id).where(_DEFINITION.key == bindparam("process"))
_DROP_SUBSCRIPTIONS: Final = delete(SubscriptionRow).where(
    _SUBSCRIPTION.definition_id.in_(_VERSIONS.scalar_subquery()), _SUBSCRIPTION.instance_id.is_(None)
)
_DROP_TIMERS: Final = (
    update(JobRow)
    .where(_JOB.definition_id.in_(_VERSIONS.scalar_subquery()), _JOB.instance_id.is_(None))
    .where((_JOB.kind == str(JobKind.TIMER)) | _JOB.held, OPEN)
    .values(state=str(JobState.CANCELLED))
)
_SUBSCRIBE: Final = insert(SubscriptionRow)
_START_EVENT_KINDS: Final = frozenset({EventKind.TIMER, EventKind.MESSAGE, EventKind.SIGNAL, EventKind.CONDITIONAL})


def replace_start_events(tx: Transaction, definition_id: int, process: Process) -> None:
    """Activate the start events of a new process version, and deactivate those of its older versions."""
    tx.connection.execute(_DROP_SUBSCRIPTIONS, {"process": process.id})
    tx.connection.execute(_DROP_TIMERS, {"process": process.id})
    for element, event in _start_events(process):
        if event.kind is EventKind.TIMER:
            timer = _first_timer(tx, definition_id, element, event)
            # Record which of the events this timer is.
            if element.parallel_multiple and len(element.events) > 1:
                timer["wait_id"] = str(element.events.index(event))
            insert_jobs(tx, [timer])
        else:
            name = event.message.name if event.message is not None else event.name
            row = {
                "kind": str(event.kind),
                "name": element.id if event.kind is EventKind.CONDITIONAL else _evaluate_name(tx, element, name),
                "correlation_key": None,
                "definition_id": definition_id,
                "instance_id": None,
                "element_id": element.id,
                "wait_id": None,
                "part": None,
                "message_id": None,
                "created_at": tx.now,
            }
            tx.connection.execute(_SUBSCRIBE, row)


def next_start_timer(tx: Transaction, job: Columns, payload: Mapping[str, Any]) -> None:
    """Schedule the next firing of a repeating start timer, counted from the start of its cycle."""
    if "period" not in payload:
        return
    cycle = Cycle(**payload).following(tx.now, tx.config.zone)
    if cycle is not None:
        timer = _timer_job(tx, job["definition_id"], job["element_id"], cycle)
        insert_jobs(tx, [timer | {"wait_id": job["wait_id"]}])


def _start_events(process: Process) -> Iterator[tuple[Element, EventDefinition]]:
    for element in triggered_starts(process):
        for event in awaited_events(element):
            if event.kind in _START_EVENT_KINDS:
                yield element, event


def _first_timer(tx: Transaction, definition_id: int, element: Element, event: EventDefinition) -> dict[str, Any]:
    assert event.timer is not None
    value = _evaluate(tx, element, event.timer.value)
    until = None if event.timer.until is None else _evaluate(tx, element, event.timer.until)
    try:
        due = resolve_timer(event.timer, value, tx.now, tx.config.zone, until)
    except UnreadableTimer as error:
        raise StepFailed(element.id, "timer_error", str(error)) from error
    return _timer_job(tx, definition_id, element.id, due)


def _timer_job(tx: Transaction, definition_id: int, element_id: str, due: dt.datetime | Cycle) -> dict[str, Any]:
    due_at, payload = (due.due(tx.config.zone), asdict(due)) if isinstance(due, Cycle) else (due, {})
    payload = {name: value for name, value in payload.items() if value is not None or name not in ("until", "zone")}
    return job_values(tx, JobKind.TIMER, due_at, definition_id=definition_id, element_id=element_id, payload=payload)


def _evaluate_name(tx: Transaction, element: Element, expression: Expression | None) -> str:
    value = _evaluate(tx, element, expression)
    if not isinstance(value, str) or not value:
        raise StepFailed(element.id, "expression_error", f"Expected a name, but got {value!r}.")
    return value


def _evaluate(tx: Transaction, element: Element, expression: Expression | None) -> object:
    if expression is None:
        raise StepFailed(element.id, "expression_error", "Expected a value of the start event, but there is none.")
    if not expression.is_feel:
        return expression.text
    try:
        functions = working_day_functions(tx.ports, lambda: tx.session)
        return compile_expression(expression.text).evaluate(
            {}, now=tx.now, zone=tx.config.zone, functions=functions, names_are_variables=True
        )
    except FeelError as error:
        raise StepFailed(element.id, "expression_error", f"{expression.text!r}: {error}") from error
