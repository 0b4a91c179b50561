"""Event-based gateways: the events behind one race, and the first wins."""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from engine.interpreter.contract import ElementLeft, FlowTaken
from engine.interpreter.elements.listening import ListeningNode
from engine.interpreter.elements.node import Node
from engine.interpreter.instance import Instance
from engine.interpreter.spiffworkflow import LIVE, Flow, Token


class EventGateway(Node):
    """An event-based gateway: what follows it waits in a race, each with its own due moment."""

    @override
    def start(self, token: Token) -> None:
        token.mark(LIVE)
        for flow in self.flows:
            self.let_race(token, flow)

    def let_race(self, gateway: Token, flow: Flow) -> None:
        """Wait for what follows on a flow, beside the others."""
        assert isinstance(flow.target, ListeningNode)
        runner = gateway.workflow.top_workflow.new_token(flow.target, gateway.workflow, parent=gateway)
        runner.flow = flow.id
        flow.target.open(runner, runner.scope, gateway.id)

    def begin_with(self, instance: Instance, happened: Node, results: dict[str, Any]) -> None:
        """Begin an instance by one of the events; of a parallel gateway the others are waited for, too."""
        gateway = instance.new_token(self, instance)
        self.announce(gateway)
        instance.emit(ElementLeft(self.element.id, gateway.id))
        for flow in self.flows:
            if flow.target is happened:
                instance.emit(FlowTaken(flow.id))
                token = instance.new_token(happened, instance)
                happened.announce(token)
                instance.complete(token, results)
            elif self.element.event_gateway_type == "Parallel":
                instance.emit(FlowTaken(flow.id))
                instance.set_out(instance, [flow.target])
        instance.remove(gateway)

    def decide(self, gateway: Token, winner: Token) -> None:
        """End the race."""
        instance: Instance = gateway.workflow.top_workflow
        instance.lift(winner)
        instance.emit(ElementLeft(self.element.id, gateway.id))
        instance.emit(FlowTaken(winner.flow or ""))
        gateway.entered = False
        instance.terminate(gateway)
        winner.flow = None
