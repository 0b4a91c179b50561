"""Executes each kind of internal job. The caller claims the job in the same transaction.

A job either advances an existing instance or starts a new one. Its `wait_id` identifies the point at which the instance
waits, and `part` names the piece of the saved state that contains that point. A child is an instance that a call
activity started. An isolated instance is confined to its tenant.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping
from typing import Any, Final

from sqlalchemy import bindparam, select

from saanphaen.engine.bpmn.model import Element, EventKind
from saanphaen.engine.bpmn.starts import awaited_events
from saanphaen.engine.execution import correlation, stepper
from saanphaen.engine.execution.close_waits import close_instance
from saanphaen.engine.execution.reserved import without_decision_results
from saanphaen.engine.execution.rows import AnyRow, Columns
from saanphaen.engine.execution.start_events import next_start_timer
from saanphaen.engine.execution.stepper import LoadedProcess, StepFailed
from saanphaen.engine.execution.tenants import call_refusal, has_restricted_author
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.services.authority import start_refusal
from saanphaen.engine.services.parallel_starts import StartTrigger, collect_start_trigger, parallel_trigger_index
from saanphaen.engine.services.starting import find_called_version, message_start_variables, start_instance
from saanphaen.engine.services.steering import steering_variables_to_drop
from saanphaen.engine.states import InstanceState, JobKind
from saanphaen.engine.store import InstanceRow

_INSTANCE: Final = InstanceRow.__table__.c
_SELECT_CALLER: Final = select(
    _INSTANCE.parent_id, _INSTANCE.root_id, _INSTANCE.tenant, _INSTANCE.isolated, _INSTANCE.business_key
).where(_INSTANCE.id == bindparam("key"))

Job = Columns


def run_in_instance(tx: Transaction, instance: LockedInstance, job: Job, payload: Mapping[str, Any]) -> None:
    """Run a job in an instance that the caller has locked."""
    _INSTANCE_JOB_HANDLERS[JobKind(job["kind"])](tx, instance, job, payload)
    instance.save()
    tx.dispatch()


def run_start_job(tx: Transaction, job: Job, payload: Mapping[str, Any]) -> None:
    """Run a job that starts an instance."""
    _START_JOB_HANDLERS[JobKind(job["kind"])](tx, job, payload)
    tx.dispatch()


def _fire_timer(tx: Transaction, instance: LockedInstance, job: Job, _payload: Mapping[str, Any]) -> None:
    instance.record("timer_fired", job["element_id"], _lateness(tx, job))
    wait_id = job["wait_id"]
    part = job["part"]
    stepper.advance(instance, lambda process: process.fire(wait_id, part), part=part)


def _continue(_tx: Transaction, instance: LockedInstance, job: Job, payload: Mapping[str, Any]) -> None:
    """Restart a step, retry a token or simply advance the instance, as the job specifies."""
    if payload.get("anew"):
        wait_id = job["wait_id"]
        part = job["part"]
        stepper.advance(instance, lambda process: process.redispatch_job(wait_id, part), part=part)
        return
    if (token := job["wait_id"]) is not None:
        stepper.advance(instance, lambda process: process.take_up(token), defer_on_failure=False, retried=token)
        return
    stepper.advance(instance, _no_action, defer_on_failure=False, steps_before=payload.get("steps", 0))


def _deliver_message(tx: Transaction, instance: LockedInstance, job: Job, payload: Mapping[str, Any]) -> None:
    message_id = payload["message"]
    wait_id = job["wait_id"]
    part = job["part"]
    if not correlation.expects_message(tx, instance.id, wait_id, message_id):
        return  # The operation that removed the wait has already forwarded the message.
    message = correlation.read_message(tx, message_id)
    variables = stepper.read_variables(message.variables)
    # An ordinary message must not set the results of protected decisions, such as approvals.
    if tx.ports.reserved is not None and message.name not in tx.ports.reserved.messages:
        variables = without_decision_results(instance, [job["element_id"]], variables)
    # A tenant's message must not set the variables that choose who gets a task.
    ignored = steering_variables_to_drop(instance, [job["element_id"]], variables) if message.tenant else set()
    variables = {name: value for name, value in variables.items() if name not in ignored}
    tx.messages_in_delivery.add(message_id)
    details = {"name": message.name, "key": message.correlation_key, "message": message_id, "variables": variables}
    if ignored:
        details["ignored"] = sorted(ignored)
    instance.record("message_received", job["element_id"], details)
    key = message.correlation_key
    stepper.advance(
        instance, lambda process: process.fire(wait_id, part, variables, key), part=part, submitted=variables
    )
    correlation.release_subscription(tx, instance.id, wait_id, message_id)


def _deliver_signal(_tx: Transaction, instance: LockedInstance, _job: Job, payload: Mapping[str, Any]) -> None:
    elements = [element for *_wait, element in payload["waits"]]
    variables = without_decision_results(instance, elements, payload["variables"])
    ignored = steering_variables_to_drop(instance, elements, variables) if payload.get("tenant") else set()
    variables = {name: value for name, value in variables.items() if name not in ignored}
    waits = [(wait_id, part) for wait_id, part, _element in payload["waits"]]
    details = {"name": payload["signal"], "variables": variables}
    if ignored:
        details["ignored"] = sorted(ignored)
    instance.record("signal_received", elements[0], details)
    stepper.advance(instance, lambda process: process.signal(waits, variables), part=waits[0][1], submitted=variables)


def _deliver_child_reports(_tx: Transaction, instance: LockedInstance, job: Job, payload: Mapping[str, Any]) -> None:
    # "told" lists several reports in order. Without it, the payload is the only report.
    for report in payload.get("told") or (payload,):
        if instance.state is not InstanceState.ACTIVE or not stepper.is_waiting(instance, job["wait_id"], job["part"]):
            return  # The parent left the call activity, either concurrently or because of an earlier report.
        _apply_child_report(instance, job, {"child": str(payload["child"])}, report)


def _apply_child_report(
    instance: LockedInstance, job: Job, child: Mapping[str, Any], report: Mapping[str, Any]
) -> None:
    """Pass a child instance's completion, error or escalation to the parent's call activity."""
    wait_id = job["wait_id"]
    part = job["part"]
    variables = dict(report.get("variables") or {})
    escalation = report.get("escalation")
    error = report.get("error")
    if escalation is None and error is None:
        instance.record("child_completed", job["element_id"], child)
        failed = report.get("failed")
        stepper.advance(instance, lambda process: process.child_completed(wait_id, part, variables, failed), part=part)
        return
    # "handed" holds the variables that the error or escalation carries.
    event_variables = dict(report.get("handed") or {})

    def throw(process: LoadedProcess) -> None:
        process.apply_child_variables(wait_id, part, variables)
        if error is not None:
            process.throw_error(wait_id, part, error, report.get("message") or "", event_variables)
        else:
            process.escalate(wait_id, part, str(escalation), event_variables)

    kind = "child_escalated" if error is None else "child_failed"
    instance.record(kind, job["element_id"], {**child, "code": error or escalation})
    stepper.advance(instance, throw, part=part)


def _cancel_child(tx: Transaction, instance: LockedInstance, _job: Job, _payload: Mapping[str, Any]) -> None:
    close_instance(tx, instance, InstanceState.CANCELLED, "caller_left")


def _start_child(tx: Transaction, job: Job, payload: Mapping[str, Any]) -> None:
    parent = job["instance_id"]
    caller = _caller_of(tx, job)
    definition_id = find_called_version(tx, job["definition_id"], payload)
    key = payload.get("business_key")
    isolated = caller.isolated or has_restricted_author(tx, job["definition_id"])
    if isolated and (refusal := call_refusal(tx, definition_id, None if key == caller.business_key else key)):
        raise StepFailed(job["element_id"], "process_not_found", refusal)
    start_instance(
        tx,
        definition_id,
        dict(payload["variables"]),
        cause={"parent": str(parent), "element": job["element_id"]},
        failed=payload.get("failed"),
        business_key=key,
        parent_id=parent,
        parent_wait_id=job["wait_id"],
        parent_part=job["part"],
        parent_element_id=job["element_id"],
        root_id=caller.root_id,
        tenant=caller.tenant,
        isolated_in=caller.tenant if isolated else "",
    )


def _start_by_timer(tx: Transaction, job: Job, payload: Mapping[str, Any]) -> None:
    next_start_timer(tx, job, payload)
    cause = {"timer": job["element_id"], **_lateness(tx, job)}
    # If a start event needs several triggers, the job's `wait_id` is the index of this timer among them.
    trigger_index = None if job["wait_id"] is None else int(job["wait_id"])
    _trigger_start_event(tx, job, trigger_index, StartTrigger(trigger_index or 0, {}, cause))


def _start_by_message(tx: Transaction, job: Job, payload: Mapping[str, Any]) -> None:
    message_id = payload["message"]
    message = correlation.read_message(tx, message_id)
    correlation.lock_correlation(tx, [(message.name, message.correlation_key)])
    if correlation.has_instance_started_by(tx, message.name, message.correlation_key, tenant=message.tenant):
        correlation.return_to_buffer(tx, message_id)
        return
    start = _start_event_of(tx, job)
    trigger_index = parallel_trigger_index(start, EventKind.MESSAGE, message.name)
    variables = message_start_variables(start, message.correlation_key, stepper.read_variables(message.variables))
    cause = {"message": message.name, "key": message.correlation_key}
    trigger = StartTrigger(
        part=trigger_index or 0,
        variables=variables,
        cause=cause,
        message=message_id,
        message_name=message.name,
        key=message.correlation_key,
        tenant=message.tenant,
    )
    instance = _trigger_start_event(
        tx, job, trigger_index, trigger, message_name=message.name, message_key=message.correlation_key or None
    )
    if instance is not None:
        correlation.set_receiver(tx, message_id, instance.id)


def _start_by_signal(tx: Transaction, job: Job, payload: Mapping[str, Any]) -> None:
    trigger_index = parallel_trigger_index(_start_event_of(tx, job), EventKind.SIGNAL, payload["signal"])
    trigger = StartTrigger(
        trigger_index or 0, dict(payload["variables"]), {"signal": payload["signal"]}, tenant=payload.get("tenant", "")
    )
    _trigger_start_event(tx, job, trigger_index, trigger)


def _trigger_start_event(
    tx: Transaction, job: Job, trigger_index: int | None, trigger: StartTrigger, **columns: Any
) -> LockedInstance | None:
    """Start an instance, or store the trigger if the start event is still waiting for other triggers."""
    # A process can send the event too, and a newer version can have been deployed since it was sent.
    if refusal := start_refusal(tx, job["definition_id"], trigger.variables):
        raise StepFailed(job["element_id"], "start_refused", str(refusal))
    if trigger_index is not None:
        return collect_start_trigger(
            tx, job["definition_id"], job["element_id"], len(awaited_events(_start_event_of(tx, job))), trigger
        )
    start_options = {
        "start_element_id": job["element_id"],
        "cause": trigger.cause,
        "isolated_in": trigger.tenant,
        **columns,
    }
    return start_instance(tx, job["definition_id"], trigger.variables, **start_options)


def _start_event_of(tx: Transaction, job: Job) -> Element:
    return tx.models.get(tx.connection, job["definition_id"]).process.elements[job["element_id"]]


def _no_action(_process: LoadedProcess) -> None:
    """Do nothing, because advancing an instance needs no prior action."""


def _lateness(tx: Transaction, job: Job) -> dict[str, object]:
    late = tx.now - job["due_at"]
    return {"due_at": job["due_at"], "late": max(dt.timedelta(0), late)}


def _caller_of(tx: Transaction, job: Job) -> AnyRow:
    """Read the calling instance, and refuse a call that is nested too deeply.

    Raises:
        StepFailed: Calls are nested deeper than the engine's limit, as when a process calls itself.
    """
    depth = 1
    current = tx.connection.execute(_SELECT_CALLER, {"key": job["instance_id"]}).one()
    caller = current
    while current.parent_id is not None:
        depth += 1
        current = tx.connection.execute(_SELECT_CALLER, {"key": current.parent_id}).one()
    if depth >= tx.config.max_call_depth:
        limit = tx.config.max_call_depth
        raise StepFailed(
            job["element_id"], "call_depth", f"Expected at most {limit} nested calls, but this one is deeper."
        )
    return caller


_INSTANCE_JOB_HANDLERS: Final[
    Mapping[JobKind, Callable[[Transaction, LockedInstance, Job, Mapping[str, Any]], None]]
] = {
    JobKind.TIMER: _fire_timer,
    JobKind.CONTINUE: _continue,
    JobKind.MESSAGE: _deliver_message,
    JobKind.SIGNAL: _deliver_signal,
    JobKind.CHILD_DONE: _deliver_child_reports,
    JobKind.CANCEL_CHILD: _cancel_child,
}
_START_JOB_HANDLERS: Final[Mapping[JobKind, Callable[[Transaction, Job, Mapping[str, Any]], None]]] = {
    JobKind.START_CHILD: _start_child,
    JobKind.TIMER: _start_by_timer,
    JobKind.MESSAGE: _start_by_message,
    JobKind.SIGNAL: _start_by_signal,
}
