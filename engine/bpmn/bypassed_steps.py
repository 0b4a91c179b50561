"""Whether a token that is put elsewhere passes by a step at which it would have had to stop; data decide nothing."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator

from engine.bpmn.links import link_targets
from engine.bpmn.model import ElementKind, Process
from engine.bpmn.starts import begins_alone
from engine.bpmn.walks import walk_from


class Bypasses:
    """What a token would pass by in a process, its sub-processes included."""

    def __init__(self, process: Process) -> None:
        self._process = process
        self._links = link_targets(process)
        self._next = {element_id: tuple(self._after(element_id)) for element_id in process.elements}

    def passed_by(self, here: str, there: str, stops: Collection[str], entered: Collection[str]) -> str | None:
        """Return a stop that a token would never come to if it were put from one element to another.

        One lies between both where every way leads over it or another, and is behind the token where it can end without
        it. Where no way leads there at all, the stop counts at which it stands, unless it can come there again, and
        each that lies before its new place and to which the run has never come. Going back to where every way here has
        led over passes by nothing.
        """
        begins = list(self._begins(self._process.id))
        if here not in {*begins, *self._reach(begins, without=there)}:
            return None
        if there in self._reach([here]):
            behind = [stop for stop in stops if stop != there and self._ends_without(stop, there)]
            alone = next((stop for stop in behind if self._parts(stop, here, there)), None)
            ahead = self._until(here, behind)
            return alone or next((stop for stop in behind if stop in ahead and there not in ahead), None)
        missed = self.first_before(there, [stop for stop in stops if stop not in entered])
        return missed or (here if here in stops and here not in self._reach([there]) else None)

    def first_before(self, there: str, stops: Collection[str]) -> str | None:
        """Return a stop over which every way from the start to an element leads."""
        begins = list(self._begins(self._process.id))
        others = (stop for stop in stops if stop != there)
        return next((stop for stop in others if there not in {*begins, *self._reach(begins, without=stop)}), None)

    def gone_around(self, here: str, there: str, stops: Collection[str], entered: Collection[str]) -> str | None:
        """Return a stop to which the run has never come and that is the first on a way between two elements.

        A gateway may lead around it, but only by what its conditions say.
        """
        if here not in self._reach(self._begins(self._process.id), without=there):
            return None
        ahead = self._reach([here], without=there)
        between = (stop for stop in stops if stop in ahead and stop not in entered and there in self._reach([stop]))
        first = (stop for stop in between if not any(self._parts(one, here, stop) for one in stops if one != stop))
        return next((stop for stop in first if self._ends_without(stop, there)), None)

    def comes_around(self, here: str, there: str, stops: Collection[str]) -> bool:
        """Tell whether a token put at an element can come to another before any stop, as none from the start can."""
        begins = self._begins(self._process.id)
        return there in self._until(here, stops) and not any(there in self._until(one, stops) for one in begins)

    def inside(self, scope: str) -> Iterator[str]:
        """Yield all that lies in an element, however deep."""
        for element_id in self._process.children.get(scope, ()):
            yield element_id
            yield from self.inside(element_id)

    def _until(self, here: str, stops: Collection[str]) -> set[str]:
        """Return all to which a token can come from an element without going on from a stop."""
        return set(walk_from([here], lambda one: () if one in stops else self._next[one]))

    def _parts(self, stop: str, here: str, there: str) -> bool:
        return stop == here or there not in self._reach([here], without=stop)

    def _ends_without(self, stop: str, there: str) -> bool:
        return any(not self._next[one] for one in (there, *self._reach([there], without=stop)))

    def _reach(self, begins: Iterable[str], *, without: str = "") -> set[str]:
        """Return all to which a token can come in one move or more, without ever entering an element."""

        def onward(one: str) -> list[str]:
            return [after for after in self._next[one] if after != without]

        return set(walk_from((after for one in begins if one != without for after in onward(one)), onward))

    def _after(self, element_id: str) -> Iterator[str]:
        element = self._process.elements[element_id]
        yield from element.boundary
        if element_id in self._links:
            yield self._links[element_id]
        elif inside := list(self._begins(element_id)):
            yield from inside
        else:
            yield from self._leaving(element_id)

    def _leaving(self, element_id: str) -> Iterator[str]:
        """Yield what follows an element that is done: after the last one in a sub-process what follows that."""
        element = self._process.elements[element_id]
        if element.outgoing:
            yield from (self._process.flows[flow].target for flow in element.outgoing)
        elif element.scope in self._process.elements and not element.triggered_by_event:
            yield from self._leaving(element.scope)

    def _begins(self, scope: str) -> Iterator[str]:
        inside = (self._process.elements[one] for one in self._process.children.get(scope, ()))
        return (
            one.id
            for one in inside
            if one.kind is ElementKind.START_EVENT or one.triggered_by_event or begins_alone(one)
        )
