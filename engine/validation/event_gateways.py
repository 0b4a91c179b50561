"""Checks event-based gateways, and the gateways and receive tasks that start an instance."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from saanphaen.engine.bpmn.model import Element, ElementKind, EventKind, Process
from saanphaen.engine.bpmn.starts import awaited_events
from saanphaen.engine.validation.catalogue import structure
from saanphaen.engine.validation.report import ProblemCollector

_AWAITABLE_EVENT_KINDS: Final = frozenset({EventKind.MESSAGE, EventKind.TIMER, EventKind.SIGNAL, EventKind.CONDITIONAL})
# For each gateway type, the events that can start an instance, and how the problem message names them.
_START_EVENTS_BY_GATEWAY_TYPE: Final = {
    "Exclusive": (frozenset({EventKind.MESSAGE, EventKind.SIGNAL}), "messages and signals"),
    "Parallel": (frozenset({EventKind.MESSAGE}), "messages"),
}


def check_instantiating(element: Element, process: Process, report: ProblemCollector) -> None:
    """Report anything that prevents a receive task or event-based gateway from starting an instance."""
    for obstacle in _instantiation_obstacles(element, process):
        report(structure.INSTANTIATE, element, kind=element.kind, what=obstacle)
    if element.kind is not ElementKind.EVENT_BASED_GATEWAY:
        return
    kinds, events = _START_EVENTS_BY_GATEWAY_TYPE[element.event_gateway_type]
    for target in _targets(element, process):
        if any(definition.kind not in kinds for definition in awaited_events(target)):
            facts = {"type": element.event_gateway_type, "events": events, "target": target.id}
            report(structure.INSTANTIATE_EVENT, element, **facts)


def check_event_gateway(gateway: Element, process: Process, report: ProblemCollector) -> None:
    """Report an event-based gateway whose type or successors are invalid."""
    targets = _targets(gateway, process)
    if gateway.event_gateway_type == "Parallel" and not gateway.instantiate:
        report(structure.PARALLEL_EVENT_GATEWAY, gateway)
    if not targets:
        report(structure.EVENT_GATEWAY_FEW, gateway, count=0)
    elif len(targets) == 1:
        report(structure.EVENT_GATEWAY_SINGLE_EVENT, gateway)
    receives = any(target.kind is ElementKind.RECEIVE_TASK for target in targets)
    if receives and any(target.event_kind is EventKind.MESSAGE for target in targets):
        report(structure.EVENT_GATEWAY_MIXED, gateway)
    for target in targets:
        _check_target(gateway, target, report)


def _check_target(gateway: Element, target: Element, report: ProblemCollector) -> None:
    awaited = target.kind is ElementKind.INTERMEDIATE_CATCH_EVENT and target.event_kind in _AWAITABLE_EVENT_KINDS
    if not awaited and target.kind is not ElementKind.RECEIVE_TASK:
        report(structure.EVENT_GATEWAY_SUCCESSOR, gateway, target=target.id)
    if len(target.incoming) > 1 and gateway.instantiate:  # the event would both start and continue instances
        report(structure.INSTANTIATE, target, kind=target.kind, what="a flow into it")
    elif len(target.incoming) > 1:
        report(structure.EVENT_GATEWAY_SHARED, gateway, target=target.id)
    if target.boundary:
        report(structure.EVENT_GATEWAY_PLAIN, gateway, target=target.id, what="boundary events")
    if target.multi_instance is not None or target.standard_loop is not None:
        report(structure.EVENT_GATEWAY_PLAIN, gateway, target=target.id, what="a repetition")
    if target.inputs and target.kind is ElementKind.RECEIVE_TASK:
        report(structure.EVENT_GATEWAY_PLAIN, gateway, target=target.id, what="input mappings")


def _targets(gateway: Element, process: Process) -> list[Element]:
    return [process.elements[process.flows[flow_id].target] for flow_id in gateway.outgoing]


def _instantiation_obstacles(element: Element, process: Process) -> Iterator[str]:
    if element.scope != process.id:
        yield "a sub-process around it"
    sources = [process.elements[process.flows[flow_id].source] for flow_id in element.incoming]
    plain_start = [source for source in sources if source.kind is ElementKind.START_EVENT and not source.events]
    if sources and not (element.kind is ElementKind.RECEIVE_TASK and len(sources) == len(plain_start) == 1):
        yield "a flow into it"
    if element.multi_instance is not None or element.standard_loop is not None:
        yield "a repetition"
    if element.inputs:
        yield "input mappings"
