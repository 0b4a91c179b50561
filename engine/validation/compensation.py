"""Checks compensation handlers, their associations and targets, and the cancel events of transactions.

Compensation undoes a completed activity. Its handler is either an activity that is associated with a compensation
boundary event, or an event sub-process with a compensation start event.
"""

from __future__ import annotations

from collections.abc import Iterator

from saanphaen.engine.bpmn.model import Element, ElementKind, EventDefinition, EventKind, Process
from saanphaen.engine.bpmn.vocabulary import ACTIVITIES, CONTAINERS
from saanphaen.engine.validation.catalogue import scopes
from saanphaen.engine.validation.report import ProblemCollector

_THROWING = frozenset({ElementKind.INTERMEDIATE_THROW_EVENT, ElementKind.END_EVENT})
_REASON_NO_HANDLER = "has no compensation boundary event"


def check_compensation(process: Process, report: ProblemCollector) -> None:
    """Report invalid handlers, targets that cannot be compensated, and cancel events outside transactions."""
    handlers = {handler for element in process.elements.values() for handler in element.handlers}
    cancel_ends = [
        element
        for element in process.elements.values()
        if element.kind is ElementKind.END_EVENT and _is_cancel_event(element)
    ]
    cancelled = {
        transaction.id for end in cancel_ends if (transaction := _cancelled_transaction(end, process)) is not None
    }
    for element in process.elements.values():
        if element.for_compensation and not element.triggered_by_event:
            for flow in (*element.incoming, *element.outgoing):
                report(scopes.COMPENSATION_FLOW, element, flow=flow)
            if element.id not in handlers:
                report(scopes.COMPENSATION_UNUSED, element)
        if element.kind in CONTAINERS or element.boundary:
            _check_host(element, process, report)
        if element.id in cancelled and not any(_is_cancel_event(process.elements[event]) for event in element.boundary):
            report(scopes.CANCEL_UNCAUGHT, element)
        for definition in element.events:
            if definition.kind is EventKind.COMPENSATE:
                _check_compensate(element, definition, process, report)
            elif definition.kind is EventKind.CANCEL:
                _check_cancel(element, process, report)


def _check_host(host: Element, process: Process, report: ProblemCollector) -> None:
    """Check that an activity has at most one compensation handler, and none if it is a handler itself."""
    boundaries = [process.elements[boundary] for boundary in host.boundary]
    compensations = [event for event in boundaries if _has_event(event, EventKind.COMPENSATE)]
    compensations += [
        handler
        for handler in (process.elements[element_id] for element_id in process.children.get(host.id, ()))
        if handler.triggered_by_event and _starts_with_compensation(handler, process)
    ]
    if len(compensations) > 1:
        report(scopes.COMPENSATION_DOUBLED, compensations[1], host=host.id, count=len(compensations))
    if compensations and host.for_compensation:
        report(scopes.COMPENSATION_OF_HANDLER, compensations[0], host=host.id)


def _check_compensate(
    element: Element, definition: EventDefinition, process: Process, report: ProblemCollector
) -> None:
    if element.kind is ElementKind.BOUNDARY_EVENT:
        for flow in element.outgoing:
            report(scopes.COMPENSATION_FLOW, element, flow=flow)
        handler = process.elements[element.handlers[0]] if element.handlers else None
        if len(element.handlers) > 1:
            report(scopes.COMPENSATION_DOUBLED, element, host=element.attached_to, count=len(element.handlers))
        if handler is None:
            # A missing handler is an error only if an association points to an ID that the file lacks.
            report_missing = report if element.broken_association else report.warn
            report_missing(scopes.COMPENSATION_HANDLER, element, what="nothing")
        elif not handler.for_compensation or handler.scope != element.scope:
            report(scopes.COMPENSATION_HANDLER, element, what=handler.id)
    elif element.kind is ElementKind.START_EVENT:
        parent = process.elements.get(element.scope)
        if parent is not None and parent.triggered_by_event and parent.scope == process.id:
            report(scopes.COMPENSATION_SCOPE, element)
    elif element.kind in _THROWING and definition.reference is not None:
        reason = _invalid_target_reason(process.elements.get(definition.reference), element, process)
        if reason is not None:
            add_problem = report.warn if reason == _REASON_NO_HANDLER else report
            add_problem(scopes.COMPENSATION_TARGET, element, activity=definition.reference, what=reason)


def _invalid_target_reason(target: Element | None, thrower: Element, process: Process) -> str | None:
    """Return why the throw event cannot compensate the target, or None if it can."""
    if target is None or target.kind not in ACTIVITIES:
        return "is none"
    if target.scope not in set(_compensable_scopes(thrower, process)):
        return "stands in another scope"
    boundaries = (process.elements[boundary] for boundary in target.boundary)
    if target.kind not in CONTAINERS and not any(_has_event(event, EventKind.COMPENSATE) for event in boundaries):
        return _REASON_NO_HANDLER
    return None


def _compensable_scopes(element: Element, process: Process) -> Iterator[str]:
    """Yield the scopes that an event can compensate: its own, and the parents of event sub-processes."""
    yield element.scope
    parent = process.elements.get(element.scope)
    while parent is not None and parent.triggered_by_event:
        yield parent.scope
        parent = process.elements.get(parent.scope)


def _check_cancel(element: Element, process: Process, report: ProblemCollector) -> None:
    if element.kind is ElementKind.BOUNDARY_EVENT and element.interrupting:
        transaction = process.elements.get(element.attached_to or "")
    elif element.kind is ElementKind.END_EVENT:
        transaction = _cancelled_transaction(element, process)
    else:
        return
    if transaction is None or transaction.kind is not ElementKind.TRANSACTION:
        report(scopes.CANCEL_OUTSIDE, element)


def _cancelled_transaction(end: Element, process: Process) -> Element | None:
    """Return the transaction that a cancel end event cancels, also from within an event sub-process.

    A compensation event sub-process cannot cancel its transaction, which has already ended by then.
    """
    parent = process.elements.get(end.scope)
    while parent is not None and parent.triggered_by_event and not _starts_with_compensation(parent, process):
        parent = process.elements.get(parent.scope)
    return parent if parent is not None and parent.kind is ElementKind.TRANSACTION else None


def _starts_with_compensation(handler: Element, process: Process) -> bool:
    """Return whether an event sub-process has a compensation start event."""
    children = (process.elements[element_id] for element_id in process.children[handler.id])
    return any(child.kind is ElementKind.START_EVENT and _has_event(child, EventKind.COMPENSATE) for child in children)


def _is_cancel_event(event: Element) -> bool:
    return _has_event(event, EventKind.CANCEL)


def _has_event(element: Element, kind: EventKind) -> bool:
    return any(definition.kind is kind for definition in element.events)
