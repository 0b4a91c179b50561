"""Compensation: what was completed and can be undone is recorded in its scope, and undone in reverse order.

A record is `[element, values or None, records inside or None]`: values are the variables of a body or sub-process as
they were at its end. `True` behind them says that it was called off before its end: only who cancels the transaction
around undoes what was completed in it. A driver (a throw event, a cancelled transaction, a sub-process that is opened
again) holds the records still to be undone and starts the next handler when the last one is over.
"""

from __future__ import annotations

from typing import Any

from engine.bpmn.vocabulary import CONTAINERS
from engine.interpreter.contract import ElementLeft
from engine.interpreter.instance import Instance
from engine.interpreter.scopes import Scope, copied
from engine.interpreter.spiffworkflow import LIVE, FlowNode, Token


def note_completed(token: Token) -> None:
    """Record that an activity which can be undone is completed."""
    spec = token.task_spec
    inside, token.records = token.records, None
    if spec.undone_by is not None:
        if token.wrapper is not None and spec.element.kind not in CONTAINERS:
            return  # its handler undoes all bodies at once: see `note_repeated`
        record = [spec.element.id, dict(token.scope.values) if token.wrapper is not None else None, None]
    elif inside or spec.opens_again:
        record = [spec.element.id, dict(token.scope.values), inside or []]
    else:
        return
    if token.wrapper is not None:
        token.wrapper.records = [*(token.wrapper.records or ()), record]
    else:
        token.workflow.records.add([record], token.id if token.has_place else None)


def keep_place(token: Token) -> None:
    """Note that something begins beside an activity, which is to be undone before that activity."""
    if token.task_spec.undoable and not token.has_place:
        token.has_place = True
        token.workflow.records.keep_place(token.id)


def note_repeated(whole: Token) -> None:
    """Record that an activity which ran several times is completed.

    What undoes a task or call is triggered once for all its bodies, that of a sub-process for each (10.7.2, 13.5.5).
    """
    spec, found = whole.task_spec, list(whole.records or ())
    if spec.undone_by is not None and spec.element.kind not in CONTAINERS:
        found.append([spec.element.id, None, None])
    whole.workflow.records.add(found, whole.id if whole.has_place else None)


def take_records(workflow: Any, activity: str | None, *, called_off: bool = False) -> list[list[Any]]:
    """Take what is recorded of an activity, or of all, out of a scope, each with its scope's host; the last goes first.

    An event sub-process speaks for the scope around it, too, as does what follows from a choice. What was called off
    before its end is taken on demand only.
    """
    found: list[list[Any]] = []
    while True:
        taken = workflow.records.take_of(activity, called_off=called_off)
        host = workflow.host
        found = [*([host.id if host is not None else "", record] for record in taken), *found]
        if host is None or not (host.task_spec.handles_events or host.task_spec.holds_choice):
            return found
        workflow = host.workflow


def call_off(workflow: Any, besides: Token | None = None) -> list[list[Any]]:
    """Remove what runs in a scope, but one token if that is named; return what was completed inside of it.

    What is called off is not undone itself, but the parts of it that were completed are (13.5.5).
    """
    instance: Instance = workflow.top_workflow
    running = [token for token in workflow.root_tokens() if token is not besides]
    for driver in (one for token in running for one in instance.subtree(token) if one.pending):
        for host_id, record in driver.pending or ():
            scope: Any = instance.subprocesses[host_id] if host_id else instance
            scope.records.add([record])
    host = workflow.host
    found = [["" if host is None else host.id, part] for token in running for part in _parts_done(instance, token)]
    instance.terminate_scope(workflow, besides)
    return found


def _parts_done(instance: Instance, token: Token) -> list[list[Any]]:
    """Return the records of what was completed inside of something that still runs."""
    if token.many is not None:
        bodies = token.task_spec.load_bodies(token)
        return [*(token.records or ()), *(part for body in bodies for part in _parts_done(instance, body))]
    inside = instance.subprocesses.get(token.id)
    if inside is None:
        return []
    done = inside.records.take_of(None, called_off=True)
    done += [part for running in inside.root_tokens() for part in _parts_done(instance, running)]
    return [[token.task_spec.element.id, dict(token.scope.values), done, True]] if done else []


def interrupt(workflow: Any) -> None:
    """Remove all that runs in a scope; a transaction keeps account of what was completed inside of that."""
    transaction = transaction_of(workflow)
    whole = transaction and (transaction.wrapper or transaction)
    if whole is None or whole.task_spec.cancelled_by is None:
        workflow.top_workflow.terminate_scope(workflow)
    else:
        workflow.records.add([record for _, record in call_off(workflow)])


def transaction_of(workflow: Any) -> Token | None:
    """Return the sub-process, maybe a transaction, that a scope belongs to; an event sub-process belongs to another."""
    host: Token | None = workflow.host
    while host is not None and host.task_spec.handles_events:
        host = host.workflow.host
    return host


def compensate(instance: Instance, driver: Token, records: list[list[Any]]) -> None:
    """Undo what was recorded, one after another, the last first."""
    driver.mark(LIVE)
    driver.pending = records
    _go_on(instance, driver)


def is_opened_again(token: Token | None) -> bool:
    """Tell whether a sub-process is open only to be undone: nothing listens in it or beside it."""
    return token is not None and token.driver is not None and not token.task_spec.element.for_compensation


def handler_done(token: Token) -> None:
    """Take a handler, or a sub-process that was opened again, out; its driver goes on."""
    instance: Instance = token.workflow.top_workflow
    instance.close_listeners(token)
    if token.entered:
        instance.emit(ElementLeft(token.task_spec.element.id, token.id))
    instance.remove(token)
    drive_on(instance, token)


def drive_on(instance: Instance, gone: Token) -> None:
    """Let the driver of a handler that is gone go on; a handler whose driver is gone, too, was the last."""
    driver = instance.find(gone.driver or "")
    if driver is not None:
        _go_on(instance, driver)
    else:
        instance.end_if_empty(gone.workflow)


def _go_on(instance: Instance, driver: Token) -> None:
    if not driver.pending:
        driver.pending = None
        driver.task_spec.compensated(driver)
        return
    host_id, (element_id, values, inside, *called_off) = driver.pending.pop()
    instance.find(host_id)  # it may stand in another part
    workflow: Any = instance.subprocesses[host_id] if host_id else instance
    spec = instance.model.specs[element_id]
    if spec.undone_by is None or called_off:
        _open_again(instance, driver, workflow, (spec, values, inside), in_parts=bool(called_off))
        return
    token = instance.new_token(spec.undone_by, workflow)
    token.driver = driver.id
    if values is not None:
        _restore(token, values)
    instance.moving.append(token)


def _open_again(
    instance: Instance,
    driver: Token,
    workflow: Any,
    record: tuple[FlowNode, dict[str, Any], list[Any]],
    *,
    in_parts: bool,
) -> None:
    """Open a sub-process with its variables: its own handler undoes it if it was completed, else those inside."""
    spec, values, inside = record
    token = instance.new_token(spec.inner or spec, workflow)
    token.driver, token.brought = driver.id, True
    token.mark(LIVE)
    _restore(token, values)
    opened = instance.create_subprocess(token, spec.element.id)
    handler = opened.spec.compensation
    if handler is None or in_parts:
        compensate(instance, token, [[token.id, record] for record in inside])
        return
    opened.records.add(inside)
    instance.moving.append(instance.new_token(handler, opened))


def _restore(token: Token, values: dict[str, Any]) -> None:
    token.scope = Scope(token.id, token.task_spec.element.id, copied(values), token.workflow.scope)
    token.own_scope = True
