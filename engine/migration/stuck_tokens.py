"""Finds where a token that is stuck at a faulty gateway continues in a version that replaces or removes the gateway."""

from __future__ import annotations

from typing import Final

from engine.bpmn.model import ElementKind, SequenceFlow
from engine.interpreter.inclusive_joins import awaited_tokens, dead_joins
from engine.interpreter.spiffworkflow import AT_A_JOIN, DONE, ON_ITS_WAY, Flow, FlowNode, ScopeSpec, Token
from engine.migration.route import Route

_GATEWAYS: Final = (ElementKind.EXCLUSIVE_GATEWAY, ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY)


def is_stuck(token: Token) -> bool:
    """Tell whether the diagram stops a token between two steps. Failed work within a step does not count."""
    if token.state == AT_A_JOIN and token.task_spec in dead_joins(token.workflow):
        return True
    return token.state in (ON_ITS_WAY, DONE, AT_A_JOIN) and token.id in token.workflow.top_workflow.parked


def corrected_flow(token: Token, route: Route, scope: ScopeSpec) -> Flow | None:
    """Return the flow of the new version on which a stuck token arrives again, or None if that is not clear."""
    gateway = token.task_spec.element
    if gateway.kind not in _GATEWAYS or not (is_stuck(token) or _waits_in_vain(token)):
        return None
    arrivals = [route.source.process.flows[one] for one in ([token.flow] if token.flow else gateway.incoming)]
    found = {_counterpart(one, route) for one in arrivals}
    nodes = (one for one in scope.task_specs.values() if isinstance(one, FlowNode))
    flows = [flow for node in nodes for flow in node.flows if flow.id in found]
    is_clear = len(flows) == 1 or (len({flow.target for flow in flows}) == 1 and not flows[0].target.joins)
    return flows[0] if is_clear and None not in found else None


def _waits_in_vain(token: Token) -> bool:
    """Tell whether a token is at a join that only stuck tokens could reach. It may have no incident of its own."""
    return token.state == AT_A_JOIN and all(map(is_stuck, awaited_tokens(token.task_spec, token.workflow)))


def _counterpart(flow: SequenceFlow, route: Route) -> str | None:
    """Return the flow that leaves the same element for the same reason. Removed elements are traced backwards."""
    old, new = route.source.process, route.target.process
    for _ in old.elements:
        source = old.elements[flow.source]
        if source.id in route.places:
            place = new.elements[route.places[source.id]]
            if flow.id in place.outgoing:
                return flow.id
            alike = [one for one in place.outgoing if new.flows[one].condition == flow.condition]
            return alike[0] if len(alike) == 1 else None
        if source.id in new.elements and flow.id in new.elements[source.id].outgoing:
            return flow.id
        if len(source.incoming) != 1:
            break
        flow = old.flows[source.incoming[0]]
    return None
