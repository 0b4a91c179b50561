"""Finds the steps that a token would bypass if it were moved to another element.

A "stop" is a step at which a token has to wait. Callers pass the IDs of the stops as `stops`, and the IDs of the
elements that the instance has already visited as `entered`. Only the diagram's structure counts; conditions and
variables are ignored.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator

from saanphaen.engine.bpmn.links import link_targets
from saanphaen.engine.bpmn.model import ElementKind, Process
from saanphaen.engine.bpmn.starts import begins_alone
from saanphaen.engine.bpmn.walks import walk_from


class Bypasses:
    """Finds the stops that a moved token would bypass in a process, including its sub-processes."""

    def __init__(self, process: Process) -> None:
        self._process = process
        self._links = link_targets(process)
        self._successors = {element_id: tuple(self._find_successors(element_id)) for element_id in process.elements}

    def find_bypassed_stop(
        self, source_id: str, target_id: str, stops: Collection[str], entered: Collection[str]
    ) -> str | None:
        """Return a stop that a token would never reach if it were moved from the source to the target.

        If the target can be reached from the source, a stop is bypassed when the token can finish from the target
        without it, and every path to the target leads through this stop or another such stop.

        If the target cannot be reached, two kinds of stop count: one that precedes the target and that the instance has
        never entered, and the source itself, unless the token can return to it.

        Moving back to an element that lies on every path to the source bypasses nothing.
        """
        start_ids = list(self._start_elements(self._process.id))
        if source_id not in {*start_ids, *self._reachable_from(start_ids, without=target_id)}:
            return None
        if target_id in self._reachable_from([source_id]):
            avoidable_stops = [stop for stop in stops if stop != target_id and self._can_end_without(stop, target_id)]
            separating_stop = next(
                (stop for stop in avoidable_stops if self._separates(stop, source_id, target_id)), None
            )
            reachable_ids = self._reachable_up_to_stops(source_id, avoidable_stops)
            return separating_stop or next(
                (stop for stop in avoidable_stops if stop in reachable_ids and target_id not in reachable_ids), None
            )
        missed_stop = self.find_required_stop_before(target_id, [stop for stop in stops if stop not in entered])
        return missed_stop or (
            source_id if source_id in stops and source_id not in self._reachable_from([target_id]) else None
        )

    def find_required_stop_before(self, target_id: str, stops: Collection[str]) -> str | None:
        """Return a stop that lies on every path from the start to the target."""
        start_ids = list(self._start_elements(self._process.id))
        other_stops = (stop for stop in stops if stop != target_id)
        return next(
            (
                stop
                for stop in other_stops
                if target_id not in {*start_ids, *self._reachable_from(start_ids, without=stop)}
            ),
            None,
        )

    def find_unvisited_stop_on_path(
        self, source_id: str, target_id: str, stops: Collection[str], entered: Collection[str]
    ) -> str | None:
        """Return a stop that the instance has never entered and that comes first on a path to the target.

        A gateway may offer a path around the stop, but only if its conditions allow that.
        """
        if source_id not in self._reachable_from(self._start_elements(self._process.id), without=target_id):
            return None
        reachable_ids = self._reachable_from([source_id], without=target_id)
        stops_between = (
            stop
            for stop in stops
            if stop in reachable_ids and stop not in entered and target_id in self._reachable_from([stop])
        )
        first_stops = (
            stop
            for stop in stops_between
            if not any(self._separates(other_stop, source_id, stop) for other_stop in stops if other_stop != stop)
        )
        return next((stop for stop in first_stops if self._can_end_without(stop, target_id)), None)

    def opens_path_without_stops(self, source_id: str, target_id: str, stops: Collection[str]) -> bool:
        """Return whether the target is reachable without a stop from the source, but not from the start."""
        start_ids = self._start_elements(self._process.id)
        return target_id in self._reachable_up_to_stops(source_id, stops) and not any(
            target_id in self._reachable_up_to_stops(start_id, stops) for start_id in start_ids
        )

    def nested_element_ids(self, scope: str) -> Iterator[str]:
        """Yield the IDs of all elements nested in a scope, at any depth."""
        for element_id in self._process.children.get(scope, ()):
            yield element_id
            yield from self.nested_element_ids(element_id)

    def _reachable_up_to_stops(self, source_id: str, stops: Collection[str]) -> set[str]:
        """Return the elements that a token can reach from the source without continuing past a stop."""
        return set(
            walk_from([source_id], lambda element_id: () if element_id in stops else self._successors[element_id])
        )

    def _separates(self, stop: str, source_id: str, target_id: str) -> bool:
        """Return whether every path from the source to the target includes the stop."""
        return stop == source_id or target_id not in self._reachable_from([source_id], without=stop)

    def _can_end_without(self, stop: str, target_id: str) -> bool:
        """Return whether a token at the target can reach an end without entering the stop."""
        return any(
            not self._successors[element_id]
            for element_id in (target_id, *self._reachable_from([target_id], without=stop))
        )

    def _reachable_from(self, start_ids: Iterable[str], *, without: str = "") -> set[str]:
        """Return the elements that a token can reach in one or more moves without entering `without`."""

        def allowed_successors(element_id: str) -> list[str]:
            return [successor_id for successor_id in self._successors[element_id] if successor_id != without]

        return set(
            walk_from(
                (
                    successor_id
                    for element_id in start_ids
                    if element_id != without
                    for successor_id in allowed_successors(element_id)
                ),
                allowed_successors,
            )
        )

    def _find_successors(self, element_id: str) -> Iterator[str]:
        element = self._process.elements[element_id]
        yield from element.boundary
        if element_id in self._links:
            yield self._links[element_id]
        elif inner_start_ids := list(self._start_elements(element_id)):
            yield from inner_start_ids
        else:
            yield from self._successors_on_completion(element_id)

    def _successors_on_completion(self, element_id: str) -> Iterator[str]:
        """Yield the successors of a completed element, or of its sub-process if it is the last element there."""
        element = self._process.elements[element_id]
        if element.outgoing:
            yield from (self._process.flows[flow].target for flow in element.outgoing)
        elif element.scope in self._process.elements and not element.triggered_by_event:
            yield from self._successors_on_completion(element.scope)

    def _start_elements(self, scope: str) -> Iterator[str]:
        children = (self._process.elements[child_id] for child_id in self._process.children.get(scope, ()))
        return (
            child.id
            for child in children
            if child.kind is ElementKind.START_EVENT or child.triggered_by_event or begins_alone(child)
        )
