"""Checks whether a process version can ever reach a given set of token positions.

An instance may migrate only if it can, because the instance then behaves like any other instance of that version.
Unreachable states include a branch that never started, a step that would be done twice and a join that would wait
forever.

Each scope is checked separately, a sub-process counts as one step, and variables are ignored. The search advances one
token at a time until it stops. This finds every state, because tokens on different paths do not block each other.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from itertools import chain, combinations
from typing import Final, NamedTuple

from saanphaen.engine.bpmn.links import link_targets
from saanphaen.engine.bpmn.model import Element, ElementKind, EventKind, Process, SequenceFlow
from saanphaen.engine.bpmn.starts import begins_alone, entry_gateway, triggered_starts
from saanphaen.engine.bpmn.walks import walk_from

TokenLocation = tuple[str, str]
"""An element ID and, for a token that waits at a join, its incoming flow ID. Otherwise the flow ID is empty."""

_EVENT_OCCURRED: Final = "*"  # Used as a flow ID when the element's event has occurred. It is not a valid XML ID.
_MAX_STATES: Final = 5_000
_MAX_CONDITIONS: Final = 8
_JOINS: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})
_ENDING: Final = frozenset({EventKind.TERMINATE, EventKind.CANCEL, EventKind.ERROR})


class TooManyWays(Exception):
    """Expected a scope whose states can be enumerated, but there are too many or their kind is unsupported."""


class _SearchState(NamedTuple):
    # The tokens that the search has yet to advance.
    moving: tuple[TokenLocation, ...]
    waiting: tuple[TokenLocation, ...]  # The tokens that wait at joins.
    remaining_goals: tuple[TokenLocation, ...]  # The goal locations at which no token has stopped yet.
    added: int  # The number of tokens created by non-interrupting boundary events.


def same_shape(old: Process, new: Process, scope: str, element_map: Mapping[str, str]) -> bool:
    """Return whether a scope has the same elements and flows, and so the same states, in both versions."""
    return _shape(old, scope, element_map) == _shape(new, element_map.get(scope, new.id), None)


def _shape(process: Process, scope: str, element_map: Mapping[str, str] | None) -> tuple[object, object, object]:
    """Return the nodes, edges and links of a scope for comparison, with IDs translated by the map."""

    def map_element(element_id: str | None) -> str | None:
        return (
            element_id if element_map is None or element_id is None else element_map.get(element_id, f"?{element_id}")
        )

    children = [process.elements[element_id] for element_id in process.children.get(scope, ())]
    nodes = Counter(
        (
            map_element(element.id),
            element.kind,
            map_element(element.attached_to),
            _interrupts(process, element),
            (element.start_quantity, element.completion_quantity, element.activation is None),
        )
        for element in children
    )
    flows = [process.flows[flow_id] for element in children for flow_id in element.outgoing]
    edges = Counter(
        (map_element(flow.source), map_element(flow.target), flow.condition is None, _is_default(process, flow))
        for flow in flows
    )
    links = link_targets(process)
    return (
        nodes,
        edges,
        {map_element(element.id): map_element(links[element.id]) for element in children if element.id in links},
    )


class ReachableStates:
    """Searches the reachable token states of one scope of a process.

    Raises:
        TooManyWays: The scope is ad-hoc, or an element counts tokens in a way that the search does not model.
    """

    def __init__(self, process: Process, scope: str) -> None:
        self._process = process
        self._scope = scope
        self._links = link_targets(process)
        self._children = [process.elements[element_id] for element_id in process.children.get(scope, ())]
        self._upstream_cache: dict[tuple[str, bool], frozenset[str]] = {}
        self._downstream_cache: dict[str, frozenset[str]] = {}
        scope_element = process.elements.get(scope)
        quantities = (element.start_quantity * element.completion_quantity for element in self._children)
        counts_tokens = any(element.activation for element in self._children) or any(
            quantity > 1 for quantity in quantities
        )
        if counts_tokens or (scope_element is not None and scope_element.ad_hoc is not None):
            raise TooManyWays

    def is_reachable(self, locations: Iterable[TokenLocation], *, avoided_id: str = "") -> bool:
        """Return whether an instance can wait with exactly these tokens, never entering the avoided element.

        Raises:
            TooManyWays: The search exceeded its limits.
        """
        tokens = list(locations)
        handlers = [location for location in tokens if self._process.elements[location[0]].triggered_by_event]
        if any(_interrupts(self._process, self._process.elements[element_id]) for element_id, _flow in handlers):
            return len(tokens) == 1  # An interrupting event sub-process replaces all other tokens.
        goal = tuple(sorted(location for location in tokens if location not in handlers))
        if not goal and handlers:
            return True  # The scope's main flow has ended.
        seen: set[_SearchState] = set()
        return any(
            self._search(_SearchState(start, (), goal, 0), goal, avoided_id, seen)
            for start in self._initial_locations()
        )

    def _search(
        self, initial_state: _SearchState, goal: tuple[TokenLocation, ...], avoided_id: str, seen: set[_SearchState]
    ) -> bool:
        """Return whether a depth-first search from the initial state reaches the goal."""
        stack = [initial_state]
        while stack:
            state = stack.pop()
            if state in seen or not self._can_reach_goal(state, avoided_id):
                continue
            seen.add(state)
            if len(seen) > _MAX_STATES:
                raise TooManyWays
            if state.moving:
                stack.extend(self._next_states(state, len(goal)))
                continue
            ready_join = self._ready_join(state, goal)
            if ready_join is not None:
                stack.extend(self._merge_tokens(state, ready_join))
            elif state.waiting == state.remaining_goals:
                return True
        return False

    def _can_reach_goal(self, state: _SearchState, avoided_id: str) -> bool:
        """Return whether some token can still reach each remaining goal location."""
        if any(element_id == avoided_id for element_id, _flow in state.moving):
            return False
        current_ids = {element_id for element_id, _flow in (*state.moving, *state.waiting)}
        goal_ids = {element_id for element_id, _flow in state.remaining_goals}
        return all(
            any(goal_id in self._downstream_elements(element_id) for element_id in current_ids) for goal_id in goal_ids
        )

    def _initial_locations(self) -> Iterator[tuple[TokenLocation, ...]]:
        """Yield the initial token locations for each way in which the scope can start."""
        starts = [element for element in self._children if element.kind is ElementKind.START_EVENT]
        implicit_starts = tuple((element.id, "") for element in self._children if begins_alone(element))
        plain_starts = tuple((start.id, "") for start in starts if not start.events)
        if plain_starts or not starts:
            yield tuple(sorted((*plain_starts, *implicit_starts)))
        alternative_starts = [*starts] if self._scope == self._process.id or not plain_starts else []
        for start in alternative_starts:
            yield tuple(sorted(((start.id, ""), *implicit_starts)))
        if self._scope == self._process.id:
            for entry in triggered_starts(self._process):
                if entry.kind is not ElementKind.START_EVENT:
                    yield tuple(
                        sorted(((entry.id, _EVENT_OCCURRED), *self._other_awaited_events(entry), *implicit_starts))
                    )

    def _other_awaited_events(self, entry: Element) -> Iterator[TokenLocation]:
        """Yield the events still awaited after one starts an instance at a parallel event-based gateway."""
        gateway = entry_gateway(entry, self._process)
        if gateway is not None and gateway.event_gateway_type == "Parallel":
            targets = (self._process.flows[flow_id].target for flow_id in gateway.outgoing)
            yield from ((target, "") for target in targets if target != entry.id)

    # -- one token --------------------------------------------------------------------------------------------------

    def _next_states(self, state: _SearchState, max_added: int) -> Iterator[_SearchState]:
        """Yield the states that can result from advancing the next token.

        The state in which the token stops at a goal location is yielded last, so the search tries it first.
        """
        *others, (element_id, flow) = state.moving
        element = self._process.elements[element_id]
        state = state._replace(moving=tuple(others))
        if flow == _EVENT_OCCURRED:
            yield from self._leave_element(state, element)
        elif flow:
            yield from self._enter_join(state, element, flow)
        else:
            yield from self._fire_boundary_events(state, element, max_added)
            yield from self._leave_element(state, element)
            if (element_id, "") in state.remaining_goals:
                yield state._replace(remaining_goals=_remove_location(state.remaining_goals, (element_id, "")))

    def _fire_boundary_events(self, state: _SearchState, element: Element, max_added: int) -> Iterator[_SearchState]:
        """Yield the states that result when one of an element's boundary events fires."""
        goal_ids = {element_id for element_id, _flow in state.remaining_goals}
        for boundary in (self._process.elements[boundary_id] for boundary_id in element.boundary):
            if boundary.event_kind is EventKind.COMPENSATE:
                continue
            if boundary.interrupting:
                yield _with_moving_tokens(state, ((boundary.id, ""),))
            elif state.added < max_added and not goal_ids.isdisjoint(self._downstream_elements(boundary.id)):
                yield _with_moving_tokens(state, ((boundary.id, ""), (element.id, "")))._replace(added=state.added + 1)

    def _enter_join(self, state: _SearchState, join: Element, flow: str) -> Iterator[_SearchState]:
        waiting = tuple(sorted((*state.waiting, (join.id, flow))))
        state = state._replace(waiting=waiting)
        join_inputs = [(join.id, incoming) for incoming in join.incoming]
        if join.kind is ElementKind.PARALLEL_GATEWAY and all(join_input in waiting for join_input in join_inputs):
            yield from self._merge_tokens(state, join)
        else:
            yield state

    def _merge_tokens(self, state: _SearchState, join: Element) -> Iterator[_SearchState]:
        """Yield the states that result when a join merges one token from each incoming flow that has one."""
        waiting = state.waiting
        for flow in join.incoming:
            if (join.id, flow) in waiting:
                waiting = _remove_location(waiting, (join.id, flow))
        yield from self._leave_element(state._replace(waiting=waiting), join)
        if (join.id, "") in state.remaining_goals:  # The join was stuck, and the new version lets it continue.
            yield state._replace(
                waiting=waiting, remaining_goals=_remove_location(state.remaining_goals, (join.id, ""))
            )

    def _leave_element(self, state: _SearchState, element: Element) -> Iterator[_SearchState]:
        """Yield a state for each way in which a token can leave an element."""
        if element.id in self._links:
            yield _with_moving_tokens(state, ((self._links[element.id], ""),))
            return
        flows = [self._process.flows[flow_id] for flow_id in element.outgoing]
        if not flows:
            if not any(definition.kind in _ENDING for definition in element.events):
                yield state
            return
        # The token waits at the gateway, not at the following events.
        if element.kind is ElementKind.EVENT_BASED_GATEWAY:
            for flow in flows:
                yield _with_moving_tokens(state, ((flow.target, _EVENT_OCCURRED),))
            return
        for taken_flows in self._flow_combinations(element, flows):
            yield _with_moving_tokens(state, tuple(self._target_location(flow) for flow in taken_flows))

    def _flow_combinations(self, element: Element, flows: list[SequenceFlow]) -> Iterator[tuple[SequenceFlow, ...]]:
        """Yield each combination of outgoing flows that an element can activate."""
        if element.kind is ElementKind.EXCLUSIVE_GATEWAY:
            yield from ((flow,) for flow in flows)
            return
        if element.kind is ElementKind.PARALLEL_GATEWAY:
            yield tuple(flows)
            return
        unconditional = tuple(flow for flow in flows if flow.condition is None and flow.id != element.default_flow)
        conditional = [flow for flow in flows if flow.condition is not None]
        if len(conditional) > _MAX_CONDITIONS:
            raise TooManyWays
        for subset in chain.from_iterable(combinations(conditional, count) for count in range(len(conditional) + 1)):
            if unconditional or subset:
                yield (*unconditional, *subset)
        if not unconditional and element.default_flow is not None:
            yield (self._process.flows[element.default_flow],)

    def _target_location(self, flow: SequenceFlow) -> TokenLocation:
        target = self._process.elements[flow.target]
        return flow.target, flow.id if target.kind in _JOINS and len(target.incoming) > 1 else ""

    # -- inclusive joins ----------------------------------------------------------------------------------------------

    def _ready_join(self, state: _SearchState, goal: tuple[TokenLocation, ...]) -> Element | None:
        """Return an inclusive join that can fire now, because no token can still arrive on its empty flows."""
        for join_id in dict.fromkeys(element_id for element_id, _flow in state.waiting):
            join = self._process.elements[join_id]
            if join.kind is not ElementKind.INCLUSIVE_GATEWAY:
                continue
            resting = Counter(goal) - Counter(state.remaining_goals)
            occupied_ids = {element_id for element_id, _flow in (*resting, *state.waiting)} - {join_id}
            filled = [flow for flow in join.incoming if (join_id, flow) in state.waiting]
            empty = [flow for flow in join.incoming if flow not in filled]
            awaited_ids = occupied_ids & self._upstream_elements(join, empty, via_boundary_events=True)
            if not awaited_ids - self._upstream_elements(join, filled, via_boundary_events=False):
                return join
        return None

    def _downstream_elements(self, element_id: str) -> frozenset[str]:
        """Return an element and all elements that a token can reach from it."""
        cached = self._downstream_cache.get(element_id)
        if cached is None:
            reachable: set[str] = set()
            stack = [element_id]
            while stack:
                element = self._process.elements[stack.pop()]
                if element.id not in reachable:
                    reachable.add(element.id)
                    stack += [self._process.flows[flow_id].target for flow_id in element.outgoing]
                    stack += element.boundary
                    if element.id in self._links:
                        stack.append(self._links[element.id])
            cached = self._downstream_cache[element_id] = frozenset(reachable)
        return cached

    def _upstream_elements(self, join: Element, flows: list[str], *, via_boundary_events: bool) -> set[str]:
        """Return the elements from which a token can reach one of these flows without passing the join."""
        upstream: set[str] = set()
        for flow in flows:
            cached = self._upstream_cache.get((flow, via_boundary_events))
            if cached is None:
                cached = self._upstream_cache[flow, via_boundary_events] = self._walk_upstream(
                    flow, join.id, via_boundary_events=via_boundary_events
                )
            upstream |= cached
        return upstream

    def _walk_upstream(self, flow: str, join_id: str, *, via_boundary_events: bool) -> frozenset[str]:
        def predecessors(element_id: str) -> Iterator[str]:
            element = self._process.elements[element_id]
            if element_id != join_id:
                yield from (self._process.flows[incoming].source for incoming in element.incoming)
                yield from (throw for throw, catch in self._links.items() if catch == element_id)
                if element.attached_to is not None and via_boundary_events:
                    yield element.attached_to

        return frozenset(walk_from([self._process.flows[flow].source], predecessors)) - {join_id}


def _interrupts(process: Process, element: Element) -> bool:
    """Return whether an event is interrupting. For an event sub-process, its start events decide."""
    if not element.triggered_by_event:
        return element.interrupting
    children = (process.elements[element_id] for element_id in process.children.get(element.id, ()))
    return all(start.interrupting for start in children if start.kind is ElementKind.START_EVENT)


def _is_default(process: Process, flow: SequenceFlow) -> bool:
    return process.elements[flow.source].default_flow == flow.id


def _with_moving_tokens(state: _SearchState, arriving: tuple[TokenLocation, ...]) -> _SearchState:
    return state._replace(moving=tuple(sorted((*state.moving, *arriving))))


def _remove_location(locations: tuple[TokenLocation, ...], location: TokenLocation) -> tuple[TokenLocation, ...]:
    index = locations.index(location)
    return (*locations[:index], *locations[index + 1 :])
