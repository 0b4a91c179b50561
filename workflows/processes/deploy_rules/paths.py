"""Models a process as a graph, to find the elements that an instance can reach and the bypasses of a step.

The rules that protect required steps use it. A search does not follow the edges that are passed as `closed`.
Checkpoints are the required steps and the end events, and return points are the elements at which a bypass goes back
to, or rejoins, the normal path.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from saanphaen.engine import ElementKind, begins_alone, link_targets, walk_from

if TYPE_CHECKING:
    from saanphaen.engine import Element, Process, SequenceFlow

_CHOOSING: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})

Edge = tuple[str, str]
"""The source and target of one move of an instance."""
FlowGuard = tuple[str, str, frozenset[str]]
"""A flow's source, its condition and, if it has no condition, the conditions of the source's other flows."""


class ProcessGraph:
    """The possible moves between the elements of a process. The process ID represents the start."""

    def __init__(self, process: Process) -> None:
        self.process = process
        self.elements = process.elements.values()
        self._successors: dict[str, list[str]] = defaultdict(list)
        self._predecessors: dict[str, list[str]] = defaultdict(list)
        for source, target in self._all_edges():
            self._successors[source].append(target)
            self._predecessors[target].append(source)

    def reachable(self, closed: Collection[Edge] = (), start: str = "") -> set[str]:
        """Return the elements reachable from `start`, by default the process start, without the `closed` edges."""
        return _traverse(
            [start or self.process.id], self._successors, lambda current, neighbour: (current, neighbour) not in closed
        )

    def successors_of(self, element: str) -> Sequence[str]:
        """Return the elements that an instance can reach in one move."""
        return self._successors.get(element, ())

    def reached_through_joins(self, closed: Collection[Edge]) -> set[str]:
        """Return the elements reachable without the `closed` edges if parallel joins wait for all their flows."""
        return self._traverse_with_joins(
            self.process.id, lambda current, neighbour: (current, neighbour) not in closed
        )[0]

    def leading_to(self, targets: Iterable[str], closed: Collection[Edge]) -> set[str]:
        """Return the elements from which one of `targets` is reachable without the `closed` edges."""
        return _traverse(targets, self._predecessors, lambda current, neighbour: (neighbour, current) not in closed)

    def shortest_path_ends(
        self, sources: Collection[str], targets: Iterable[str], closed: Collection[Edge]
    ) -> Edge | None:
        """Return both ends of the shortest path from `sources` to `targets` that avoids the `closed` edges."""
        leads_to = {target: target for target in sorted(targets)}
        queue = deque(leads_to)
        while queue:
            current = queue.popleft()
            if current in sources:
                return current, leads_to[current]
            for neighbour in self._predecessors.get(current, ()):
                if neighbour not in leads_to and (neighbour, current) not in closed:
                    leads_to[neighbour] = leads_to[current]
                    queue.append(neighbour)
        return None

    def first(self, start: str, checkpoints: Collection[str], return_points: Collection[str]) -> set[str]:
        """Return the checkpoints that an instance can reach first from `start` without passing a return point."""
        stops = {*checkpoints, *return_points}
        return (
            self._traverse_with_joins(start, lambda current, _far: current not in stops)[0]
            .intersection(checkpoints)
            .difference(return_points)
        )

    def work(self, element_ids: Collection[str]) -> set[str]:
        """Return the job types of the specified elements."""
        return {
            element.work.type.text
            for element in self.elements
            if element.work is not None and element.id in element_ids
        }

    def guard_of(self, flow: SequenceFlow) -> FlowGuard:
        """Return the guard of a flow. A flow without a condition is taken when no sibling's condition is true."""
        if flow.condition is not None:
            return flow.source, " ".join(flow.condition.text.split()), frozenset()
        siblings = (self.process.flows[other] for other in self.process.elements[flow.source].outgoing)
        return flow.source, "", frozenset(self.guard_of(other)[1] for other in siblings if other.condition is not None)

    def exempting_flows(self, step: str) -> Iterator[SequenceFlow]:
        """Yield the flows that exempt an instance from a step.

        Such a flow can reach an end without the step, and leaves a gateway where another flow leads straight to the
        step.
        """
        leading_only_to_step = _traverse(
            [step], self._predecessors, lambda _near, neighbour: len(self._successors[neighbour]) == 1
        )
        before = self.reachable(self.edges_leaving(step))
        for gateway in self.elements:
            flows = [self.process.flows[flow] for flow in gateway.outgoing]
            if (
                gateway.kind in _CHOOSING
                and gateway.id in before
                and any(flow.target in leading_only_to_step for flow in flows)
            ):
                ending = self.leading_to(
                    self.end_event_ids(), self.edges_leaving(step) | self.edges_leaving(gateway.id)
                )
                yield from (flow for flow in flows if flow.target in ending and flow.target not in leading_only_to_step)

    def end_event_ids(self) -> set[str]:
        """Return the end events of the process itself, excluding those of sub-processes."""
        return {
            element.id
            for element in self.elements
            if element.kind is ElementKind.END_EVENT and element.scope == self.process.id
        }

    def closed_edges(
        self,
        step: str,
        allowed: Mapping[FlowGuard, set[str]],
        checkpoints: Collection[str],
        return_points: Collection[str],
    ) -> set[Edge]:
        """Return the edges to ignore when searching for a forbidden bypass of a step.

        These are the edges that leave the step, the `allowed` exemptions, and the edges that leave joins which wait for
        the step.
        """
        closed = self.edges_leaving(step)
        for gateway in {guard[0] for guard in allowed} & self.process.elements.keys():
            flows = [self.process.flows[flow] for flow in self.process.elements[gateway].outgoing]
            non_exempt_targets = {
                flow.target
                for flow in flows
                if self.guard_of(flow) not in allowed
                or not self.first(flow.target, checkpoints, return_points) <= allowed[self.guard_of(flow)]
            }
            closed |= {(gateway, flow.target) for flow in flows if flow.target not in non_exempt_targets}
        _reached, waiting_joins = self._traverse_with_joins(
            self.process.id, lambda current, neighbour: (current, neighbour) not in closed
        )
        return closed | {edge for join in waiting_joins for edge in self.edges_leaving(join)}

    def _traverse_with_joins(self, start: str, can_pass: Callable[[str, str], bool]) -> tuple[set[str], set[str]]:
        """Return the reachable elements if parallel joins wait for all their flows, and the joins still waiting."""
        arrivals: dict[str, set[str]] = defaultdict(set)

        def can_enter(current: str, neighbour: str) -> bool:
            if not can_pass(current, neighbour):
                return False
            if self.process.elements[neighbour].kind is not ElementKind.PARALLEL_GATEWAY:
                return True
            arrivals[neighbour].add(current)
            return arrivals[neighbour].issuperset(self._predecessors[neighbour])

        reached = _traverse([start], self._successors, can_enter)
        return reached, arrivals.keys() - reached

    def edges_leaving(self, step: str) -> set[Edge]:
        """Return the edges taken when a step completes, which excludes those to its boundary events."""
        attached = self.process.elements[step].boundary
        return {(step, target) for target in self._successors[step] if target not in attached}

    def _all_edges(self) -> Iterator[Edge]:
        """Yield all edges. The edges out of a sub-process start at its last inner elements."""
        process = self.process
        links = link_targets(self.process)
        yield from links.items()
        for element in self.elements:
            if (
                element.kind is ElementKind.START_EVENT
                or element.instantiate
                or element.triggered_by_event
                or begins_alone(element)
            ):
                yield element.scope, element.id
            yield from ((element.id, attached) for attached in element.boundary)
            children = [process.elements[child] for child in process.children.get(element.id, ())]
            last_children = [child.id for child in children if not child.outgoing and _ends_its_scope(child, links)]
            for source in last_children if last_children and element.ad_hoc is None else [element.id]:
                yield from ((source, process.flows[flow].target) for flow in element.outgoing)


def _ends_its_scope(element: Element, links: Collection[str]) -> bool:
    return not (element.triggered_by_event or element.for_compensation or element.id in links)


def _traverse(
    starts: Iterable[str], adjacency: Mapping[str, Sequence[str]], can_pass: Callable[[str, str], bool]
) -> set[str]:
    return set(
        walk_from(
            starts,
            lambda current: (neighbour for neighbour in adjacency.get(current, ()) if can_pass(current, neighbour)),
        )
    )
