"""Reads root-level messages, signals, errors and escalations, and the events that refer to them.

It also reads the expressions of conditions and timers, and translates them to FEEL where possible. XML that is not
interpreted is recorded as "unread", for validation to report; `Attributes.close` does that for the attributes that were
not taken.
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from lxml import etree

from saanphaen.engine.bpmn import rules, vocabulary
from saanphaen.engine.bpmn.data_items import DataItems
from saanphaen.engine.bpmn.juel import is_juel
from saanphaen.engine.bpmn.model import EventDefinition, EventKind, Expression, Message, Timer, TimerKind
from saanphaen.engine.bpmn.parse_context import Attributes, ParseContext, expression, has_feel_prefix, text_of
from saanphaen.engine.bpmn.unmarked_conditions import is_comparison, is_computed_time, is_prose, unmarked_to_feel
from saanphaen.engine.bpmn.vocabulary import zeebe
from saanphaen.engine.bpmn.xpath import xpath_to_feel

# Substrings that identify FEEL and JUEL, including the URLs that Java tools write for JUEL.
_KNOWN_LANGUAGES = ("feel", "juel", "java.sun.com/products/jsp", "java.com/products/jsp")
_CATCH_VARIABLES = (vocabulary.saanphaen("codeVariable"), vocabulary.saanphaen("messageVariable"))
_TIMERS = {vocabulary.bpmn(kind.value): kind for kind in TimerKind}
_UNTIL = vocabulary.saanphaen("until")  # when a cycle ends


@dataclass(slots=True)
class Roots:
    """The top-level declarations of one file, by ID.

    A signal is stored as its name, and an error or escalation as its code.
    """

    messages: dict[str, Message] = field(default_factory=dict)
    signals: dict[str, Expression | None] = field(default_factory=dict)
    errors: dict[str, Expression | None] = field(default_factory=dict)
    escalations: dict[str, Expression | None] = field(default_factory=dict)
    events: dict[str, etree._Element] = field(default_factory=dict)
    data: DataItems = field(default_factory=DataItems)
    inferred_messages: dict[str, Message] = field(default_factory=dict)  # inferred from message flows, by element ID


def read_root(xml: etree._Element, roots: Roots, context: ParseContext) -> bool:
    """Read one child of `definitions` into `roots`. Return False if it is not a root definition."""
    tag = str(xml.tag)
    if tag in vocabulary.EVENT_DEFINITIONS:
        roots.events[str(xml.get("id", ""))] = xml
        return True
    if tag == vocabulary.MESSAGE:
        _read_message(xml, roots, context)
    elif tag == vocabulary.SIGNAL:
        _read_declaration(xml, "name", roots.signals, context)
    elif tag == vocabulary.ERROR:
        _read_declaration(xml, "errorCode", roots.errors, context)
    elif tag == vocabulary.ESCALATION:
        _read_declaration(xml, "escalationCode", roots.escalations, context)
    else:
        return False
    return True


def read_event(
    xml: etree._Element, kind: EventKind, roots: Roots, context: ParseContext, element_id: str | None
) -> EventDefinition:
    """Read an event definition, inside an event or at the root."""
    attributes = Attributes(xml, context, element_id)
    event_id = attributes.name("id")
    if kind is EventKind.TIMER:
        definition = EventDefinition(kind, event_id, timer=_read_timer(xml, context, element_id))
    elif kind is EventKind.CONDITIONAL:
        definition = EventDefinition(kind, event_id, condition=_read_condition(xml, context, element_id))
    elif kind is EventKind.LINK:
        target, sources = _read_link_ends(xml, context, element_id)
        name = attributes.expression("name")
        definition = EventDefinition(kind, event_id, name=name, reference=target, sources=sources)
    else:
        definition = replace(_read_event_with_reference(attributes, kind, roots, context), id=event_id)
    attributes.close()
    return definition


def find_event(
    attribute_and_id: tuple[str, str], xml: etree._Element, roots: Roots, context: ParseContext, element_id: str | None
) -> EventDefinition | None:
    """Return the referenced root-level event definition, or report a dangling reference."""
    attribute, reference = attribute_and_id
    definition = roots.events.get(reference)
    if definition is None:
        context.report_dangling(xml, element_id, attribute, reference)
        return None
    return read_event(definition, vocabulary.EVENT_DEFINITIONS[str(definition.tag)], roots, context, element_id)


def find_message(
    reference: str | None, xml: etree._Element, roots: Roots, context: ParseContext, element_id: str | None
) -> Message | None:
    """Return the referenced message, or else the message flow's message. Report a dangling reference."""
    if reference is None:
        return roots.inferred_messages.get(element_id or "")
    if reference not in roots.messages:
        context.report_dangling(xml, element_id, "messageRef", reference)
    return roots.messages.get(reference)


