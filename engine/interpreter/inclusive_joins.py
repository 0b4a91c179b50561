"""Decides when inclusive joins continue and complex gateways reset, and detects deadlocked joins.

A `workflow` holds the tokens of one scope, which is the process or a sub-process. Its `joining` lists the joins at
which tokens wait, and its `host` is the sub-process's own token. A `spec` is a node of the diagram. A flow is filled if
a token waits on it. A parked token has failed and waits for a retry.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, Final

from saanphaen.engine.bpmn.model import Element, ElementKind, EventKind
from saanphaen.engine.bpmn.vocabulary import CONTAINERS
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.interpreter.contract import StepFailed
from saanphaen.engine.interpreter.elements.join import Join
from saanphaen.engine.interpreter.spiffworkflow import AT_A_JOIN, FlowNode, Token, token_sort_key

_SCOPE_ENDING_EVENTS: Final = frozenset(
    {EventKind.TERMINATE, EventKind.CANCEL, EventKind.ERROR, EventKind.ESCALATION, EventKind.SIGNAL}
)
_THROWING_ELEMENTS: Final = frozenset({ElementKind.END_EVENT, ElementKind.INTERMEDIATE_THROW_EVENT})


def ready_join(workflow: Any) -> Join | None:
    """Return the join of a scope that continues next, when nothing else in the instance can move.

    If joins wait only for each other, the first in the diagram continues to break the cycle.
    """
    parked = workflow.top_workflow.parked
    waiting = [
        spec for spec in workflow.joining if spec.joins_inclusively(workflow) and spec.first(workflow).id not in parked
    ]
    if not waiting:
        return None
    waiting.sort(key=_diagram_position)
    tokens = workflow.root_tokens()
    blockers = {spec: _find_blocking_tokens(spec, workflow, tokens) for spec in waiting}
    for spec in waiting:
        if not blockers[spec]:
            return spec
    for spec in workflow.joining:
        if spec not in blockers:
            blockers[spec] = _find_blocking_tokens(spec, workflow, tokens)
    blocked = _externally_blocked_joins(blockers, parked)
    return next((spec for spec in waiting if spec not in blocked), None)


def next_join(workflows: Iterable[Any]) -> tuple[Join, Any] | None:
    """Return the join that continues next, with its scope. Outer scopes come first."""
    for workflow in sorted((workflow for workflow in workflows if workflow.joining), key=_age_of_host):
        spec = ready_join(workflow)
        if spec is not None:
            return spec, workflow
    return None


def _age_of_host(workflow: Any) -> tuple[int, ...]:
    return () if workflow.host is None else token_sort_key(workflow.host.id)


def dead_joins(workflow: Any) -> list[Join]:
    """Return the joins of a scope that can never continue, in the diagram's order."""
    # Ignore the tokens that only listen for the start of an event sub-process.
    tokens = (token for token in workflow.root_tokens() if not token.task_spec.beside_scope)
    active = {token.task_spec for token in tokens if token.state != AT_A_JOIN}
    dead = [spec for spec in workflow.joining if active <= _independent_nodes(spec)]
    return [] if dead and active and _catches_events(workflow) else sorted(dead, key=_diagram_position)


def _catches_events(workflow: Any) -> bool:
    """Return whether this or an enclosing scope has an event through which a token could end it."""
    host = workflow.host
    if workflow.spec.handlers:
        return True
    return host is not None and (bool(host.task_spec.element.boundary) or _catches_events(host.workflow))


def _independent_nodes(join: Join) -> frozenset[FlowNode]:
    """Return the nodes from which a token can neither meet the path through a parallel join nor end the scope."""
    if join.independent is None:
        nodes = [spec for spec in join.scope_spec.task_specs.values() if isinstance(spec, FlowNode)]
        successors = {spec.element.id: set[str]() for spec in nodes}
        predecessors = {spec.element.id: set[str]() for spec in nodes}
        for node in nodes:
            for target in (*(flow.target for flow in node.flows), *node.boundary):
                successors[node.element.id].add(target.element.id)
                predecessors[target.element.id].add(node.element.id)
        ending_ids = (spec.element.id for spec in nodes if spec.holds_choice or _may_end_scope(spec.element))
        downstream_ids = walk_from([join.element.id], successors.__getitem__)
        related = set(walk_from([*downstream_ids, *ending_ids], predecessors.__getitem__))
        is_parallel = join.element.kind is ElementKind.PARALLEL_GATEWAY
        join.independent = frozenset(spec for spec in nodes if is_parallel and spec.element.id not in related)
    return join.independent


