"""Lists the elements, events, positions and markers that the engine executes. All others are rejected."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from saanphaen.engine.bpmn.model import Element, ElementKind, EventKind, Process
from saanphaen.engine.bpmn.vocabulary import EVENTS
from saanphaen.engine.problems import Rule
from saanphaen.engine.validation.catalogue import refused as refusal_rules
from saanphaen.engine.validation.report import ProblemCollector


class EventPosition(StrEnum):
    """The position of an event in a process."""

    START = "start event"
    SUB_PROCESS_START = "start event of a sub-process"
    EVENT_SUB_PROCESS_START = "interrupting start event of an event sub-process"
    EVENT_SUB_PROCESS_NON_INTERRUPTING = "non-interrupting start event of an event sub-process"
    CATCH = "intermediate catch event"
    THROW = "intermediate throw event"
    END = "end event"
    BOUNDARY = "interrupting boundary event"
    BOUNDARY_NON_INTERRUPTING = "non-interrupting boundary event"


REJECTION_BY_KIND: Final[Mapping[ElementKind, Rule | None]] = {
    **dict.fromkeys(EVENTS),  # events are checked by position below
    ElementKind.TASK: None,
    ElementKind.USER_TASK: None,
    ElementKind.MANUAL_TASK: None,
    ElementKind.SERVICE_TASK: None,
    ElementKind.SCRIPT_TASK: None,
    ElementKind.SEND_TASK: None,
    ElementKind.RECEIVE_TASK: None,
    ElementKind.BUSINESS_RULE_TASK: None,
    ElementKind.CALL_ACTIVITY: None,
    ElementKind.SUB_PROCESS: None,
    ElementKind.AD_HOC_SUB_PROCESS: None,
    ElementKind.TRANSACTION: None,
    ElementKind.EXCLUSIVE_GATEWAY: None,
    ElementKind.PARALLEL_GATEWAY: None,
    ElementKind.INCLUSIVE_GATEWAY: None,
    ElementKind.COMPLEX_GATEWAY: None,
    ElementKind.EVENT_BASED_GATEWAY: None,
}
"""The rule that rejects each kind of element, or None if the engine executes it."""

# the engine executes the event there
_YES: Final = None
_NOT: Final = refusal_rules.EVENT_POSITION  # the standard has no such event there
# a sub-process must begin with a plain start event
_SUB: Final = refusal_rules.SUB_PROCESS_START


_ROWS: Final[Mapping[EventKind, tuple[Rule | None, ...]]] = {
    # The columns are the members of `EventPosition`, in order.
    EventKind.NONE: (_YES, _YES, _NOT, _NOT, _NOT, _YES, _YES, _NOT, _NOT),
    EventKind.MESSAGE: (_YES, _SUB, _YES, _YES, _YES, _YES, _YES, _YES, _YES),
    EventKind.TIMER: (_YES, _SUB, _YES, _YES, _YES, _NOT, _NOT, _YES, _YES),
    EventKind.SIGNAL: (_YES, _SUB, _YES, _YES, _YES, _YES, _YES, _YES, _YES),
    EventKind.ERROR: (_NOT, _SUB, _YES, _YES, _NOT, _NOT, _YES, _YES, _YES),
    EventKind.ESCALATION: (_NOT, _SUB, _YES, _YES, _NOT, _YES, _YES, _YES, _YES),
    EventKind.TERMINATE: (_NOT, _NOT, _NOT, _NOT, _NOT, _NOT, _YES, _NOT, _NOT),
    EventKind.CONDITIONAL: (_YES, _SUB, _YES, _YES, _YES, _NOT, _NOT, _YES, _YES),
    EventKind.LINK: (_NOT, _NOT, _NOT, _NOT, _YES, _YES, _NOT, _NOT, _NOT),
    EventKind.COMPENSATE: (_NOT, _NOT, _YES, _YES, _NOT, _YES, _YES, _YES, _YES),
    EventKind.CANCEL: (_NOT, _NOT, _NOT, _NOT, _NOT, _NOT, _YES, _YES, _YES),
}


REJECTION_BY_EVENT_POSITION: Final[Mapping[tuple[EventKind, EventPosition], Rule | None]] = {
    (event, position): rule for event, row in _ROWS.items() for position, rule in zip(EventPosition, row, strict=True)
}
"""The rule that rejects each kind of event in each position, or None if the engine executes it."""


@dataclass(frozen=True, slots=True)
class Marker:
    """A BPMN marker or attribute that changes how an element runs, such as a loop marker."""

    name: str
    applies: Callable[[Element], bool]
    # The rule that rejects the marker, or None if the engine executes it.
    rule: Rule | None
    # Returns the values for the placeholders in the rule's message.
    facts: Callable[[Element], Mapping[str, object]] = lambda _: {}


MARKERS: Final = (
    Marker(
        "parallel multi-instance",
        lambda element: bool(element.multi_instance and not element.multi_instance.sequential),
        None,
    ),
    Marker(
        "sequential multi-instance",
        lambda element: bool(element.multi_instance and element.multi_instance.sequential),
        None,
    ),
    Marker(
        "multi-instance that throws events (behavior None, One or Complex)",
        lambda element: bool(element.multi_instance and element.multi_instance.behavior != "All"),
        None,
    ),
    Marker(
        "start or completion quantity above 1",
        lambda element: element.start_quantity > 1 or element.completion_quantity > 1,
        None,
    ),
    Marker("standard loop", lambda element: element.standard_loop is not None, None),
    Marker("compensation activity (isForCompensation)", lambda element: element.for_compensation, None),
    Marker("event sub-process (triggeredByEvent)", lambda element: element.triggered_by_event, None),
    Marker(
        "several event definitions", lambda element: len(element.events) > 1 and not element.parallel_multiple, None
    ),
    Marker("parallel multiple event", lambda element: element.parallel_multiple, None),
    Marker(
        "instantiating receive task or event-based gateway",
        lambda element: element.instantiate,
        None,
    ),
    Marker("event-based gateway of type Parallel", lambda element: element.event_gateway_type != "Exclusive", None),
)

_POSITIONS: Final = {
    ElementKind.END_EVENT: EventPosition.END,
    ElementKind.INTERMEDIATE_CATCH_EVENT: EventPosition.CATCH,
    ElementKind.INTERMEDIATE_THROW_EVENT: EventPosition.THROW,
}


def event_position(element: Element, process: Process) -> EventPosition:
    """Return the position of an event."""
    if element.kind is ElementKind.BOUNDARY_EVENT:
        return EventPosition.BOUNDARY if element.interrupting else EventPosition.BOUNDARY_NON_INTERRUPTING
    if element.kind is not ElementKind.START_EVENT:
        return _POSITIONS[element.kind]
    parent = process.elements.get(element.scope)
    if parent is None:
        return EventPosition.START
    if not parent.triggered_by_event:
        return EventPosition.SUB_PROCESS_START
    return (
        EventPosition.EVENT_SUB_PROCESS_START
        if element.interrupting
        else EventPosition.EVENT_SUB_PROCESS_NON_INTERRUPTING
    )


def check_whitelist(process: Process, report: ProblemCollector) -> frozenset[str]:
    """Report every unsupported element. Return the IDs of the elements rejected for their kind or event."""
    refused: set[str] = set()
    for element in process.elements.values():
        for rule, facts in _refusals(element, process):
            report(rule, element, **facts)
            refused.add(element.id)
        for marker in MARKERS:
            if marker.rule is not None and marker.applies(element):
                report(marker.rule, element, **marker.facts(element))
    return frozenset(refused)


def _refusals(element: Element, process: Process) -> Iterator[tuple[Rule, Mapping[str, object]]]:
    rule = REJECTION_BY_KIND[element.kind]
    if rule is not None:
        yield rule, {}
    if element.kind not in EVENTS:
        return
    position = event_position(element, process)
    for event in dict.fromkeys(definition.kind for definition in element.events) or (EventKind.NONE,):
        rule = REJECTION_BY_EVENT_POSITION[event, position]
        if rule is not None:
            yield rule, {"event": event, "position": position}
