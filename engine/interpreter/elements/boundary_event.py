"""Boundary events, which either interrupt their activity or start a parallel path.

The host is the token of the activity that the event is attached to. A child token of the host waits for the event.
"""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.interpreter.compensation import reserve_record_position, resume_driver
from saanphaen.engine.interpreter.contract import CloseReason
from saanphaen.engine.interpreter.elements.listening import ListeningNode
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.interpreter.spiffworkflow import Token


class BoundaryEvent(ListeningNode):
    """A boundary event, which listens while its host activity runs and starts a token when it fires."""

    @override
    def scope_for(self, token: Token) -> Scope:
        host = token.parent
        assert isinstance(host, Token)
        return host.scope

    @override
    def listen(self, host: Token) -> None:
        """Start waiting for the event, with a child token of the host."""
        if self.listens:
            listener = host.workflow.top_workflow.new_token(self, host.workflow, parent=host)
            self.open(listener, host.scope, host.id)

    @override
    def happened(self, token: Token, cause: Token | None, results: dict[str, Any]) -> None:
        """Fire the event. A non-interrupting event keeps listening."""
        instance: Instance = token.workflow.top_workflow
        host = token.parent
        assert isinstance(host, Token)
        if not self.element.interrupting:
            self.keep_waiting(token, cause, host.id)
        elif cause is not None:
            instance.close_wait(cause, CloseReason.COMPLETED)
        self.catch(host, results)

    def catch(self, host: Token, results: dict[str, Any]) -> None:
        """Start a token at this event. An interrupting event first terminates the host and its contents."""
        instance: Instance = host.workflow.top_workflow
        if self.element.interrupting:
            instance.terminate(host)
        else:
            # Compensation must undo the new path before it undoes the host.
            reserve_record_position(host)
        token = instance.new_token(self, host.workflow)
        self.announce(token)
        instance.complete(token, results)
        # The host was a compensation handler, so the token that started it (its driver) goes on to the next one.
        if self.element.interrupting and host.driver is not None:
            resume_driver(instance, host)
