"""Send tasks, and throw and end events that have a single message."""

from __future__ import annotations

from typing_extensions import override

from saanphaen.engine.bpmn.model import EventKind
from saanphaen.engine.interpreter.elements.node import WorkNode
from saanphaen.engine.interpreter.elements.throwing import publish
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import Token
from saanphaen.engine.ports import CallAgain


class SendTask(WorkNode):
    """A send task, throw event or end event that publishes a message, with its inputs as the payload.

    Publishing locks the receiver's subscription. So a repeated send task leaves its messages to the worker, one per
    transaction, once the step has published `repeated_sends` of them.
    """

    @override
    def execute(self, token: Token) -> bool:
        if token.wrapper is not None:
            instance: Instance = token.workflow.top_workflow
            if instance.repeated_sends >= instance.context.repeated_sends:
                raise CallAgain
            instance.repeated_sends += 1
        element = self.element
        message = element.message
        if message is None and element.event_kind is EventKind.MESSAGE:
            message = element.events[0].message
        publish(token, message)
        return True
