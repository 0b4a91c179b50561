"""Finds the elements that tokens can reach. Each search visits an element a bounded number of times."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from saanphaen.engine.bpmn.links import link_targets
from saanphaen.engine.bpmn.model import Element, ElementKind, Process
from saanphaen.engine.bpmn.starts import begins_alone
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.validation.catalogue import structure
from saanphaen.engine.validation.report import ProblemCollector


def check_reachability(process: Process, report: ProblemCollector) -> None:
    """Warn of elements no token reaches, and of tokens that can never end."""
    reached = reached_elements(process, joins_wait=False)
    for element in process.elements.values():
        if element.id not in reached and not _outside_the_flow(element):
            report(structure.UNREACHABLE, element)
    _check_ends(process, reached, report)


def _outside_the_flow(element: Element) -> bool:
    return element.triggered_by_event or element.for_compensation


def entry_element_ids(process: Process, scope: str) -> Iterator[str]:
    """Yield the elements of a scope at which a token can begin."""
    for element_id in process.children.get(scope, ()):
        element = process.elements[element_id]
        is_start = element.kind is ElementKind.START_EVENT or element.instantiate
        if is_start or begins_alone(element) or _outside_the_flow(element):
            yield element_id


def reached_elements(process: Process, *, joins_wait: bool) -> set[str]:
    """Return the elements that are reachable from the start of a process.

    With `joins_wait`, a parallel gateway is passed only after all its incoming flows have been reached.
    """
    links = link_targets(process)
    arrived: Counter[str] = Counter()

    def successors(element_id: str) -> Iterator[str]:
        element = process.elements[element_id]
        yield from element.boundary
        yield from entry_element_ids(process, element_id)
        if element_id in links:
            yield links[element_id]
        for flow_id in element.outgoing:
            target = process.elements[process.flows[flow_id].target]
            arrived[target.id] += 1
            is_join = joins_wait and target.kind is ElementKind.PARALLEL_GATEWAY
            if not is_join or arrived[target.id] == len(target.incoming):
                yield target.id

    return set(walk_from(entry_element_ids(process, process.id), successors))


def _check_ends(process: Process, reached: set[str], report: ProblemCollector) -> None:
    """Report reachable elements that cannot reach an end, by walking backwards from the ends."""
    throws: dict[str, list[str]] = {}
    for throw, catch in link_targets(process).items():
        throws.setdefault(catch, []).append(throw)
    link_throws = frozenset(throw for throw_ids in throws.values() for throw in throw_ids)

    def predecessors(element_id: str) -> Iterator[str]:
        element = process.elements[element_id]
        yield from (process.flows[flow_id].source for flow_id in element.incoming)
        yield from throws.get(element_id, ())
        if element.attached_to is not None:
            yield element.attached_to

    end_ids = (
        element.id for element in process.elements.values() if not element.outgoing and element.id not in link_throws
    )
    can_end = set(walk_from(end_ids, predecessors))
    for ids in process.children.values():
        stuck = [element_id for element_id in ids if element_id not in can_end and element_id in reached]
        if stuck:
            report(structure.CANNOT_END, process.elements[stuck[0]], elements=", ".join(stuck[:20]))
