"""Cancel end events: a transaction is called off, and what is done in it undone."""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from engine.interpreter.compensation import call_off, compensate, take_records, transaction_of
from engine.interpreter.contract import ElementLeft
from engine.interpreter.elements.node import WorkNode
from engine.interpreter.instance import Instance
from engine.interpreter.spiffworkflow import LIVE, Token


class CancelEvent(WorkNode):
    """A cancel end event: what runs in its transaction is removed, what is done there undone, then it is left."""

    @override
    def execute(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        workflow = token.workflow
        instance.emit(ElementLeft(self.element.id, token.id))
        instance.remove(token)
        self.call_off(workflow)
        return False

    @override
    def foretell(self, token: Token) -> None:
        """Call off the transaction."""
        token.workflow.top_workflow.endings.expect(token, transaction_of(token.workflow))

    def call_off(self, workflow: Any) -> None:
        """Remove what runs in a transaction and undo what is done there, in all its instances if it has several.

        An event sub-process that calls its transaction off stays open until all is undone, what it did itself first.
        """
        instance: Instance = workflow.top_workflow
        in_parts = call_off(workflow)
        transaction = workflow.host
        while transaction.task_spec.handles_events:
            in_parts += call_off(transaction.workflow, besides=transaction)
            transaction = transaction.workflow.host
        records = [*take_records(workflow, None, called_off=True), *in_parts]
        if transaction.wrapper is not None:
            records = [*_done_in_others(instance, transaction), *records]
        compensate(instance, instance.new_token(self, workflow), records)

    def compensated(self, driver: Token) -> None:
        """Leave the transaction by its cancel boundary event."""
        transaction = transaction_of(driver.workflow)
        assert transaction is not None
        whole = transaction.wrapper or transaction
        whole.task_spec.cancelled_by.catch(whole, {})


def _done_in_others(instance: Instance, body: Token) -> list[Any]:
    """Stop the other instances of a transaction; return what can be undone: of completed ones before those that ran."""
    whole = body.wrapper
    assert whole is not None
    around = whole.workflow.host
    found: list[Any] = [["" if around is None else around.id, record] for record in whole.records or ()]
    whole.records = None
    whole.mark(LIVE)
    others = [other for other in whole.task_spec.load_bodies(whole) if other is not body]
    for queue in (instance.moving, instance.work):
        for token in (token for token in (whole, *others) if token in queue):
            queue.remove(token)
            token.mark(LIVE)
    for inside in (instance.subprocesses[other.id] for other in others if other.id in instance.subprocesses):
        in_parts = call_off(inside)
        found += [*take_records(inside, None, called_off=True), *in_parts]
    return found
