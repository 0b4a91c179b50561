"""Which element of one version of a process is which of another: proposed, and checked when somebody has picked."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Final

from engine.bpmn.model import Element, Process
from engine.migration.plan import Obstacle, ObstacleCode

Places = Mapping[str, str]
_SCOPES: Final = 20  # how deep names are followed into sub-processes that have other ids


def propose(old: Process, new: Process) -> dict[str, str]:
    """Return the place of each element: the same id and kind, else the only one of its kind and name in its scope."""
    places: dict[str, str] = {}
    for _ in range(_SCOPES):  # what is inside a sub-process has its place when that has one
        found = _by_id(old, new, places)
        found |= _by_name(old, new, {**places, **found})
        if not found:
            break
        places |= found
    return {element_id: places[element_id] for element_id in old.elements if element_id in places}


def check(old: Process, new: Process, places: Places) -> tuple[Obstacle, ...]:
    """Return what is wrong with places that somebody has picked, in the order of the old version."""
    taken = Counter(places.values())
    found = []
    for element_id, place in places.items():
        before, after = old.elements.get(element_id), new.elements.get(place)
        if before is None or after is None:
            found.append(Obstacle(ObstacleCode.UNKNOWN_ELEMENT, element_id, place))
            continue
        codes = [*_differences(before, after, old, new, places)]
        codes += [ObstacleCode.DOUBLED] if taken[place] > 1 else []
        found += [Obstacle(code, element_id, place) for code in codes]
    return tuple(found)


def _differences(before: Element, after: Element, old: Process, new: Process, places: Places) -> Iterator[ObstacleCode]:
    markers = [(e.kind, e.triggered_by_event, e.for_compensation) for e in (before, after)]
    if markers[0] != markers[1]:
        yield ObstacleCode.KIND_CHANGED
        return
    around = new.id if before.scope == old.id else places.get(before.scope)
    if around != after.scope:
        yield ObstacleCode.SCOPE_CHANGED
    if _repetition(before) != _repetition(after):
        yield ObstacleCode.REPETITION_CHANGED
    if _awaited(before) != _awaited(after):
        yield ObstacleCode.EVENTS_CHANGED
    if before.attached_to is not None and places.get(before.attached_to) != after.attached_to:
        yield ObstacleCode.HOST_CHANGED


def _repetition(element: Element) -> tuple[bool, bool | None]:
    many = element.multi_instance
    return element.standard_loop is not None, None if many is None else many.sequential


def _awaited(element: Element) -> tuple[object, ...]:
    several = len(element.events) > 1
    return (several and element.parallel_multiple, *(definition.kind for definition in element.events))


def _by_id(old: Process, new: Process, places: Places) -> dict[str, str]:
    """Pair what has no place yet with what has its id; hosts come before their boundary events."""
    found: dict[str, str] = {}
    taken = set(places.values())
    for element in sorted(old.elements.values(), key=lambda one: one.attached_to is not None):
        same = new.elements.get(element.id)
        if element.id in places or same is None or same.id in taken:
            continue
        if not any(_differences(element, same, old, new, {**places, **found} if element.attached_to else places)):
            found[element.id] = element.id
    return found


def _by_name(old: Process, new: Process, places: Places) -> dict[str, str]:
    """Pair what has no place yet and is the only one of its name, kind, scope and host on both sides."""
    taken = set(places.values())
    free = {_sign(e, old.id, places): e.id for e in old.elements.values() if e.id not in places and e.name}
    left = {_sign(e, new.id, {}): e.id for e in new.elements.values() if e.id not in taken and e.name}
    counted = Counter(_sign(e, old.id, places) for e in old.elements.values() if e.id not in places)
    others = Counter(_sign(e, new.id, {}) for e in new.elements.values() if e.id not in taken)
    pairs = {free[sign]: left[sign] for sign in free if sign in left and counted[sign] == others[sign] == 1}
    return {
        element_id: place
        for element_id, place in pairs.items()
        if not any(_differences(old.elements[element_id], new.elements[place], old, new, places))
    }


def _sign(element: Element, process_id: str, places: Places) -> tuple[object, ...]:
    """Return by what an element is known beside its id; scope and host by their place in the new version."""
    scope = "" if element.scope == process_id else places.get(element.scope, element.scope)
    host = element.attached_to and places.get(element.attached_to, element.attached_to)
    return element.kind, " ".join((element.name or "").split()), scope, host
