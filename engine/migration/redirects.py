"""Redirects an instance that waits at a removed step to another step of the new version."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection
from typing import Final

from saanphaen.engine.bpmn.model import Element, ElementKind, Process
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.migration.mapping import ElementMap, propose
from saanphaen.engine.migration.paths import Paths

# An undo can restore these waits. It could not restore a cancelled call or the work of another system.
_CANCELLABLE: Final = frozenset({ElementKind.USER_TASK, ElementKind.RECEIVE_TASK, ElementKind.INTERMEDIATE_CATCH_EVENT})


def split_redirects(old: Process, new: Process, elements: ElementMap) -> tuple[ElementMap, ElementMap]:
    """Split a plan's mapping into the elements that are the same in both versions, and the redirected steps."""
    remapped = {
        source_id: target_id
        for source_id, target_id in elements.items()
        if source_id != target_id and source_id in old.elements and target_id in new.elements
    }
    if not remapped:
        return elements, {}
    proposed = propose(old, new)
    target_counts = Counter(elements.values())
    existing_ids = set(proposed.values())
    redirects = {}
    for source_id, target_id in remapped.items():
        step = old.elements[source_id]
        target = new.elements[target_id]
        scope = new.id if step.scope == old.id else elements.get(step.scope)
        if source_id in proposed or not _can_leave(step) or target.scope != scope or not _is_on_a_flow(target):
            continue
        is_other_step = target_id in existing_ids or target_counts[target_id] > 1
        if is_other_step and (
            target.kind is ElementKind.USER_TASK or target_id in exit_flows(old, source_id, proposed).values()
        ):
            redirects[source_id] = target_id
    return {source_id: target_id for source_id, target_id in elements.items() if source_id not in redirects}, redirects


def exit_flows(old: Process, step: str, element_map: ElementMap) -> dict[str, str]:
    """Return the old flows that lead from a removed step to the first remaining elements, each with its new target."""

    def onward(flow: str) -> tuple[str, ...]:
        target = old.flows[flow].target
        return () if target in element_map else old.elements[target].outgoing

    flows = (old.flows[flow_id] for flow_id in walk_from(old.elements[step].outgoing, onward))
    return {flow.id: element_map[flow.target] for flow in flows if flow.target in element_map}


def successors(old: Process, new: Process) -> dict[str, str]:
    """Return the element that follows each removed step, unless there are several or a new step comes before it."""
    proposed = propose(old, new)
    paths = Paths(old, {})
    existing_ids = set(proposed.values())
    successor_ids = {}
    for step in (element for element in old.elements.values() if element.id not in proposed and _can_leave(element)):
        flows = (old.flows[flow_id] for flow_id in exit_flows(old, step.id, proposed))
        next_ids = {proposed[flow.target] for flow in flows if (flow.source, flow.target) not in paths.send_back_edges}
        preceding_ids = {new.flows[flow].source for next_id in next_ids for flow in new.elements[next_id].incoming}
        if (
            len(next_ids) == 1
            and preceding_ids <= existing_ids
            and not preceding_ids.isdisjoint(predecessors(old, step.id, proposed))
        ):
            successor_ids[step.id] = next_ids.pop()
    return successor_ids


def next_elements(old: Process, new: Process, step: str, stops: Collection[str]) -> set[str]:
    """Return the elements to which a removed step leads, forward or back, without passing one of `stops`."""
    successor = successors(old, new).get(step)
    returns = Paths(old, {}).send_back_edges
    exit_targets = {} if step in stops else exit_flows(old, step, dict.fromkeys(stops, "") | propose(old, new))
    return {
        target_id
        for flow_id, target_id in exit_targets.items()
        if target_id == successor or (old.flows[flow_id].source, old.flows[flow_id].target) in returns
    }


def predecessors(old: Process, step: str, element_map: ElementMap) -> set[str]:
    """Return the new IDs of the nearest remaining elements at or before a step of the old version."""

    def sources(element_id: str) -> list[str]:
        return (
            [] if element_id in element_map else [old.flows[flow].source for flow in old.elements[element_id].incoming]
        )

    return {element_map[element_id] for element_id in walk_from([step], sources) if element_id in element_map}


def _can_leave(step: Element) -> bool:
    return step.kind in _CANCELLABLE and _is_on_a_flow(step)


def _is_on_a_flow(element: Element) -> bool:
    return bool(element.incoming) and element.start_quantity == 1
