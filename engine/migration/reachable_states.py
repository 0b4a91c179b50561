"""Whether a run of a version can ever stand where given tokens stand.

That decides whether a running instance may go over to it: then it behaves from there on as any run of that version. A
branch that never began, a step that would be done twice, a join that would wait for ever: all of them are places in
which no run can stand. Each scope is looked at by itself, and a sub-process in it as one step; data decide nothing.
The search moves one token at a time until it rests, which finds all that there is, because tokens on different ways do
not hinder each other.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from itertools import chain, combinations
from typing import Final, NamedTuple

from engine.bpmn.links import link_targets
from engine.bpmn.model import Element, ElementKind, EventKind, Process, SequenceFlow
from engine.bpmn.starts import begins_alone, entries, entry_gateway
from engine.bpmn.walks import walk_from

Spot = tuple[str, str]
"""An element, and the flow on which a token waits there for others; empty where it waits for none."""

_HAPPENED: Final = "*"  # in place of a flow: what the element waits for has come; no XML id looks like this
_MOST_STATES: Final = 5_000
_MOST_CONDITIONS: Final = 8
_JOINS: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})
_ENDING: Final = frozenset({EventKind.TERMINATE, EventKind.CANCEL, EventKind.ERROR})


class TooManyWays(Exception):
    """Expected a scope whose states can be looked through, but there are too many, or of a kind that is not."""


class _State(NamedTuple):
    moving: tuple[Spot, ...]
    waiting: tuple[Spot, ...]  # at joins
    wanted: tuple[Spot, ...]  # where no token has come to rest yet
    added: int  # tokens that events beside a step have made


def same_shape(old: Process, new: Process, scope: str, places: Mapping[str, str]) -> bool:
    """Tell whether a scope has the same steps and ways in both versions: then a run can stand wherever one could."""
    return _shape(old, scope, places) == _shape(new, places.get(scope, new.id), None)


def _shape(process: Process, scope: str, places: Mapping[str, str] | None) -> tuple[object, object, object]:
    def place(element_id: str | None) -> str | None:
        return element_id if places is None or element_id is None else places.get(element_id, f"?{element_id}")

    inside = [process.elements[element_id] for element_id in process.children.get(scope, ())]
    nodes = Counter(
        (
            place(element.id),
            element.kind,
            place(element.attached_to),
            _interrupts(process, element),
            (element.start_quantity, element.completion_quantity, element.activation is None),
        )
        for element in inside
    )
    leaving = [process.flows[flow_id] for element in inside for flow_id in element.outgoing]
    ways = Counter(
        (place(flow.source), place(flow.target), flow.condition is None, _is_default(process, flow)) for flow in leaving
    )
    links = link_targets(process)
    return nodes, ways, {place(e.id): place(links[e.id]) for e in inside if e.id in links}


class ReachableStates:
    """The states of one scope of a process.

    Raises:
        TooManyWays: Something in it keeps an account of its tokens that is not followed here.
    """

    def __init__(self, process: Process, scope: str) -> None:
        self._process = process
        self._scope = scope
        self._links = link_targets(process)
        self._inside = [process.elements[element_id] for element_id in process.children.get(scope, ())]
        self._reaching: dict[tuple[str, bool], frozenset[str]] = {}
        self._following: dict[str, frozenset[str]] = {}
        around = process.elements.get(scope)
        quantities = (element.start_quantity * element.completion_quantity for element in self._inside)
        counted = any(element.activation for element in self._inside) or any(number > 1 for number in quantities)
        if counted or (around is not None and around.ad_hoc is not None):
            raise TooManyWays

    def can_be(self, spots: Iterable[Spot], *, without: str = "") -> bool:
        """Tell whether a run can rest with exactly these tokens in the scope, without ever coming to one element.

        Raises:
            TooManyWays: It was not found out with reasonable effort.
        """
        tokens = list(spots)
        handlers = [spot for spot in tokens if self._process.elements[spot[0]].triggered_by_event]
        if any(_interrupts(self._process, self._process.elements[element_id]) for element_id, _flow in handlers):
            return len(tokens) == 1  # it takes the place of everything
        wanted = tuple(sorted(spot for spot in tokens if spot not in handlers))
        if not wanted and handlers:
            return True  # the scope's own flow has ended
        seen: set[_State] = set()
        return any(self._search(_State(start, (), wanted, 0), wanted, without, seen) for start in self._beginnings())

    def _search(self, begin: _State, goal: tuple[Spot, ...], without: str, seen: set[_State]) -> bool:
        to_see = [begin]
        while to_see:
            state = to_see.pop()
            if state in seen or not self._can_lead_there(state, without):
                continue
            seen.add(state)
            if len(seen) > _MOST_STATES:
                raise TooManyWays
            if state.moving:
                to_see.extend(self._after(state, len(goal)))
                continue
            ready = self._ready_join(state, goal)
            if ready is not None:
                to_see.extend(self._merged(state, ready))
            elif state.waiting == state.wanted:
                return True
        return False

    def _can_lead_there(self, state: _State, without: str) -> bool:
        """Tell whether some token can still come to each place where one is wanted."""
        if any(element_id == without for element_id, _flow in state.moving):
            return False
        coming = {element_id for element_id, _flow in (*state.moving, *state.waiting)}
        wanted = {element_id for element_id, _flow in state.wanted}
        return all(any(place in self._behind(element_id) for element_id in coming) for place in wanted)

    def _beginnings(self) -> Iterator[tuple[Spot, ...]]:
        """Yield where the scope's first tokens are, for each way in which it may begin."""
        starts = [element for element in self._inside if element.kind is ElementKind.START_EVENT]
        alone = tuple((element.id, "") for element in self._inside if begins_alone(element))
        plain = tuple((start.id, "") for start in starts if not start.events)
        if plain or not starts:
            yield tuple(sorted((*plain, *alone)))
        singles = [*starts] if self._scope == self._process.id or not plain else []
        for start in singles:
            yield tuple(sorted(((start.id, ""), *alone)))
        if self._scope == self._process.id:
            for entry in entries(self._process):
                if entry.kind is not ElementKind.START_EVENT:
                    yield tuple(sorted(((entry.id, _HAPPENED), *self._awaited_beside(entry), *alone)))

    def _awaited_beside(self, entry: Element) -> Iterator[Spot]:
        """Yield what is waited for beside the event that has begun a run at a parallel event-based gateway."""
        gateway = entry_gateway(entry, self._process)
        if gateway is not None and gateway.event_gateway_type == "Parallel":
            targets = (self._process.flows[flow_id].target for flow_id in gateway.outgoing)
            yield from ((target, "") for target in targets if target != entry.id)

    # -- one token --------------------------------------------------------------------------------------------------

    def _after(self, state: _State, most_added: int) -> Iterator[_State]:
        """Yield what can become of the next token; that it rests where one is wanted comes last, and is tried first."""
        *others, (element_id, flow) = state.moving
        element, state = self._process.elements[element_id], state._replace(moving=tuple(others))
        if flow == _HAPPENED:
            yield from self._left(state, element)
        elif flow:
            yield from self._at_join(state, element, flow)
        else:
            yield from self._beside(state, element, most_added)
            yield from self._left(state, element)
            if (element_id, "") in state.wanted:
                yield state._replace(wanted=_without(state.wanted, (element_id, "")))

    def _beside(self, state: _State, element: Element, most_added: int) -> Iterator[_State]:
        """Yield what the events at a step can make of its token."""
        wanted = {element_id for element_id, _flow in state.wanted}
        for boundary in (self._process.elements[boundary_id] for boundary_id in element.boundary):
            if boundary.event_kind is EventKind.COMPENSATE:
                continue
            if boundary.interrupting:
                yield _moved(state, ((boundary.id, ""),))
            elif state.added < most_added and not wanted.isdisjoint(self._behind(boundary.id)):
                yield _moved(state, ((boundary.id, ""), (element.id, "")))._replace(added=state.added + 1)

    def _at_join(self, state: _State, join: Element, flow: str) -> Iterator[_State]:
        waiting = tuple(sorted((*state.waiting, (join.id, flow))))
        state = state._replace(waiting=waiting)
        lines = [(join.id, incoming) for incoming in join.incoming]
        if join.kind is ElementKind.PARALLEL_GATEWAY and all(line in waiting for line in lines):
            yield from self._merged(state, join)
        else:
            yield state

    def _merged(self, state: _State, join: Element) -> Iterator[_State]:
        """Let one token of each flow go on as one."""
        waiting = state.waiting
        for flow in join.incoming:
            if (join.id, flow) in waiting:
                waiting = _without(waiting, (join.id, flow))
        yield from self._left(state._replace(waiting=waiting), join)
        if (join.id, "") in state.wanted:  # a stuck join that the new version lets continue
            yield state._replace(waiting=waiting, wanted=_without(state.wanted, (join.id, "")))

    def _left(self, state: _State, element: Element) -> Iterator[_State]:
        """Yield the ways on which a token can leave."""
        if element.id in self._links:
            yield _moved(state, ((self._links[element.id], ""),))
            return
        flows = [self._process.flows[flow_id] for flow_id in element.outgoing]
        if not flows:
            if not any(definition.kind in _ENDING for definition in element.events):
                yield state
            return
        if element.kind is ElementKind.EVENT_BASED_GATEWAY:  # what follows it is waited for there, not on its own
            for flow in flows:
                yield _moved(state, ((flow.target, _HAPPENED),))
            return
        for taken in self._taken(element, flows):
            yield _moved(state, tuple(self._arrival(flow) for flow in taken))

    def _taken(self, element: Element, flows: list[SequenceFlow]) -> Iterator[tuple[SequenceFlow, ...]]:
        if element.kind is ElementKind.EXCLUSIVE_GATEWAY:
            yield from ((flow,) for flow in flows)
            return
        if element.kind is ElementKind.PARALLEL_GATEWAY:
            yield tuple(flows)
            return
        always = tuple(flow for flow in flows if flow.condition is None and flow.id != element.default_flow)
        perhaps = [flow for flow in flows if flow.condition is not None]
        if len(perhaps) > _MOST_CONDITIONS:
            raise TooManyWays
        for some in chain.from_iterable(combinations(perhaps, count) for count in range(len(perhaps) + 1)):
            if always or some:
                yield (*always, *some)
        if not always and element.default_flow is not None:
            yield (self._process.flows[element.default_flow],)

    def _arrival(self, flow: SequenceFlow) -> Spot:
        target = self._process.elements[flow.target]
        return flow.target, flow.id if target.kind in _JOINS and len(target.incoming) > 1 else ""

    # -- inclusive joins ----------------------------------------------------------------------------------------------

    def _ready_join(self, state: _State, goal: tuple[Spot, ...]) -> Element | None:
        """Return an inclusive join that goes on now that nothing moves: no token can come any more on an empty flow."""
        for join_id in dict.fromkeys(element_id for element_id, _flow in state.waiting):
            join = self._process.elements[join_id]
            if join.kind is not ElementKind.INCLUSIVE_GATEWAY:
                continue
            resting = Counter(goal) - Counter(state.wanted)
            standing = {element_id for element_id, _flow in (*resting, *state.waiting)} - {join_id}
            filled = [flow for flow in join.incoming if (join_id, flow) in state.waiting]
            empty = [flow for flow in join.incoming if flow not in filled]
            if not (standing & self._before(join, empty, by_events=True)) - self._before(join, filled, by_events=False):
                return join
        return None

    def _behind(self, element_id: str) -> frozenset[str]:
        """Return the elements to which a token can come from one, and that itself."""
        known = self._following.get(element_id)
        if known is None:
            found: set[str] = set()
            to_see = [element_id]
            while to_see:
                element = self._process.elements[to_see.pop()]
                if element.id not in found:
                    found.add(element.id)
                    to_see += [self._process.flows[flow_id].target for flow_id in element.outgoing]
                    to_see += [*element.boundary, *([self._links[element.id]] if element.id in self._links else [])]
            known = self._following[element_id] = frozenset(found)
        return known

    def _before(self, join: Element, flows: list[str], *, by_events: bool) -> set[str]:
        """Return the elements from which a token can come to a join on one of these flows, not through the join."""
        found: set[str] = set()
        for flow in flows:
            known = self._reaching.get((flow, by_events))
            if known is None:
                known = self._reaching[flow, by_events] = self._leading_over(flow, join.id, by_events=by_events)
            found |= known
        return found

    def _leading_over(self, flow: str, join_id: str, *, by_events: bool) -> frozenset[str]:
        def before(element_id: str) -> Iterator[str]:
            element = self._process.elements[element_id]
            if element_id != join_id:
                yield from (self._process.flows[incoming].source for incoming in element.incoming)
                yield from (throw for throw, catch in self._links.items() if catch == element_id)
                if element.attached_to is not None and by_events:
                    yield element.attached_to

        return frozenset(walk_from([self._process.flows[flow].source], before)) - {join_id}


def _interrupts(process: Process, element: Element) -> bool:
    """Tell whether an event takes the place of what it stands at; of an event sub-process its start events say so."""
    if not element.triggered_by_event:
        return element.interrupting
    inside = (process.elements[element_id] for element_id in process.children.get(element.id, ()))
    return all(start.interrupting for start in inside if start.kind is ElementKind.START_EVENT)


def _is_default(process: Process, flow: SequenceFlow) -> bool:
    return process.elements[flow.source].default_flow == flow.id


def _moved(state: _State, arriving: tuple[Spot, ...]) -> _State:
    return state._replace(moving=tuple(sorted((*state.moving, *arriving))))


def _without(spots: tuple[Spot, ...], spot: Spot) -> tuple[Spot, ...]:
    at = spots.index(spot)
    return (*spots[:at], *spots[at + 1 :])
