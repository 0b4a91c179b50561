"""Infers the message of elements that name none from the message flows that connect them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import vocabulary
from saanphaen.engine.bpmn.model import ElementKind, Expression, Message
from saanphaen.engine.bpmn.vocabulary import reference

_TASKS: Final = frozenset({ElementKind.SEND_TASK, ElementKind.RECEIVE_TASK})
_MESSAGE_EVENT: Final = vocabulary.bpmn("messageEventDefinition")
# The IDs of connected elements, and the message flows that connect them.
_Group = tuple[set[str], list[etree._Element]]  # noqa: SLF001 - lxml's own name for the type


def infer_messages_from_flows(
    root: etree._Element, declared_messages: Mapping[str, Message], *, by_name: bool
) -> dict[str, Message]:
    """Return a message for each message event, send or receive task that names none and ends a message flow.

    With `by_name`, a created message is matched by its name alone, without a correlation key.

    Elements that are connected by message flows, directly or indirectly, exchange one message. It is the message that
    one of the elements or flows names. Otherwise a message is created with the flow's name, or with its ID if the name
    is not unique. A group that names several messages is ambiguous and is skipped.
    """
    flows = list(root.iter(vocabulary.MESSAGE_FLOW))
    if not flows:
        return {}
    message_refs = _read_message_refs(root, {end for flow in flows for end in message_flow_ends(flow)})
    name_counts = Counter(_name_of(flow) for flow in flows) + Counter(
        message.name.text for message in declared_messages.values()
    )
    messages: dict[str, Message] = {}
    for elements, group_flows in _connected_groups(flows, message_refs):
        message_ids = {message_refs[element] for element in elements} | {
            reference(flow.get("messageRef")) for flow in group_flows
        }
        message_ids.discard("")
        if len(message_ids) > 1 or not message_ids <= set(declared_messages):
            continue
        message = (
            declared_messages[message_ids.pop()]
            if message_ids
            else _message_for_flow(group_flows[0], name_counts, by_name=by_name)
        )
        messages |= {element: message for element in elements if not message_refs[element]}
    return messages


def elements_without_named_message(root: etree._Element) -> set[str]:
    """Return the elements that send or wait for whatever their message flow carries."""
    ends = {end for flow in root.iter(vocabulary.MESSAGE_FLOW) for end in message_flow_ends(flow)}
    return {element for element, message in _read_message_refs(root, ends).items() if not message} if ends else set()


def _read_message_refs(root: etree._Element, ids: set[str]) -> dict[str, str]:
    """Return the message ID of each given element that sends or receives one, or "" if it names none."""
    message_refs: dict[str, str] = {}
    for xml in root.iter(*vocabulary.NODE_KINDS):
        key = str(xml.get("id"))
        kind = vocabulary.NODE_KINDS[str(xml.tag)]
        event = xml.find(_MESSAGE_EVENT) if kind in vocabulary.EVENTS else None
        if key in ids and (kind in _TASKS or event is not None):
            message_refs[key] = reference((xml if event is None else event).get("messageRef"))
    return message_refs


def _connected_groups(flows: Iterable[etree._Element], message_refs: Mapping[str, str]) -> list[_Group]:
    groups: list[_Group] = []
    for flow in flows:
        elements = {end for end in message_flow_ends(flow) if end in message_refs}
        group_flows = [flow]
        other_groups = []
        for group in groups:
            if group[0] & elements:
                elements = elements | group[0]
                group_flows = [*group[1], *group_flows]
            else:
                other_groups.append(group)
        groups = [*other_groups, (elements, group_flows)]
    return groups


def _message_for_flow(flow: etree._Element, name_counts: Mapping[str, int], *, by_name: bool) -> Message:
    key = str(flow.get("id", ""))
    name = _name_of(flow)
    return Message(key, Expression(name if name and name_counts[name] == 1 else key, is_feel=False), None, by_name)


def _name_of(flow: etree._Element) -> str:
    return str(flow.get("name", "")).strip()


def message_flow_ends(flow: etree._Element) -> tuple[str, str]:
    """Return the ids of a message flow's source and target."""
    return reference(flow.get("sourceRef")), reference(flow.get("targetRef"))
