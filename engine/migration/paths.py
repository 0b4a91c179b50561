"""The paths through one version of a process, narrowed by the conditions whose result is already known."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property
from typing import Final, NamedTuple

from engine.bpmn.links import link_targets
from engine.bpmn.model import Element, ElementKind, EventKind, Process
from engine.bpmn.starts import begins_alone
from engine.bpmn.walks import walk_from
from engine.migration.positions import Position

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
        self.exits = {
            one.id: Exits({"": links[one.id]}, (links[one.id],)) if one.id in links else _exits(process, one, settled)
            for one in process.elements.values()
        }
        self._after = {one.id: list(self._successors(one, enters=True)) for one in process.elements.values()}

    def inside(self, scope: str) -> list[Element]:
        """Return the direct children of the process or of a sub-process."""
        return [self.process.elements[one] for one in self.process.children.get(scope, ())]

    def starts(self, scope: str) -> list[str]:
        """Return the elements at which a scope can start."""
        inside = self.inside(scope)
        return [one.id for one in inside if one.kind is ElementKind.START_EVENT or one.instantiate or begins_alone(one)]

    def after(self, element_ids: Iterable[str], closed: Collection[tuple[str, str]] = ()) -> set[str]:
        """Return these elements and all that can follow them without using a closed pair of source and target."""
        return set(walk_from(element_ids, lambda at: (to for to in self._after[at] if (at, to) not in closed)))

    def ahead(self, positions: Iterable[Position], closed: Collection[tuple[str, str]] = ()) -> set[str]:
        """Return the elements that an instance can still enter."""
        first = self._handlers(self.process.id)
        for position in positions:
            at = self.process.elements[position.element_id]
            if not position.started:
                first.append(at.id)
            elif position.finished:
                first += self.exits[at.id].possible.values()
            else:
                following = self._successors(at, enters=position.repeats or at.ad_hoc is not None)
                first += [to for to in following if to not in position.fired and (at.id, to) not in closed]
        return self.after(first, closed)

    @cached_property
    def returns(self) -> frozenset[tuple[str, str]]:
        """The choices that send an instance back, as pairs of source and target.

        After such a choice, the instance cannot end without repeating an element that it had to pass to get there.
        Unlike the back edges of a depth-first search, this does not depend on the order in which flows were drawn.
        """
        found: set[tuple[str, str]] = set()
        for at, passed in self._dominators().items():
            options = self._alternatives(at)
            if len(options) > 1:
                back = [to for to in options if not self._ends_without(to, passed)]
                if len(back) < len(options):
                    found.update((at, to) for to in back)
        return frozenset(found)

    def _dominators(self) -> dict[str, frozenset[str]]:
        """Return for each element those that every path from the start of its scope passes, itself included."""
        found = {one: frozenset({one}) for scope in self.process.children for one in self.starts(scope)}
        queue = list(found)
        for at in queue:
            for to in self._alternatives(at):
                passed = found[at] & found.get(to, found[at]) | {to}
                if found.get(to) != passed:
                    found[to] = passed
                    queue.append(to)
        return found

    def _ends_without(self, first: str, avoided: frozenset[str]) -> bool:
        reached = walk_from([first], lambda at: () if at in avoided else self._alternatives(at, side_paths=False))
        return any(at not in avoided and not self.exits[at].possible for at in reached)

    def _alternatives(self, element_id: str, *, side_paths: bool = True) -> list[str]:
        elements = self.process.elements
        events = (one for one in elements[element_id].boundary if side_paths or elements[one].interrupting)
        return [*self.exits[element_id].possible.values(), *events]

    def _handlers(self, scope: str) -> list[str]:
        return [one.id for one in self.inside(scope) if one.triggered_by_event]

    def _successors(self, element: Element, *, enters: bool) -> Iterator[str]:
        yield from self._alternatives(element.id)
        yield from self._handlers(element.id)
        if enters:
            yield from self.starts(element.id)
        compensates = element.kind in _THROWING and any(one.kind in _COMPENSATING for one in element.events)
        if compensates:
            for one in self.process.elements.values():
                if one.for_compensation:
                    yield one.id
                elif one.kind is ElementKind.START_EVENT and one.event_kind is EventKind.COMPENSATE:
                    yield one.scope


def _exits(process: Process, element: Element, settled: Mapping[str, bool]) -> Exits:
    """Apply the rules of `interpreter.flows.flows_out` to conditions that are true, false or unknown."""
    flows = [process.flows[one] for one in element.outgoing]
    targets = {flow.id: flow.target for flow in flows}
    if element.kind is ElementKind.PARALLEL_GATEWAY:
        return Exits(targets, tuple(targets.values()))
    if element.kind in (ElementKind.EVENT_BASED_GATEWAY, ElementKind.COMPLEX_GATEWAY):
        return Exits(targets)
    possible, certain = {}, []
    for flow in (one for one in flows if one.id != element.default_flow):
        holds = True if flow.condition is None else settled.get(flow.id)
        if holds is not False:
            possible[flow.id] = flow.target
        if holds and element.kind is ElementKind.EXCLUSIVE_GATEWAY:
            return Exits(possible)
        if holds:
            certain.append(flow.target)
    if not certain:
        possible |= {flow.id: flow.target for flow in flows if flow.id == element.default_flow}
    return Exits(possible, tuple(certain))
