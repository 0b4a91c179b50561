"""Event-based gateways, which continue with whichever of the following events happens first."""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.interpreter.contract import ElementLeft, FlowTaken
from saanphaen.engine.interpreter.elements.listening import ListeningNode
from saanphaen.engine.interpreter.elements.node import RoutingNode
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import STARTED, Flow, Token


class EventGateway(RoutingNode):
    """An event-based gateway. Each following event has its own wait, and the first to fire wins."""

    @override
    def start(self, token: Token) -> None:
        token.set_state(STARTED)
        for flow in self.flows:
            self.let_race(token, flow)

    def let_race(self, gateway: Token, flow: Flow) -> None:
        """Start waiting for the event at the end of one outgoing flow."""
        assert isinstance(flow.target, ListeningNode)
        listener = gateway.workflow.top_workflow.new_token(flow.target, gateway.workflow, parent=gateway)
        listener.flow = flow.id
        flow.target.open(listener, listener.scope, gateway.id)

    def begin_with(self, instance: Instance, fired_event: RoutingNode, results: dict[str, Any]) -> None:
        """Start an instance with one of the gateway's events. A parallel gateway then awaits the others."""
        gateway = instance.new_token(self, instance)
        self.announce(gateway)
        instance.emit(ElementLeft(self.element.id, gateway.id))
        for flow in self.flows:
            if flow.target is fired_event:
                instance.emit(FlowTaken(flow.id))
                token = instance.new_token(fired_event, instance)
                fired_event.announce(token)
                instance.complete(token, results)
            elif self.element.event_gateway_type == "Parallel":
                instance.emit(FlowTaken(flow.id))
                # Create an ordinary token that waits at this event.
                instance.set_out(instance, [flow.target])
        instance.remove(gateway)

    def decide(self, gateway: Token, winner: Token) -> None:
        """Leave the gateway towards the event that fired, and cancel the other events."""
        instance: Instance = gateway.workflow.top_workflow
        # Detach the winner from the gateway's token, so that it survives when that token is terminated.
        instance.lift(winner)
        instance.emit(ElementLeft(self.element.id, gateway.id))
        instance.emit(FlowTaken(winner.flow or ""))
        gateway.entered = False
        instance.terminate(gateway)
        winner.flow = None
