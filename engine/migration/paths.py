"""The paths through one version of a process, narrowed by the conditions whose result is already known."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property
from typing import Final, NamedTuple

from saanphaen.engine.bpmn.links import link_targets
from saanphaen.engine.bpmn.model import Element, ElementKind, EventKind, Process
from saanphaen.engine.bpmn.starts import begins_alone
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.migration.positions import TokenPosition

_COMPENSATING: Final = frozenset({EventKind.COMPENSATE, EventKind.CANCEL})
_THROWING: Final = frozenset({ElementKind.END_EVENT, ElementKind.INTERMEDIATE_THROW_EVENT})


class Exits(NamedTuple):
    """How a token leaves an element: the target of each flow that it can take, and the targets that it must take."""

    possible: Mapping[str, str]
    certain: tuple[str, ...] = ()


class Paths:
    """A process as a graph. `settled` has the known results of conditions, by flow ID."""

    def __init__(self, process: Process, settled: Mapping[str, bool]) -> None:
        self.process = process
        links = link_targets(process)
        self.exits: dict[str, Exits] = {}
        for element in process.elements.values():
            if element.id in links:
                self.exits[element.id] = Exits(possible={"": links[element.id]}, certain=(links[element.id],))
            else:
                self.exits[element.id] = exits_of(process, element, settled)
        self._following: dict[str, set[str]] = {}
        self._successors_by_id = {
            element.id: list(self._successors(element, enters=True)) for element in process.elements.values()
        }

    def children_of(self, scope: str) -> list[Element]:
        """Return the direct children of the process or of a sub-process."""
        return [self.process.elements[child_id] for child_id in self.process.children.get(scope, ())]

    def starts(self, scope: str) -> list[str]:
        """Return the elements at which a scope can start."""
        children = self.children_of(scope)
        return [
            child.id
            for child in children
            if child.kind is ElementKind.START_EVENT or child.instantiate or begins_alone(child)
        ]

    def reachable_from(self, element_ids: Iterable[str], blocked_edges: Collection[tuple[str, str]] = ()) -> set[str]:
        """Return these elements and all that can follow them without using a blocked (source, target) pair."""
        return set(
            walk_from(
                element_ids,
                lambda source: (
                    target for target in self._successors_by_id[source] if (source, target) not in blocked_edges
                ),
            )
        )

    def following(self, element_id: str) -> set[str]:
        """Return an element and all that can follow it without sending the instance back."""
        if element_id not in self._following:
            self._following[element_id] = self.reachable_from([element_id], self.send_back_edges)
        return self._following[element_id]

    def elements_ahead(
        self, positions: Iterable[TokenPosition], blocked_edges: Collection[tuple[str, str]] = ()
    ) -> set[str]:
        """Return the elements that an instance can still enter."""
        start_ids = self._event_subprocesses(self.process.id)
        for position in positions:
            element = self.process.elements[position.element_id]
            if not position.started:
                start_ids.append(element.id)
            elif position.finished:
                start_ids += self.exits[element.id].possible.values()
            else:
                following = self._successors(element, enters=position.repeats or element.ad_hoc is not None)
                start_ids += [
                    target
                    for target in following
                    if target not in position.fired and (element.id, target) not in blocked_edges
                ]
        return self.reachable_from(start_ids, blocked_edges)

    @cached_property
    def send_back_edges(self) -> frozenset[tuple[str, str]]:
        """The choices that send an instance back, as pairs of source and target.

        After such a choice, the instance cannot end without repeating an element that it had to pass to get there.
        Unlike the back edges of a depth-first search, this does not depend on the order in which flows were drawn.
        """
        return_edges: set[tuple[str, str]] = set()
        for source, dominators in self._dominators().items():
            options = self._alternatives(source)
            if len(options) > 1:
                backward_targets = [target for target in options if not self._ends_without(target, dominators)]
                if len(backward_targets) < len(options):
                    return_edges.update((source, target) for target in backward_targets)
        return frozenset(return_edges)

    def _dominators(self) -> dict[str, frozenset[str]]:
        """Return each element's dominators, which every path to it from the start of its scope passes.

        Each element counts as one of its own dominators.
        """
        dominators = {
            start_id: frozenset({start_id}) for scope in self.process.children for start_id in self.starts(scope)
        }
        queue = list(dominators)
        for source in queue:
            for target in self._alternatives(source):
                target_dominators = dominators[source] & dominators.get(target, dominators[source]) | {target}
                if dominators.get(target) != target_dominators:
                    dominators[target] = target_dominators
                    queue.append(target)
        return dominators

    def _ends_without(self, start_id: str, avoided: frozenset[str]) -> bool:
        """Return whether a path leads from `start_id` to an end without entering an avoided element."""
        reached = walk_from(
            [start_id],
            lambda element_id: () if element_id in avoided else self._alternatives(element_id, side_paths=False),
        )
        return any(element_id not in avoided and not self.exits[element_id].possible for element_id in reached)

    def _alternatives(self, element_id: str, *, side_paths: bool = True) -> list[str]:
        """Return an element's flow targets and boundary events.

        Non-interrupting boundary events are included only if `side_paths` is true.
        """
        elements = self.process.elements
        events = (
            event_id for event_id in elements[element_id].boundary if side_paths or elements[event_id].interrupting
        )
        return [*self.exits[element_id].possible.values(), *events]

    def _event_subprocesses(self, scope: str) -> list[str]:
        return [child.id for child in self.children_of(scope) if child.triggered_by_event]

    def _successors(self, element: Element, *, enters: bool) -> Iterator[str]:
        """Yield the elements that can start after this one, including its inner starts if `enters` is true."""
        yield from self._alternatives(element.id)
        yield from self._event_subprocesses(element.id)
        if enters:
            yield from self.starts(element.id)
        compensates = element.kind in _THROWING and any(event.kind in _COMPENSATING for event in element.events)
        if compensates:
            for candidate in self.process.elements.values():
                if candidate.for_compensation:
                    yield candidate.id
                elif candidate.kind is ElementKind.START_EVENT and candidate.event_kind is EventKind.COMPENSATE:
                    yield candidate.scope


def exits_of(process: Process, element: Element, settled: Mapping[str, bool]) -> Exits:
    """Apply the rules of `select_outgoing_flows` to conditions that are true, false or unknown."""
    flows = [process.flows[flow_id] for flow_id in element.outgoing]
    targets = {flow.id: flow.target for flow in flows}
    if element.kind is ElementKind.PARALLEL_GATEWAY:
        return Exits(targets, tuple(targets.values()))
    if element.kind in (ElementKind.EVENT_BASED_GATEWAY, ElementKind.COMPLEX_GATEWAY):
        return Exits(targets)
    possible = {}
    certain = []
    for flow in (outgoing for outgoing in flows if outgoing.id != element.default_flow):
        condition_result = True if flow.condition is None else settled.get(flow.id)
        if condition_result is not False:
            possible[flow.id] = flow.target
        if condition_result and element.kind is ElementKind.EXCLUSIVE_GATEWAY:
            return Exits(possible)
        if condition_result:
            certain.append(flow.target)
    if not certain:
        possible |= {flow.id: flow.target for flow in flows if flow.id == element.default_flow}
    return Exits(possible, tuple(certain))
