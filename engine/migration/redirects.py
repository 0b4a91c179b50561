"""Removed steps: an instance that waits at one leaves it, and starts another step of the new version."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection
from typing import Final

from engine.bpmn.model import Element, ElementKind, Process
from engine.bpmn.walks import walk_from
from engine.migration.mapping import Places, propose
from engine.migration.paths import Paths

# An undo can restore these waits. It could not restore a cancelled call or the work of another system.
_CANCELLABLE: Final = frozenset({ElementKind.USER_TASK, ElementKind.RECEIVE_TASK, ElementKind.INTERMEDIATE_CATCH_EVENT})


def split(old: Process, new: Process, elements: Places) -> tuple[Places, Places]:
    """Split a plan's mapping into the elements that are the same in both versions, and the redirected steps."""
    chosen = {one: to for one, to in elements.items() if one != to and one in old.elements and to in new.elements}
    if not chosen:
        return elements, {}
    same, taken = propose(old, new), Counter(elements.values())
    existing, redirects = set(same.values()), {}
    for one, to in chosen.items():
        step, target = old.elements[one], new.elements[to]
        scope = new.id if step.scope == old.id else elements.get(step.scope)
        if one in same or not _can_leave(step) or target.scope != scope or not _is_on_a_flow(target):
            continue
        is_other_step = to in existing or taken[to] > 1
        if is_other_step and (target.kind is ElementKind.USER_TASK or to in exits(old, one, same).values()):
            redirects[one] = to
    return {one: to for one, to in elements.items() if one not in redirects}, redirects


def exits(old: Process, step: str, places: Places) -> dict[str, str]:
    """Return the old flows that lead from a removed step to the first remaining elements, each with its new target."""

    def onward(flow: str) -> tuple[str, ...]:
        target = old.flows[flow].target
        return () if target in places else old.elements[target].outgoing

    flows = (old.flows[one] for one in walk_from(old.elements[step].outgoing, onward))
    return {flow.id: places[flow.target] for flow in flows if flow.target in places}


def successors(old: Process, new: Process) -> dict[str, str]:
    """Return the element that follows each removed step, unless there are several or a new step comes before it."""
    same, paths = propose(old, new), Paths(old, {})
    existing, found = set(same.values()), {}
    for step in (one for one in old.elements.values() if one.id not in same and _can_leave(one)):
        flows = (old.flows[one] for one in exits(old, step.id, same))
        ahead = {same[flow.target] for flow in flows if (flow.source, flow.target) not in paths.returns}
        before = {new.flows[flow].source for one in ahead for flow in new.elements[one].incoming}
        if len(ahead) == 1 and before <= existing and not before.isdisjoint(predecessors(old, step.id, same)):
            found[step.id] = ahead.pop()
    return found


def next_elements(old: Process, new: Process, step: str, stops: Collection[str]) -> set[str]:
    """Return where a removed step itself sends an instance, onward or back, without passing one of `stops`."""
    following, returns = successors(old, new).get(step), Paths(old, {}).returns
    leaving = {} if step in stops else exits(old, step, dict.fromkeys(stops, "") | propose(old, new))
    return {
        to
        for one, to in leaving.items()
        if to == following or (old.flows[one].source, old.flows[one].target) in returns
    }


def predecessors(old: Process, step: str, places: Places) -> set[str]:
    """Return the new IDs of the nearest remaining elements at or before a step of the old version."""

    def back(one: str) -> list[str]:
        return [] if one in places else [old.flows[flow].source for flow in old.elements[one].incoming]

    return {places[one] for one in walk_from([step], back) if one in places}


def _can_leave(step: Element) -> bool:
    return step.kind in _CANCELLABLE and _is_on_a_flow(step)


def _is_on_a_flow(element: Element) -> bool:
    return bool(element.incoming) and element.start_quantity == 1
