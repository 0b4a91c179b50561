"""Messages of steps by name: in a file each stands once beside the processes, and steps refer to it."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from lxml import etree

from engine.bpmn.steps.document import Document
from engine.bpmn.vocabulary import EVENT_DEFINITIONS, EXTENSION_ELEMENTS, MESSAGE, PROCESS, reference, zeebe
from engine.bpmn.xml_editing import put, take

_REFERENCE: Final = "messageRef"
_EVENT: Final = next(tag for tag, kind in EVENT_DEFINITIONS.items() if kind.value == "message")
_SUBSCRIPTION: Final = zeebe("subscription")
_KEY: Final = "correlationKey"


def message_settings(step: etree._Element) -> dict[str, str]:
    """Return name and key of the message that a step sends or waits for, as far as they are said."""
    message = _message_of(step)
    if message is None:
        return {}
    return {name: value for name, value in (("message", message.get("name")), ("key", _key_of(message))) if value}


def write_message(document: Document, step: etree._Element, *, name: str, key: str) -> None:
    """Let a step send or wait for a message of this name and key; other steps keep the message that they have."""
    holder = step.find(_EVENT)
    holder = step if holder is None else holder
    before = _message_of(step)
    if not name:
        holder.attrib.pop(_REFERENCE, None)
    else:
        messages = document.root.iterchildren(MESSAGE)
        message = next((each for each in messages if (each.get("name"), _key_of(each)) == (name, key)), None)
        if message is None and before is not None and not _used_elsewhere(document, before, holder):
            message = before
        if message is None:
            message = _new(document)
        _write(message, name, key)
        holder.set(_REFERENCE, str(message.get("id")))
    if before is not None and not any(True for _user in _users(document, before)):
        take(before)


def _message_of(step: etree._Element) -> etree._Element | None:
    event = step.find(_EVENT)
    wanted = reference((step if event is None else event).get(_REFERENCE))
    root = step.getroottree().getroot()
    return next((each for each in root.iterchildren(MESSAGE) if wanted and each.get("id") == wanted), None)


def _key_of(message: etree._Element) -> str:
    subscription = message.find(f"{EXTENSION_ELEMENTS}/{_SUBSCRIPTION}")
    return "" if subscription is None else subscription.get(_KEY, "")


def _users(document: Document, message: etree._Element) -> Iterator[etree._Element]:
    """Yield what refers to a message."""
    return (each for each in document.root.iter("*") if reference(each.get(_REFERENCE)) == message.get("id"))


def _used_elsewhere(document: Document, message: etree._Element, holder: etree._Element) -> bool:
    return any(user is not holder for user in _users(document, message))


def _new(document: Document) -> etree._Element:
    process = next(document.root.iterchildren(PROCESS))
    place = document.root.index(process)
    return put(document.root, etree.Element(MESSAGE, {"id": document.fresh("message")}), place)


def _write(message: etree._Element, name: str, key: str) -> None:
    message.set("name", name)
    holder = message.find(EXTENSION_ELEMENTS)
    subscription = None if holder is None else holder.find(_SUBSCRIPTION)
    if not key:
        if subscription is not None:
            take(subscription)
        return
    if holder is None:
        holder = put(message, etree.Element(EXTENSION_ELEMENTS), 0)
    if subscription is None:
        subscription = put(holder, etree.Element(_SUBSCRIPTION))
    subscription.set(_KEY, key)
