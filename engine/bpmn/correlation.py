"""Reads standard BPMN correlation keys, which match a message to an instance by its content.

A key consists of properties, and each property is read from a message through its own path (BPMN 2.0.2, 8.4.2). The key
of the first message that an instance sends or receives is stored in a variable and applies to all later messages. An
instance that has no key yet accepts any message. If the process has a correlation subscription, the expected key comes
from the process data instead. The values of several properties are joined by commas.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import rules
from saanphaen.engine.bpmn.data_items import variable_name
from saanphaen.engine.bpmn.model import Element, ElementKind, Expression, Mapping_, Message
from saanphaen.engine.bpmn.parse_context import ParseContext, expression, text_of
from saanphaen.engine.bpmn.vocabulary import bpmn, local, reference

PROPERTY: Final = bpmn("correlationProperty")
KEY: Final = bpmn("correlationKey")
SUBSCRIPTION: Final = bpmn("correlationSubscription")

_RETRIEVAL: Final = bpmn("correlationPropertyRetrievalExpression")
_PROPERTY_REF: Final = bpmn("correlationPropertyRef")
_BINDING: Final = bpmn("correlationPropertyBinding")
_MESSAGE_PATH: Final = bpmn("messagePath")
_OPERATION_MESSAGE_TAGS: Final = (bpmn("inMessageRef"), bpmn("outMessageRef"))
_EXPRESSION: Final = re.compile(r"[/@$#=(\[{]")  # characters that distinguish an expression from prose
_VARIABLE: Final = re.compile(r"[^\W\d]\w*(\.[^\W\d]\w*)*")
_THROWING: Final = frozenset({ElementKind.SEND_TASK, ElementKind.INTERMEDIATE_THROW_EVENT, ElementKind.END_EVENT})


@dataclass(frozen=True, slots=True)
class _CorrelationKey:
    """A correlation key, with its properties and the variable that stores its value."""

    id: str
    variable: str
    properties: tuple[str, ...]


class Correlation:
    """The correlation keys of one file, indexed by the messages that carry them."""

    def __init__(self, root: etree._Element, context: ParseContext) -> None:
        """Read the keys. Anything unsupported is recorded as unread, so that validation reports it."""
        self._context = context
        self._keys: dict[str, _CorrelationKey] = {}
        self._keys_by_message: dict[str, tuple[_CorrelationKey, Expression]] = {}
        self._exchanged_message_ids: set[str] | None = None
        self._used_property_ids = {reference(text_of(property_ref)) for property_ref in root.iter(_PROPERTY_REF)}
        paths = {str(xml.get("id")): self._read_property_paths(xml) for xml in root.iterchildren(PROPERTY)}
        for xml in root.iter(KEY):
            self._read_key(xml, paths)

    def apply(self, elements: Mapping[str, Element], process: etree._Element) -> dict[str, Element]:
        """Return the elements of a process with the keys of their messages."""
        subscription_keys: dict[str, Expression] = {}
        for xml in process.iterchildren(SUBSCRIPTION):
            subscription_keys |= self._read_subscription(xml)
        if not self._keys_by_message:
            return dict(elements)
        process_id = str(process.get("id"))
        return {
            element_id: self._with_keys(element, subscription_keys, process_id)
            for element_id, element in elements.items()
        }

    def _with_keys(self, element: Element, subscription_keys: Mapping[str, Expression], process_id: str) -> Element:
        """Return the element with correlation keys on its messages and the mappings that store those keys."""
        key_mappings: dict[str, Mapping_] = {}
        starts_process = element.kind is ElementKind.START_EVENT and element.scope == process_id

        def with_key(message: Message | None) -> Message | None:
            if message is None or message.id not in self._keys_by_message:
                return message
            key, message_key = self._keys_by_message[message.id]
            if key.id not in subscription_keys:
                key_mappings[key.variable] = Mapping_(message_key, key.variable)
            if starts_process:
                return message
            if element.kind in _THROWING:
                return replace(
                    message,
                    correlation_key=message_key
                    if key.id in subscription_keys
                    else _message_key_or_stored(message_key, key.variable),
                )
            if key.id in subscription_keys:
                return replace(message, correlation_key=subscription_keys[key.id])
            key_feel = f"if {key.variable} = null then {message_key.text} else {key.variable}"
            # `any_until`: any message matches until this variable holds a key.
            return replace(message, correlation_key=Expression(key_feel, is_feel=True), any_until=key.variable)

        events = tuple(replace(event, message=with_key(event.message)) for event in element.events)
        message = with_key(element.message)
        # `keeps` holds the mappings that store the keys in the instance.
        return replace(element, events=events, message=message, keeps=tuple(key_mappings.values()))

    def _read_property_paths(self, xml: etree._Element) -> dict[str, Expression] | None:
        """Return the path of a property in each message, or None if the paths cannot be read."""
        paths: dict[str, Expression] = {}
        for retrieval in xml.iterchildren(_RETRIEVAL):
            path = next((_read_path(child) for child in retrieval.iterchildren("*")), None)
            if path is None:
                paths.clear()
                break
            paths[reference(retrieval.get("messageRef"))] = path
        if paths:
            return paths
        texts = " ".join(text_of(message_path) for message_path in xml.iter(_MESSAGE_PATH))
        if xml.get("id") in self._used_property_ids and _EXPRESSION.search(texts) and self._is_exchanged(xml):
            self._context.record_unread(xml, xml.get("id"))
        else:  # the property is only described in prose, or nothing sends or awaits its message
            self._context.report(rules.WITHOUT_EFFECT, xml, xml.get("id"), name=local(str(xml.tag)))
        return None

    def _is_exchanged(self, xml: etree._Element) -> bool:
        """Return whether a step, message flow or operation uses a message that the property is read from."""
        if self._exchanged_message_ids is None:
            other_nodes = (node for node in xml.getroottree().iter("*") if node.tag != _RETRIEVAL)
            self._exchanged_message_ids = {
                reference(node.text if node.tag in _OPERATION_MESSAGE_TAGS else node.get("messageRef"))
                for node in other_nodes
            }
        return any(
            reference(retrieval.get("messageRef")) in self._exchanged_message_ids
            for retrieval in xml.iterchildren(_RETRIEVAL)
        )

    def _read_key(self, xml: etree._Element, paths: Mapping[str, dict[str, Expression] | None]) -> None:
        key_id = str(xml.get("id") or xml.get("name") or "")
        properties = tuple(reference(text_of(property_ref)) for property_ref in xml.iterchildren(_PROPERTY_REF))
        for name in properties:
            if name not in paths:
                with self._context.descriptive_part(is_descriptive=not any(paths.values())):
                    self._context.report_dangling(xml, xml.get("id"), "correlationPropertyRef", name)
        property_paths = [paths.get(name) or {} for name in properties]
        messages = [
            message
            for message in (property_paths[0] if property_paths else {})
            if all(message in paths_by_message for paths_by_message in property_paths)
        ]
        if any(message in self._keys_by_message for message in messages) or key_id in self._keys:
            self._context.record_unread(xml, xml.get("id"))  # the file does not specify which of the two keys applies
            return
        key = _CorrelationKey(key_id, f"correlation_{variable_name(str(xml.get('name') or ''), key_id)}", properties)
        self._keys[key_id] = key
        for message in messages:
            self._keys_by_message[message] = (
                key,
                _join_paths([paths_by_message[message] for paths_by_message in property_paths]),
            )
        if not messages:
            self._context.report(rules.WITHOUT_EFFECT, xml, xml.get("id"), name=local(str(xml.tag)))

    def _read_subscription(self, xml: etree._Element) -> dict[str, Expression]:
        """Return the expression for the key value that a process expects, by key ID."""
        key_id = reference(xml.get("correlationKeyRef"))
        key = self._keys.get(key_id)
        if key is None:
            self._context.report_dangling(xml, xml.get("id"), "correlationKeyRef", key_id)
            return {}
        bound_paths = {
            reference(binding.get("correlationPropertyRef")): next(
                (_read_path(child) for child in binding.iterchildren("*")), None
            )
            for binding in xml.iterchildren(_BINDING)
        }
        paths = [path for name in key.properties if (path := bound_paths.get(name)) is not None]
        if len(paths) < len(key.properties) or len(bound_paths) > len(paths):
            self._context.record_unread(xml, xml.get("id"))
            return {}
        return {key.id: _join_paths(paths)}


def _message_key_or_stored(message_key: Expression, key_variable: str) -> Expression:
    """Return an expression for the message's key that falls back to the key stored in the instance."""
    return Expression(f"if {message_key.text} = null then {key_variable} else {message_key.text}", is_feel=True)


def _join_paths(paths: Iterable[Expression]) -> Expression:
    first, *others = paths
    if not others:
        return first
    return Expression(' + ", " + '.join(f"string({path.text})" for path in (first, *others)), is_feel=True)


def _read_path(xml: etree._Element) -> Expression | None:
    """Return a path into the data of a message or process: a variable, a part of one, or FEEL."""
    text = text_of(xml)
    language = str(xml.get("language") or "")
    if _VARIABLE.fullmatch(text):
        return Expression(text, is_feel=True)
    path = expression(text)
    return path if path.is_feel and (not language or "feel" in language.lower()) else None
