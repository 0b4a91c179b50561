"""What all joins share: tokens wait for each other, in a line for each incoming flow."""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from engine.bpmn.model import Element
from engine.interpreter.elements.node import Node
from engine.interpreter.instance import Instance
from engine.interpreter.spiffworkflow import AT_A_JOIN, FlowNode, ScopeSpec, Token


class Join(Node):
    """A gateway with several incoming flows: tokens wait here, labelled with their flow; they are its whole state."""

    joins = True

    def __init__(self, scope_spec: ScopeSpec, element: Element, name: str | None = None) -> None:
        super().__init__(scope_spec, element, name)
        self.reaching: dict[tuple[str, bool], frozenset[FlowNode]] = {}
        self.independent: frozenset[FlowNode] | None = None  # cached by `inclusive_joins`

    @override
    def arrive(self, token: Token) -> bool:
        token.mark(AT_A_JOIN)
        self.line_up(token)
        return False

    def line_up(self, token: Token) -> None:
        """Take a token into the line of its flow."""
        lines = token.workflow.joining.setdefault(self, {})
        lines.setdefault(token.flow, []).append(token)

    def leave_line(self, token: Token) -> None:
        """Take a token out of the line of its flow."""
        joining = token.workflow.joining
        joining[self][token.flow].remove(token)
        left = {flow: line for flow, line in joining.pop(self).items() if line}
        if left:
            joining[self] = left

    def rests(self, workflow: Any) -> bool:  # noqa: ARG002 - subclasses look at it
        """Tell whether it goes on when no token can come any more on a flow that has none."""
        return False

    def filled(self, workflow: Any) -> frozenset[str]:
        """Return the flows on which no token is waited for."""
        return frozenset(workflow.joining[self])

    def first(self, workflow: Any) -> Token:
        """Return the oldest token that goes on next."""
        found: Token = min((line[0] for line in workflow.joining[self].values()), key=workflow.top_workflow.age)
        return found

    def go_on(self, workflow: Any) -> None:
        """Let the first token of each line go on as one; what is left waits for the next round."""
        instance: Instance = workflow.top_workflow
        lines = workflow.joining.pop(self)
        merged = sorted((line[0] for line in lines.values()), key=instance.age)
        left = {flow: line[1:] for flow, line in lines.items() if len(line) > 1}
        if left:
            workflow.joining[self] = left
        for token in merged[1:]:
            instance.remove(token)
        merged[0].flow = None
        self.enter(merged[0])
        self.run(merged[0])
