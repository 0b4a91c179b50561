"""Reads a flow node's attributes, events, loop and settings into an `Element`. Flows are added later.

A flow node is an activity, event or gateway. `Roots` holds the file's top-level declarations, such as messages. An
attribute is read only for the kinds of node that can have it, so that `Attributes.close` records a misplaced one as
"unread" for validation to report.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from lxml import etree

from saanphaen.engine.bpmn import rules, vocabulary
from saanphaen.engine.bpmn.data import read_data
from saanphaen.engine.bpmn.due_timers import with_placeholder_time
from saanphaen.engine.bpmn.juel import is_juel
from saanphaen.engine.bpmn.loop_characteristics import read_loop, read_multi_instance
from saanphaen.engine.bpmn.model import (
    AdHoc,
    CallSettings,
    Element,
    ElementKind,
    EventDefinition,
    EventKind,
    Expression,
    Message,
    MultiInstance,
    StandardLoop,
)
from saanphaen.engine.bpmn.parse_context import Attributes, ParseContext, expression, has_feel_prefix
from saanphaen.engine.bpmn.roots import Roots, find_event, find_message, read_event, read_formal_expression
from saanphaen.engine.bpmn.settings import Settings, read_extensions, read_saanphaen_attributes
from saanphaen.engine.bpmn.vocabulary import namespace

_KINDS_WITH_MESSAGE = frozenset({ElementKind.SEND_TASK, ElementKind.RECEIVE_TASK})
_KINDS_WITH_OPERATION = _KINDS_WITH_MESSAGE | {ElementKind.SERVICE_TASK}
# The field of `_NodeChildren` that receives a condition, by kind of node and child tag.
_CONDITION_FIELDS = {
    (ElementKind.COMPLEX_GATEWAY, vocabulary.ACTIVATION_CONDITION): "activation",
    (ElementKind.AD_HOC_SUB_PROCESS, vocabulary.COMPLETION_CONDITION): "completion",
}
_THROWING = frozenset({ElementKind.INTERMEDIATE_THROW_EVENT, ElementKind.END_EVENT})
_EVENT_KINDS_WITH_CODE = frozenset({EventKind.ERROR, EventKind.ESCALATION})
_KINDS_WITH_DEFAULT_FLOW = vocabulary.ACTIVITIES | vocabulary.GATEWAYS


@dataclass(slots=True)
class ParsedNode:
    """A parsed flow node, with the flow IDs that it lists and the XML of its nested elements."""

    element: Element
    incoming: list[str]
    outgoing: list[str]
    nested_xml: list[etree._Element]
    operation: str | None = None  # id of the operation of an interface that a task calls
    is_foreign: bool = False  # whether the node has untranslated attributes of another engine


@dataclass(slots=True)
class _NodeChildren:
    """The child elements of a node, grouped by purpose."""

    kind: ElementKind
    incoming: list[str] = field(default_factory=list)
    outgoing: list[str] = field(default_factory=list)
    nested_xml: list[etree._Element] = field(default_factory=list)
    documentation: list[str] = field(default_factory=list)
    events: list[EventDefinition] = field(default_factory=list)
    settings: Settings = field(default_factory=Settings)
    multi_instance: MultiInstance | None = None
    standard_loop: StandardLoop | None = None
    activation: Expression | None = None
    completion: Expression | None = None  # of an ad-hoc sub-process


def _is_computed_name(name: str, context: ParseContext) -> bool:
    """Return whether a task's name is an expression.

    In a file that has only Zeebe settings, the name must be a translatable `${…}` expression. In a file that declares
    Camunda 8 as its platform, names are always literals.
    """
    if context.uses_camunda_8_rules:
        # `written` is set only if the text was translated to FEEL.
        return not context.declares_camunda_8 and bool(expression(name).written)
    return is_juel(name) or has_feel_prefix(name)


def read_node(xml: etree._Element, kind: ElementKind, scope: str, roots: Roots, context: ParseContext) -> ParsedNode:
    """Read one flow node. A missing ID is reported and left empty."""
    attributes = Attributes(xml, context)
    attributes.element_id = attributes.name("id") or None
    element_id = attributes.element_id or ""
    if not element_id:
        context.report(rules.MISSING_ID, xml, None, tag=vocabulary.local(str(xml.tag)))
    children = _read_children(xml, kind, element_id, roots, context)
    settings = children.settings
    read_saanphaen_attributes(attributes, settings.properties)
    is_boundary = kind is ElementKind.BOUNDARY_EVENT
    is_start = kind is ElementKind.START_EVENT
    is_event_gateway = kind is ElementKind.EVENT_BASED_GATEWAY
    catches = is_boundary or is_start or kind is ElementKind.INTERMEDIATE_CATCH_EVENT
    reference = attributes.reference("messageRef") if kind in _KINDS_WITH_MESSAGE else None
    has_operation = kind in _KINDS_WITH_OPERATION and not context.uses_camunda_8_rules
    operation = attributes.reference("operationRef") if has_operation else None
    interrupting_attribute = "cancelActivity" if is_boundary else "isInterrupting"
    name = attributes.name("name")
    if name and _is_computed_name(name, context):
        settings.user_task["name"] = expression(name)
    if name_expression := settings.properties.get("saanphaen:taskName"):
        settings.user_task["name"] = expression(name_expression)
    element = Element(
        id=element_id,
        kind=kind,
        scope=scope,
        name=name,
        documentation="\n".join(children.documentation) or None,
        default_flow=attributes.reference("default") if kind in _KINDS_WITH_DEFAULT_FLOW else None,
        events=tuple(_resolve_events(children, "" if context.uses_camunda_8_rules else element_id)),
        attached_to=attributes.reference("attachedToRef") if is_boundary else None,
        interrupting=_interrupts(attributes, interrupting_attribute, children, context)
        if is_boundary or is_start
        else True,
        triggered_by_event=attributes.flag("triggeredByEvent", default=False)
        if kind in vocabulary.CONTAINERS
        else False,
        parallel_multiple=attributes.flag("parallelMultiple", default=False) if catches else False,
        instantiate=(
            attributes.flag("instantiate", default=False)
            if is_event_gateway or kind is ElementKind.RECEIVE_TASK
            else False
        ),
        for_compensation=attributes.flag("isForCompensation", default=False) and not _starts_with_compensation(children)
        if kind in vocabulary.ACTIVITIES
        else False,
        start_quantity=attributes.whole_number("startQuantity", default=1) if kind in vocabulary.ACTIVITIES else 1,
        completion_quantity=attributes.whole_number("completionQuantity", default=1)
        if kind in vocabulary.ACTIVITIES
        else 1,
        event_gateway_type=attributes.choice("eventGatewayType", "Exclusive", "Parallel")
        if is_event_gateway
        else "Exclusive",
        activation=children.activation,
        ad_hoc=_read_ad_hoc(attributes, children) if kind is ElementKind.AD_HOC_SUB_PROCESS else None,
        multi_instance=children.multi_instance,
        standard_loop=children.standard_loop,
        inputs=tuple(settings.inputs),
        outputs=tuple(settings.outputs),
        brings_all=settings.brings_all,
        user_task=settings.user_task_settings() if kind is ElementKind.USER_TASK else None,
        work=settings.work_settings(),
        script=settings.script,
        decision=settings.decision,
        call=_read_call(attributes, settings, context) if kind is ElementKind.CALL_ACTIVITY else None,
        message=_find_task_message(reference, xml, children, roots, context),
        properties=settings.properties,
        line=xml.sourceline,
    )
    is_foreign = any(namespace(name) not in ("", vocabulary.SAANPHAEN) for name in attributes)
    attributes.close()
    element = with_placeholder_time(element)
    return ParsedNode(element, children.incoming, children.outgoing, children.nested_xml, operation, is_foreign)


def _read_children(
    xml: etree._Element, kind: ElementKind, element_id: str, roots: Roots, context: ParseContext
) -> _NodeChildren:
    children = _NodeChildren(kind)
    for child in xml.iterchildren("*"):
        tag = str(child.tag)
        if tag == vocabulary.INCOMING:
            children.incoming.append(context.read_text_only(child, element_id))
        elif tag == vocabulary.OUTGOING:
            children.outgoing.append(context.read_text_only(child, element_id))
        elif tag == vocabulary.DOCUMENTATION:
            children.documentation.append(context.documentation_text(child, element_id))
        elif tag == vocabulary.EXTENSION_ELEMENTS:
            read_extensions(child, children.settings, kind, element_id, context)
        elif (kind in vocabulary.EVENTS and _read_event_definition(child, children, element_id, roots, context)) or (
            kind in vocabulary.ACTIVITIES and _read_repetition(child, children, element_id, roots, context)
        ):
            continue
        elif kind in vocabulary.CONTAINERS and tag in vocabulary.SCOPE_CONTENT_TAGS:
            children.nested_xml.append(child)
        elif not _read_condition_or_data(child, children, element_id, roots, context):
            context.record_unread(child, element_id)
    return children


def _read_condition_or_data(
    xml: etree._Element, children: _NodeChildren, element_id: str, roots: Roots, context: ParseContext
) -> bool:
    """Read a condition of the element itself, or its data."""
    name = _CONDITION_FIELDS.get((children.kind, str(xml.tag)))
    if name is not None:
        setattr(children, name, read_formal_expression(xml, context, element_id, is_condition=True))
        return True
    return children.kind not in vocabulary.GATEWAYS and read_data(xml, element_id, roots.data, context)


def _read_event_definition(
    xml: etree._Element, children: _NodeChildren, element_id: str, roots: Roots, context: ParseContext
) -> bool:
    """Read an event definition or a reference to one. Return False for any other child."""
    if xml.tag == vocabulary.EVENT_DEFINITION_REF:
        event_id = vocabulary.reference(context.read_text_only(xml, element_id))
        if not event_id:
            context.report(rules.WITHOUT_EFFECT, xml, element_id, name=vocabulary.local(str(xml.tag)))
            return True
        event = find_event(("eventDefinitionRef", event_id), xml, roots, context, element_id)
        if event is not None:
            children.events.append(event)
        return True
    kind = vocabulary.EVENT_DEFINITIONS.get(str(xml.tag))
    if kind is None:
        return False
    children.events.append(read_event(xml, kind, roots, context, element_id))
    return True


def _read_repetition(
    xml: etree._Element, children: _NodeChildren, element_id: str, roots: Roots, context: ParseContext
) -> bool:
    """Read a standard loop or multi-instance settings. Return False for any other child."""
    if xml.tag not in (vocabulary.STANDARD_LOOP, vocabulary.MULTI_INSTANCE):
        return False
    if children.multi_instance is not None or children.standard_loop is not None:
        context.report(rules.DOUBLED_SETTING, xml, element_id, setting=vocabulary.local(str(xml.tag)))
    if xml.tag == vocabulary.STANDARD_LOOP:
        children.standard_loop = read_loop(xml, element_id, context)
    else:
        children.multi_instance = read_multi_instance(xml, element_id, roots, context)
    return True


def _find_task_message(
    reference: str | None, xml: etree._Element, children: _NodeChildren, roots: Roots, context: ParseContext
) -> Message | None:
    """Return the message of a send or receive task. A task with a worker ignores its message flow."""
    if children.kind not in _KINDS_WITH_MESSAGE or (reference is None and children.settings.has_task_definition):
        return None
    return find_message(reference, xml, roots, context, xml.get("id"))


def _resolve_events(children: _NodeChildren, fallback_code: str) -> Iterator[EventDefinition]:
    """Yield the event definitions. A message inferred from a flow is dropped if the event has a worker.

    A throw event that names no error or escalation gets `fallback_code`, so only catch-all events catch it.
    """
    for event in children.events:
        from_message_flow = event.message is not None and event.reference is None
        if from_message_flow and children.settings.has_task_definition:
            yield replace(event, message=None)
        elif (
            children.kind in _THROWING
            and event.kind in _EVENT_KINDS_WITH_CODE
            and event.code is None
            and event.reference is None
        ):
            yield replace(event, code=Expression(fallback_code, is_feel=False) if fallback_code else None)
        else:
            yield event


def _interrupts(attributes: Attributes, name: str, children: _NodeChildren, context: ParseContext) -> bool:
    """Return whether an event interrupts. Error and cancel events always do, however they are drawn."""
    interrupts = attributes.flag(name, default=True)
    if (
        interrupts
        or not children.events
        or any(event.kind not in (EventKind.ERROR, EventKind.CANCEL) for event in children.events)
    ):
        return interrupts
    context.report(rules.ERROR_NON_INTERRUPTING, attributes.xml, attributes.element_id)
    return True


def _starts_with_compensation(children: _NodeChildren) -> bool:
    """Return whether a sub-process has a compensation start event, making `isForCompensation` redundant."""
    starts = (child for child in children.nested_xml if child.tag == vocabulary.START_EVENT)
    return any(start.find(vocabulary.COMPENSATION) is not None for start in starts)


def _read_ad_hoc(attributes: Attributes, children: _NodeChildren) -> AdHoc:
    return AdHoc(
        sequential=attributes.choice("ordering", "Parallel", "Sequential") == "Sequential",
        completion_condition=children.completion,
        cancel_remaining=attributes.flag("cancelRemainingInstances", default=True),
        active_elements=children.settings.active_elements,
        output_collection=children.settings.output_collection,
        output_element=children.settings.output_element,
    )


def _read_call(attributes: Attributes, settings: Settings, context: ParseContext) -> CallSettings | None:
    """Return the called process from the Zeebe setting, or else from the standard attribute."""
    standard = attributes.text("calledElement")
    if standard is not None and standard.partition(":")[0] in attributes.xml.nsmap:  # the standard writes a QName
        standard = vocabulary.reference(standard)
    if settings.call is None:
        return (
            None
            if standard is None
            else CallSettings(expression(standard), propagate_all_child_variables=True, is_standard=True)
        )
    if standard is not None and standard != settings.call.process_id.text:
        facts = {"name": "calledElement", "setting": "calledElement"}
        context.report(rules.CONFLICTING_VENDOR_SETTING, attributes.xml, attributes.element_id, **facts)
    return settings.call
