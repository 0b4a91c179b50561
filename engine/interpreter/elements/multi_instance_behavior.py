"""Events that a multi-instance activity throws to its own boundary events when a body completes.

A body is one repetition of the activity. The wrapper is the token of the activity as a whole, and `wrapper.many` counts
its bodies.
"""

from __future__ import annotations

from typing import Any

from saanphaen.engine.bpmn.model import EventDefinition, EventKind, Expression, MultiInstance
from saanphaen.engine.interpreter.elements.boundary_event import BoundaryEvent
from saanphaen.engine.interpreter.expressions import evaluate, evaluate_condition
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.interpreter.spiffworkflow import Token


def events_due(instance: Instance, wrapper: Token, settings: MultiInstance, scope: Scope) -> list[EventDefinition]:
    """Return the events to throw for a body that has just completed. `scope` is the body's scope.

    Raises:
        StepFailed: A condition cannot be evaluated.
    """
    assert wrapper.many is not None
    # In BPMN, the behaviour "None" throws for every body, and "One" only for the first.
    if settings.behavior == "None":
        return [settings.none_event] if settings.none_event is not None else []
    if settings.behavior == "One":
        return [settings.one_event] if settings.one_event is not None and wrapper.many.done == 1 else []
    element_id = wrapper.task_spec.element.id
    return [
        event
        for test, event in settings.complex_events
        if settings.behavior == "Complex" and evaluate_condition(test, scope, instance.context, element_id)
    ]


def throw_behavior(instance: Instance, wrapper: Token, event: EventDefinition, variables: dict[str, Any]) -> None:
    """Deliver an event to the first matching boundary event, or a signal to all matching ones."""
    for boundary in wrapper.task_spec.boundary:
        if not any(_definitions_match(instance, wrapper, caught, event) for caught in boundary.element.events):
            continue
        results = dict(variables) if boundary.element.outputs else {}
        _fire_boundary_event(wrapper, boundary, results)
        if event.kind is not EventKind.SIGNAL or not wrapper.alive:
            return


def _fire_boundary_event(wrapper: Token, boundary: BoundaryEvent, results: dict[str, Any]) -> None:
    listener = next((child for child in wrapper.children if child.task_spec is boundary), None)
    if listener is None:
        boundary.catch(wrapper, results)
    else:
        boundary.triggered(listener, results)


def _definitions_match(instance: Instance, wrapper: Token, caught: EventDefinition, thrown: EventDefinition) -> bool:
    if caught.kind is not thrown.kind:
        return False
    if thrown.kind in (EventKind.ERROR, EventKind.ESCALATION) and caught.code is None:
        return True
    caught_name = _name_or_code(caught)
    thrown_name = _name_or_code(thrown)
    if caught_name is None or thrown_name is None:
        return False
    element_id = wrapper.task_spec.element.id
    values = [evaluate(name, wrapper.scope, instance.context, element_id) for name in (caught_name, thrown_name)]
    return bool(values[0] == values[1])


def _name_or_code(event: EventDefinition) -> Expression | None:
    if event.message is not None:
        return event.message.name
    return event.code if event.kind in (EventKind.ERROR, EventKind.ESCALATION) else event.name
