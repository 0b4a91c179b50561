"""Finds where a token that is stuck at a faulty gateway continues in a version that corrects it.

The new version replaces or removes the gateway. `route` has both versions and their element mapping. A token's
`task_spec` is its node, and a parked token has failed and waits for a retry.
"""

from __future__ import annotations

from typing import Final

from saanphaen.engine.bpmn.model import ElementKind, SequenceFlow
from saanphaen.engine.interpreter.inclusive_joins import awaited_tokens, dead_joins
from saanphaen.engine.interpreter.spiffworkflow import AT_A_JOIN, DONE, IN_TRANSIT, Flow, FlowNode, ScopeSpec, Token
from saanphaen.engine.migration.route import Route

_GATEWAYS: Final = (ElementKind.EXCLUSIVE_GATEWAY, ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY)


def is_stuck(token: Token) -> bool:
    """Return whether the diagram stops a token between two steps. Failed work within a step does not count."""
    if token.state == AT_A_JOIN and token.task_spec in dead_joins(token.workflow):
        return True
    return token.state in (IN_TRANSIT, DONE, AT_A_JOIN) and token.id in token.workflow.top_workflow.parked


def corrected_flow(token: Token, route: Route, scope: ScopeSpec) -> Flow | None:
    """Return the flow of the new version on which a stuck token arrives again, or None if that is not clear."""
    gateway = token.task_spec.element
    if gateway.kind not in _GATEWAYS or not (is_stuck(token) or _awaits_only_stuck_tokens(token)):
        return None
    incoming_ids = [token.flow] if token.flow else gateway.incoming
    old_flows = [route.source.process.flows[flow_id] for flow_id in incoming_ids]
    new_flow_ids = {_counterpart(old_flow, route) for old_flow in old_flows}
    nodes = (spec for spec in scope.task_specs.values() if isinstance(spec, FlowNode))
    flows = [flow for node in nodes for flow in node.flows if flow.id in new_flow_ids]
    is_clear = len(flows) == 1 or (len({flow.target for flow in flows}) == 1 and not flows[0].target.joins)
    return flows[0] if is_clear and None not in new_flow_ids else None


def _awaits_only_stuck_tokens(token: Token) -> bool:
    """Return whether a token is at a join that only stuck tokens could reach.

    Such a token may have no incident of its own.
    """
    return token.state == AT_A_JOIN and all(map(is_stuck, awaited_tokens(token.task_spec, token.workflow)))


def _counterpart(flow: SequenceFlow, route: Route) -> str | None:
    """Return the new version's flow that has the same source and the same ID or condition.

    If the source was removed, the search continues backwards along its only incoming flow.
    """
    old = route.source.process
    new = route.target.process
    for _ in old.elements:
        source = old.elements[flow.source]
        if source.id in route.places:
            new_source = new.elements[route.places[source.id]]
            if flow.id in new_source.outgoing:
                return flow.id
            matching_ids = [
                flow_id for flow_id in new_source.outgoing if new.flows[flow_id].condition == flow.condition
            ]
            return matching_ids[0] if len(matching_ids) == 1 else None
        if source.id in new.elements and flow.id in new.elements[source.id].outgoing:
            return flow.id
        if len(source.incoming) != 1:
            break
        flow = old.flows[source.incoming[0]]
    return None
