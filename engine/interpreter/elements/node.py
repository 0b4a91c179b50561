"""What all flow nodes do alike with a token: it arrives, the node starts and executes, it leaves."""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from engine.interpreter.compensation import handler_done, note_completed
from engine.interpreter.contract import ElementEntered, ElementLeft
from engine.interpreter.flows import flows_out
from engine.interpreter.instance import Instance
from engine.interpreter.mappings import apply_inputs, apply_results
from engine.interpreter.spiffworkflow import DONE, DUE, LIVE, FlowNode, Token


class Node(FlowNode):
    """A flow node that does nothing but route: splits, exclusive gateways, none events, undefined and manual tasks.

    Other kinds override `arrive`, `start`, `execute`, `leave` and `triggered`.
    """

    # -- the way of a token -------------------------------------------------------------------------------------------

    def arrive(self, token: Token) -> bool:
        """Take a token in; tells whether the node starts now."""
        self.enter(token)
        return True

    def start(self, token: Token) -> None:
        """Begin with a token that is due: at once, unless the node waits or its work has a turn."""
        self.run(token)

    def run(self, token: Token) -> None:
        """Execute, and leave if that was all; a token that has removed itself meanwhile does not go on."""
        is_done = self.execute(token)
        if not token.alive:
            return
        if is_done:
            token.mark(DONE)
            self.leave(token)
        elif token.state == DUE:
            token.mark(LIVE)

    def execute(self, token: Token) -> bool:  # noqa: ARG002 - subclasses look at it
        """Do the node's work; tells whether it is done, else the token waits."""
        return True

    def leave(self, token: Token) -> None:
        """Leave: results to their scopes, then along the flows."""
        self.bring(token)
        if token.driver is not None:
            handler_done(token)
            return
        if self.undoable:
            note_completed(token)
        if token.wrapper is not None:
            token.wrapper.task_spec.body_done(token)
        else:
            self.take_flows(token)

    # -- what subclasses share ----------------------------------------------------------------------------------------

    def enter(self, token: Token) -> None:
        """Make the element live: its inputs are mapped, its boundary events listen."""
        self.announce(token)
        if self.element.inputs:
            apply_inputs(token.workflow.top_workflow, token)
        self.listen(token)

    def announce(self, token: Token) -> None:
        """Note that the element is live."""
        token.entered = True
        token.workflow.top_workflow.emit(ElementEntered(self.element.id, token.id, token.wrapper is not None))

    def bring(self, token: Token) -> None:
        """Hand on what the element's work brought, once."""
        if not token.brought:
            apply_results(token.workflow.top_workflow, token)
            token.brought = True

    def take_flows(self, token: Token) -> None:
        """Go on along the flows."""
        instance: Instance = token.workflow.top_workflow
        flows = flows_out(instance, token)
        if self.element.completion_quantity > 1:
            flows = tuple(flow for flow in flows for _ in range(self.element.completion_quantity))
        instance.emit(ElementLeft(self.element.id, token.id))
        instance.move_on(token, flows)

    def foretell(self, token: Token) -> None:
        """Of an end event that is due: say which scope it is going to end."""

    def inner_left(self, workflow: Any) -> None:
        """Of an ad-hoc sub-process: something inside it is over."""

    def triggered(self, token: Token, results: dict[str, Any]) -> None:
        """What the token waited for has happened."""
        token.workflow.top_workflow.complete(token, results)


class WorkNode(Node):
    """A flow node whose work comes when all tokens are where they go: a throw never precedes its catch."""

    @override
    def start(self, token: Token) -> None:
        token.workflow.top_workflow.work.append(token)
        self.foretell(token)