def _read_event_with_reference(
    attributes: Attributes, kind: EventKind, roots: Roots, context: ParseContext
) -> EventDefinition:
    xml = attributes.xml
    for child in xml.iterchildren("*"):
        if child.tag != vocabulary.DOCUMENTATION:
            context.record_unread(child, attributes.element_id)
    if kind is EventKind.MESSAGE:
        reference = attributes.reference("messageRef")
        message = find_message(reference, xml, roots, context, attributes.element_id)
        return EventDefinition(kind, message=message, reference=reference)
    if kind is EventKind.COMPENSATE:
        waits = attributes.flag("waitForCompletion", default=True)
        return EventDefinition(kind, reference=attributes.reference("activityRef"), wait_for_completion=waits)
    tables = {
        EventKind.SIGNAL: ("signalRef", roots.signals),
        EventKind.ERROR: ("errorRef", roots.errors),
        EventKind.ESCALATION: ("escalationRef", roots.escalations),
    }
    if kind not in tables:
        return EventDefinition(kind)
    attribute, table = tables[kind]
    reference = attributes.reference(attribute)
    if reference is not None and reference not in table:
        context.report_dangling(xml, attributes.element_id, attribute, reference)
    name_or_code = None if reference is None else table.get(reference)
    uses_id_as_code = name_or_code is None and reference in table and not context.uses_camunda_8_rules
    if uses_id_as_code and reference is not None:
        name_or_code = Expression(reference, is_feel=False)
    if kind is EventKind.SIGNAL:
        return EventDefinition(kind, name=name_or_code, reference=reference)
    code_variable, message_variable = (attributes.text(name) for name in _CATCH_VARIABLES)
    return EventDefinition(
        kind,
        code=name_or_code,
        reference=reference,
        any_code=uses_id_as_code,
        code_variable=code_variable,
        message_variable=message_variable,
    )


def _read_link_ends(
    xml: etree._Element, context: ParseContext, element_id: str | None
) -> tuple[str | None, tuple[str, ...]]:
    """Return the target and the sources that a link definition declares."""
    target: str | None = None
    sources: list[str] = []
    for child in xml.iterchildren("*"):
        if child.tag == vocabulary.LINK_TARGET:
            target = _link_end(child, context, element_id) or None
        elif child.tag == vocabulary.LINK_SOURCE:
            sources.append(_link_end(child, context, element_id))
        elif child.tag != vocabulary.DOCUMENTATION:
            context.record_unread(child, element_id)
    return target, tuple(filter(None, sources))


def _link_end(xml: etree._Element, context: ParseContext, element_id: str | None) -> str:
    """Return the ID of a link's other end, or "" if it does not exist, so that the name is matched instead."""
    end_id = vocabulary.reference(context.read_text_only(xml, element_id))
    if not end_id or end_id in context.ids_in_file(xml):
        return end_id
    with context.descriptive_part():
        context.report_dangling(xml, element_id, vocabulary.local(str(xml.tag)), end_id)
    return ""


def _read_timer(xml: etree._Element, context: ParseContext, element_id: str | None) -> Timer | None:
    timer: Timer | None = None
    for child in xml.iterchildren("*"):
        kind = _TIMERS.get(str(child.tag))
        if kind is None:
            if child.tag != vocabulary.DOCUMENTATION:
                context.record_unread(child, element_id)
            continue
        if timer is not None:
            context.report(rules.DOUBLED_SETTING, child, element_id, setting="timer")
        until = Attributes(child, context, element_id).expression(_UNTIL)
        is_computed = is_computed_time(text_of(child))
        time = read_formal_expression(child, context, element_id, is_condition=is_computed, ignored_attribute=_UNTIL)
        timer = Timer(kind, time, until)
    return timer


