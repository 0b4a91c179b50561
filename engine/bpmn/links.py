"""Resolves each link throw event to its catch event, which must be in the same scope.

The two events either refer to each other (`target`, `source`) or share a name.
"""

from __future__ import annotations

from collections.abc import Mapping

from saanphaen.engine.bpmn.model import Element, ElementKind, EventDefinition, EventKind, Process

_LINK_EVENT_KINDS = frozenset({ElementKind.INTERMEDIATE_CATCH_EVENT, ElementKind.INTERMEDIATE_THROW_EVENT})


def link_definition(element: Element) -> EventDefinition | None:
    """Return the link definition of an intermediate event, or None for any other element."""
    if element.kind not in _LINK_EVENT_KINDS:
        return None
    return next((definition for definition in element.events if definition.kind is EventKind.LINK), None)


def link_name(element: Element) -> str:
    """Return a link's name, falling back to the label of its event and then to an empty string."""
    definition = link_definition(element)
    if definition is None:
        return ""
    return (definition.name.text if definition.name is not None else element.name or "").strip()


def link_target_candidates(process: Process) -> Mapping[str, list[Element]]:
    """Return the possible catch events of each link throw event. An unambiguous link has exactly one.

    The throw event's own reference has priority, then a catch event's reference to it, then the name. If a reference
    contradicts the name, the link has no target.
    """
    intermediate_events = [
        (element, link_definition(element))
        for element in process.elements.values()
        if element.kind in _LINK_EVENT_KINDS
    ]
    links = [(element, definition) for element, definition in intermediate_events if definition is not None]
    catches_by_name: dict[tuple[str, str], list[Element]] = {}
    catches_by_id: dict[tuple[str, str], list[Element]] = {}
    catches_by_source: dict[tuple[str, str], list[Element]] = {}
    for element, definition in links:
        if element.kind is ElementKind.INTERMEDIATE_CATCH_EVENT:
            catches_by_name.setdefault((element.scope, link_name(element)), []).append(element)
            for key in {element.id, definition.id} - {None}:
                catches_by_id.setdefault((element.scope, str(key)), []).append(element)
            for source in definition.sources:
                catches_by_source.setdefault((element.scope, source), []).append(element)
    targets: dict[str, list[Element]] = {}
    for element, definition in links:
        if element.kind is ElementKind.INTERMEDIATE_CATCH_EVENT:
            continue
        name = link_name(element)
        by_name = catches_by_name.get((element.scope, name), []) if name else []
        by_reference = (
            catches_by_id.get((element.scope, definition.reference), []) if definition.reference is not None else None
        )
        if by_reference is None:
            by_reference = catches_by_source.get((element.scope, definition.id or element.id)) or catches_by_source.get(
                (element.scope, element.id)
            )
        if by_reference is None:
            targets[element.id] = by_name
        elif by_name and not any(catch in by_name for catch in by_reference):
            targets[element.id] = []
        else:
            targets[element.id] = by_reference
    return targets


def link_targets(process: Process) -> Mapping[str, str]:
    """Map the ID of each link throw event to its catch event's ID, omitting links with no target or several."""
    return {throw: catches[0].id for throw, catches in link_target_candidates(process).items() if len(catches) == 1}
