"""Finds the elements that start a new instance: start events, receive tasks and event-based gateways."""

from __future__ import annotations

from collections.abc import Iterator

from saanphaen.engine.bpmn.links import link_definition
from saanphaen.engine.bpmn.model import Element, ElementKind, EventDefinition, EventKind, Process


def triggered_starts(process: Process) -> Iterator[Element]:
    """Yield the elements whose trigger starts an instance, in diagram order, omitting plain start events."""
    seen: set[str] = set()
    for element_id in process.children.get(process.id, ()):
        element = process.elements[element_id]
        for start in _triggered_starts_at(element, process):
            if start.id not in seen:
                seen.add(start.id)
                yield start


def begins_alone(element: Element) -> bool:
    """Return whether an element has no incoming flow and starts implicitly when its process or sub-process starts."""
    return not (
        element.incoming
        or element.kind in (ElementKind.START_EVENT, ElementKind.BOUNDARY_EVENT)
        or element.triggered_by_event
        or element.for_compensation
        or link_definition(element) is not None
        or element.instantiate
    )


def awaited_events(element: Element) -> tuple[EventDefinition, ...]:
    """Return the event definitions that an event or a receive task waits for."""
    if element.kind is ElementKind.RECEIVE_TASK:
        return (EventDefinition(EventKind.MESSAGE, message=element.message),)
    return element.events


def entry_gateway(element: Element, process: Process) -> Element | None:
    """Return the event-based gateway that precedes an element, if that gateway can start an instance."""
    for flow_id in element.incoming:
        source = process.elements[process.flows[flow_id].source]
        if source.kind is ElementKind.EVENT_BASED_GATEWAY and source.instantiate:
            return source
    return None


def _triggered_starts_at(element: Element, process: Process) -> Iterator[Element]:
    if element.kind is ElementKind.START_EVENT:
        if element.events:
            yield element
    elif not element.instantiate:
        return
    elif element.kind is ElementKind.RECEIVE_TASK:
        yield element
    else:
        for flow_id in element.outgoing:
            yield process.elements[process.flows[flow_id].target]
