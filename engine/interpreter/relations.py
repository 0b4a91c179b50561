"""Connects nodes that are related other than by flows: links, compensation and events in bodies.

A `spec` is the executable node of a BPMN element. A repeated activity has an outer node and an `inner` node, which runs
once for each repetition (body).
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final

from saanphaen.engine.bpmn.links import link_targets
from saanphaen.engine.bpmn.model import Element, ElementKind, EventKind, Process
from saanphaen.engine.interpreter.elements.boundary_event import BoundaryEvent
from saanphaen.engine.interpreter.elements.repeated_activity import RepeatedActivity
from saanphaen.engine.interpreter.expressions import names_in
from saanphaen.engine.interpreter.spiffworkflow import Flow, FlowNode, ScopeSpec

_LISTENING_KINDS: Final = frozenset(
    {
        ElementKind.INTERMEDIATE_CATCH_EVENT,
        ElementKind.BOUNDARY_EVENT,
        ElementKind.START_EVENT,
        ElementKind.RECEIVE_TASK,
    }
)


def relate_links(process: Process, specs: Mapping[str, FlowNode]) -> None:
    """Connect each link throw event to its catch event."""
    for throw, catch in link_targets(process).items():
        specs[throw].flows = (Flow("", specs[catch], None, is_default=False),)
        specs[throw].connect(specs[catch])
        specs[catch].linked_from.append(specs[throw])


def relate_compensation(process: Process, scopes: Mapping[str, ScopeSpec], specs: Mapping[str, FlowNode]) -> None:
    """Link activities to their compensation handlers, and mark enclosing sub-processes as undoable."""
    pending_scope_ids: list[str] = []
    for host, event in _boundaries(process):
        if event.handlers:
            for spec in _with_inner(specs[host]):
                spec.undone_by = specs[event.handlers[0]]
                spec.undoable = True
            pending_scope_ids.append(event.scope)
        elif event.event_kind is EventKind.CANCEL:
            boundary = specs[event.id]
            specs[host].cancelled_by = boundary if isinstance(boundary, BoundaryEvent) else None
    # A sub-process that contains its own compensation handler is reopened in order to run it.
    for scope_id in (scope_id for scope_id, scope in scopes.items() if scope.compensation is not None):
        pending_scope_ids.append(scope_id)
        for spec in _with_inner(specs[scope_id]):
            spec.opens_again = True
    seen: set[str] = set()
    while pending_scope_ids:
        scope_id = pending_scope_ids.pop()
        if scope_id in seen or scope_id not in specs:
            continue
        seen.add(scope_id)
        for spec in _with_inner(specs[scope_id]):
            spec.undoable = True
        pending_scope_ids.append(specs[scope_id].element.scope)


def relate_events(process: Process, specs: Mapping[str, FlowNode]) -> None:
    """Record on each repeated activity whether its bodies await signals, and which variables they watch.

    The bodies then have to be loaded only when a signal is thrown or such a variable changes.
    """
    for element in process.elements.values():
        if element.kind not in _LISTENING_KINDS:
            continue
        awaits_signal = any(definition.kind is EventKind.SIGNAL for definition in element.events)
        names = watched_variables(element)
        container = process.elements.get(element.scope) if awaits_signal or names else None
        while container is not None:
            spec = specs[container.id]
            if isinstance(spec, RepeatedActivity):
                spec.hears_signals |= awaits_signal
                spec.heard_names |= names
            container = process.elements.get(container.scope)


def watched_variables(element: Element) -> frozenset[str]:
    """Return the variables whose changes a waiting element reacts to."""
    conditions = (name for definition in element.events for name in names_in(definition.condition))
    messages = (element.message, *(definition.message for definition in element.events))
    # `any_until` is the variable that will hold a message's correlation key. Until it is set, any key matches.
    return frozenset(conditions).union(
        message.any_until for message in messages if message is not None and message.any_until
    )


def _boundaries(process: Process) -> Iterator[tuple[str, Element]]:
    for element in process.elements.values():
        if element.kind is ElementKind.BOUNDARY_EVENT and element.attached_to is not None:
            yield element.attached_to, element


def _with_inner(spec: FlowNode) -> tuple[FlowNode, ...]:
    return (spec,) if spec.inner is None else (spec, spec.inner)
