"""Cancel end events, which cancel a BPMN transaction and compensate its completed work.

A record describes one completed activity to undo, and the driver is the token that works through the records. A
`workflow` holds the tokens inside a sub-process, whose own token is its `host`. A multi-instance transaction has one
`wrapper` token and a body token for each instance.
"""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.interpreter.compensation import (
    cancel_running_tokens,
    compensate,
    find_transaction_token,
    take_records,
)
from saanphaen.engine.interpreter.contract import ElementLeft
from saanphaen.engine.interpreter.elements.node import WorkNode
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import STARTED, Token


class CancelEvent(WorkNode):
    """A cancel end event, which stops its transaction, undoes the completed work and then leaves it."""

    @override
    def execute(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        workflow = token.workflow
        instance.emit(ElementLeft(self.element.id, token.id))
        instance.remove(token)
        self.call_off(workflow)
        return False

    @override
    def register_pending_end(self, token: Token) -> None:
        """Register that this event is about to end its transaction."""
        token.workflow.top_workflow.endings.expect(token, find_transaction_token(token.workflow))

    def call_off(self, workflow: Any) -> None:
        """Stop a transaction and undo its completed work, in all its instances if it has several.

        An event sub-process that cancels its transaction stays open until everything is undone. Its own work is undone
        first.
        """
        instance: Instance = workflow.top_workflow
        partial_records = cancel_running_tokens(workflow)
        transaction = workflow.host
        # Go outwards through any event sub-processes until the transaction itself is reached.
        while transaction.task_spec.handles_events:
            partial_records += cancel_running_tokens(transaction.workflow, besides=transaction)
            transaction = transaction.workflow.host
        records = [*take_records(workflow, None, include_cancelled=True), *partial_records]
        if transaction.wrapper is not None:
            records = [*_cancel_other_instances(instance, transaction), *records]
        compensate(instance, instance.new_token(self, workflow), records)

    def compensated(self, driver: Token) -> None:
        """Leave the transaction by its cancel boundary event."""
        transaction = find_transaction_token(driver.workflow)
        assert transaction is not None
        activity_token = transaction.wrapper or transaction
        activity_token.task_spec.cancelled_by.catch(activity_token, {})


def _cancel_other_instances(instance: Instance, body: Token) -> list[Any]:
    """Stop the other instances of a multi-instance transaction and return their compensation records.

    The records of completed instances come before those of instances that were still running.
    """
    wrapper = body.wrapper
    assert wrapper is not None
    outer_host = wrapper.workflow.host
    records: list[Any] = [["" if outer_host is None else outer_host.id, record] for record in wrapper.records or ()]
    wrapper.records = None
    wrapper.set_state(STARTED)
    others = [other for other in wrapper.task_spec.load_bodies(wrapper) if other is not body]
    for queue in (instance.moving, instance.work):
        for token in (token for token in (wrapper, *others) if token in queue):
            queue.remove(token)
            token.set_state(STARTED)
    for subprocess in (instance.subprocesses[other.id] for other in others if other.id in instance.subprocesses):
        partial_records = cancel_running_tokens(subprocess)
        records += [*take_records(subprocess, None, include_cancelled=True), *partial_records]
    return records
