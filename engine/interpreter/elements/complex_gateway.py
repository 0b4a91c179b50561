"""Complex gateways, which fire on an activation condition, then consume late tokens and reset.

A marker token stays at the gateway and remembers, in `taken_in`, the flows whose tokens were consumed. It represents
the state "waiting for reset" (BPMN 2.0.2, table 13.5).

A `workflow` holds the tokens of a process or sub-process. `workflow.joining[gateway]` has a queue of waiting tokens for
each incoming flow.
"""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.bpmn.model import Element, Expression
from saanphaen.engine.interpreter.contract import ElementLeft
from saanphaen.engine.interpreter.elements.join import Join
from saanphaen.engine.interpreter.expressions import evaluate_condition
from saanphaen.engine.interpreter.flows import flows_that_hold
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.interpreter.spiffworkflow import AT_A_JOIN, ScopeSpec, Token


class ComplexJoin(Join):
    """A complex gateway with an activation condition."""

    def __init__(self, scope_spec: ScopeSpec, element: Element, activation: Expression) -> None:
        super().__init__(scope_spec, element)
        self.activation = activation

    @override
    def arrive(self, token: Token) -> bool:
        super().arrive(token)
        self._activate_or_reset(token.workflow)
        return False

    @override
    def joins_inclusively(self, workflow: Any) -> bool:
        return self._find_marker(workflow) is not None

    @override
    def filled(self, workflow: Any) -> frozenset[str]:
        """Return the incoming flows that have a waiting token or whose token was already consumed."""
        marker = self._find_marker(workflow)
        queues = workflow.joining[self]
        consumed_flows = None if marker is None else marker.taken_in
        return frozenset(flow for flow in queues if flow is not None).union(consumed_flows or ())

    @override
    def first(self, workflow: Any) -> Token:
        return self._find_marker(workflow) or super().first(workflow)

    @override
    def go_on(self, workflow: Any) -> None:
        """Reset the gateway. Late tokens are consumed, and the flow conditions may then send tokens again."""
        instance: Instance = workflow.top_workflow
        marker = self._find_marker(workflow)
        assert marker is not None
        queues = workflow.joining[self]
        late_tokens = [
            queue[0] for flow, queue in queues.items() if flow is not None and flow not in (marker.taken_in or ())
        ]
        marker.scope = self._condition_scope(marker, waiting_for_start=False)
        flows = flows_that_hold(instance, marker) if late_tokens else ()
        del queues[None]
        for token in late_tokens:
            self._dequeue(workflow, token)
            instance.remove(token)
        if not queues:
            del workflow.joining[self]
        if flows:
            self.announce(marker)
            instance.emit(ElementLeft(self.element.id, marker.id))
        instance.move_on(marker, flows)
        self._activate_or_reset(workflow)

    @override
    def take_flows(self, token: Token) -> None:
        token.scope = self._condition_scope(token, waiting_for_start=True)
        super().take_flows(token)

    def _activate_or_reset(self, workflow: Any) -> None:
        """Activate the gateway if its condition is true, or reset it once every flow has had a token."""
        if self not in workflow.joining:
            return
        marker = self._find_marker(workflow)
        if marker is None:
            scope = self._condition_scope(super().first(workflow), waiting_for_start=True)
            if evaluate_condition(self.activation, scope, workflow.top_workflow.context, self.element.id):
                self._activate(workflow)
        elif self.filled(workflow).issuperset(self.incoming):
            self.go_on(workflow)

    def _activate(self, workflow: Any) -> None:
        """Merge the first token of each flow into one and continue. The other flows are still awaited."""
        instance: Instance = workflow.top_workflow
        merged = sorted((queue[0] for queue in workflow.joining[self].values()), key=instance.age)
        consumed_flows = [flow for flow in self.incoming if flow in workflow.joining[self]]
        for token in merged:
            self._dequeue(workflow, token)
        for token in merged[1:]:
            instance.remove(token)
        if len(consumed_flows) < len(self.incoming):
            marker = instance.new_token(self, workflow)
            marker.taken_in = consumed_flows
            marker.set_state(AT_A_JOIN)
            self.line_up(marker)
        if not workflow.joining[self]:
            del workflow.joining[self]
        merged[0].flow = None
        merged[0].taken_in = consumed_flows
        self.enter(merged[0])
        self.run(merged[0])
        self._activate_or_reset(workflow)

    def _dequeue(self, workflow: Any, token: Token) -> None:
        queues = workflow.joining[self]
        queues[token.flow].remove(token)
        if not queues[token.flow]:
            del queues[token.flow]

    def _find_marker(self, workflow: Any) -> Token | None:
        """Return the marker token, which is queued under None, if the gateway is waiting for reset."""
        markers: list[Token] = workflow.joining.get(self, {}).get(None, [])
        return markers[0] if markers else None

    def _condition_scope(self, token: Token, *, waiting_for_start: bool) -> Scope:
        """Return a scope that adds the gateway's token counts and state to the variables."""
        workflow = token.workflow
        counts = {flow: len(queue) for flow, queue in workflow.joining.get(self, {}).items() if flow is not None}
        if waiting_for_start and token.taken_in is not None:
            counts = dict.fromkeys(token.taken_in, 1)
        gateway_variables = {
            "activationCount": len(counts),
            "activationCounts": {flow: counts.get(flow, 0) for flow in self.incoming},
            "waitingForStart": waiting_for_start,
        }
        return Scope(token.id, self.element.id, gateway_variables, workflow.scope, writable=False)
