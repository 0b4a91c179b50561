"""Checks how elements are connected: starts, ends, boundaries, scopes, conditions and default flows.

A scope is a process or a sub-process. A plain start event has no trigger, and an implicit start is an element that
begins with its scope because no flow leads to it.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from saanphaen.engine.bpmn.links import link_definition
from saanphaen.engine.bpmn.model import Element, ElementKind, EventKind, Process, SequenceFlow
from saanphaen.engine.bpmn.starts import begins_alone
from saanphaen.engine.bpmn.vocabulary import ACTIVITIES, EVENTS, KINDS_WITH_DEFAULT_FLOW
from saanphaen.engine.validation.catalogue import scopes, structure
from saanphaen.engine.validation.event_gateways import check_event_gateway, check_instantiating
from saanphaen.engine.validation.report import ProblemCollector

_GATEWAYS_WITH_CONDITIONS: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})
_EVENTS_WITH_OUTGOING: Final = EVENTS - {ElementKind.END_EVENT}
_IGNORES_CONDITIONS: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.EVENT_BASED_GATEWAY})


def check_structure(process: Process, report: ProblemCollector) -> None:
    """Report connections that the standard does not allow."""
    for scope, ids in process.children.items():
        _check_starts(process, scope, [process.elements[element_id] for element_id in ids], report)
    for element in process.elements.values():
        _check_event_flows(element, report)
        if not element.outgoing and _needs_outgoing_flow(element, process):
            report(structure.PATH_WITHOUT_END, element)
        if element.triggered_by_event:
            _check_event_sub_process(element, report)
        if element.kind is ElementKind.BOUNDARY_EVENT:
            _check_boundary(element, process, report)
        _check_default_and_conditions(element, process, report)
        if element.kind is ElementKind.COMPLEX_GATEWAY and element.activation is None and len(element.incoming) > 1:
            report(structure.ACTIVATION_MISSING, element)
        if element.kind is ElementKind.EVENT_BASED_GATEWAY:
            check_event_gateway(element, process, report)
        if element.instantiate:
            check_instantiating(element, process, report)
    for flow in process.flows.values():
        _check_flow(flow, process, report)


def _check_starts(process: Process, scope: str, elements: Sequence[Element], report: ProblemCollector) -> None:
    sub_process = process.elements.get(scope)
    if sub_process is not None and sub_process.ad_hoc is not None:
        _check_ad_hoc(sub_process, elements, report)
        return
    starts = [element for element in elements if element.kind is ElementKind.START_EVENT]
    plain_starts = [start for start in starts if sub_process is not None or start.event_kind is EventKind.NONE]
    implicit_starts = [element for element in elements if begins_alone(element)]
    if sub_process is not None and sub_process.triggered_by_event:
        if len(starts) != 1:
            add_problem = report.warn if starts else report
            add_problem(scopes.EVENT_SUB_PROCESS_START, sub_process, count=len(starts))
        plain_starts = []
    elif sub_process is not None and not elements:
        report(structure.SUB_PROCESS_EMPTY, sub_process, scope=scope)
    elif not starts and not implicit_starts and not any(element.instantiate for element in elements):
        report(structure.NO_START, sub_process or process, scope=scope)
    if starts and not any(element.kind is ElementKind.END_EVENT for element in elements):
        report(structure.NO_END, sub_process or process, scope=scope)
    if len(plain_starts) > 1 and sub_process is not None:
        report(structure.SEVERAL_STARTS, plain_starts[1], scope=scope, count=len(plain_starts))
    elif len(plain_starts) > 1:
        report(structure.SEVERAL_PLAIN_STARTS, plain_starts[1], starts=", ".join(start.id for start in plain_starts))
    for element in implicit_starts if not process.global_task else ():
        report(structure.IMPLICIT_START, element, scope=scope)


def _check_event_sub_process(element: Element, report: ProblemCollector) -> None:
    forbidden_features = {
        "an incoming or outgoing flow": element.incoming or element.outgoing,
        "multi-instance": element.multi_instance,
        "a loop marker": element.standard_loop,
        "the compensation marker": element.for_compensation,
        "boundary events": element.boundary,
    }
    for feature, is_present in forbidden_features.items():
        if is_present:
            report(scopes.EVENT_SUB_PROCESS_PLAIN, element, what=feature)


def _check_ad_hoc(sub_process: Element, elements: Sequence[Element], report: ProblemCollector) -> None:
    for element in elements:
        ends_all = any(event.kind in (EventKind.TERMINATE, EventKind.CANCEL) for event in element.events)
        if element.kind is ElementKind.END_EVENT and element.incoming and not ends_all:
            report(structure.AD_HOC_END, element)
        elif element.kind in (ElementKind.START_EVENT, ElementKind.END_EVENT):
            report(structure.AD_HOC_CONTENT, element, kind=element.kind)
    if not any(begins_alone(element) for element in elements):
        # No activity can be chosen. That is an error if it leaves connected steps unreachable.
        skips_steps = any(element.incoming for element in elements)
        if skips_steps:
            report(structure.AD_HOC_EMPTY, sub_process)
        else:
            report.warn(structure.AD_HOC_EMPTY, sub_process)


def _check_event_flows(element: Element, report: ProblemCollector) -> None:
    if element.kind is ElementKind.START_EVENT and element.incoming:
        report(
            structure.START_WITH_INCOMING if element.events else structure.START_PASSED,
            element,
            flow=element.incoming[0],
        )
    if element.kind is ElementKind.END_EVENT and element.outgoing:
        report(structure.END_WITH_OUTGOING, element, flow=element.outgoing[0])
    needs_outgoing = (
        element.kind in _EVENTS_WITH_OUTGOING
        and link_definition(element) is None
        and not _is_compensation_boundary(element)
    )
    if needs_outgoing and not element.outgoing:
        report(structure.EVENT_WITHOUT_OUTGOING, element, kind=element.kind)


def _needs_outgoing_flow(element: Element, process: Process) -> bool:
    """Return whether a step needs an outgoing flow. Events and event-based gateways have their own rules."""
    if element.kind in EVENTS or element.kind is ElementKind.EVENT_BASED_GATEWAY or process.global_task:
        return False
    parent = process.elements.get(element.scope)
    return not (element.triggered_by_event or element.for_compensation or (parent and parent.ad_hoc))


def _is_compensation_boundary(element: Element) -> bool:
    return element.kind is ElementKind.BOUNDARY_EVENT and element.event_kind is EventKind.COMPENSATE


def _check_boundary(element: Element, process: Process, report: ProblemCollector) -> None:
    host = process.elements.get(element.attached_to or "")
    if host is None or host.kind not in ACTIVITIES or host.scope != element.scope:
        report(structure.BOUNDARY_HOST, element, host=element.attached_to or "nothing")
    if element.incoming:
        report(structure.BOUNDARY_WITH_INCOMING, element, flow=element.incoming[0])


def _check_default_and_conditions(element: Element, process: Process, report: ProblemCollector) -> None:
    default = element.default_flow
    if default is not None:
        if element.kind not in KINDS_WITH_DEFAULT_FLOW:
            report(structure.DEFAULT_NOT_ALLOWED, element, kind=element.kind, flow=default)
        elif process.flows[default].source != element.id:
            report(structure.DEFAULT_NOT_OUTGOING, element, flow=default)
    unconditional = [flow_id for flow_id in element.outgoing if process.flows[flow_id].condition is None]
    if element.kind in _GATEWAYS_WITH_CONDITIONS and len(element.outgoing) > 1:
        for flow_id in unconditional:
            if flow_id != default:
                report(structure.CONDITION_MISSING, process.flows[flow_id], flow=flow_id)


def _check_flow(flow: SequenceFlow, process: Process, report: ProblemCollector) -> None:
    source = process.elements[flow.source]
    target = process.elements[flow.target]
    if source.scope != target.scope:
        report(structure.FLOW_CROSSES, flow, source=source.scope, target=target.scope)
    if flow.condition is not None and source.kind in _IGNORES_CONDITIONS:
        report(structure.CONDITION_IGNORED, flow, kind=source.kind, flow=flow.id)
    elif flow.condition is not None and source.kind in EVENTS:
        report(structure.CONDITION_NOT_ALLOWED, flow, kind=source.kind)
