"""Builds an executable `ProcessModel` from a parsed process: first its nodes, then its flows.

Each BPMN element becomes a node, which the underlying SpiffWorkflow library calls a spec. A scope is the process or one
of its sub-processes. A repeated activity is a wrapper node around an inner node.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from saanphaen.engine.bpmn.model import Element, ElementKind, EventKind, Process
from saanphaen.engine.bpmn.starts import begins_alone
from saanphaen.engine.interpreter.elements.ad_hoc_sub_process import AdHocSubProcess
from saanphaen.engine.interpreter.elements.boundary_event import BoundaryEvent
from saanphaen.engine.interpreter.elements.business_rule_task import BusinessRuleTask
from saanphaen.engine.interpreter.elements.call_activity import CallActivity
from saanphaen.engine.interpreter.elements.cancel_event import CancelEvent
from saanphaen.engine.interpreter.elements.catch_event import CatchEvent
from saanphaen.engine.interpreter.elements.compensation_event import CompensationEvent
from saanphaen.engine.interpreter.elements.complex_gateway import ComplexJoin
from saanphaen.engine.interpreter.elements.event_gateway import EventGateway
from saanphaen.engine.interpreter.elements.event_sub_process import EventSubProcess, ScopeListener
from saanphaen.engine.interpreter.elements.inclusive_gateway import InclusiveJoin
from saanphaen.engine.interpreter.elements.loop import LoopActivity
from saanphaen.engine.interpreter.elements.multi_instance import MultiInstanceActivity
from saanphaen.engine.interpreter.elements.node import RoutingNode
from saanphaen.engine.interpreter.elements.parallel_gateway import ParallelJoin
from saanphaen.engine.interpreter.elements.script_task import ScriptTask
from saanphaen.engine.interpreter.elements.send_task import SendTask
from saanphaen.engine.interpreter.elements.service_task import ServiceTask
from saanphaen.engine.interpreter.elements.start_quantity import StartQuantity
from saanphaen.engine.interpreter.elements.sub_process import SubProcess
from saanphaen.engine.interpreter.elements.terminate_event import TerminateEvent
from saanphaen.engine.interpreter.elements.throw_event import ThrowEvent, ThrowingEndEvent
from saanphaen.engine.interpreter.elements.user_task import UserTask
from saanphaen.engine.interpreter.model import ProcessModel
from saanphaen.engine.interpreter.relations import relate_compensation, relate_events, relate_links, watched_variables
from saanphaen.engine.interpreter.spiffworkflow import Flow, ScopeSpec, silence_library_logs

silence_library_logs()

_NODE_CLASSES: Final[Mapping[ElementKind, type[RoutingNode]]] = {
    ElementKind.TASK: RoutingNode,
    ElementKind.MANUAL_TASK: RoutingNode,
    ElementKind.USER_TASK: UserTask,
    ElementKind.SERVICE_TASK: ServiceTask,
    ElementKind.SCRIPT_TASK: ScriptTask,
    ElementKind.SEND_TASK: SendTask,
    ElementKind.RECEIVE_TASK: CatchEvent,
    ElementKind.BUSINESS_RULE_TASK: BusinessRuleTask,
    ElementKind.CALL_ACTIVITY: CallActivity,
    ElementKind.SUB_PROCESS: SubProcess,
    ElementKind.TRANSACTION: SubProcess,
    ElementKind.AD_HOC_SUB_PROCESS: AdHocSubProcess,
    ElementKind.EXCLUSIVE_GATEWAY: RoutingNode,
    ElementKind.EVENT_BASED_GATEWAY: EventGateway,
    ElementKind.START_EVENT: RoutingNode,
    ElementKind.INTERMEDIATE_CATCH_EVENT: CatchEvent,
    ElementKind.BOUNDARY_EVENT: BoundaryEvent,
}
_END_EVENT_CLASSES: Final[Mapping[EventKind, type[RoutingNode]]] = {
    EventKind.NONE: RoutingNode,
    EventKind.MESSAGE: SendTask,
    EventKind.SIGNAL: ThrowingEndEvent,
    EventKind.ERROR: ThrowingEndEvent,
    EventKind.ESCALATION: ThrowingEndEvent,
    EventKind.COMPENSATE: CompensationEvent,
    EventKind.CANCEL: CancelEvent,
    EventKind.TERMINATE: TerminateEvent,
}
_THROW_EVENT_CLASSES: Final[Mapping[EventKind, type[RoutingNode]]] = {
    EventKind.NONE: RoutingNode,
    EventKind.MESSAGE: SendTask,
    EventKind.SIGNAL: ThrowEvent,
    EventKind.ESCALATION: ThrowEvent,
    EventKind.COMPENSATE: CompensationEvent,
    EventKind.LINK: RoutingNode,
}
_JOIN_CLASSES: Final[Mapping[ElementKind, type[RoutingNode]]] = {
    ElementKind.PARALLEL_GATEWAY: ParallelJoin,
    ElementKind.INCLUSIVE_GATEWAY: InclusiveJoin,
}
_INNER_SUFFIX: Final = "#"  # appended to the ID to name the body of a repeated activity; not valid in an XML ID


class NotExecutable(ValueError):
    """Expected elements that pass deployment validation, but one cannot be executed."""


def build(process: Process) -> ProcessModel:
    """Make a process ready to run.

    Raises:
        NotExecutable: The engine cannot execute an element of this kind.
    """
    scopes = {scope_id: ScopeSpec(scope_id) for scope_id in process.children}
    specs: dict[str, RoutingNode] = {}
    for element in process.elements.values():
        specs[element.id] = _build_node(scopes[element.scope], element)
    for spec in specs.values():
        if spec.element.start_quantity > 1:
            # This extra node in front of the activity collects the tokens that the activity needs to start.
            spec.start_quantity_join = StartQuantity(spec)
    for spec in specs.values():
        _connect_node(spec, specs, process)
    for scope_id, scope in scopes.items():
        container = process.elements.get(scope_id)
        nodes = [specs[element_id] for element_id in process.children[scope_id]]
        _register_starts(scope, nodes, triggered_by_event=container is not None and container.triggered_by_event)
        _register_event_sub_processes(scope, nodes, process)
        for node in (spec.inner or spec for spec in nodes):
            if isinstance(node, AdHocSubProcess):
                node.collect(scopes[node.element.id])
    relate_links(process, specs)
    relate_compensation(process, scopes, specs)
    relate_events(process, specs)
    watched = frozenset(name for element in process.elements.values() for name in watched_variables(element))
    has_ad_hoc = any(element.ad_hoc for element in process.elements.values())
    return ProcessModel(process, scopes[process.id], scopes, specs, has_ad_hoc, watched)


def _build_node(scope: ScopeSpec, element: Element) -> RoutingNode:
    if element.activation is not None and element.incoming:
        return ComplexJoin(scope, element, element.activation)
    multi_instance = element.multi_instance
    loop = element.standard_loop
    if (multi_instance is None and loop is None) or element.triggered_by_event:
        return _choose_node_class(element)(scope, element)
    inner = _choose_node_class(element)(scope, element, f"{element.id}{_INNER_SUFFIX}")
    if multi_instance is not None:
        return MultiInstanceActivity(scope, element, inner, multi_instance)
    assert loop is not None
    return LoopActivity(scope, element, inner, loop)


def _choose_node_class(element: Element) -> type[RoutingNode]:
    node_class = _NODE_CLASSES.get(element.kind)
    if element.kind in _JOIN_CLASSES:
        node_class = _JOIN_CLASSES[element.kind] if len(element.incoming) > 1 else RoutingNode
    elif element.kind is ElementKind.COMPLEX_GATEWAY and len(element.incoming) < 2:  # noqa: PLR2004 - it only splits
        node_class = RoutingNode
    elif element.kind is ElementKind.END_EVENT:
        node_class = ThrowingEndEvent if len(element.events) > 1 else _END_EVENT_CLASSES.get(element.event_kind)
    elif element.kind is ElementKind.INTERMEDIATE_CATCH_EVENT and element.event_kind is EventKind.LINK:
        node_class = RoutingNode
    elif element.kind is ElementKind.INTERMEDIATE_THROW_EVENT:
        node_class = ThrowEvent if len(element.events) > 1 else _THROW_EVENT_CLASSES.get(element.event_kind)
    if node_class in (SendTask, BusinessRuleTask) and element.work is not None:
        node_class = ServiceTask
    if element.triggered_by_event:
        node_class = EventSubProcess
    if node_class is None:
        raise NotExecutable(
            f"Expected elements that pass deployment validation, but {element.id!r} is a {element.kind} "
            f"({element.event_kind}) that cannot be executed."
        )
    return node_class


def _connect_node(spec: RoutingNode, specs: Mapping[str, RoutingNode], process: Process) -> None:
    """Link a node to the targets of its outgoing flows and to its boundary events."""
    element = spec.element
    flows = []
    for flow_id in element.outgoing:
        flow = process.flows[flow_id]
        target = specs[flow.target].start_quantity_join or specs[flow.target]
        spec.connect(target)
        spec.scope_spec.sources[flow_id] = spec
        flows.append(Flow(flow_id, target, flow.condition, flow_id == element.default_flow))
    spec.flows = tuple(flows)
    attached_nodes = [specs[boundary_id] for boundary_id in element.boundary]
    for boundary in attached_nodes:
        boundary.host = spec
    spec.boundary = tuple(boundary for boundary in attached_nodes if isinstance(boundary, BoundaryEvent))


def _register_starts(scope: ScopeSpec, nodes: list[RoutingNode], *, triggered_by_event: bool) -> None:
    """Register what starts with a scope: its start events, and elements that need no incoming flow."""
    for spec in nodes:
        element = spec.element
        if element.kind is ElementKind.START_EVENT:
            if element.event_kind is EventKind.NONE or triggered_by_event:
                scope.starts.append(spec)
        elif begins_alone(element):
            scope.begins.append(spec.start_quantity_join or spec)


def _register_event_sub_processes(scope: ScopeSpec, nodes: list[RoutingNode], process: Process) -> None:
    """Register the start events of each event sub-process as listeners of the enclosing scope."""
    for spec in nodes:
        if isinstance(spec, EventSubProcess):
            children = [process.elements[element_id] for element_id in process.children[spec.element.id]]
            starts = [element for element in children if element.kind is ElementKind.START_EVENT]
            spec.triggers = tuple(sorted(starts, key=lambda start: start.event_kind is not EventKind.COMPENSATE))
            for start in starts:
                if start.event_kind is EventKind.COMPENSATE:
                    scope.compensation = spec
                else:
                    scope.handlers.append(ScopeListener(scope, start, spec))
