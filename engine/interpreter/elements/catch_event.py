"""Intermediate catch events and receive tasks."""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.interpreter.elements.event_gateway import EventGateway
from saanphaen.engine.interpreter.elements.listening import ListeningNode
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import Token


class CatchEvent(ListeningNode):
    """An intermediate catch event or a receive task."""

    @override
    def start(self, token: Token) -> None:
        self.open(token, token.scope, token.id)

    @override
    def happened(self, token: Token, cause: Token | None, results: dict[str, Any]) -> None:
        """Complete the event. After an event-based gateway, first leave that and cancel its other events.

        `announce` records that the token has entered this element, which an event after a gateway does only if it wins.
        """
        instance: Instance = token.workflow.top_workflow
        parent = token.parent
        if isinstance(parent, Token) and isinstance(parent.task_spec, EventGateway):
            parent.task_spec.decide(parent, token)
            self.announce(token)
        instance.complete(token, results)
