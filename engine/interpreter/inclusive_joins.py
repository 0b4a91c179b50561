"""When an inclusive join goes on, or a complex gateway starts over; and joins at which no token can come any more."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, Final

from engine.bpmn.model import Element, ElementKind, EventKind
from engine.bpmn.vocabulary import CONTAINERS
from engine.bpmn.walks import walk_from
from engine.interpreter.contract import StepFailed
from engine.interpreter.elements.join import Join
from engine.interpreter.spiffworkflow import AT_A_JOIN, FlowNode, Token, order_of

_ENDING: Final = frozenset(
    {EventKind.TERMINATE, EventKind.CANCEL, EventKind.ERROR, EventKind.ESCALATION, EventKind.SIGNAL}
)
_THROWING: Final = frozenset({ElementKind.END_EVENT, ElementKind.INTERMEDIATE_THROW_EVENT})


def ready_join(workflow: Any) -> Join | None:
    """Return the join of a scope that goes on next, when nothing else in the instance can move.

    Joins that only wait for each other are a ring; the first in the diagram goes on.
    """
    parked = workflow.top_workflow.parked
    waiting = [spec for spec in workflow.joining if spec.rests(workflow) and spec.first(workflow).id not in parked]
    if not waiting:
        return None
    waiting.sort(key=_place)
    tokens = workflow.root_tokens()
    blockers = {spec: _blockers(spec, workflow, tokens) for spec in waiting}
    for spec in waiting:
        if not blockers[spec]:
            return spec
    for spec in workflow.joining:
        if spec not in blockers:
            blockers[spec] = _blockers(spec, workflow, tokens)
    stuck = _held_from_outside(blockers, parked)
    return next((spec for spec in waiting if spec not in stuck), None)


def next_join(workflows: Iterable[Any]) -> tuple[Join, Any] | None:
    """Return the join that goes on next, with its scope; outer scopes come first."""
    for workflow in sorted((workflow for workflow in workflows if workflow.joining), key=_age_of_host):
        spec = ready_join(workflow)
        if spec is not None:
            return spec, workflow
    return None


def _age_of_host(workflow: Any) -> tuple[int, ...]:
    return () if workflow.host is None else order_of(workflow.host.id)


def dead_joins(workflow: Any) -> list[Join]:
    """Return the joins of a scope that can never continue, in the diagram's order."""
    tokens = (token for token in workflow.root_tokens() if not token.task_spec.beside_scope)
    active = {token.task_spec for token in tokens if token.state != AT_A_JOIN}
    dead = [spec for spec in workflow.joining if active <= _independent(spec)]
    return [] if dead and active and _catches_events(workflow) else sorted(dead, key=_place)


def _catches_events(workflow: Any) -> bool:
    """Tell whether a scope, or one around it, has an event through which an active token could end it."""
    host = workflow.host
    if workflow.spec.handlers:
        return True
    return host is not None and (bool(host.task_spec.element.boundary) or _catches_events(host.workflow))


def _independent(join: Join) -> frozenset[FlowNode]:
    """Return the nodes from which a token can neither meet the path through a parallel join nor end the scope."""
    if join.independent is None:
        nodes = [one for one in join.scope_spec.task_specs.values() if isinstance(one, FlowNode)]
        after = {one.element.id: set[str]() for one in nodes}
        before = {one.element.id: set[str]() for one in nodes}
        for node in nodes:
            for target in (*(flow.target for flow in node.flows), *node.boundary):
                after[node.element.id].add(target.element.id)
                before[target.element.id].add(node.element.id)
        ends = (one.element.id for one in nodes if one.holds_choice or _may_end_scope(one.element))
        related = set(walk_from([*walk_from([join.element.id], after.__getitem__), *ends], before.__getitem__))
        is_parallel = join.element.kind is ElementKind.PARALLEL_GATEWAY
        join.independent = frozenset(one for one in nodes if is_parallel and one.element.id not in related)
    return join.independent


def _may_end_scope(element: Element) -> bool:
    """Tell whether an element, or something inside it, may end the scope or make a calling process end it."""
    if element.kind in _THROWING:
        return any(one.kind in _ENDING for one in element.events)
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
        if not parked <= _independent(spec) or instance.park(spec.first(workflow)):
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
    return _blockers(join, workflow, workflow.root_tokens())


def _blockers(join: Join, workflow: Any, tokens: list[Token]) -> list[Token]:
    """Return the tokens that can still reach a flow without a token, and none that has one, not through the join.

    What a boundary event may send out is waited for; that it could come where a token stands already excuses nobody.
    """
    flows = join.filled(workflow)
    empty = [reaching(join, flow, by_events=True) for flow in join.incoming if flow not in flows]
    filled = [reaching(join, flow, by_events=False) for flow in flows]
    found = []
    for token in tokens:
        spec = token.task_spec
        if spec is join or not any(spec in nodes for nodes in empty):
            continue
        if join.rests(workflow) and any(spec in nodes for nodes in filled):
            continue
        found.append(token)
    return found


def _held_from_outside(blockers: dict[Join, list[Token]], parked: Mapping[str, None]) -> set[Join]:
    """Return the joins that wait, through whatever other joins, for a token that can move by itself or by repair."""
    held: set[Join] = set()
    grows = True
    while grows:
        grows = False
        for spec, tokens in blockers.items():
            moves = (t.state != AT_A_JOIN or t.task_spec in held or t.id in parked for t in tokens)
            if spec not in held and any(moves):
                held.add(spec)
                grows = True
    return held


def reaching(join: Join, flow: str, *, by_events: bool) -> frozenset[FlowNode]:
    """Return the nodes from which a path leads over `flow` into the join without passing it; found once.

    It may go from an activity on to its boundary events, or by flows alone.
    """
    known = join.reaching.get((flow, by_events))
    if known is not None:
        return known
    sources = join.scope_spec.sources
    found: set[FlowNode] = set()
    to_see = [sources[flow]]
    while to_see:
        node = to_see.pop()
        if node in found or node is join:
            continue
        found.add(node)
        if node.door is not None:
            found.add(node.door)
        to_see.extend(sources[before] for before in node.incoming)
        to_see.extend(node.linked_from)
        if node.host is not None and by_events:
            to_see.append(node.host)
    join.reaching[flow, by_events] = nodes = frozenset(found)
    return nodes


def _place(spec: FlowNode) -> int:
    return spec.place
