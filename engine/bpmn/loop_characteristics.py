"""Reads the standard loop and multi-instance characteristics of an activity.

XML that is not interpreted is recorded as "unread", for validation to report. `Attributes.close` does that for every
attribute that nobody asked for, which is why `id` is read and discarded. `Roots` holds the file's top-level
declarations, such as events and data items.
"""

from __future__ import annotations

from collections.abc import Iterator

from lxml import etree

from saanphaen.engine.bpmn import vocabulary
from saanphaen.engine.bpmn.data_items import DataItems, LoopData
from saanphaen.engine.bpmn.model import EventDefinition, Expression, MultiInstance, StandardLoop
from saanphaen.engine.bpmn.parse_context import Attributes, ParseContext, text_of
from saanphaen.engine.bpmn.roots import Roots, find_event, read_event, read_formal_expression
from saanphaen.engine.bpmn.vocabulary import reference, zeebe

_LOOP_DATA_TAGS = frozenset(
    vocabulary.bpmn(name) for name in ("loopDataInputRef", "loopDataOutputRef", "inputDataItem", "outputDataItem")
)


def read_loop(xml: etree._Element, element_id: str, context: ParseContext) -> StandardLoop:
    """Read a bpmn:standardLoopCharacteristics."""
    attributes = Attributes(xml, context, element_id)
    attributes.text("id")
    test_before = attributes.flag("testBefore", default=False)
    maximum = attributes.whole_number("loopMaximum")
    attributes.close()
    condition: Expression | None = None
    for child in xml.iterchildren("*"):
        if child.tag == vocabulary.LOOP_CONDITION:
            condition = read_formal_expression(child, context, element_id, is_condition=True)
        elif child.tag != vocabulary.DOCUMENTATION:
            context.record_unread(child, element_id)
    return StandardLoop(test_before, maximum, condition)


def read_multi_instance(xml: etree._Element, element_id: str, roots: Roots, context: ParseContext) -> MultiInstance:
    """Read a bpmn:multiInstanceLoopCharacteristics with its zeebe:loopCharacteristics."""
    attributes = Attributes(xml, context, element_id)
    attributes.text("id")
    sequential = attributes.flag("isSequential", default=False)
    behavior = attributes.choice("behavior", "All", "None", "One", "Complex")
    # The behavior "None" throws an event after every iteration, and "One" only after the first.
    none_event, one_event = (
        _read_event_reference(attributes, f"{name}BehaviorEventRef", roots, context) for name in ("none", "one")
    )
    attributes.close()
    cardinality: Expression | None = None
    completion: Expression | None = None
    complex_events: list[tuple[Expression, EventDefinition]] = []
    zeebe_loop: Attributes | None = None
    for child in xml.iterchildren("*"):
        if child.tag == vocabulary.LOOP_CARDINALITY:
            cardinality = read_formal_expression(child, context, element_id, is_condition=True)
        elif child.tag == vocabulary.COMPLETION_CONDITION:
            completion = read_formal_expression(child, context, element_id, is_condition=True)
        elif child.tag == vocabulary.COMPLEX_BEHAVIOR:
            complex_events += _read_complex_behavior(child, element_id, roots, context)
        elif child.tag == vocabulary.EXTENSION_ELEMENTS:
            for setting in child.iterchildren("*"):
                if setting.tag == zeebe("loopCharacteristics") and zeebe_loop is None:
                    zeebe_loop = Attributes(setting, context, element_id)
                    context.read_text_only(setting, element_id)
                else:
                    context.record_unread(setting, element_id)
        elif child.tag != vocabulary.DOCUMENTATION and not _read_loop_data(child, element_id, roots.data):
            context.record_unread(child, element_id)
    multi_instance = MultiInstance(
        sequential=sequential,
        input_collection=zeebe_loop.expression("inputCollection") if zeebe_loop else None,
        input_element=zeebe_loop.name("inputElement") if zeebe_loop else None,
        output_collection=zeebe_loop.name("outputCollection") if zeebe_loop else None,
        output_element=zeebe_loop.expression("outputElement") if zeebe_loop else None,
        completion_condition=completion,
        cardinality=cardinality,
        behavior=behavior,
        none_event=none_event,
        one_event=one_event,
        complex_events=tuple(complex_events),
    )
    if zeebe_loop:
        zeebe_loop.close()
    return multi_instance


def _read_loop_data(xml: etree._Element, element_id: str, data: DataItems) -> bool:
    """Read a standard data element of a multi-instance loop. Return False for any other element."""
    if (
        xml.tag not in _LOOP_DATA_TAGS
        or next(xml.iterdescendants(*vocabulary.NODE_KINDS, vocabulary.SEQUENCE_FLOW), None) is not None
    ):
        return False
    loop = data.loops.setdefault(element_id, LoopData())
    data.record_source_text(xml, element_id)
    match vocabulary.local(str(xml.tag)):
        case "loopDataInputRef":
            loop.collection = reference(text_of(xml))
        case "loopDataOutputRef":
            loop.results = reference(text_of(xml))
        case "inputDataItem":
            loop.item = str(xml.get("id") or f"item of {element_id}")
            data.items[loop.item] = str(xml.get("name", ""))
        case _:
            loop.result = str(xml.get("id") or f"result of {element_id}")
            data.items[loop.result] = str(xml.get("name", ""))
    return True


def _read_event_reference(
    attributes: Attributes, name: str, roots: Roots, context: ParseContext
) -> EventDefinition | None:
    event_id = attributes.reference(name)
    return (
        None
        if event_id is None
        else find_event((name, event_id), attributes.xml, roots, context, attributes.element_id)
    )


def _read_complex_behavior(
    xml: etree._Element, element_id: str, roots: Roots, context: ParseContext
) -> Iterator[tuple[Expression, EventDefinition]]:
    """Read a bpmn:complexBehaviorDefinition: a condition, and the events thrown when it holds."""
    attributes = Attributes(xml, context, element_id)
    attributes.text("id")
    attributes.close()
    condition = Expression("", is_feel=True)
    events: list[EventDefinition] = []
    for child in xml.iterchildren("*"):
        if child.tag == vocabulary.CONDITION:
            condition = read_formal_expression(child, context, element_id, is_condition=True)
        elif child.tag == vocabulary.COMPLEX_BEHAVIOR_EVENT:
            events += _read_thrown_events(child, element_id, roots, context)
        elif child.tag != vocabulary.DOCUMENTATION:
            context.record_unread(child, element_id)
    return ((condition, event) for event in events)


def _read_thrown_events(
    xml: etree._Element, element_id: str, roots: Roots, context: ParseContext
) -> Iterator[EventDefinition]:
    attributes = Attributes(xml, context, element_id)
    for name in ("id", "name"):
        attributes.text(name)
    attributes.close()
    for child in xml.iterchildren("*"):
        tag = str(child.tag)
        if tag in vocabulary.EVENT_DEFINITIONS:
            yield read_event(child, vocabulary.EVENT_DEFINITIONS[tag], roots, context, element_id)
        elif tag == vocabulary.EVENT_DEFINITION_REF:
            event_id = reference(context.read_text_only(child, element_id))
            event = find_event(("eventDefinitionRef", event_id), child, roots, context, element_id)
            if event is not None:
                yield event
        elif tag != vocabulary.DOCUMENTATION:
            context.record_unread(child, element_id)
