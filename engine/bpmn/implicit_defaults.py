"""Fills in missing flow conditions, task types and message names after a process has been read.

Camunda 8 requires a file to state them, so nothing is filled in for a file that follows its rules. Other tools allow
them to be omitted. Assumptions are reported in `context.problems`.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import rules
from saanphaen.engine.bpmn.flows import FlowReader
from saanphaen.engine.bpmn.model import Element, ElementKind, EventKind, Expression, Message, WorkSettings
from saanphaen.engine.bpmn.nodes import ParsedNode
from saanphaen.engine.bpmn.parse_context import ParseContext
from saanphaen.engine.bpmn.vocabulary import bpmn

_WORK_TASK_KINDS: Final = frozenset({ElementKind.SERVICE_TASK, ElementKind.SEND_TASK, ElementKind.BUSINESS_RULE_TASK})


def assume_conditions(nodes: Mapping[str, ParsedNode], flows: FlowReader, context: ParseContext) -> None:
    """Give a meaning to the flows that leave a gateway without a condition.

    An inclusive gateway always takes such flows. If an exclusive gateway has exactly one and no default, that flow
    becomes the default.
    """
    if context.uses_camunda_8_rules:
        return
    for node in nodes.values():
        element = node.element
        outgoing = [flows.flows_by_id[flow_id] for flow_id in flows.outgoing.get(element.id, ())]
        unconditional = [flow for flow in outgoing if flow.condition is None and flow.id != element.default_flow]
        if len(outgoing) < 2 or not unconditional:  # noqa: PLR2004 - nothing is decided
            continue
        if element.kind is ElementKind.INCLUSIVE_GATEWAY:
            flows.flows_by_id |= {
                flow.id: replace(flow, condition=Expression("true", is_feel=True)) for flow in unconditional
            }
        elif element.kind is ElementKind.EXCLUSIVE_GATEWAY and element.default_flow is None and len(unconditional) == 1:
            node.element = replace(element, default_flow=unconditional[0].id)
        else:
            continue
        for flow in unconditional:
            problem = rules.ASSUMED_CONDITION.problem(
                element_id=flow.id, file=context.file, line=flow.line, flow=flow.id
            )
            context.problems.append(problem)


def drop_default_flow_conditions(nodes: Mapping[str, ParsedNode], flows: FlowReader, context: ParseContext) -> None:
    """Ignore the condition of a default flow, as the standard requires (BPMN 2.0.2, 10.6.2)."""
    for default in filter(None, (node.element.default_flow for node in nodes.values())):
        flow = flows.flows_by_id.get(default)
        if flow is None or flow.condition is None:
            continue
        flows.flows_by_id[default] = replace(flow, condition=None)
        if flow.condition.text:
            rule = rules.DEFAULT_WITH_CONDITION
            context.problems.append(rule.problem(element_id=flow.id, file=context.file, line=flow.line, flow=flow.id))


def assume_names(nodes: Mapping[str, ParsedNode], root: etree._Element, context: ParseContext) -> None:
    """Use an element's ID as its task type or message name if the file specifies none.

    A task that calls an operation uses the operation's name as its type. Elements that have another engine's
    implementation are left unchanged.
    """
    if context.uses_camunda_8_rules:
        return
    operations = {str(xml.get("id")): str(xml.get("name") or xml.get("id")) for xml in root.iter(bpmn("operation"))}
    for node in nodes.values():
        element = node.element
        named_element = _with_default_name(element, node.operation and operations.get(node.operation))
        if named_element is element or node.is_foreign:
            continue
        node.element = named_element
        if node.operation is None:
            context.problems.append(
                rules.NAMED_BY_ID.problem(
                    element_id=element.id, file=context.file, line=element.line, kind=element.kind
                )
            )


def _with_default_name(element: Element, operation: str | None) -> Element:
    if element.work is not None or element.decision is not None or element.message is not None:
        return element
    if element.kind in _WORK_TASK_KINDS:
        return replace(element, work=WorkSettings(Expression(operation or element.id, is_feel=False)))
    message = Message(element.id, Expression(element.id, is_feel=False), by_name=True)
    if element.kind is ElementKind.RECEIVE_TASK:
        return replace(element, message=message)
    if not any(event.kind is EventKind.MESSAGE and event.message is None for event in element.events):
        return element
    events = (
        replace(event, message=event.message or message) if event.kind is EventKind.MESSAGE else event
        for event in element.events
    )
    return replace(element, events=tuple(events))