def _may_end_scope(element: Element) -> bool:
    """Return whether an element or its contents may end the scope, directly or through a caller."""
    if element.kind in _THROWING_ELEMENTS:
        return any(event.kind in _SCOPE_ENDING_EVENTS for event in element.events)
    return element.kind in CONTAINERS or element.call is not None


def refuse_dead_joins(workflow: Any) -> None:
    """Fail at a join that can never continue, even while an independent branch is still at work.

    Joins that wait for each other fail only once, at the one that holds up the others.

    Raises:
        StepFailed: There is such a join.
    """
    if not workflow.joining:
        return
    instance = workflow.top_workflow
    for spec in sorted(dead_joins(workflow), key=lambda join: bool(awaited_tokens(join, workflow))):
        parked = {token.task_spec for token in workflow.root_tokens() if token.id in instance.parked}
        if not parked <= _independent_nodes(spec) or instance.park(spec.first(workflow)):
            continue
        filled = spec.filled(workflow)
        missing = [flow for flow in spec.incoming if flow not in filled]
        raise StepFailed(
            spec.element.id,
            "dead_join",
            f"Expected a token on {', '.join(missing) or 'another flow'} to join, but none can come any more: "
            "that branch ended elsewhere or was never taken.",
            spec.first(workflow).id,
        )


def awaited_tokens(join: Join, workflow: Any) -> list[Token]:
    """Return the tokens of a scope that could still reach a flow on which a join waits."""
    return _find_blocking_tokens(join, workflow, workflow.root_tokens())


def _find_blocking_tokens(join: Join, workflow: Any, tokens: list[Token]) -> list[Token]:
    """Return the tokens that can reach an empty incoming flow without passing through the join.

    An inclusive or resetting join ignores tokens that can also reach a filled flow. Paths through boundary events count
    for reaching an empty flow, but not for reaching a filled one.
    """
    filled_flows = join.filled(workflow)
    empty_flow_sources = [
        upstream_nodes(join, flow, via_boundary_events=True) for flow in join.incoming if flow not in filled_flows
    ]
    filled_flow_sources = [upstream_nodes(join, flow, via_boundary_events=False) for flow in filled_flows]
    blockers = []
    for token in tokens:
        spec = token.task_spec
        if spec is join or not any(spec in nodes for nodes in empty_flow_sources):
            continue
        if join.joins_inclusively(workflow) and any(spec in nodes for nodes in filled_flow_sources):
            continue
        blockers.append(token)
    return blockers


def _externally_blocked_joins(blockers: dict[Join, list[Token]], parked: Mapping[str, None]) -> set[Join]:
    """Return the joins that wait, directly or through other joins, for an active or parked token."""
    blocked: set[Join] = set()
    changed = True
    while changed:
        changed = False
        for spec, tokens in blockers.items():
            can_move = (
                token.state != AT_A_JOIN or token.task_spec in blocked or token.id in parked for token in tokens
            )
            if spec not in blocked and any(can_move):
                blocked.add(spec)
                changed = True
    return blocked


def upstream_nodes(join: Join, flow: str, *, via_boundary_events: bool) -> frozenset[FlowNode]:
    """Return the nodes from which a path leads to `flow` without passing through the join.

    With `via_boundary_events`, a path can lead from an activity to its boundary events. The result is cached.
    """
    cached = join.reaching.get((flow, via_boundary_events))
    if cached is not None:
        return cached
    sources = join.scope_spec.sources
    visited: set[FlowNode] = set()
    stack = [sources[flow]]
    while stack:
        node = stack.pop()
        if node in visited or node is join:
            continue
        visited.add(node)
        # The join in front of an activity collects tokens for its `startQuantity`.
        if node.start_quantity_join is not None:
            visited.add(node.start_quantity_join)
        stack.extend(sources[flow_id] for flow_id in node.incoming)
        stack.extend(node.linked_from)
        if node.host is not None and via_boundary_events:
            stack.append(node.host)
    join.reaching[flow, via_boundary_events] = nodes = frozenset(visited)
    return nodes


def _diagram_position(spec: FlowNode) -> int:
    return spec.place
