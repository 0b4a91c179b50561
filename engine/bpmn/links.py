"""Link events: which catch event a throw event leads to. A pair stands in one scope.

Its halves name each other by reference (`target`, `source`), or have one name.
"""

from __future__ import annotations

from collections.abc import Mapping

from engine.bpmn.model import Element, ElementKind, EventDefinition, EventKind, Process

_HALVES = frozenset({ElementKind.INTERMEDIATE_CATCH_EVENT, ElementKind.INTERMEDIATE_THROW_EVENT})


def link_of(element: Element) -> EventDefinition | None:
    """Return the definition of a link event where links may stand; None for any other element."""
    if element.kind not in _HALVES:
        return None
    return next((definition for definition in element.events if definition.kind is EventKind.LINK), None)


def link_name(element: Element) -> str:
    """Return the name of a link, else that of its event, which modelers write beside it; empty when it has none."""
    definition = link_of(element)
    if definition is None:
        return ""
    return (definition.name.text if definition.name is not None else element.name or "").strip()


def link_ends(process: Process) -> Mapping[str, list[Element]]:
    """Return where each link throw event may lead: one catch event, unless the file leaves it open.

    What it refers to counts, then what refers to it, then the name. A reference against the name leads nowhere.
    """
    halves = [(element, link_of(element)) for element in process.elements.values() if element.kind in _HALVES]
    links = [(element, definition) for element, definition in halves if definition is not None]
    named: dict[tuple[str, str], list[Element]] = {}
    known: dict[tuple[str, str], list[Element]] = {}
    sources: dict[tuple[str, str], list[Element]] = {}
    for element, definition in links:
        if element.kind is ElementKind.INTERMEDIATE_CATCH_EVENT:
            named.setdefault((element.scope, link_name(element)), []).append(element)
            for key in {element.id, definition.id} - {None}:
                known.setdefault((element.scope, str(key)), []).append(element)
            for source in definition.sources:
                sources.setdefault((element.scope, source), []).append(element)
    found: dict[str, list[Element]] = {}
    for element, definition in links:
        if element.kind is ElementKind.INTERMEDIATE_CATCH_EVENT:
            continue
        name = link_name(element)
        by_name = named.get((element.scope, name), []) if name else []
        meant = known.get((element.scope, definition.reference), []) if definition.reference is not None else None
        if meant is None:
            meant = sources.get((element.scope, definition.id or element.id)) or sources.get(
                (element.scope, element.id)
            )
        contradicts = meant is not None and by_name and not any(one in by_name for one in meant)
        found[element.id] = [] if contradicts else by_name if meant is None else meant
    return found


def link_targets(process: Process) -> Mapping[str, str]:
    """Map the ID of each link throw event to its catch event's ID, omitting links with no target or several."""
    return {throw: found[0].id for throw, found in link_ends(process).items() if len(found) == 1}
