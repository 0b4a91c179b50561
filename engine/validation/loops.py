"""Checks the settings of standard loops and multi-instance activities."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from saanphaen.engine.bpmn.model import AdHoc, Element, EventDefinition, EventKind, MultiInstance
from saanphaen.engine.bpmn.rules import WITHOUT_EFFECT
from saanphaen.engine.validation.catalogue import settings as settings_rules
from saanphaen.engine.validation.numbers import is_whole_number
from saanphaen.engine.validation.report import ProblemCollector

_THROWABLE_EVENT_KINDS: Final = frozenset({EventKind.MESSAGE, EventKind.SIGNAL, EventKind.ESCALATION, EventKind.ERROR})


def check_repetition(element: Element, report: ProblemCollector) -> None:
    """Report missing or invalid loop, multi-instance and ad-hoc output settings."""
    loop = element.standard_loop
    if loop is not None and loop.condition is None and loop.maximum is None:
        report(settings_rules.LOOP_ENDLESS, element)
    if element.multi_instance is not None:
        _check_multi_instance(element, report)
        _check_results(element, element.multi_instance, report)
        _check_behavior(element, element.multi_instance, report)
    if element.ad_hoc is not None:
        _check_results(element, element.ad_hoc, report)


def _check_multi_instance(element: Element, report: ProblemCollector) -> None:
    loop = element.multi_instance
    if loop is None:
        return
    if loop.input_collection is None and loop.cardinality is None:
        report(settings_rules.MULTI_INSTANCE_SOURCE, element)
    if loop.cardinality is not None and not is_whole_number(loop.cardinality, 0):
        report(settings_rules.CARDINALITY, element, value=loop.cardinality.text)
    if loop.input_collection is not None and loop.cardinality is not None:
        report(settings_rules.MULTI_INSTANCE_BOTH, element)
    if loop.input_collection is None and loop.cardinality is not None and loop.input_element is not None:
        report(WITHOUT_EFFECT, element, name="inputElement")


def _check_results(element: Element, settings: MultiInstance | AdHoc, report: ProblemCollector) -> None:
    if settings.output_element is None and settings.output_collection is not None:
        report(settings_rules.MULTI_INSTANCE_PAIR, element, one="The output collection", other="an output element")
    if settings.output_collection is None and settings.output_element is not None:
        report(settings_rules.MULTI_INSTANCE_PAIR, element, one="The output element", other="an output collection")


def _check_behavior(element: Element, loop: MultiInstance, report: ProblemCollector) -> None:
    """Check the events that a multi-instance activity throws when its iterations complete.

    In BPMN, the behavior "All" throws nothing, "One" throws after the first iteration, "None" after every iteration,
    and "Complex" when a condition holds.
    """
    events = list(_behavior_events(loop))
    if loop.behavior != "All" and not events:
        report(settings_rules.BEHAVIOR_EVENT_MISSING, element, behavior=loop.behavior)
    for event in events:
        has_trigger_name = event.message is not None or event.name is not None or event.code is not None
        if event.kind not in _THROWABLE_EVENT_KINDS or not has_trigger_name:
            report(settings_rules.BEHAVIOR_EVENT, element, event=event.kind)


def _behavior_events(loop: MultiInstance) -> Iterator[EventDefinition]:
    if loop.behavior == "None" and loop.none_event is not None:
        yield loop.none_event
    elif loop.behavior == "One" and loop.one_event is not None:
        yield loop.one_event
    elif loop.behavior == "Complex":
        yield from (event for _, event in loop.complex_events)
