"""Compensation: each scope records its completed activities, which are undone in reverse order.

A record is `[element ID, values or None, inner records or None]`. The values are the final variables of a sub-process
or of a body (one repetition of an activity). A trailing `True` marks an activity that was cancelled before it ended.
Its completed parts are undone only if the enclosing transaction is cancelled.

A driver is the token of a throw event, a cancelled transaction or a reopened sub-process. It holds the records still to
be undone in `pending`, and starts the next handler when the previous one ends.

A `workflow` holds the tokens of one scope, which is the process or a sub-process, and its `host` is the sub-process's
own token. A token's `task_spec` is its node. A wrapper is the token of a repeated activity as a whole.
"""

from __future__ import annotations

from typing import Any

from saanphaen.engine.bpmn.vocabulary import CONTAINERS
from saanphaen.engine.interpreter.contract import ElementLeft
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.scopes import Scope, deep_copy
from saanphaen.engine.interpreter.spiffworkflow import STARTED, FlowNode, Token


def record_completion(token: Token) -> None:
    """Record the completion of an activity that can be compensated."""
    spec = token.task_spec
    inner_records = token.records
    token.records = None
    # `undone_by` is the activity's compensation handler.
    if spec.undone_by is not None:
        if token.wrapper is not None and spec.element.kind not in CONTAINERS:
            return  # its handler undoes all bodies at once: see `record_repeated_completion`
        record = [spec.element.id, dict(token.scope.values) if token.wrapper is not None else None, None]
    # `opens_again` marks a sub-process that contains its own compensation handler.
    elif inner_records or spec.opens_again:
        record = [spec.element.id, dict(token.scope.values), inner_records or []]
    else:
        return
    if token.wrapper is not None:
        token.wrapper.records = [*(token.wrapper.records or ()), record]
    else:
        token.workflow.records.add([record], token.id if token.has_place else None)


def reserve_record_position(token: Token) -> None:
    """Reserve an activity's position in the records when a non-interrupting boundary event fires.

    The work that the event starts must be undone before the activity itself.
    """
    if token.task_spec.undoable and not token.has_place:
        token.has_place = True
        token.workflow.records.keep_place(token.id)


def record_repeated_completion(wrapper: Token) -> None:
    """Record the completion of a loop or multi-instance activity.

    The handler of a task or call activity runs once for all repetitions. The handler of a sub-process runs once for
    each (BPMN 2.0.2, 10.7.2 and 13.5.5).
    """
    spec = wrapper.task_spec
    records = list(wrapper.records or ())
    if spec.undone_by is not None and spec.element.kind not in CONTAINERS:
        records.append([spec.element.id, None, None])
    wrapper.workflow.records.add(records, wrapper.id if wrapper.has_place else None)


def take_records(workflow: Any, activity: str | None, *, include_cancelled: bool = False) -> list[list[Any]]:
    """Remove and return a scope's records for one activity, or for all activities.

    Each record is paired with the ID of its scope's host token. The last in the list is undone first.

    An event sub-process or an ad-hoc choice also takes the records of the enclosing scope. Records of cancelled
    activities are included only with `include_cancelled`.
    """
    records: list[list[Any]] = []
    while True:
        scope_records = workflow.records.take_of(activity, called_off=include_cancelled)
        host = workflow.host
        records = [*([host.id if host is not None else "", record] for record in scope_records), *records]
        if host is None or not (host.task_spec.handles_events or host.task_spec.holds_choice):
            return records
        workflow = host.workflow


def cancel_running_tokens(workflow: Any, besides: Token | None = None) -> list[list[Any]]:
    """Cancel the tokens of a scope except `besides`, and return the records of work completed in them.

    A cancelled activity is not compensated itself, but its completed parts are (BPMN 2.0.2, 13.5.5).
    """
    instance: Instance = workflow.top_workflow
    running = [token for token in workflow.root_tokens() if token is not besides]
    # Put back the records that a cancelled driver has not undone yet.
    for driver in (descendant for token in running for descendant in instance.subtree(token) if descendant.pending):
        for host_id, record in driver.pending or ():
            scope: Any = instance.subprocesses[host_id] if host_id else instance
            scope.records.add([record])
    host = workflow.host
    records = [
        ["" if host is None else host.id, inner_record]
        for token in running
        for inner_record in _take_inner_records(instance, token)
    ]
    instance.terminate_scope(workflow, besides)
    return records


