"""Send tasks, and the throw and end events of one message."""

from __future__ import annotations

from typing_extensions import override

from engine.bpmn.model import EventKind
from engine.interpreter.elements.node import WorkNode
from engine.interpreter.elements.throwing import publish
from engine.interpreter.spiffworkflow import Token


class SendTask(WorkNode):
    """A send task, throw or end event that publishes a message; its inputs are what the message carries."""

    @override
    def execute(self, token: Token) -> bool:
        element = self.element
        message = element.message
        if message is None and element.event_kind is EventKind.MESSAGE:
            message = element.events[0].message
        publish(token, message)
        return True
