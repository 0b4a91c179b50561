"""Proposes a mapping between the elements of two process versions, and validates edited mappings."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Final

from saanphaen.engine.bpmn.model import Element, Process
from saanphaen.engine.migration.plan import Obstacle, ObstacleCode

ElementMap = Mapping[str, str]
_MAX_SCOPE_DEPTH: Final = 20  # How many levels of nested sub-processes are matched.


def propose(old: Process, new: Process) -> dict[str, str]:
    """Return the proposed target ID for each element of the old version that has a match.

    An element matches the one with the same ID and kind or, failing that, the only one with the same kind and name in
    its scope.
    """
    element_map: dict[str, str] = {}
    for _ in range(_MAX_SCOPE_DEPTH):  # The children of a sub-process can only be matched after the sub-process.
        matches = _match_by_id(old, new, element_map)
        matches |= _match_by_name(old, new, {**element_map, **matches})
        if not matches:
            break
        element_map |= matches
    return {element_id: element_map[element_id] for element_id in old.elements if element_id in element_map}


def check(old: Process, new: Process, element_map: ElementMap) -> tuple[Obstacle, ...]:
    """Return the obstacles in an edited mapping, in the order of the old version."""
    target_counts = Counter(element_map.values())
    obstacles = []
    for element_id, target_id in element_map.items():
        before = old.elements.get(element_id)
        after = new.elements.get(target_id)
        if before is None or after is None:
            obstacles.append(Obstacle(ObstacleCode.UNKNOWN_ELEMENT, element_id, target_id))
            continue
        codes = [*_differences(before, after, old, new, element_map)]
        if target_counts[target_id] > 1:
            codes.append(ObstacleCode.DOUBLED)
        obstacles += [Obstacle(code, element_id, target_id) for code in codes]
    return tuple(obstacles)


def _differences(
    before: Element, after: Element, old: Process, new: Process, element_map: ElementMap
) -> Iterator[ObstacleCode]:
    """Yield a code for each difference that prevents mapping `before` to `after`."""
    markers = [(element.kind, element.triggered_by_event, element.for_compensation) for element in (before, after)]
    if markers[0] != markers[1]:
        yield ObstacleCode.KIND_CHANGED
        return
    expected_scope = new.id if before.scope == old.id else element_map.get(before.scope)
    if expected_scope != after.scope:
        yield ObstacleCode.SCOPE_CHANGED
    if _repetition(before) != _repetition(after):
        yield ObstacleCode.REPETITION_CHANGED
    if _awaited_events(before) != _awaited_events(after):
        yield ObstacleCode.EVENTS_CHANGED
    if before.attached_to is not None and element_map.get(before.attached_to) != after.attached_to:
        yield ObstacleCode.HOST_CHANGED


def _repetition(element: Element) -> tuple[bool, bool | None]:
    """Return whether an element loops, and whether it is sequential (None unless multi-instance)."""
    multi_instance = element.multi_instance
    return element.standard_loop is not None, None if multi_instance is None else multi_instance.sequential


def _awaited_events(element: Element) -> tuple[object, ...]:
    several = len(element.events) > 1
    return (several and element.parallel_multiple, *(definition.kind for definition in element.events))


def _match_by_id(old: Process, new: Process, element_map: ElementMap) -> dict[str, str]:
    """Match unmapped elements by ID. Activities are matched before their boundary events."""
    matches: dict[str, str] = {}
    used_targets = set(element_map.values())
    for element in sorted(old.elements.values(), key=lambda element: element.attached_to is not None):
        counterpart = new.elements.get(element.id)
        if element.id in element_map or counterpart is None or counterpart.id in used_targets:
            continue
        if not any(
            _differences(
                element, counterpart, old, new, {**element_map, **matches} if element.attached_to else element_map
            )
        ):
            matches[element.id] = element.id
    return matches


def _match_by_name(old: Process, new: Process, element_map: ElementMap) -> dict[str, str]:
    """Match unmapped elements whose name, kind, scope and host activity are unique in both versions."""
    used_targets = set(element_map.values())
    sources = {
        _matching_key(element, old.id, element_map): element.id
        for element in old.elements.values()
        if element.id not in element_map and element.name
    }
    targets = {
        _matching_key(element, new.id, {}): element.id
        for element in new.elements.values()
        if element.id not in used_targets and element.name
    }
    source_counts = Counter(
        _matching_key(element, old.id, element_map)
        for element in old.elements.values()
        if element.id not in element_map
    )
    target_counts = Counter(
        _matching_key(element, new.id, {}) for element in new.elements.values() if element.id not in used_targets
    )
    pairs = {
        sources[key]: targets[key]
        for key in sources
        if key in targets and source_counts[key] == target_counts[key] == 1
    }
    return {
        element_id: target_id
        for element_id, target_id in pairs.items()
        if not any(_differences(old.elements[element_id], new.elements[target_id], old, new, element_map))
    }


def _matching_key(element: Element, process_id: str, element_map: ElementMap) -> tuple[object, ...]:
    """Return an element's kind, name, scope and host, with the last two as IDs of the new version."""
    scope = "" if element.scope == process_id else element_map.get(element.scope, element.scope)
    host = element.attached_to and element_map.get(element.attached_to, element.attached_to)
    return element.kind, " ".join((element.name or "").split()), scope, host
