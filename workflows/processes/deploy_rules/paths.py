"""Where a run can go in a process, and where a choice lets it pass a step."""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from engine import ElementKind, begins_alone, link_targets, walk_from

if TYPE_CHECKING:
    from engine import Element, Process, SequenceFlow

_CHOOSING: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})

Line = tuple[str, str]
"""From where to where a run can go in one move."""
When = tuple[str, str, frozenset[str]]
"""At which element a flow is taken, by which condition; without one, which conditions the others have."""


class Ways:
    """Where a run can go from each element of a process; the id of the process stands for its beginning."""

    def __init__(self, process: Process) -> None:
        self.process = process
        self.elements = process.elements.values()
        self._ahead: dict[str, list[str]] = defaultdict(list)
        self._behind: dict[str, list[str]] = defaultdict(list)
        for source, target in self._lines():
            self._ahead[source].append(target)
            self._behind[target].append(source)

    def reached(self, shut: Collection[Line] = (), start: str = "") -> set[str]:
        """Return where a run can come from its beginning, or from an element, without these lines."""
        return _spread([start or self.process.id], self._ahead, lambda near, far: (near, far) not in shut)

    def following(self, element: str) -> Sequence[str]:
        """Return the elements that a run can come to in one move."""
        return self._ahead.get(element, ())

    def reached_through_joins(self, shut: Collection[Line]) -> set[str]:
        """Return where a run can come without these lines, given that parallel joins wait for all their flows."""
        return self._patiently(self.process.id, lambda near, far: (near, far) not in shut)[0]

    def leading_to(self, targets: Iterable[str], shut: Collection[Line]) -> set[str]:
        """Return from where a run can come to one of these without these lines."""
        return _spread(targets, self._behind, lambda near, far: (far, near) not in shut)

    def shortest(self, sources: Collection[str], targets: Iterable[str], shut: Collection[Line]) -> Line | None:
        """Return both ends of the shortest way from one of some elements to one of others without these lines."""
        leads_to = {target: target for target in sorted(targets)}
        waiting = deque(leads_to)
        while waiting:
            near = waiting.popleft()
            if near in sources:
                return near, leads_to[near]
            for far in self._behind.get(near, ()):
                if far not in leads_to and (far, near) not in shut:
                    leads_to[far] = leads_to[near]
                    waiting.append(far)
        return None

    def first(self, start: str, marks: Collection[str], back: Collection[str]) -> set[str]:
        """Return those of some elements to which a run can come first, unless it has come `back` before."""
        stops = {*marks, *back}
        return self._patiently(start, lambda near, _far: near not in stops)[0].intersection(marks).difference(back)

    def work(self, among: Collection[str]) -> set[str]:
        """Return the types of work that some elements do."""
        return {one.work.type.text for one in self.elements if one.work is not None and one.id in among}

    def when(self, flow: SequenceFlow) -> When:
        """Return where and when a flow is taken: by its condition, or when none of the others holds."""
        if flow.condition is not None:
            return flow.source, " ".join(flow.condition.text.split()), frozenset()
        beside = (self.process.flows[other] for other in self.process.elements[flow.source].outgoing)
        return flow.source, "", frozenset(self.when(other)[1] for other in beside if other.condition is not None)

    def exceptions(self, step: str) -> Iterator[SequenceFlow]:
        """Yield those flows of the gateways from which one leads straight to a step that can end without it."""
        straight = _spread([step], self._behind, lambda _near, far: len(self._ahead[far]) == 1)
        before = self.reached(self.leaving(step))
        for gateway in self.elements:
            flows = [self.process.flows[flow] for flow in gateway.outgoing]
            if gateway.kind in _CHOOSING and gateway.id in before and any(flow.target in straight for flow in flows):
                ending = self.leading_to(self.ends(), self.leaving(step) | self.leaving(gateway.id))
                yield from (flow for flow in flows if flow.target in ending and flow.target not in straight)

    def ends(self) -> set[str]:
        """Return the ends of the process itself."""
        return {one.id for one in self.elements if one.kind is ElementKind.END_EVENT and one.scope == self.process.id}

    def shut(
        self, step: str, allowed: Mapping[When, set[str]], marks: Collection[str], back: Collection[str]
    ) -> set[Line]:
        """Return the lines that are no way around a step: from it, exceptions, and from joins that wait for it."""
        shut = self.leaving(step)
        for gateway in {when[0] for when in allowed} & self.process.elements.keys():
            flows = [self.process.flows[flow] for flow in self.process.elements[gateway].outgoing]
            others = {
                flow.target
                for flow in flows
                if self.when(flow) not in allowed
                or not self.first(flow.target, marks, back) <= allowed[self.when(flow)]
            }
            shut |= {(gateway, flow.target) for flow in flows if flow.target not in others}
        _reached, waiting = self._patiently(self.process.id, lambda near, far: (near, far) not in shut)
        return shut | {line for join in waiting for line in self.leaving(join)}

    def _patiently(self, start: str, passes: Callable[[str, str], bool]) -> tuple[set[str], set[str]]:
        """Return where a run comes when parallel joins wait for all their flows, and the joins that go on waiting."""
        come: dict[str, set[str]] = defaultdict(set)

        def goes_on(near: str, far: str) -> bool:
            if not passes(near, far):
                return False
            if self.process.elements[far].kind is not ElementKind.PARALLEL_GATEWAY:
                return True
            come[far].add(near)
            return come[far].issuperset(self._behind[far])

        reached = _spread([start], self._ahead, goes_on)
        return reached, come.keys() - reached

    def leaving(self, step: str) -> set[Line]:
        """Return the lines on which a run goes on when a step is done; what is attached to it cuts it short."""
        attached = self.process.elements[step].boundary
        return {(step, target) for target in self._ahead[step] if target not in attached}

    def _lines(self) -> Iterator[Line]:
        """Yield all lines; a sub-process is left from where it ends inside."""
        process, links = self.process, link_targets(self.process)
        yield from links.items()
        for one in self.elements:
            if one.kind is ElementKind.START_EVENT or one.instantiate or one.triggered_by_event or begins_alone(one):
                yield one.scope, one.id
            yield from ((one.id, attached) for attached in one.boundary)
            inside = [process.elements[child] for child in process.children.get(one.id, ())]
            last = [child.id for child in inside if not child.outgoing and _ends_its_scope(child, links)]
            for source in last if last and one.ad_hoc is None else [one.id]:
                yield from ((source, process.flows[flow].target) for flow in one.outgoing)


def _ends_its_scope(element: Element, links: Collection[str]) -> bool:
    return not (element.triggered_by_event or element.for_compensation or element.id in links)


def _spread(starts: Iterable[str], lines: Mapping[str, Sequence[str]], passes: Callable[[str, str], bool]) -> set[str]:
    return set(walk_from(starts, lambda near: (far for far in lines.get(near, ()) if passes(near, far))))
