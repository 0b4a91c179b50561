"""Checks the triggers of events: messages and their keys, signals, error and escalation codes, timers.

A message's correlation key selects the running instance that receives it. A handler is a catching event, such as a
boundary event or the start event of an event sub-process. An event with `work` gives a job to a worker.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from saanphaen.engine.bpmn.model import Element, ElementKind, EventDefinition, EventKind, Expression, Message, Process
from saanphaen.engine.bpmn.starts import awaited_events, entry_gateway, triggered_starts
from saanphaen.engine.bpmn.vocabulary import EVENTS
from saanphaen.engine.validation.catalogue import refused, scopes, settings
from saanphaen.engine.validation.report import ProblemCollector
from saanphaen.engine.validation.timers import check_timer_before_due, check_timers
from saanphaen.engine.validation.whitelist import EventPosition, event_position

_THROWING: Final = frozenset({EventPosition.THROW, EventPosition.END})
# The kinds of event definition that one event can have several of.
_COMBINABLE_CATCHES: Final = frozenset({EventKind.MESSAGE, EventKind.TIMER, EventKind.SIGNAL, EventKind.CONDITIONAL})
_COMBINABLE_THROWS: Final = frozenset(
    {EventKind.MESSAGE, EventKind.SIGNAL, EventKind.ESCALATION, EventKind.ERROR, EventKind.TERMINATE}
    | {EventKind.COMPENSATE, EventKind.CANCEL}
)
# The kinds of event that carry a code, and how problem messages name them.
_LABELS_OF_CODED_EVENTS: Final = {EventKind.ERROR: "an error", EventKind.ESCALATION: "an escalation"}


def check_events(process: Process, report: ProblemCollector) -> None:
    """Report events and message tasks whose trigger is missing or can never be matched."""
    starts: dict[tuple[EventKind, str], str] = {}
    for scope, ids in process.children.items():
        _check_handlers(scope, list(_event_sub_process_starts(ids, process)), report)
    start_ids = frozenset(element.id for element in triggered_starts(process))
    _check_shared_start_keys(process, report)
    for element in process.elements.values():
        if element.id in start_ids:
            _check_start_triggers(element, process, starts, report)
        if element.kind is ElementKind.RECEIVE_TASK:
            position = EventPosition.CATCH if is_awaited_by_instance(element, process) else EventPosition.START
            _check_message(element, element.message, position, report)
        elif element.kind is ElementKind.SEND_TASK and element.message is not None:
            _check_message(element, element.message, EventPosition.THROW, report)
        if element.kind not in EVENTS:
            _check_handlers(element.id, _competing_events(element, process), report)
            continue
        position = event_position(element, process)
        check_timers(element, report)
        check_timer_before_due(element, process, report)
        if len(element.events) > 1:
            _check_multiple_event(element, position, report)
        if element.id in start_ids and not is_awaited_by_instance(element, process):
            position = EventPosition.START
        for definition in element.events:
            _check_definition(element, definition, position, report)


def is_awaited_by_instance(element: Element, process: Process) -> bool:
    """Return whether a running instance can wait for the element's event, which then needs a key."""
    if element.kind is ElementKind.START_EVENT:
        return False
    gateway = entry_gateway(element, process)
    if gateway is not None:
        return gateway.event_gateway_type == "Parallel"
    return bool(element.incoming) or not element.instantiate


def _check_start_triggers(
    element: Element, process: Process, starts: dict[tuple[EventKind, str], str], report: ProblemCollector
) -> None:
    """Report duplicate start triggers, and start names that only a running instance could compute."""
    for definition in awaited_events(element):
        name = _trigger_name(definition)
        if not name:
            continue
        if (definition.kind, name) in starts and definition.kind is not EventKind.SIGNAL:
            report(settings.DUPLICATE_START, element, name=name)
        starts[definition.kind, name] = element.id
        expression = definition.message.name if definition.message is not None else definition.name
        if is_awaited_by_instance(element, process) and expression is not None and expression.is_feel:
            report(settings.START_NAME_NOT_LITERAL, element, event=definition.kind)


def _check_shared_start_keys(process: Process, report: ProblemCollector) -> None:
    """Report starts whose messages share a correlation key.

    Only the first of these messages would start an instance (BPMN 2.0.2, 13.2).
    """
    start_by_key: dict[str, str] = {}
    for element in triggered_starts(process):
        start_id = (entry_gateway(element, process) or element).id
        # `keeps` holds the mappings that store a message's correlation key in a variable.
        for key in (mapping.target for mapping in element.keeps):
            other = start_by_key.setdefault(key, start_id)
            if other != start_id:
                report(settings.STARTS_SHARE_INSTANCE, element, element=start_id, other=other)


def _check_multiple_event(element: Element, position: EventPosition, report: ProblemCollector) -> None:
    """Report event definitions that cannot be combined with others in one event."""
    combinable = _COMBINABLE_THROWS if position in _THROWING else _COMBINABLE_CATCHES
    if not (position in _THROWING or element.parallel_multiple):
        combinable |= frozenset(_LABELS_OF_CODED_EVENTS)
    for kind in dict.fromkeys(definition.kind for definition in element.events if definition.kind not in combinable):
        report(refused.MULTIPLE_EVENT, element, event=kind)
    if element.work is not None:
        report(refused.MISPLACED_SETTING, element, name="taskDefinition")