def _read_condition(xml: etree._Element, context: ParseContext, element_id: str | None) -> Expression | None:
    condition: Expression | None = None
    for child in xml.iterchildren("*"):
        if child.tag == vocabulary.CONDITION:
            condition = read_formal_expression(child, context, element_id, is_condition=True)
        elif child.tag != vocabulary.DOCUMENTATION:
            context.record_unread(child, element_id)
    return condition


def read_formal_expression(
    xml: etree._Element,
    context: ParseContext,
    element_id: str | None,
    *,
    is_condition: bool = False,
    is_data: bool = False,
    ignored_attribute: str = "id",
) -> Expression:
    """Read the text of an element as an expression.

    With `is_condition`, the text is meant to be computed: it may be a bare true or false, or name FEEL as its language.
    With `is_data`, several plain words still count as a literal. A translated expression keeps its original text in
    `written`.

    Outside Camunda 8 files, a condition or computed time without `=` or `${…}` is also translated, and a warning shows
    the result. `ignored_attribute` names an attribute that the caller reads itself.
    """
    attributes = Attributes(xml, context, element_id)
    for name in ("id", ignored_attribute):
        attributes.text(name)
    language = attributes.text("language")
    attributes.close()
    text = context.read_text_only(xml, element_id)
    parsed = expression(text)
    if language is None or "XPath" in language:
        translated = xpath_to_feel(text)
        if translated is None and language is not None and is_comparison(text):
            translated = unmarked_to_feel(text)
        if translated is not None:
            return Expression(translated, is_feel=True, written=text)
    if text and language is not None and _is_unsupported_language(language) and not has_feel_prefix(text):
        return Expression(text, is_feel=False, language=language)
    if parsed.is_feel or not is_condition:
        return parsed
    is_declared_as_feel = "feel" in language.lower() if language is not None else context.declares_feel
    if parsed.text in ("true", "false") or (is_declared_as_feel and parsed.text):
        return Expression(parsed.text, is_feel=True)
    if (
        language is not None
        or context.uses_camunda_8_rules
        or is_juel(text)
        or not text
        or (is_data and is_prose(text))
    ):
        return parsed
    return Expression(unmarked_to_feel(text), is_feel=True, written="" if text.isdigit() else text)


def read_data_expression(xml: etree._Element, context: ParseContext, element_id: str | None) -> Expression:
    """Read the source of a data association. Several plain words are a literal, not an expression."""
    return read_formal_expression(xml, context, element_id, is_condition=True, is_data=True)


def _is_unsupported_language(language: str) -> bool:
    return bool(language.strip()) and not any(marker in language.lower() for marker in _KNOWN_LANGUAGES)


def _read_message(xml: etree._Element, roots: Roots, context: ParseContext) -> None:
    attributes = Attributes(xml, context)
    message_id = attributes.element_id = attributes.name("id")
    name = attributes.name("name") or (message_id if not context.uses_camunda_8_rules and message_id else "")
    attributes.close()
    key: Expression | None = None
    for child in xml.iterchildren("*"):
        if child.tag == vocabulary.DOCUMENTATION:
            continue
        if child.tag != vocabulary.EXTENSION_ELEMENTS:
            context.record_unread(child, message_id)
            continue
        for setting in child.iterchildren("*"):
            if setting.tag != zeebe("subscription"):
                context.record_unread(setting, message_id)
                continue
            subscription = Attributes(setting, context, message_id)
            key = subscription.expression("correlationKey")
            subscription.close()
            context.read_text_only(setting, message_id)
    if message_id is not None:
        by_name = key is None and not context.uses_camunda_8_rules
        roots.messages.setdefault(message_id, Message(message_id, expression(name), key, by_name))


def _read_declaration(
    xml: etree._Element, attribute: str, table: dict[str, Expression | None], context: ParseContext
) -> None:
    """Read a signal, error or escalation, and store its name or code (`attribute`) in `table` under its ID."""
    attributes = Attributes(xml, context)
    root_id = attributes.element_id = attributes.name("id")
    code = attributes.expression(attribute)
    attributes.name("name")
    attributes.close()
    for child in xml.iterchildren("*"):
        if child.tag != vocabulary.DOCUMENTATION:
            context.record_unread(child, root_id)
    if root_id is not None:
        table.setdefault(root_id, code)
