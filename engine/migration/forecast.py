"""Forecasts which steps an instance can still reach in a process version, and which it cannot avoid.

Both answers err towards "may": a step is certain or unreachable only if the diagram proves it. A scope is the process
or a sub-process. An instance is sent back when it takes a flow to an earlier step, for example for rework.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import cached_property
from typing import Final

from saanphaen.engine.bpmn.model import Element, ElementKind, EventKind
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.migration.paths import Paths
from saanphaen.engine.migration.plan import StepOutlook
from saanphaen.engine.migration.positions import TokenPosition

_ABORTING: Final = frozenset({EventKind.TERMINATE, EventKind.CANCEL, EventKind.ERROR})


class Forecast:
    """Forecasts the steps of an instance whose tokens are at the given positions.

    `all_paths` contains every path of the diagram, and `open_paths` only those that are still possible.
    """

    def __init__(self, all_paths: Paths, open_paths: Paths, positions: frozenset[TokenPosition]) -> None:
        self.process = all_paths.process
        # The elements that the instance can still enter.
        self.ahead = open_paths.elements_ahead(positions)
        self._all_paths = all_paths
        self._paths = open_paths
        self._positions = positions
        self._outlook_cache: dict[str, StepOutlook] = {}

    def outlook(self, step: str) -> StepOutlook | None:
        """Return how certainly the instance reaches a step, or None if it cannot."""
        if step not in self.ahead:
            return None
        if step not in self._outlook_cache:
            if self._can_end and not _Avoidance(self._paths, step).is_possible(self.process.id, self._positions):
                self._outlook_cache[step] = StepOutlook.WILL
            else:
                self._outlook_cache[step] = StepOutlook.IF_RETURNED if step in self.behind else StepOutlook.MAY
        return self._outlook_cache[step]

    def has_passed(self, step: str, visited: Collection[str]) -> bool:
        """Return whether an unreachable step leads to an element that the instance has visited or is at."""
        all_paths = self._all_paths
        elements = self.process.elements
        if step in all_paths.elements_ahead(self._positions, all_paths.send_back_edges):
            return False
        current_ids = {position.element_id for position in self._positions}
        step_and_scopes = walk_from(
            [step], lambda element_id: {elements[element_id].scope} - current_ids - {self.process.id}
        )
        return not all_paths.reachable_from(step_and_scopes, all_paths.send_back_edges).isdisjoint(
            {*visited, *current_ids}
        )

    @cached_property
    def behind(self) -> set[str]:
        """The elements of the forward route that the instance can only reach by being sent back."""
        all_paths = self._all_paths
        forward = all_paths.reachable_from(all_paths.starts(self.process.id), all_paths.send_back_edges)
        return forward - self._paths.elements_ahead(self._positions, all_paths.send_back_edges)

    @cached_property
    def _can_end(self) -> bool:
        """Whether the instance can end at all. The empty ID means that no step has to be avoided."""
        return _Avoidance(self._paths, "").is_possible(self.process.id, self._positions)


class _Avoidance:
    """Searches for a path that ends a scope without entering a given step."""

    def __init__(self, paths: Paths, step: str) -> None:
        self._paths = paths
        self._elements = paths.process.elements
        self._step = step
        # Maps each enclosing scope to its child that is, or contains, the step.
        self._enclosing_scopes: dict[str, str] = {}
        while step in self._elements:
            self._enclosing_scopes[self._elements[step].scope] = step
            step = self._elements[step].scope
        self._passable: dict[str, bool] = {}

    def is_possible(self, scope: str, positions: Collection[TokenPosition]) -> bool:
        """Return whether all tokens of a scope can end without the step, or one can end the whole scope."""
        children = self._paths.children_of(scope)
        if any(child.triggered_by_event and self._interrupts(child) for child in children):
            return True
        scope_positions = [position for position in positions if self._elements[position.element_id].scope == scope]
        tokens = {position: self._can_leave(position, positions) for position in scope_positions}
        if any(not position.started and position.element_id == self._step for position in scope_positions):
            return False
        ending = self._elements_that_can_end(children)
        if all(
            self._can_reach_end(position.element_id, ending, can_leave=can_leave)
            for position, can_leave in tokens.items()
        ):
            return True
        return any(self._aborts(self._elements[element_id]) for element_id in self._reachable_elements(tokens))

    def _can_leave(self, position: TokenPosition, positions: Collection[TokenPosition]) -> bool:
        """Return whether a token can leave its current element without entering the step."""
        element = self._elements[position.element_id]
        if not position.started:
            return self._can_pass(element.id)
        if position.finished or element.id not in self._enclosing_scopes or element.ad_hoc is not None:
            return True
        multi_instance = element.multi_instance
        if multi_instance is not None and multi_instance.completion_condition is not None:
            return True
        if multi_instance is not None and position.repeats and not self._is_possible_from_start(element.id):
            return False
        return self.is_possible(element.id, positions)

    def _can_pass(self, element_id: str) -> bool:
        """Return whether a token can enter an element and complete it without the step."""
        if element_id not in self._enclosing_scopes:
            return element_id != self._step
        if element_id not in self._passable:
            element = self._elements[element_id]
            loop = element.standard_loop
            may_be_empty = bool(element.multi_instance or element.ad_hoc or (loop and loop.test_before))
            self._passable[element_id] = may_be_empty or self._is_possible_from_start(element_id)
        return self._passable[element_id]

    def _is_possible_from_start(self, scope: str) -> bool:
        return self.is_possible(scope, [TokenPosition(start_id) for start_id in self._paths.starts(scope)])

    def _elements_that_can_end(self, children: list[Element]) -> set[str]:
        """Return the elements from which a token can reach an end without the step."""
        ending: set[str] = set()
        remaining_ids = [child.id for child in children if child.id != self._step]
        while True:
            previous_count = len(ending)
            remaining_ids = [element_id for element_id in reversed(remaining_ids) if element_id not in ending]
            for element_id in remaining_ids:
                if self._can_reach_end(element_id, ending, can_leave=self._can_pass(element_id)):
                    ending.add(element_id)
            if len(ending) == previous_count:
                return ending

    def _can_reach_end(self, element_id: str, ending: set[str], *, can_leave: bool) -> bool:
        """Return whether a token at an element can reach an end, given the `ending` elements that can.

        If `can_leave` is false, only an interrupting boundary event can take the token out of the element.
        """
        element = self._elements[element_id]
        exits = self._paths.exits[element_id]
        for event in (self._elements[event_id] for event_id in element.boundary):
            if event.interrupting and event.event_kind is not EventKind.COMPENSATE and event.id in ending:
                return True
        if not can_leave:
            return False
        if exits.certain:
            return ending.issuperset(exits.certain)
        return not exits.possible or not ending.isdisjoint(exits.possible.values())

    def _reachable_elements(self, tokens: dict[TokenPosition, bool]) -> Iterator[str]:
        """Yield the elements that tokens can reach without the step. A parallel join needs all its flows."""
        reached_flows = {position.flow for position in tokens}

        def is_open(element_id: str) -> bool:
            element = self._elements[element_id]
            joins = element.kind is ElementKind.PARALLEL_GATEWAY and len(element.incoming) > 1
            return not joins or reached_flows.issuperset(element.incoming)

        def successors(node: tuple[str, bool]) -> list[tuple[str, bool]]:
            element_id, can_leave = node
            flows = self._paths.exits[element_id].possible if can_leave else {}
            reached_flows.update(flows)
            targets = (*flows.values(), *self._elements[element_id].boundary)
            return [(target, self._can_pass(target)) for target in targets if target != self._step and is_open(target)]

        start_nodes = [
            (position.element_id, can_leave) for position, can_leave in tokens.items() if is_open(position.element_id)
        ]
        return (element_id for element_id, _leaves in walk_from(start_nodes, successors))

    def _interrupts(self, handler: Element) -> bool:
        """Return whether an event sub-process can end the scope around it."""
        for child in self._paths.children_of(handler.id):
            if child.kind is ElementKind.START_EVENT:
                if child.interrupting and child.event_kind is not EventKind.COMPENSATE:
                    return True
            elif self._aborts(child):
                return True
        return False

    def _aborts(self, element: Element) -> bool:
        """Return whether an element can end its whole scope. A sub-process can only by an uncaught error."""
        if element.kind is ElementKind.END_EVENT:
            return any(event.kind in _ABORTING for event in element.events)
        return any(not self._catches(element, end) for end in self._error_ends(element))

    def _error_ends(self, element: Element) -> Iterator[Element]:
        """Yield the error end events inside an element that no nested sub-process catches."""
        for child in self._paths.children_of(element.id):
            if child.kind is ElementKind.END_EVENT and any(event.kind is EventKind.ERROR for event in child.events):
                yield child
            yield from (end for end in self._error_ends(child) if not self._catches(child, end))

    def _catches(self, host: Element, end: Element) -> bool:
        """Return whether a boundary event of `host` catches the error of an end event."""
        codes = [None, *(event.code for event in end.events if event.kind is EventKind.ERROR)]
        events = (event for boundary_id in host.boundary for event in self._elements[boundary_id].events)
        return any(event.kind is EventKind.ERROR and event.code in codes for event in events)
