"""The base class of joins, at which tokens wait in one queue for each incoming flow.

A `workflow` holds the tokens of a process or sub-process, and `workflow.joining[join]` has that join's queues.
"""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.bpmn.model import Element
from saanphaen.engine.interpreter.elements.node import RoutingNode
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import AT_A_JOIN, FlowNode, ScopeSpec, Token


class Join(RoutingNode):
    """A gateway with several incoming flows. Its only state is the waiting tokens and their flows."""

    joins = True

    def __init__(self, scope_spec: ScopeSpec, element: Element, name: str | None = None) -> None:
        super().__init__(scope_spec, element, name)
        # A cache of the nodes that lead to each incoming flow, with and without boundary events.
        self.reaching: dict[tuple[str, bool], frozenset[FlowNode]] = {}
        self.independent: frozenset[FlowNode] | None = None  # a cache of the nodes that cannot affect this join

    @override
    def arrive(self, token: Token) -> bool:
        token.set_state(AT_A_JOIN)
        self.line_up(token)
        return False

    def line_up(self, token: Token) -> None:
        """Add a token to the queue of its flow."""
        queues = token.workflow.joining.setdefault(self, {})
        queues.setdefault(token.flow, []).append(token)

    def leave_line(self, token: Token) -> None:
        """Remove a token from the queue of its flow."""
        joining = token.workflow.joining
        joining[self][token.flow].remove(token)
        remaining = {flow: queue for flow, queue in joining.pop(self).items() if queue}
        if remaining:
            joining[self] = remaining

    def joins_inclusively(self, workflow: Any) -> bool:  # noqa: ARG002 - used by subclasses
        """Return whether the join continues as soon as no token can reach any of its empty flows."""
        return False

    def filled(self, workflow: Any) -> frozenset[str]:
        """Return the incoming flows that already have a token."""
        return frozenset(workflow.joining[self])

    def first(self, workflow: Any) -> Token:
        """Return the oldest of the tokens at the front of the queues."""
        oldest: Token = min((queue[0] for queue in workflow.joining[self].values()), key=workflow.top_workflow.age)
        return oldest

    def go_on(self, workflow: Any) -> None:
        """Merge the first token of each queue into one and continue. The rest wait for the next round."""
        instance: Instance = workflow.top_workflow
        queues = workflow.joining.pop(self)
        merged = sorted((queue[0] for queue in queues.values()), key=instance.age)
        remaining = {flow: queue[1:] for flow, queue in queues.items() if len(queue) > 1}
        if remaining:
            workflow.joining[self] = remaining
        for token in merged[1:]:
            instance.remove(token)
        merged[0].flow = None
        self.enter(merged[0])
        self.run(merged[0])
