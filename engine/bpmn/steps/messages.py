"""Reads and writes the message of a step. A message is declared once per file, and steps refer to it."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.steps.document import BpmnDocument
from saanphaen.engine.bpmn.vocabulary import EVENT_DEFINITIONS, EXTENSION_ELEMENTS, MESSAGE, PROCESS, reference, zeebe
from saanphaen.engine.bpmn.xml_editing import insert_element, remove_element

_MESSAGE_REF: Final = "messageRef"
_MESSAGE_EVENT_TAG: Final = next(tag for tag, kind in EVENT_DEFINITIONS.items() if kind.value == "message")
_SUBSCRIPTION: Final = zeebe("subscription")
_KEY: Final = "correlationKey"


def message_settings(step: etree._Element) -> dict[str, str]:
    """Return the name and the correlation key of a step's message, omitting those that are not set."""
    message = _message_of(step)
    if message is None:
        return {}
    return {
        name: value for name, value in (("message", message.get("name")), ("key", _correlation_key(message))) if value
    }


def write_message(document: BpmnDocument, step: etree._Element, *, name: str, key: str) -> None:
    """Set the name and key of a step's message, without affecting other steps that share the old one."""
    referrer = step.find(_MESSAGE_EVENT_TAG)
    referrer = step if referrer is None else referrer
    old_message = _message_of(step)
    if not name:
        referrer.attrib.pop(_MESSAGE_REF, None)
    else:
        messages = document.root.iterchildren(MESSAGE)
        message = next(
            (
                candidate
                for candidate in messages
                if (candidate.get("name"), _correlation_key(candidate)) == (name, key)
            ),
            None,
        )
        if message is None and old_message is not None and not _used_elsewhere(document, old_message, referrer):
            message = old_message
        if message is None:
            message = _declare_message(document)
        _set_name_and_key(message, name, key)
        referrer.set(_MESSAGE_REF, str(message.get("id")))
    if old_message is not None and not any(True for _user in _referrers_of(document, old_message)):
        remove_element(old_message)


def _message_of(step: etree._Element) -> etree._Element | None:
    event = step.find(_MESSAGE_EVENT_TAG)
    message_id = reference((step if event is None else event).get(_MESSAGE_REF))
    root = step.getroottree().getroot()
    return next(
        (message for message in root.iterchildren(MESSAGE) if message_id and message.get("id") == message_id), None
    )


def _correlation_key(message: etree._Element) -> str:
    subscription = message.find(f"{EXTENSION_ELEMENTS}/{_SUBSCRIPTION}")
    return "" if subscription is None else subscription.get(_KEY, "")


def _referrers_of(document: BpmnDocument, message: etree._Element) -> Iterator[etree._Element]:
    """Yield the elements that refer to a message."""
    return (xml for xml in document.root.iter("*") if reference(xml.get(_MESSAGE_REF)) == message.get("id"))


def _used_elsewhere(document: BpmnDocument, message: etree._Element, referrer: etree._Element) -> bool:
    return any(other is not referrer for other in _referrers_of(document, message))


def _declare_message(document: BpmnDocument) -> etree._Element:
    process = next(document.root.iterchildren(PROCESS))
    position = document.root.index(process)
    return insert_element(document.root, etree.Element(MESSAGE, {"id": document.generate_id("message")}), position)


def _set_name_and_key(message: etree._Element, name: str, key: str) -> None:
    message.set("name", name)
    extensions = message.find(EXTENSION_ELEMENTS)
    subscription = None if extensions is None else extensions.find(_SUBSCRIPTION)
    if not key:
        if subscription is not None:
            remove_element(subscription)
        return
    if extensions is None:
        extensions = insert_element(message, etree.Element(EXTENSION_ELEMENTS), 0)
    if subscription is None:
        subscription = insert_element(extensions, etree.Element(_SUBSCRIPTION))
    subscription.set(_KEY, key)
