"""The standard's correlation keys: which run a message belongs to is told by what the message says.

A key is made of properties, each read from a message by a path of its own (BPMN 2.0.2, 8.4.2). What the first message
of a run says, sent or received, is kept in a variable and holds for all that follow; a run that knows no key yet takes
any message. A subscription of the process says instead what is expected, by its own data. The values of several
properties are joined by commas.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Final

from lxml import etree

from engine.bpmn import rules
from engine.bpmn.data_items import variable_name
from engine.bpmn.model import Element, ElementKind, Expression, Mapping_, Message
from engine.bpmn.parse_context import ParseContext, expression, text_of
from engine.bpmn.vocabulary import bpmn, local, reference

PROPERTY: Final = bpmn("correlationProperty")
KEY: Final = bpmn("correlationKey")
SUBSCRIPTION: Final = bpmn("correlationSubscription")

_RETRIEVAL: Final = bpmn("correlationPropertyRetrievalExpression")
_PROPERTY_REF: Final = bpmn("correlationPropertyRef")
_BINDING: Final = bpmn("correlationPropertyBinding")
_MESSAGE_PATH: Final = bpmn("messagePath")
_OF_OPERATION: Final = (bpmn("inMessageRef"), bpmn("outMessageRef"))
_EXPRESSION: Final = re.compile(r"[/@$#=(\[{]")  # what no words for people have in them
_VARIABLE: Final = re.compile(r"[^\W\d]\w*(\.[^\W\d]\w*)*")
_THROWING: Final = frozenset({ElementKind.SEND_TASK, ElementKind.INTERMEDIATE_THROW_EVENT, ElementKind.END_EVENT})


@dataclass(frozen=True, slots=True)
class _Key:
    """A key: the variable that keeps it, and its properties."""

    id: str
    variable: str
    properties: tuple[str, ...]


class Correlation:
    """The keys of one file, by the messages that carry them."""

    def __init__(self, root: etree._Element, context: ParseContext) -> None:
        """Read them; what cannot be read is left, and the gate tells of it."""
        self._context = context
        self._keys: dict[str, _Key] = {}
        self._of_message: dict[str, tuple[_Key, Expression]] = {}
        self._exchanged: set[str] | None = None
        self._used = {reference(text_of(each)) for each in root.iter(_PROPERTY_REF)}
        paths = {str(xml.get("id")): self._paths(xml) for xml in root.iterchildren(PROPERTY)}
        for xml in root.iter(KEY):
            self._read_key(xml, paths)

    def apply(self, elements: Mapping[str, Element], process: etree._Element) -> dict[str, Element]:
        """Return the elements of a process with the keys of their messages."""
        expected: dict[str, Expression] = {}
        for xml in process.iterchildren(SUBSCRIPTION):
            expected |= self._read_subscription(xml)
        if not self._of_message:
            return dict(elements)
        process_id = str(process.get("id"))
        return {key: self._with_keys(element, expected, process_id) for key, element in elements.items()}

    def _with_keys(self, element: Element, expected: Mapping[str, Expression], process_id: str) -> Element:
        kept: dict[str, Mapping_] = {}
        begins = element.kind is ElementKind.START_EVENT and element.scope == process_id

        def with_key(message: Message | None) -> Message | None:
            if message is None or message.id not in self._of_message:
                return message
            key, told = self._of_message[message.id]
            if key.id not in expected:
                kept[key.variable] = Mapping_(told, key.variable)
            if begins:
                return message
            if element.kind in _THROWING:
                return replace(message, correlation_key=told if key.id in expected else _first(told, key.variable))
            if key.id in expected:
                return replace(message, correlation_key=expected[key.id])
            known = f"if {key.variable} = null then {told.text} else {key.variable}"
            return replace(message, correlation_key=Expression(known, is_feel=True), any_until=key.variable)

        events = tuple(replace(event, message=with_key(event.message)) for event in element.events)
        message = with_key(element.message)
        return replace(element, events=events, message=message, keeps=tuple(kept.values()))

    def _paths(self, xml: etree._Element) -> dict[str, Expression] | None:
        """Return how a property is read from each message; None where that cannot be read."""
        found: dict[str, Expression] = {}
        for retrieval in xml.iterchildren(_RETRIEVAL):
            path = next((_path(child) for child in retrieval.iterchildren("*")), None)
            if path is None:
                found.clear()
                break
            found[reference(retrieval.get("messageRef"))] = path
        if found:
            return found
        texts = " ".join(text_of(each) for each in xml.iter(_MESSAGE_PATH))
        if xml.get("id") in self._used and _EXPRESSION.search(texts) and self._is_exchanged(xml):
            self._context.leave(xml, xml.get("id"))
        else:  # it says in words what is in the message, or speaks of one that nobody sends or waits for
            self._context.report(rules.WITHOUT_EFFECT, xml, xml.get("id"), name=local(str(xml.tag)))
        return None

    def _is_exchanged(self, xml: etree._Element) -> bool:
        """Tell whether a step, a message flow or an operation names a message that a property is read from."""
        if self._exchanged is None:
            others = (each for each in xml.getroottree().iter("*") if each.tag != _RETRIEVAL)
            self._exchanged = {
                reference(each.text if each.tag in _OF_OPERATION else each.get("messageRef")) for each in others
            }
        return any(reference(each.get("messageRef")) in self._exchanged for each in xml.iterchildren(_RETRIEVAL))

    def _read_key(self, xml: etree._Element, paths: Mapping[str, dict[str, Expression] | None]) -> None:
        key_id = str(xml.get("id") or xml.get("name") or "")
        properties = tuple(reference(text_of(each)) for each in xml.iterchildren(_PROPERTY_REF))
        for name in properties:
            if name not in paths:
                with self._context.describing(only=not any(paths.values())):
                    self._context.dangling(xml, xml.get("id"), "correlationPropertyRef", name)
        known = [paths.get(name) or {} for name in properties]
        messages = [message for message in (known[0] if known else {}) if all(message in one for one in known)]
        if any(message in self._of_message for message in messages) or key_id in self._keys:
            self._context.leave(xml, xml.get("id"))  # which of two keys counts is not said
            return
        key = _Key(key_id, f"correlation_{variable_name(str(xml.get('name') or ''), key_id)}", properties)
        self._keys[key_id] = key
        for message in messages:
            self._of_message[message] = (key, _joined([one[message] for one in known]))
        if not messages:
            self._context.report(rules.WITHOUT_EFFECT, xml, xml.get("id"), name=local(str(xml.tag)))

    def _read_subscription(self, xml: etree._Element) -> dict[str, Expression]:
        """Return what a process expects of a key."""
        key_id = reference(xml.get("correlationKeyRef"))
        key = self._keys.get(key_id)
        if key is None:
            self._context.dangling(xml, xml.get("id"), "correlationKeyRef", key_id)
            return {}
        bound = {
            reference(binding.get("correlationPropertyRef")): next(
                (_path(each) for each in binding.iterchildren("*")), None
            )
            for binding in xml.iterchildren(_BINDING)
        }
        found = [path for name in key.properties if (path := bound.get(name)) is not None]
        if len(found) < len(key.properties) or len(bound) > len(found):
            self._context.leave(xml, xml.get("id"))
            return {}
        return {key.id: _joined(found)}


def _first(told: Expression, known: str) -> Expression:
    """Return what a message says; where it says nothing, it belongs to the conversation that the run is in."""
    return Expression(f"if {told.text} = null then {known} else {told.text}", is_feel=True)


def _joined(paths: Iterable[Expression]) -> Expression:
    first, *others = paths
    if not others:
        return first
    return Expression(' + ", " + '.join(f"string({path.text})" for path in (first, *others)), is_feel=True)


def _path(xml: etree._Element) -> Expression | None:
    """Return a path into the data of a message or process: a variable, a part of one, or FEEL."""
    text, language = text_of(xml), str(xml.get("language") or "")
    if _VARIABLE.fullmatch(text):
        return Expression(text, is_feel=True)
    found = expression(text)
    return found if found.is_feel and (not language or "feel" in language.lower()) else None
