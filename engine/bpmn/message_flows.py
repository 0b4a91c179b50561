"""Which message the elements of a file carry that name none, but are joined by a message flow: the flow's own."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Final

from lxml import etree

from engine.bpmn import vocabulary as v
from engine.bpmn.model import ElementKind, Expression, Message
from engine.bpmn.vocabulary import reference

_TASKS: Final = frozenset({ElementKind.SEND_TASK, ElementKind.RECEIVE_TASK})
_MESSAGE_EVENT: Final = v.bpmn("messageEventDefinition")
_Group = tuple[set[str], list[etree._Element]]  # noqa: SLF001 - lxml names its type so; elements joined, and by what


def carried_messages(root: etree._Element, known: Mapping[str, Message], *, by_name: bool) -> dict[str, Message]:
    """Return a message for each message event, send or receive task that names none and ends a message flow.

    Elements that flows join, directly or through others, exchange one message: the one that one of them or a flow
    names, else one that is named as the flow, by its id where another bears its name. Where they name several there is
    no telling which is meant.
    """
    flows = list(root.iter(v.MESSAGE_FLOW))
    if not flows:
        return {}
    named = _named(root, {end for flow in flows for end in ends_of(flow)})
    names = Counter(_name_of(flow) for flow in flows) + Counter(message.name.text for message in known.values())
    found: dict[str, Message] = {}
    for elements, joining in _groups(flows, named):
        said = {named[element] for element in elements} | {reference(flow.get("messageRef")) for flow in joining}
        said.discard("")
        if len(said) > 1 or not said <= set(known):
            continue
        message = known[said.pop()] if said else _own(joining[0], names, by_name=by_name)
        found |= {element: message for element in elements if not named[element]}
    return found


def without_message(root: etree._Element) -> set[str]:
    """Return the elements that send or wait for whatever their message flow carries."""
    ends = {end for flow in root.iter(v.MESSAGE_FLOW) for end in ends_of(flow)}
    return {element for element, message in _named(root, ends).items() if not message} if ends else set()


def _named(root: etree._Element, ids: set[str]) -> dict[str, str]:
    """Return which message each element names that sends or waits for one; empty where it names none."""
    found: dict[str, str] = {}
    for xml in root.iter(*v.NODE_KINDS):
        key, kind = str(xml.get("id")), v.NODE_KINDS[str(xml.tag)]
        event = xml.find(_MESSAGE_EVENT) if kind in v.EVENTS else None
        if key in ids and (kind in _TASKS or event is not None):
            found[key] = reference((xml if event is None else event).get("messageRef"))
    return found


def _groups(flows: Iterable[etree._Element], named: Mapping[str, str]) -> list[_Group]:
    groups: list[_Group] = []
    for flow in flows:
        elements, joining = {end for end in ends_of(flow) if end in named}, [flow]
        apart = []
        for group in groups:
            if group[0] & elements:
                elements, joining = elements | group[0], [*group[1], *joining]
            else:
                apart.append(group)
        groups = [*apart, (elements, joining)]
    return groups


def _own(flow: etree._Element, names: Mapping[str, int], *, by_name: bool) -> Message:
    key, name = str(flow.get("id", "")), _name_of(flow)
    return Message(key, Expression(name if name and names[name] == 1 else key, is_feel=False), None, by_name)


def _name_of(flow: etree._Element) -> str:
    return str(flow.get("name", "")).strip()


def ends_of(flow: etree._Element) -> tuple[str, str]:
    """Return the ids of a message flow's source and target."""
    return reference(flow.get("sourceRef")), reference(flow.get("targetRef"))