def _take_inner_records(instance: Instance, token: Token) -> list[list[Any]]:
    """Return the records of the work completed inside an activity that is still running."""
    # Only a wrapper has `many`, which is the progress of its repetitions.
    if token.many is not None:
        bodies = token.task_spec.load_bodies(token)
        return [*(token.records or ()), *(record for body in bodies for record in _take_inner_records(instance, body))]
    subprocess = instance.subprocesses.get(token.id)
    if subprocess is None:
        return []
    records = subprocess.records.take_of(None, called_off=True)
    records += [record for running in subprocess.root_tokens() for record in _take_inner_records(instance, running)]
    return [[token.task_spec.element.id, dict(token.scope.values), records, True]] if records else []


def interrupt(workflow: Any) -> None:
    """Cancel all tokens of a scope. A cancellable transaction keeps the records of their completed work."""
    transaction = find_transaction_token(workflow)
    activity_token = None if transaction is None else (transaction.wrapper or transaction)
    if activity_token is None or activity_token.task_spec.cancelled_by is None:
        workflow.top_workflow.terminate_scope(workflow)
    else:
        workflow.records.add([record for _, record in cancel_running_tokens(workflow)])


def find_transaction_token(workflow: Any) -> Token | None:
    """Return the token of the nearest enclosing sub-process or transaction, skipping event sub-processes."""
    host: Token | None = workflow.host
    # `handles_events` marks an event sub-process.
    while host is not None and host.task_spec.handles_events:
        host = host.workflow.host
    return host


def compensate(instance: Instance, driver: Token, records: list[list[Any]]) -> None:
    """Undo the recorded activities one at a time, starting with the last."""
    driver.set_state(STARTED)
    driver.pending = records
    _compensate_next(instance, driver)


def is_reopened(token: Token | None) -> bool:
    """Return whether a sub-process was reopened for compensation, in which case it has no listeners."""
    return token is not None and token.driver is not None and not token.task_spec.element.for_compensation


def finish_handler(token: Token) -> None:
    """Remove the token of a finished handler or reopened sub-process, and resume its driver."""
    instance: Instance = token.workflow.top_workflow
    instance.close_listeners(token)
    if token.entered:
        instance.emit(ElementLeft(token.task_spec.element.id, token.id))
    instance.remove(token)
    resume_driver(instance, token)


def resume_driver(instance: Instance, handler: Token) -> None:
    """Resume the driver of a removed handler. If the driver is gone too, end the scope if it is empty."""
    driver = instance.find(handler.driver or "")
    if driver is not None:
        _compensate_next(instance, driver)
    else:
        instance.end_if_empty(handler.workflow)


def _compensate_next(instance: Instance, driver: Token) -> None:
    """Start undoing the driver's next record, or notify the driver's node that none is left."""
    if not driver.pending:
        driver.pending = None
        driver.task_spec.compensated(driver)
        return
    host_id, (element_id, values, inner_records, *cancelled_marker) = driver.pending.pop()
    instance.find(host_id)  # loads the host if it is in another state part
    workflow: Any = instance.subprocesses[host_id] if host_id else instance
    spec = instance.model.specs[element_id]
    if spec.undone_by is None or cancelled_marker:
        _reopen_sub_process(
            instance, driver, workflow, (spec, values, inner_records), was_cancelled=bool(cancelled_marker)
        )
        return
    token = instance.new_token(spec.undone_by, workflow)
    token.driver = driver.id
    if values is not None:
        _restore_variables(token, values)
    instance.moving.append(token)


def _reopen_sub_process(
    instance: Instance,
    driver: Token,
    workflow: Any,
    record: tuple[FlowNode, dict[str, Any], list[Any]],
    *,
    was_cancelled: bool,
) -> None:
    """Reopen a sub-process with its recorded variables in order to compensate it.

    A completed sub-process uses its own handler if it has one. Otherwise its inner records are undone.
    """
    spec, values, inner_records = record
    token = instance.new_token(spec.inner or spec, workflow)
    token.driver = driver.id
    # Mark the results as already written, so that the output mappings do not run again.
    token.brought = True
    token.set_state(STARTED)
    _restore_variables(token, values)
    subprocess = instance.create_subprocess(token, spec.element.id)
    handler = subprocess.spec.compensation
    if handler is None or was_cancelled:
        compensate(instance, token, [[token.id, record] for record in inner_records])
        return
    subprocess.records.add(inner_records)
    instance.moving.append(instance.new_token(handler, subprocess))


def _restore_variables(token: Token, values: dict[str, Any]) -> None:
    token.scope = Scope(token.id, token.task_spec.element.id, deep_copy(values), token.workflow.scope)
    token.own_scope = True
