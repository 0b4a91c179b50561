"""Which steps an instance can still reach in one version of its process, and which of them it cannot avoid.

Both answers err towards "may": a step is certain or unreachable only if the diagram proves it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import cached_property
from typing import Final

from engine.bpmn.model import Element, ElementKind, EventKind
from engine.bpmn.walks import walk_from
from engine.migration.paths import Paths
from engine.migration.plan import StepOutlook
from engine.migration.positions import Position

_ABORTING: Final = frozenset({EventKind.TERMINATE, EventKind.CANCEL, EventKind.ERROR})


class Forecast:
    """The future of the instances at these positions. `drawn` has all paths, and `paths` those that are still open."""

    def __init__(self, drawn: Paths, paths: Paths, positions: frozenset[Position]) -> None:
        self.process = drawn.process
        self.ahead = paths.ahead(positions)
        self._drawn = drawn
        self._paths = paths
        self._positions = positions
        self._known: dict[str, StepOutlook] = {}

    def outlook(self, step: str) -> StepOutlook | None:
        """Return how certainly the instance reaches a step, or None if it cannot."""
        if step not in self.ahead:
            return None
        if step not in self._known:
            if self._can_end and not _Avoidance(self._paths, step).is_possible(self.process.id, self._positions):
                self._known[step] = StepOutlook.WILL
            else:
                self._known[step] = StepOutlook.IF_RETURNED if step in self.behind else StepOutlook.MAY
        return self._known[step]

    def has_passed(self, step: str, visited: Collection[str]) -> bool:
        """Tell whether an unreachable step leads to an element that the instance has visited or is at."""
        drawn, elements = self._drawn, self.process.elements
        if step in drawn.ahead(self._positions, drawn.returns):
            return False
        here = {one.element_id for one in self._positions}
        around = walk_from([step], lambda at: {elements[at].scope} - here - {self.process.id})
        return not drawn.after(around, drawn.returns).isdisjoint({*visited, *here})

    @cached_property
    def behind(self) -> set[str]:
        """The elements of the forward route that the instance can only reach by being sent back."""
        drawn = self._drawn
        forward = drawn.after(drawn.starts(self.process.id), drawn.returns)
        return forward - self._paths.ahead(self._positions, drawn.returns)

    @cached_property
    def _can_end(self) -> bool:
        return _Avoidance(self._paths, "").is_possible(self.process.id, self._positions)


class _Avoidance:
    """Searches for a way to end a scope without entering one step."""

    def __init__(self, paths: Paths, step: str) -> None:
        self._paths = paths
        self._elements = paths.process.elements
        self._step = step
        self._holders: dict[str, str] = {}  # by scope: the step, or the sub-process that contains it
        while step in self._elements:
            self._holders[self._elements[step].scope] = step
            step = self._elements[step].scope
        self._passable: dict[str, bool] = {}

    def is_possible(self, scope: str, positions: Collection[Position]) -> bool:
        """Tell whether all tokens of a scope can end without the step, or one of them can end the whole scope."""
        inside = self._paths.inside(scope)
        if any(one.triggered_by_event and self._interrupts(one) for one in inside):
            return True
        own = [one for one in positions if self._elements[one.element_id].scope == scope]
        tokens = {one: self._can_leave(one, positions) for one in own}
        if any(not one.started and one.element_id == self._step for one in own):
            return False
        ending = self._ending(inside)
        if all(self._ends(one.element_id, ending, leaves=leaves) for one, leaves in tokens.items()):
            return True
        return any(self._aborts(self._elements[one]) for one in self._reached(tokens))

    def _can_leave(self, position: Position, positions: Collection[Position]) -> bool:
        element = self._elements[position.element_id]
        if not position.started:
            return self._can_pass(element.id)
        if position.finished or element.id not in self._holders or element.ad_hoc is not None:
            return True
        many = element.multi_instance
        if many is not None and many.completion_condition is not None:
            return True
        if many is not None and position.repeats and not self._is_possible_from_start(element.id):
            return False
        return self.is_possible(element.id, positions)

    def _can_pass(self, element_id: str) -> bool:
        """Tell whether a token can enter an element and complete it without the step."""
        if element_id not in self._holders:
            return element_id != self._step
        if element_id not in self._passable:
            element = self._elements[element_id]
            loop = element.standard_loop
            may_be_empty = bool(element.multi_instance or element.ad_hoc or (loop and loop.test_before))
            self._passable[element_id] = may_be_empty or self._is_possible_from_start(element_id)
        return self._passable[element_id]

    def _is_possible_from_start(self, scope: str) -> bool:
        return self.is_possible(scope, [Position(one) for one in self._paths.starts(scope)])

    def _ending(self, inside: list[Element]) -> set[str]:
        """Return the elements from which a token can reach an end without the step."""
        found: set[str] = set()
        left = [one.id for one in inside if one.id != self._step]
        while True:
            known = len(found)
            left = [one for one in reversed(left) if one not in found]
            for one in left:
                if self._ends(one, found, leaves=self._can_pass(one)):
                    found.add(one)
            if len(found) == known:
                return found

    def _ends(self, element_id: str, ending: set[str], *, leaves: bool) -> bool:
        element, exits = self._elements[element_id], self._paths.exits[element_id]
        for event in (self._elements[one] for one in element.boundary):
            if event.interrupting and event.event_kind is not EventKind.COMPENSATE and event.id in ending:
                return True
        if not leaves:
            return False
        if exits.certain:
            return ending.issuperset(exits.certain)
        return not exits.possible or not ending.isdisjoint(exits.possible.values())

    def _reached(self, tokens: dict[Position, bool]) -> Iterator[str]:
        """Yield the elements that tokens can reach without the step. A parallel join needs all its flows."""
        filled = {one.flow for one in tokens}

        def is_open(element_id: str) -> bool:
            element = self._elements[element_id]
            joins = element.kind is ElementKind.PARALLEL_GATEWAY and len(element.incoming) > 1
            return not joins or filled.issuperset(element.incoming)

        def following(place: tuple[str, bool]) -> list[tuple[str, bool]]:
            at, leaves = place
            flows = self._paths.exits[at].possible if leaves else {}
            filled.update(flows)
            targets = (*flows.values(), *self._elements[at].boundary)
            return [(to, self._can_pass(to)) for to in targets if to != self._step and is_open(to)]

        first = [(one.element_id, leaves) for one, leaves in tokens.items() if is_open(one.element_id)]
        return (at for at, _leaves in walk_from(first, following))

    def _interrupts(self, handler: Element) -> bool:
        """Tell whether an event sub-process can end the scope around it."""
        return any(
            one.interrupting and one.event_kind is not EventKind.COMPENSATE
            if one.kind is ElementKind.START_EVENT
            else self._aborts(one)
            for one in self._paths.inside(handler.id)
        )

    def _aborts(self, element: Element) -> bool:
        """Tell whether an element can end its whole scope. Of the ends in a sub-process, only errors can."""
        if element.kind is ElementKind.END_EVENT:
            return any(one.kind in _ABORTING for one in element.events)
        return any(not self._catches(element, end) for end in self._error_ends(element))

    def _error_ends(self, element: Element) -> Iterator[Element]:
        for one in self._paths.inside(element.id):
            if one.kind is ElementKind.END_EVENT and any(event.kind is EventKind.ERROR for event in one.events):
                yield one
            yield from (end for end in self._error_ends(one) if not self._catches(one, end))

    def _catches(self, host: Element, end: Element) -> bool:
        codes = [None, *(event.code for event in end.events if event.kind is EventKind.ERROR)]
        events = (event for one in host.boundary for event in self._elements[one].events)
        return any(event.kind is EventKind.ERROR and event.code in codes for event in events)