def check_uncaught_errors(process: Process, report: ProblemCollector) -> None:
    """Warn about errors that no enclosing scope catches, in a process that nothing calls."""
    for element in process.elements.values():
        thrown = element.events if element.kind is ElementKind.END_EVENT else ()
        for code in (definition.code for definition in thrown if definition.kind is EventKind.ERROR):
            if code is not None and not code.is_feel and not _is_caught(element, code.text, process):
                report(settings.ERROR_UNCAUGHT, element, code=code.text)


def _is_caught(element: Element, code: str, process: Process) -> bool:
    scope = element.scope
    inner = element.id
    while True:
        # An event sub-process does not catch its own errors.
        siblings = [child for child in process.children[scope] if child != inner]
        parent = process.elements.get(scope)
        handlers = list(_event_sub_process_starts(siblings, process))
        if parent is not None:
            handlers += [process.elements[boundary] for boundary in parent.boundary]
        for definition in (definition for handler in handlers for definition in handler.events):
            catches = definition.code is None or definition.any_code or definition.code.text == code
            if definition.kind is EventKind.ERROR and catches:
                return True
        if parent is None:
            return False
        scope = parent.scope
        inner = parent.id


def _check_definition(
    element: Element, definition: EventDefinition, position: EventPosition, report: ProblemCollector
) -> None:
    if definition.kind is EventKind.MESSAGE and not (position in _THROWING and element.work is not None):
        _check_message(element, definition.message, position, report)
    elif definition.kind is EventKind.CONDITIONAL and definition.condition is None:
        report(scopes.EVENT_CONDITION_MISSING, element)
    elif definition.kind is EventKind.SIGNAL:
        _check_signal(element, definition, position, report)
    elif definition.kind in _LABELS_OF_CODED_EVENTS:
        _check_code(element, definition, position, report)


def _check_message(
    element: Element, message: Message | None, position: EventPosition, report: ProblemCollector
) -> None:
    if message is None:
        report(settings.MESSAGE_MISSING, element)
        return
    if not message.name.text.strip():
        report(settings.MESSAGE_NAME_MISSING, element, message=message.id)
        return
    if position is EventPosition.START:
        if message.name.is_feel:
            report(settings.START_NAME_NOT_LITERAL, element, event="message")
        if message.correlation_key is not None:
            report(settings.START_KEY_UNUSED, element, message=message.name.text)
    elif message.correlation_key is None and position not in _THROWING:
        rule = settings.MESSAGE_MATCHED_BY_NAME if message.by_name else settings.CORRELATION_KEY_MISSING
        report(rule, element, message=message.name.text)


def _check_signal(
    element: Element, definition: EventDefinition, position: EventPosition, report: ProblemCollector
) -> None:
    if definition.name is None:
        report(settings.SIGNAL_MISSING, element)
    elif position is EventPosition.START and definition.name.is_feel:
        report(settings.START_NAME_NOT_LITERAL, element, event="signal")


def _check_code(
    element: Element, definition: EventDefinition, position: EventPosition, report: ProblemCollector
) -> None:
    event = _LABELS_OF_CODED_EVENTS[definition.kind]
    if definition.code is None:
        if position in _THROWING or definition.reference is not None:
            report(settings.CODE_MISSING, element, event=event)
    elif definition.code.is_feel and position not in _THROWING:
        report(settings.CODE_NOT_LITERAL, element, event=event)


def _check_handlers(host: str, handlers: Sequence[Element], report: ProblemCollector) -> None:
    """Report two events of one activity, scope or gateway with the same trigger, as the winner is arbitrary.

    A signal reaches all its handlers, but among interrupting handlers only the first in the file receives it.
    """
    caught: set[tuple[EventKind, str, Expression | None]] = set()
    for handler, definition in ((event, definition) for event in handlers for definition in awaited_events(event)):
        name = _trigger_name(definition)
        if definition.kind is EventKind.TIMER or name is None:
            continue
        if definition.kind is EventKind.SIGNAL and not handler.interrupting:
            continue
        trigger = (
            definition.kind,
            name,
            definition.message.correlation_key if definition.message is not None else None,
        )
        if trigger in caught:
            rule = settings.SIGNAL_ENDS_BOTH if definition.kind is EventKind.SIGNAL else settings.DUPLICATE_HANDLER
            report(rule, handler, event=definition.kind, name=name or "all", host=host)
        caught.add(trigger)


def _competing_events(element: Element, process: Process) -> list[Element]:
    """Return the events that compete for a trigger: boundary events, or an event gateway's successors."""
    if element.kind is ElementKind.EVENT_BASED_GATEWAY and element.event_gateway_type != "Parallel":
        return [process.elements[process.flows[flow_id].target] for flow_id in element.outgoing]
    return [process.elements[boundary] for boundary in element.boundary]


def _event_sub_process_starts(ids: Sequence[str], process: Process) -> Iterator[Element]:
    """Find the start events of the event sub-processes among the elements of a scope."""
    for element in (process.elements[element_id] for element_id in ids):
        if element.triggered_by_event:
            inside = (process.elements[element_id] for element_id in process.children[element.id])
            yield from (start for start in inside if start.kind is ElementKind.START_EVENT)


def _trigger_name(definition: EventDefinition) -> str | None:
    """Return the name or code that an event matches: "" for a catch-all event, None if it has neither."""
    if definition.message is not None:
        return definition.message.name.text
    if definition.kind is EventKind.CANCEL:
        return ""
    if definition.kind in _LABELS_OF_CODED_EVENTS:
        return definition.code.text if definition.code is not None else ""
    return definition.name.text if definition.name is not None else None
