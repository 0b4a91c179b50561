"""Send tasks, and throw and end events that have a single message."""

from __future__ import annotations

from typing_extensions import override

from engine.bpmn.model import EventKind
from engine.interpreter.elements.node import WorkNode
from engine.interpreter.elements.throwing import publish
from engine.interpreter.spiffworkflow import Token


class SendTask(WorkNode):
    """A send task, throw event or end event that publishes a message, with its inputs as the payload."""

    @override
    def execute(self, token: Token) -> bool:
        element = self.element
        message = element.message
        if message is None and element.event_kind is EventKind.MESSAGE:
            message = element.events[0].message
        publish(token, message)
        return True
