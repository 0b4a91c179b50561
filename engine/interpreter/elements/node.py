"""The base classes of flow nodes. A token arrives, the node starts and executes, and the token leaves.

A token that runs one repetition of an activity has a `wrapper`, which is the token of the whole activity. A token that
runs a compensation handler has a `driver`, which is the token that waits for it.
"""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.interpreter.compensation import finish_handler, record_completion
from saanphaen.engine.interpreter.contract import ElementEntered, ElementLeft
from saanphaen.engine.interpreter.flows import select_outgoing_flows
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.mappings import apply_inputs, apply_results
from saanphaen.engine.interpreter.spiffworkflow import DONE, READY, STARTED, FlowNode, Token


class RoutingNode(FlowNode):
    """A flow node that does nothing but route: splits, exclusive gateways, none events, undefined and manual tasks.

    Other kinds override `arrive`, `start`, `execute`, `leave` and `triggered`.
    """

    # -- token life cycle ---------------------------------------------------------------------------------------------

    def arrive(self, token: Token) -> bool:
        """Receive a token, and return whether the node starts now."""
        self.enter(token)
        return True

    def start(self, token: Token) -> None:
        """Run the node immediately. Subclasses open a wait or queue their work instead."""
        self.run(token)

    def run(self, token: Token) -> None:
        """Execute the node, and leave it if the work is done and the token still exists."""
        is_done = self.execute(token)
        if not token.alive:
            return
        if is_done:
            token.set_state(DONE)
            self.leave(token)
        elif token.state == READY:
            token.set_state(STARTED)

    def execute(self, token: Token) -> bool:  # noqa: ARG002 - used by subclasses
        """Do the node's work and return whether it is done. If it is not, the token waits."""
        return True

    def leave(self, token: Token) -> None:
        """Write the results, then take the outgoing flows or return to the token's wrapper or driver."""
        self.write_results(token)
        if token.driver is not None:
            finish_handler(token)
            return
        if self.undoable:
            record_completion(token)
        if token.wrapper is not None:
            token.wrapper.task_spec.body_done(token)
        else:
            self.take_flows(token)

    # -- helpers and hooks for subclasses -----------------------------------------------------------------------------

    def enter(self, token: Token) -> None:
        """Activate the element, apply its input mappings and start its boundary events listening."""
        self.announce(token)
        if self.element.inputs:
            apply_inputs(token.workflow.top_workflow, token)
        self.listen(token)

    def announce(self, token: Token) -> None:
        """Record that the token has entered the element."""
        token.entered = True
        token.workflow.top_workflow.emit(ElementEntered(self.element.id, token.id, token.wrapper is not None))

    def write_results(self, token: Token) -> None:
        """Write the results of the element's work to variables, unless that has already been done."""
        if not token.brought:
            apply_results(token.workflow.top_workflow, token)
            token.brought = True

    def take_flows(self, token: Token) -> None:
        """Leave the element along its outgoing flows."""
        instance: Instance = token.workflow.top_workflow
        flows = select_outgoing_flows(instance, token)
        if self.element.completion_quantity > 1:
            flows = tuple(flow for flow in flows for _ in range(self.element.completion_quantity))
        instance.emit(ElementLeft(self.element.id, token.id))
        instance.move_on(token, flows)

    def register_pending_end(self, token: Token) -> None:
        """Register the scope that a queued end event is about to end. Other nodes do nothing."""

    def inner_left(self, workflow: Any) -> None:
        """React to the end of an element inside an ad-hoc sub-process. Other nodes do nothing."""

    def triggered(self, token: Token, results: dict[str, Any]) -> None:
        """Complete the token, because the event that it waited for has happened."""
        token.workflow.top_workflow.complete(token, results)


class WorkNode(RoutingNode):
    """A flow node whose work is queued until all moving tokens have arrived.

    This ensures that catching events are listening before anything is thrown.
    """

    @override
    def start(self, token: Token) -> None:
        token.workflow.top_workflow.work.append(token)
        self.register_pending_end(token)
