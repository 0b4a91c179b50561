"""Terminate end events."""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.interpreter.contract import ElementLeft, EndKind
from saanphaen.engine.interpreter.elements.node import WorkNode
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import Token


class TerminateEvent(WorkNode):
    """A terminate end event, which ends its scope and all tokens in it."""

    @override
    def register_pending_end(self, token: Token) -> None:
        """Keep other tokens from entering further elements of the scope that this event is about to end."""
        token.workflow.top_workflow.endings.expect(token, token.workflow.host)

    @override
    def execute(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        workflow = token.workflow
        instance.emit(ElementLeft(self.element.id, token.id))
        instance.remove(token)
        end_scope(workflow)
        return False


def end_scope(workflow: Any) -> None:
    """Terminate all tokens of a scope, then end the instance or complete the sub-process."""
    instance: Instance = workflow.top_workflow
    instance.terminate_scope(workflow)
    if workflow.host is None:
        # The host is the sub-process's own token, so the process itself has none.
        instance.end(EndKind.TERMINATED)
    else:
        instance.complete(workflow.host)
