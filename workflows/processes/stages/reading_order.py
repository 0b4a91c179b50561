"""The order in which a reader follows a diagram: one branch at a time, and a join after its branches."""

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Mapping, Sequence

from saanphaen.engine import Element, ElementKind, EventKind, Process


def reading_order(process: Process) -> dict[str, list[str]]:
    """Return the ID of every element in reading order, each with the elements that lead to it."""
    successors = {element.id: _successors(process, element) for element in process.elements.values()}
    predecessors: dict[str, list[str]] = {element_id: [] for element_id in successors}
    for source, targets in successors.items():
        for target in targets:
            predecessors[target].append(source)
    ordered: dict[str, list[str]] = {}
    for entry in (*_entry_elements(process, process.id), *process.elements):
        reached = [] if entry in ordered else [entry]
        while reached:
            current = _choose_next_element(reached, predecessors, ordered)
            ordered[current] = predecessors[current]
            reached = [key for key in dict.fromkeys([*successors[current], *reached]) if key not in ordered]
    return ordered


def _successors(process: Process, element: Element) -> list[str]:
    """Return the IDs that follow an element: its contents, boundary events, handlers, and flow or link targets."""
    targets = [process.flows[flow].target for flow in element.outgoing]
    if element.event_kind is EventKind.LINK and element.kind is ElementKind.INTERMEDIATE_THROW_EVENT:
        siblings = (process.elements[key] for key in process.children[element.scope])
        targets += [
            link.id for link in siblings if _catches_link(link) and link.events[0].name == element.events[0].name
        ]
    following = (*_entry_elements(process, element.id), *element.boundary, *element.handlers, *targets)
    return [key for key in following if key in process.elements]


def _catches_link(element: Element) -> bool:
    return element.event_kind is EventKind.LINK and element.kind is ElementKind.INTERMEDIATE_CATCH_EVENT


def _entry_elements(process: Process, scope: str) -> list[str]:
    """Return the elements of a scope to which nothing leads, with start events first."""
    children = (process.elements[key] for key in process.children.get(scope, ()))
    entries = [
        child
        for child in children
        if not (child.incoming or child.attached_to or child.for_compensation or _catches_link(child))
    ]
    return [entry.id for entry in sorted(entries, key=lambda entry: entry.kind is not ElementKind.START_EVENT)]


def _choose_next_element(
    reached: Sequence[str], predecessors: Mapping[str, list[str]], ordered: Collection[str]
) -> str:
    """Choose a reached element to which no other leads. In a loop, the longest path counts as the return path."""
    distances: dict[str, int] = {}
    candidate = reached[0]
    while candidate not in distances:
        nearest = _nearest_before(candidate, set(reached), predecessors, ordered)
        if nearest is None:
            return candidate
        distances[candidate] = nearest[1]
        candidate = nearest[0]
    chain = list(distances)
    return max(chain[chain.index(candidate) :], key=distances.__getitem__)


def _nearest_before(
    target: str, reached: Collection[str], predecessors: Mapping[str, list[str]], ordered: Collection[str]
) -> tuple[str, int] | None:
    """Return the nearest other reached element that leads to the target, and its distance."""
    queue = deque([(target, 0)])
    seen = {target}
    while queue:
        current, distance = queue.popleft()
        if distance and current in reached:
            return current, distance
        earlier = [key for key in predecessors[current] if key not in seen and key not in ordered]
        seen.update(earlier)
        queue.extend((key, distance + 1) for key in earlier)
    return None
